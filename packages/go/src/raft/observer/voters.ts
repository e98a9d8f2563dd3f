// Decides from the trial run whether the servers are joined, and whether all of them are voters.
import { electionsIn, hasVoter, type Sample } from "./samples.ts";

/** What the test knows about the cluster of a trial run. */
export interface TrialCluster {
  readonly servers: number;
  /** Whether the test itself bootstraps or joins the servers. */
  readonly isJoinedByTest: boolean;
  /** Whether the cluster went on when the trial made it do without each server in turn. */
  readonly failover: "worked" | "failed" | "untried";
}

/** Returns the servers that began as clusters of their own. */
export function foundersIn(samples: readonly Sample[], servers: number): ReadonlySet<number> {
  const isAlone = (election: Sample) => {
    // Term 0 has no election, although every new server is a follower in it.
    if (election.term === 0) return true;
    if (election.term > 1 || hasVoter(samples, election)) return false;
    const others = samples
      .slice(0, samples.indexOf(election))
      .filter(({ server, term }) => server !== election.server && term === election.term);
    // A candidate that merely counts its votes wrongly has still asked for them. Those whom it
    // has asked follow it into its term, unless they are candidates of that term themselves.
    if (others.some(({ role }) => role === "follower")) return false;
    const hasRival = others.some(({ role }) => role === "candidate");
    const hasWaited = election.previous?.role === "candidate";
    return !(hasRival && hasWaited && knowsAllPeers(samples, election, servers));
  };
  return new Set(
    electionsIn(samples)
      .filter(isAlone)
      .map(({ server }) => server),
  );
}

function knowsAllPeers(samples: readonly Sample[], election: Sample, servers: number): boolean {
  const { server, members } = election;
  const formed = samples.findLast((it) => it.server === server && !it.isFormed) ?? election;
  return members >= servers - 1 && members === formed.members;
}

/** Returns why some server may be a permanent learner. The votes must be readable. */
export function learnerProblem(samples: readonly Sample[], { servers, failover }: TrialCluster) {
  if (failover === "untried") return undefined;
  const voters = new Set<number>();
  const wonTerms = new Set<number>();
  for (const { server, role, term, hasVoted } of samples) {
    // Some Rafts set votedFor to the leader of the term.
    const hasCastVote = hasVoted && !wonTerms.has(term);
    if (role !== "follower" || hasCastVote) voters.add(server);
    if (role === "leader") wonTerms.add(term);
  }
  const learner = [...Array(servers).keys()].find((server) => !voters.has(server));
  if (learner === undefined) return undefined;
  return `S${learner} took part in no election of the trial run, so it may not be a voter`;
}

/** Returns why no run can show that all servers of a joined cluster have become voters. */
export function joiningProblem(samples: readonly Sample[], { servers, failover }: TrialCluster) {
  const joined = "the servers join the cluster one by one";
  if (failover === "failed")
    return `${joined}, and a majority of them did not suffice in the trial run`;
  // Three voters and a learner survive the loss of any one server, just as four voters do.
  if (servers % 2 === 0) return `${joined}, and one of an even number may be a learner`;
  // Such servers may also leave when they shut down, or be removed when they do not answer.
  if (samples.every(({ members }) => members === 0))
    return `${joined}, and no list of its members was found`;
  return undefined;
}

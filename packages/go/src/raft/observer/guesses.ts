// A field with a usual name is kept unless the trial run refutes it. A guess needs evidence, or a
// field that merely moves along with the right one would cause false alarms. Half of the elections
// or commits suffice, so that a Raft that breaks an invariant now and then keeps its fields.
import type { Figure2Part } from "../state-layout.ts";
import { isNobody } from "./image.ts";
import { electionsIn, type Sample } from "./samples.ts";

type Samples = readonly Sample[];

const evidence: Readonly<Record<Figure2Part, (samples: Samples) => boolean>> = {
  CurrentTerm: electionsOpenTerms,
  Role: electionsOpenTerms,
  VotedFor: votesPrecedeElections,
  CommitIndex: copiesPrecedeCommits,
  Log: entriesPrecedeCommits,
};

export function isUnsupportedGuess(part: Figure2Part, samples: Samples): boolean {
  return !evidence[part](samples);
}

/** `holds` gets an event, and the earlier states of the other servers in its term. */
function usually(
  events: Samples,
  samples: Samples,
  holds: (event: Sample, earlier: Samples) => boolean,
): boolean {
  const earlierThan = (event: Sample) =>
    samples
      .slice(0, samples.indexOf(event))
      .filter(({ server, term }) => server !== event.server && term === event.term);
  const count = events.filter((event) => holds(event, earlierThan(event))).length;
  return count > 0 && 2 * count >= events.length;
}

/** This holds even for a leader that has miscounted its votes. */
const hasCampaigned = ({ previous, term }: Sample) =>
  previous?.role === "candidate" && previous.term === term;

/** Rules out the term of the last entry, and a flag such as hasLeader. */
function electionsOpenTerms(samples: Samples): boolean {
  const isNewTerm = (election: Sample, earlier: Samples) =>
    election.term > 0 &&
    (earlier.length > 0 || hasCampaigned(election)) &&
    earlier.every(({ role }) => role !== "leader");
  return usually(electionsIn(samples), samples, isNewTerm);
}

/** Rules out the ID of the leader. */
function votesPrecedeElections(samples: Samples): boolean {
  const wasVotedFor = (election: Sample, earlier: Samples) => {
    const voters = hasCampaigned(election) ? [election.previous!, ...earlier] : earlier;
    const { vote } = election;
    return !isNobody(vote) && voters.some((voter) => voter.hasVoted && voter.vote === vote);
  };
  return usually(electionsIn(samples), samples, wasVotedFor);
}

/** Rules out the index up to which the log is saved. */
function copiesPrecedeCommits(samples: Samples): boolean {
  const commits = samples.filter((it) => it.role === "leader" && it.hasCommitted && it.elements);
  const lead = smallestLeadIn(commits);
  const wasCopied = ({ commit }: Sample, earlier: Samples) =>
    earlier.some((other) => other.length >= commit + lead);
  return usually(commits, samples, wasCopied);
}

/** Rules out a list of the applied entries. */
function entriesPrecedeCommits(samples: Samples): boolean {
  const uncut = samples.filter(({ elements, commit }) => elements !== undefined && commit > 0);
  const lead = smallestLeadIn(uncut.filter((it) => it.role === "leader" && it.hasCommitted));
  return uncut.some((it) => it.length > it.commit + Math.max(0, lead));
}

/** Returns by how much the length of a log exceeds the commit index if all of it is committed. */
const smallestLeadIn = (commits: Samples) =>
  Math.min(...commits.map((it) => it.length - it.commit));

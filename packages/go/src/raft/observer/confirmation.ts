// Decides from the trial run which fields behave like those of Figure 2. It must not rely on the
// invariants, because a broken Raft may violate them even without a fault.
import type { StateGaps } from "../state-invariants.ts";
import type { Figure2Part } from "../state-layout.ts";
import { isUnsupportedGuess } from "./guesses.ts";
import { isNobody } from "./image.ts";
import { indexJumps } from "./indices.ts";
import type { LogConventions } from "./numbering.ts";
import type { Element, FieldPaths, Write } from "./report-types.ts";
import type { StateReports } from "./reports.ts";
import { electionsIn, hasVoter, type Sample, samplesOf } from "./samples.ts";
import { StateTranslation, severalNodes } from "./translation.ts";
import { foundersIn, joiningProblem, learnerProblem, type TrialCluster } from "./voters.ts";

/** How the state of a hand-written Raft is read. */
export interface StateReading {
  /** The name of the struct that has the state. */
  readonly root: string;
  readonly fields: FieldPaths;
  readonly gaps: StateGaps;
  /** Whether the servers become voters one by one; see joining.ts. */
  readonly isJoined?: boolean;
  /** Undefined if the log cannot be read. */
  readonly log?: LogConventions | undefined;
  /** Whether the log is behind a store. `fields.Log` is then the name of its type. */
  readonly hasStore?: boolean;
  /** The parts for which another field might close a gap. */
  readonly suspects?: readonly Figure2Part[];
}

interface Problem {
  /** Continues "because ...". */
  readonly why: string;
  readonly suspects: readonly Figure2Part[];
}

const problem = (why: string, ...suspects: Figure2Part[]): Problem => ({ why, suspects });

/**
 * Returns undefined if no server has reported its state. With `allowsOffset`, a new log may begin
 * at any index, and the caller must say that reports number its entries differently.
 */
export function confirmReading(
  reports: StateReports,
  cluster: TrialCluster,
  { allowsOffset = false } = {},
): StateReading | undefined {
  const { root, fields, hasStore } = reports;
  if (root === "") return undefined;
  const samples = samplesOf(reports);
  const founders = foundersIn(samples, cluster.servers);
  const guessProblem = (...parts: Figure2Part[]) => {
    const guessed = parts.filter((part) => reports.guessed.has(part));
    const suspects = guessed.filter((part) => isUnsupportedGuess(part, samples));
    if (suspects.length === 0) return undefined;
    const names = suspects.map((part) => fields[part]).join(" and ");
    return problem(`${names} did not behave as in Figure 2 in the trial run`, ...suspects);
  };
  const whyNoRole = reports.all.some(({ kind }) => kind === "several")
    ? problem(severalNodes)
    : (roleProblem(samples, fields, cluster.servers, founders) ??
      guessProblem("Role", "CurrentTerm"));
  if (whyNoRole !== undefined)
    return { root, fields, gaps: { role: whyNoRole.why }, suspects: whyNoRole.suspects };

  const gaps: StateGaps = {};
  const whyNoVote = voteProblem(samples, fields, cluster.servers) ?? guessProblem("VotedFor");
  if (whyNoVote !== undefined) gaps.vote = whyNoVote.why;
  let log = logConventions(withoutBrokenLogs(samples), reports, allowsOffset);
  if (!("why" in log)) log = guessProblem("Log", "CommitIndex") ?? log;
  if ("why" in log) gaps.log = log.why;
  const isJoined = cluster.servers > 1 && (cluster.isJoinedByTest || founders.size > 0);
  let whyNoMajority = whyNoVote === undefined ? learnerProblem(samples, cluster) : undefined;
  if (isJoined) whyNoMajority ??= joiningProblem(samples, cluster);
  if (whyNoMajority !== undefined) gaps.majority = whyNoMajority;
  const suspects = [...(whyNoVote?.suspects ?? []), ...("why" in log ? log.suspects : [])];
  const reading = { root, fields, gaps, isJoined, hasStore, suspects };
  if ("why" in log) return reading;
  return { ...reading, log: withCompaction(log, reports, cluster.servers) };
}

/** If the trial has compacted a log without indices, the runs need not learn how. */
function withCompaction(log: LogConventions, { all }: StateReports, servers: number) {
  const { indexShift, initialSnapshot = Infinity } = log;
  if (indexShift !== undefined) return log;
  if (!all.some((it) => it.kind === "write" && it.snapshot > initialSnapshot)) return log;
  const translation = new StateTranslation(servers, {}, log);
  for (const report of all) {
    translation.take(report);
    const { compactedDummies } = translation.numbering!;
    if (compactedDummies !== undefined) return { ...log, compactedDummies };
  }
  return log;
}

/**
 * Returns the state of the first server that leaves the role of a follower. By then it has
 * initialised all of its fields, but has not made an entry.
 */
function initialStateIn({ all }: StateReports): Write {
  const writes = all.filter((report) => report.kind === "write");
  const followers = new Set<number>();
  for (const write of writes) {
    if (write.role === "follower") followers.add(write.server);
    else if (followers.has(write.server) || write.term > 0) return write;
  }
  return writes[0]!;
}

function roleProblem(
  samples: readonly Sample[],
  fields: FieldPaths,
  servers: number,
  founders: ReadonlySet<number>,
): Problem | undefined {
  if (new Set(samples.map(({ server }) => server)).size < servers)
    return problem("only some servers showed their state in the trial run");
  const elections = electionsIn(samples);
  if (elections.length === 0)
    return problem(`${fields.Role} showed no leader in the trial run`, "Role");
  const isFollowed = ({ server, term }: Sample) =>
    samples.some((it) => it.server !== server && it.term === term && it.role === "follower");
  const isPlausible = (election: Sample) =>
    election.term > 0 && (servers === 1 || isFollowed(election));
  const ofLeaders = samples.filter(({ previous }) => previous?.role === "leader");
  // A term changes about once for each election, whereas an index changes with every entry.
  const changesWhileLeading = ofLeaders.filter(
    (it) => it.role === "leader" && it.term !== it.previous!.term,
  );
  if (!elections.some(isPlausible) || changesWhileLeading.length > 2 * elections.length)
    return problem(
      `${fields.CurrentTerm} did not behave like a term in the trial run`,
      "CurrentTerm",
      "Role",
    );
  const isReversed = ofLeaders.some(
    (it) => it.role === "candidate" && it.term === it.previous!.term,
  );
  if (isReversed && elections.every(({ previous }) => previous?.role !== "candidate"))
    return problem(
      `in the trial run, ${fields.Role} went from leader to candidate, and never back`,
      "Role",
    );
  if (founders.size > 1)
    return problem("several servers begin as leaders of their own clusters", "Role");
  return undefined;
}

function voteProblem(samples: readonly Sample[], fields: FieldPaths, servers: number) {
  if (fields.VotedFor === undefined) return problem("no field for the vote was found", "VotedFor");
  const candidacies = samples.filter(
    ({ role, hasVoted, vote }) => role !== "follower" && hasVoted && !isNobody(vote),
  );
  // A server's first vote as a candidate is for itself, so no two of them are equal.
  const ownVotes = new Map(candidacies.toReversed().map(({ server, vote }) => [server, vote]));
  const isShared = new Set(ownVotes.values()).size < ownVotes.size;
  const isVotedFor = (candidacy: Sample) => servers === 1 || hasVoter(samples, candidacy);
  if (!isShared && candidacies.some(isVotedFor)) return undefined;
  if (candidacies.length === 0 && samples.every(({ role }) => role !== "candidate"))
    return problem(`${fields.Role} showed no candidate in the trial run`, "VotedFor");
  const why = `${fields.VotedFor} did not show who voted for a candidate in the trial run`;
  return problem(why, "VotedFor");
}

/**
 * A log with repeated or missing indices is for the checks to report, and must not refute the field
 * of the index. But if a leader numbers its new entries so, that field is something else.
 */
function withoutBrokenLogs(samples: readonly Sample[]): readonly Sample[] {
  const isBroken = ({ elements = [] }: Sample) => indexJumps(elements).length > 0;
  const first = samples.find(isBroken);
  if (first === undefined || first.role === "leader") return samples;
  return samples.map((each) => (isBroken(each) ? { ...each, elements: undefined } : each));
}

function logConventions(
  samples: readonly Sample[],
  reports: StateReports,
  allowsOffset: boolean,
): LogConventions | Problem {
  const { fields, hasStore } = reports;
  if (fields.Log === undefined)
    return problem("no slice or store with the entries of the log was found", "Log");
  const unreadable = reports.all.find((report) => report.kind === "unreadableStore");
  // With a wrong commit index, a snapshot looks like a hole in the log.
  if (unreadable !== undefined) return problem(unreadable.why, "Log", "CommitIndex");
  if (fields.CommitIndex === undefined)
    return problem("no field for the commit index was found", "CommitIndex");
  const unconfirmed = problem(
    `${fields.Log} and ${fields.CommitIndex} did not agree in the trial run`,
    "Log",
    "CommitIndex",
  );
  const logs = samples.flatMap(({ elements }) => (elements?.length ? [elements] : []));
  const initial = initialStateIn(reports);
  const hasInitialElement = !hasStore && initial.from + initial.entries.length > 0;
  const isDummy = ({ term, index }: Element) =>
    term <= 0 || (allowsOffset && index > 1 && index === initial.commit);
  const dummies = hasInitialElement && logs.some(([first]) => isDummy(first!)) ? 1 : 0;
  const commits = samples.filter(
    ({ role, hasCommitted, elements, term }) =>
      role === "leader" && hasCommitted && elements?.at(-1)?.term === term,
  );
  // The first writes are sequential, so some commit reaches the end of the leader's log.
  const commitShift = Math.min(...commits.map((it) => it.elements!.length - dummies - it.commit));
  const indexShift = fields.EntryIndex === undefined ? undefined : indexShiftOf(logs, dummies);
  // In TinyKV, a new node has committed index 5, and its first entry has index 6.
  const isOffset = allowsOffset && indexShift === commitShift && indexShift === -initial.commit;
  if (!isOffset && Math.abs(commitShift) > (hasStore ? 0 : 1)) return unconfirmed;
  const hasEntries = (server: number) =>
    samples.some((it) => it.server === server && it.length > dummies);
  const servers = samples.filter((it) => it.previous === undefined).map(({ server }) => server);
  // A queue that only the leader fills is not the log.
  if (!servers.every(hasEntries)) return unconfirmed;
  // A snapshot index of -1 may only say that the dummy entry at index 0 is still there.
  const noSnapshot = dummies > 0 ? Math.max(0, initial.snapshot) : initial.snapshot;
  return {
    dummies,
    indexShift,
    commitShift,
    initialCommit: initial.commit,
    // The copy of a store is never compacted.
    initialSnapshot: fields.SnapshotIndex === undefined || hasStore ? undefined : noSnapshot,
    hasHashes: haveEqualHashes(reports),
    endField: fields.LogEnd,
  };
}

/** Returns undefined unless the field has the entry's index on every server. */
function indexShiftOf(logs: readonly (readonly Element[])[], dummies: number): number | undefined {
  const shifts = new Set<number>();
  for (const log of logs)
    for (let i = dummies; i < log.length; i++) shifts.add(i - dummies + 1 - log[i]!.index);
  return shifts.size === 1 ? [...shifts][0] : undefined;
}

/** Reports whether commands reach the followers with the hashes that their leaders had. */
function haveEqualHashes({ all }: StateReports): boolean {
  const created = new Set<number>();
  for (const report of all) {
    if (report.kind !== "write") continue;
    for (const { term, hash } of report.entries) {
      if (report.role === "leader" && report.term === term) created.add(hash);
      else if (term > 0 && hash !== 0 && !created.has(hash)) return false;
    }
  }
  return true;
}

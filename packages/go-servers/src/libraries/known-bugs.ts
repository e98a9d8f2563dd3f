// Recognizes the bugs of hashicorp/raft in docs/reference/bugs-found.md. A bug of the application
// can have the same symptom, so each needs evidence of its mechanism.

import { functionOf } from "@raft-stress/go-output";
import {
  formatSeconds,
  invariantOf,
  type KnownBug,
  type RunFailure,
  withFindings,
  withNotes,
} from "@raft-stress/results";
import type { ClusterRecord } from "../record.ts";
import { isCutOff } from "../routine.ts";
import { type Wait, waitsIn } from "../waits.ts";
import { hashicorp } from "./hashicorp.ts";
import type { RaftRun } from "./raft-run.ts";
import { type LibraryReports, reportKinds } from "./reports.ts";
import { serviceEventsOf } from "./service.ts";

interface FailedRun {
  readonly failure: RunFailure;
  readonly record: ClusterRecord;
  readonly raftRun: RaftRun | undefined;
  readonly reports: LibraryReports;
  readonly output: string;
}

interface Signature extends Omit<KnownBug, "library"> {
  readonly name: string;
  matches(run: FailedRun): boolean;
  /** Whether the bug itself makes a store lose state, which otherwise points at the user. */
  readonly losesState?: true;
  /** Returns a note on the evidence, if the report would not show it otherwise. */
  note?(run: FailedRun): string;
}

/** This bug keeps two servers busy until the time for recovery is over. */
export const stallingBug = "hashicorp-raft-compacted-entry";

const signatures: readonly Signature[] = [
  {
    name: "hashicorp-raft-torn-vote",
    issue: 661,
    summary: "a vote is saved in two writes",
    matches: (run) => violates(run, ["Stable Storage"], ["persistVote"]),
  },
  {
    name: "hashicorp-raft-heartbeat-race",
    issue: 695,
    summary: "a heartbeat changes the term concurrently with the main loop",
    matches: (run) =>
      (violates(run, ["Log Matching", "Entry Origin"], ["dispatchLogs"]) ||
        violates(run, ["Monotone Term"], ["requestVote", "electSelf", "appendEntries"])) &&
      hasTermFromHeartbeat(run),
  },
  {
    name: "hashicorp-raft-conflict-after-snapshot",
    issue: 697,
    summary: "installing a snapshot leaves conflicting entries in the log",
    matches: (run) => violates(run, ["Log Matching"], ["installSnapshot"]),
  },
  {
    name: "hashicorp-raft-endless-transfer",
    issue: 696,
    summary: "a leadership transfer never ends",
    matches: hasEndlessTransfer,
  },
  {
    name: "hashicorp-raft-blocked-leader",
    issue: 503,
    summary: "a leader with a blocked disk keeps sending heartbeats",
    matches: hasLeaderWithBlockedDisk,
  },
  {
    name: "hashicorp-raft-stalled-snapshot",
    summary: "a follower that is receiving a snapshot waits for its sender without a timeout",
    matches: (run) => stalledSnapshotOf(run) !== undefined,
    note(run) {
      const { server, sinceMs } = stalledSnapshotOf(run)!;
      return (
        `S${server} has waited in installSnapshot since ${formatSeconds(sinceMs)}, and cannot ` +
        "vote until the connection ends, which takes 150 s with Go's default keepalive"
      );
    },
  },
  {
    name: "hashicorp-raft-skipped-snapshot",
    summary: "a server starts without its latest snapshot if one read of it fails",
    losesState: true,
    matches: hasSkippedSnapshot,
  },
  {
    name: "hashicorp-raft-deleted-snapshot",
    summary: "a follower deletes the leader's older snapshot before it has restored it",
    matches: (run) => awaitedServers(run).some((server) => deletesOlderSnapshot(server, run)),
  },
  {
    name: stallingBug,
    summary: "a follower rejects entries that follow one which it has compacted",
    matches: (run) =>
      awaitedServers(run).some((server) =>
        rejectsCompacted(server, run.raftRun!, middleOfLastCheck(run.record)),
      ),
  },
];

const knownBugs = signatures.map(({ name, summary }) => ({
  name,
  library: hashicorp.name,
  summary,
}));

/** Returns all known bugs of the libraries that these bugs are in. */
export function knownBugsWith(names: readonly string[]): typeof knownBugs {
  return knownBugs.some(({ name }) => names.includes(name)) ? knownBugs : [];
}

/** Returns the known bugs of the libraries that the text of a go.mod file requires. */
export function knownBugsInModule(goMod: string): typeof knownBugs {
  const [, minor] = /github\.com\/hashicorp\/raft\s+v1\.(\d+)/.exec(goMod) ?? [];
  return Number(minor) <= lastAffectedMinor ? knownBugs : [];
}

const lastAffectedMinor = 8;

/** Returns a server that `stallingBug` has stalled for much of a final check that is under way. */
export function stalledServer(
  run: Pick<FailedRun, "record" | "reports">,
  raftRunSoFar: () => RaftRun | undefined,
  nowMs: number,
): number | undefined {
  const { healedMs, checkStartMs, system, processes } = run.record;
  if (healedMs === undefined || nowMs - checkStartMs < 1000 + 10 * system!.electionMs) return;
  const raftRun = raftRunSoFar();
  if (raftRun?.library !== hashicorp || hasOtherSuspect({ ...run, raftRun })) return undefined;
  const sinceMs = (checkStartMs + nowMs) / 2;
  return [...processes.values()].find((server) => rejectsCompacted(server, raftRun, sinceMs));
}

export function withKnownBug(run: FailedRun): RunFailure {
  const { failure, raftRun } = run;
  if (raftRun?.library !== hashicorp) return failure;
  const isUnclear = hasOtherSuspect(run);
  const found = signatures.find((each) => (each.losesState || !isUnclear) && each.matches(run));
  if (found === undefined) return failure;
  const { name, issue, summary } = found;
  // The only fact of such a violation is that the user's code may be at fault instead.
  const { explanation } = failure.findings;
  const explained = withFindings(failure, {
    explanation: explanation && { ...explanation, facts: [] },
    knownBug: { name, library: hashicorp.name, issue, summary },
  });
  return withNotes(explained, found.note ? [found.note(run)] : [], "first");
}

function hasOtherSuspect(run: Pick<FailedRun, "raftRun" | "record" | "reports">): boolean {
  const { raftRun, record, reports } = run;
  const hasSoundStores = raftRun!.serversWithLostState?.length === 0 && record.damages.length === 0;
  const hasFailedRestore = serviceEventsOf(reports).some(
    (event) => event.kind === "restore" && isOwnError(event.result?.error),
  );
  return !hasSoundStores || hasFailedRestore;
}

/** A correct Restore returns the error of the step failRead too. */
const isOwnError = (error: string | undefined) => error !== undefined && !error.includes(ioError);
const ioError = "input/output error";

/** Reports whether a server has lost its snapshot in a start during which it could not read one. */
function hasSkippedSnapshot({ failure, record }: FailedRun): boolean {
  if (invariantOf(failure)?.property !== "Stable Storage") return false;
  if (!failure.id?.component?.includes("*raft.FileSnapshotStore")) return false;
  const start = record.starts?.findLast(
    ({ server, atMs }) =>
      server === failure.findings.explanation?.steps.at(-1)?.server &&
      atMs <= failure.context.atMs!,
  );
  return record.lines.some(
    ({ server, atMs, text }) =>
      server === start?.server &&
      atMs >= start.atMs &&
      text.includes(ioError) &&
      /failed to (?:read metadata|open snapshot|restore snapshot)/.test(text),
  );
}

function violates({ failure }: FailedRun, invariants: string[], functions: string[]): boolean {
  const isBlamed = (name: string) => failure.id?.component === `${hashicorp.name} (${name})`;
  return invariants.includes(invariantOf(failure)?.property ?? "") && functions.some(isBlamed);
}

/** Reports whether the heartbeat handler made one of the violator's changes to or from its term. */
function hasTermFromHeartbeat({ failure, reports }: FailedRun): boolean {
  const violator = failure.findings.explanation?.steps.at(-1)?.server;
  const states = reports.all.filter(
    ({ kind, server, atMs }) =>
      kind === reportKinds.state && server === violator && atMs <= failure.context.atMs!,
  );
  const terms = states.map(({ values }) => values[1]!);
  const raise = states[terms.indexOf(Math.max(...terms))];
  return [raise, states.at(-1)].some((report) =>
    report?.stack.some((frame) => functionOf(frame) === "processHeartbeat"),
  );
}

function hasEndlessTransfer({ failure, record, output }: FailedRun): boolean {
  if (!failure.observed?.isStall) return false;
  if (!failure.reason.includes("leadership transfer in progress")) return false;
  return waitsIn(record, output).some(
    ({ frame, sinceMs, isSend }) =>
      isSend &&
      frame.name.startsWith(hashicorp.importPath) &&
      functionOf(frame) === "leadershipTransfer" &&
      sinceMs < middleOfLastCheck(record),
  );
}

const middleOfLastCheck = ({ checkStartMs, end }: ClusterRecord) => (checkStartMs + end!.atMs) / 2;

function hasLeaderWithBlockedDisk({ failure, record, raftRun }: FailedRun): boolean {
  if (failure.id?.check !== "liveness/progress") return false;
  const leader = raftRun!.history!.findLast(
    ({ event }) => event.type === "role" && event.role === "leader",
  )?.event.server;
  return record.faults.some(
    ({ server, fault, toMs }) =>
      server === leader && fault === "disk stalled" && toMs === undefined,
  );
}

/** Returns the wait of a follower for the rest of a snapshot, while a peer is cut off or paused. */
function stalledSnapshotOf({ failure, record, output }: FailedRun): Wait | undefined {
  if (!failure.observed?.isStall) return undefined;
  const lasting = record.faults.filter(({ toMs }) => toMs === undefined);
  const hasFaultyPeer = (server: number) =>
    lasting.some((span) => span.server !== server && (span.peer ?? server) === server);
  return waitsIn(record, output).find(
    ({ server, frames, sinceMs }) =>
      frames.some(({ name }) => name === `${hashicorp.importPath}.(*Raft).installSnapshot`) &&
      frames.some(({ name }) => name === "net.(*conn).Read") &&
      sinceMs < middleOfLastCheck(record) &&
      !isCutOff(record, server) &&
      hasFaultyPeer(server),
  );
}

/** Returns the servers of which each one can make the failed check wait in vain. */
function awaitedServers({ failure, record }: FailedRun): readonly number[] {
  const check = failure.id?.check;
  if (check === "liveness/behind" || check === "liveness/lead") return [record.end!.server];
  if (check !== "liveness/majority") return [];
  return [...new Set(record.processes.values())].filter((server) => !isCutOff(record, server));
}

/** Reports whether a server ends up accepting no entries, not even after one in its snapshot. */
function rejectsCompacted(server: number, { history }: RaftRun, sinceMs: number): boolean {
  let snapshotIndex = 0;
  let isRejecting = false;
  const requests = new Map<number, { term: number; prevLogIndex: number }>();
  for (const { event, report } of history!) {
    if (event.type === "requestSent" && event.message.type === "AppendEntries")
      requests.set(event.call, event.message);
    if (event.server !== server) continue;
    if (event.type === "started") snapshotIndex = event.state!.snapshot.index;
    if (event.type === "snapshot") snapshotIndex = event.index;
    if (event.type !== "replySent" || report.atMs < sinceMs) continue;
    const request = requests.get(event.call);
    if (request === undefined || request.term !== event.message.term) continue;
    if (event.message.success) return false;
    isRejecting ||= snapshotIndex > 0 && request.prevLogIndex <= snapshotIndex;
  }
  return isRejecting;
}

/** Reports whether a server cannot open what it has just received, because it has newer ones. */
function deletesOlderSnapshot(server: number, { record, raftRun }: FailedRun): boolean {
  const events = raftRun!.history!.map(({ event }) => event);
  const own = events.findLast((it) => it.type === "snapshot" && it.server === server);
  return record.lines.some((line) => {
    const [, index] = /failed to open snapshot \d+-(\d+)-.* no such file/.exec(line.text) ?? [];
    const isLate = line.server === server && line.atMs > middleOfLastCheck(record);
    return isLate && own?.type === "snapshot" && Number(index) <= own.index;
  });
}

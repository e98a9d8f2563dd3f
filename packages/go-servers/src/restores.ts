// Points at a snapshot that was not restored. Its symptoms appear later, and in other code.
import {
  formatSeconds,
  leadAt,
  type RunFailure,
  withLeads,
  withNotes,
  withObserved,
} from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import type { FailureHints } from "./failure.ts";
import { unreceivedSnapshot } from "./progress/snapshots.ts";
import type { ClusterRecord } from "./record.ts";
import type { Restore, ServiceEvent } from "./service-events.ts";

export function withBrokenRestore(
  failure: RunFailure & FailureHints,
  events: readonly ServiceEvent[],
  record: ClusterRecord,
): RunFailure & FailureHints {
  const isExit = record.end?.kind === "exit" && failure.context.atMs === undefined;
  const restores = events.filter((event) => event.kind === "restore");
  if (!failure.observed?.isStall && !isExit)
    return withFailedRestoreNote(failure, restores, record);
  const latest = new Map(restores.map((restore) => [restore.server, restore]));
  for (const restore of latest.values()) {
    const { server, index, atMs, bytes } = restore;
    const problem = problemOf(restore, record);
    if (problem === undefined || (isExit && server !== record.end!.server)) continue;
    const snapshot = bytes === 0 ? "the empty snapshot" : "the snapshot";
    const call = `S${server} called Restore for ${snapshot} up to index ${index}`;
    // The clues are about the lost progress, which is only a symptom.
    const { clues: _, ...withoutClues } = failure;
    return {
      ...withoutClues,
      reason: `${failure.reason}\n${call} at ${formatSeconds(atMs)}, which ${problem}`,
      endings: [...(failure.endings ?? []), restore],
    };
  }
  return failure;
}

/** A library that panics has often been given a snapshot behind its back. */
export function withUnreceivedSnapshot(
  failure: RunFailure & FailureHints,
  entries: readonly TraceEntry[] | undefined,
  { end, starts = [] }: ClusterRecord,
): RunFailure & FailureHints {
  const isInLibrary = failure.kind === "panic" && failure.endings?.length === 0;
  if (entries === undefined || end?.kind !== "exit" || !isInLibrary) return failure;
  const { sent } = unreceivedSnapshot(entries, end.server) ?? {};
  const startMs = starts.findLast(({ server }) => server === end.server)!.atMs;
  if (sent === undefined || sent.atMs < startMs) return failure;
  return withLeads(withObserved(failure, { hasCode: true }), [leadAt("dependence", sent)]);
}

/** A Restore that fails halfway may leave a state to which the library then applies entries. */
function withFailedRestoreNote(
  failure: RunFailure,
  restores: readonly Restore[],
  record: ClusterRecord,
): RunFailure {
  const earlier = restores.filter(({ atMs }) => atMs < (failure.context.atMs ?? Infinity));
  const latest = new Map(earlier.map((restore) => [restore.server, restore]));
  const notes = [...latest.values()].flatMap((restore) => {
    const { server, index, atMs, result } = restore;
    const problem = result && problemOf(restore, record);
    if (!problem) return [];
    return (
      `S${server} called Restore for the snapshot up to index ${index} at ` +
      `${formatSeconds(atMs)}, which ${problem}; the library then relies on the earlier state`
    );
  });
  return withNotes(failure, notes, "first");
}

function problemOf({ server, atMs, result }: Restore, record: ClusterRecord): string | undefined {
  const hasRestarted = record.starts?.some((start) => start.server === server && start.atMs > atMs);
  if (hasRestarted) return undefined;
  if (result !== undefined) return result.error && `returned the error "${result.error}"`;
  const isInterrupted = record.faults.some(
    (span) => span.server === server && span.peer === undefined && span.toMs === undefined,
  );
  const isOverdue = record.end!.atMs - atMs > record.system!.electionMs;
  return isOverdue && !isInterrupted ? "never returned" : undefined;
}

// Adds notes on the data that power losses discarded, but only if that can explain the failure.
// Such a note points the user at the store, and most runs with a power loss lose something
// harmless.

import { formatSeconds, isViolation, type RunFailure, withNotes } from "@raft-stress/results";
import type { FailureHints } from "./failure.ts";
import type { RaftRun } from "./libraries/raft-run.ts";
import type { ClusterRecord, DiskLoss, LogLine } from "./record.ts";

const stricterThanExt4 =
  "real disks lose unsynced writes too; the simulation is stricter than ext4 (auto_da_alloc) " +
  "only if this file replaced another by rename or truncation";

export function withLossNotes(
  failure: RunFailure & FailureHints,
  record: ClusterRecord,
  raftRun: RaftRun | undefined,
): RunFailure & FailureHints {
  const failureText = [failure.headline, failure.reason, ...(failure.excerpt ?? [])].join(" ");
  const words = new Set(failureText.split(/[^\w.-]+/));
  const isNamed = ({ file }: DiskLoss) => words.has(file);
  const isSuspect = suspectFilter(failure, record, raftRun);
  const rank = (loss: DiskLoss) =>
    4 * Number(loss.server === record.end?.server) +
    2 * Number(isNamed(loss)) +
    Number(loss.writes !== undefined);
  const relevant = record.losses
    .filter(({ atMs }) => atMs <= (failure.context.atMs ?? Infinity))
    .filter((loss) => isSuspect(loss) || (!isViolation(failure) && isNamed(loss)))
    .toSorted((a, b) => rank(b) - rank(a) || b.atMs - a.atMs);
  const all = [...new Map(relevant.map((loss) => [noteOf(loss), loss])).values()];
  if (all.length === 0) return failure;
  const listed = all.length > 3 ? all.slice(0, 2) : all;
  const shown = listed.map(noteOf);
  if (all.length > 3) shown.push(`the log lists ${all.length - 2} more lost disk changes`);
  if (listed.some(({ isKept, writes }) => !isKept && writes?.isAllUnsynced))
    shown.push(stricterThanExt4);
  return withNotes(failure, shown, "first");
}

const noteOf = ({ server, atMs, text, isKept, change }: DiskLoss) =>
  `S${server} ${isKept ? text : `lost ${change}`} (restart at ${formatSeconds(atMs)})`;

/** Returns a test for whether a loss can have caused the failure, whatever files it mentions. */
function suspectFilter(
  { suspectDisks }: FailureHints,
  { end, starts = [] }: ClusterRecord,
  raftRun: RaftRun | undefined,
): (loss: LogLine) => boolean {
  if (suspectDisks !== undefined)
    return (loss) =>
      suspectDisks.some(
        ({ server = loss.server, sinceMs }) => server === loss.server && loss.atMs > sinceMs,
      );
  // The hooks may show that the stores have returned everything that they had confirmed.
  const hasLostState = ({ server }: LogLine) =>
    raftRun?.serversWithLostState?.includes(server) ?? true;
  if (end?.kind === "behind") return (loss) => loss.server === end.server && hasLostState(loss);
  if (end?.kind !== "exit") return hasLostState;
  const startTimes = starts.filter(({ server }) => server === end.server).map(({ atMs }) => atMs);
  const hasOpenedStores = (raftRun?.startedMs[end.server] ?? 0) > (startTimes.at(-1) ?? 0);
  return (loss) =>
    loss.server === end.server &&
    (hasOpenedStores && raftRun?.serversWithLostState
      ? hasLostState(loss)
      : loss.atMs > (startTimes.at(-2) ?? 0));
}

/** Disk damage can cause any later failure, so the latest damage is always listed. */
export function withDamageNotes<Failure extends RunFailure>(
  failure: Failure,
  { damages }: ClusterRecord,
): Failure {
  const earlier = damages.filter(({ atMs }) => atMs <= (failure.context.atMs ?? Infinity));
  const notes = earlier
    .slice(-4)
    .map(({ server, atMs, text }) => `S${server} was damaged at ${formatSeconds(atMs)}: ${text}`);
  if (earlier.length > notes.length) notes.unshift("the log lists earlier damage too");
  return withNotes(failure, notes, "first");
}

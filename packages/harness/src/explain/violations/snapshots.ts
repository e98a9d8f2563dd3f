import { handles } from "../../failure/action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { whenText } from "../activity.ts";
import type { Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import type { TracedCall } from "../packets.ts";
import { stepAt } from "../texts.ts";

/**
 * Finds snapshots that were sent with a different index than the sender's own snapshot has.
 */
export function wrongSnapshots(
  history: TraceHistory,
  server: number,
  event: number,
): readonly Suspect[] {
  return history.calls.toReversed().flatMap((call) => {
    const { to, kind, sent, arrival } = call;
    if (to !== server || kind !== rpcKinds.installSnapshot || (arrival?.event ?? Infinity) > event)
      return [];
    const problem = describeWrongSnapshot(history, call);
    return problem === undefined ? [] : [{ ...stepAt(sent, problem), request: call }];
  });
}

function describeWrongSnapshot(history: TraceHistory, call: TracedCall): string | undefined {
  const { from, sent } = call;
  const senderState = history.stateAfter(from, sent.event);
  const index = history.indexIn(call, "lastIncludedIndex");
  if (senderState === undefined || index === undefined) return undefined;
  const base = senderState.firstIndex - 1;
  // A Raft may keep entries that its snapshot covers, and may still be sending an earlier one.
  const lastSnapshot = history.last("snapshot", from, sent.event)?.detail.index ?? 0;
  const keepsEntries = (senderState.commands?.compacted ?? base) < lastSnapshot;
  const wasBase = history
    .changesOf(from)
    .some(({ entry, after }) => entry.event <= sent.event && after.firstIndex === index + 1);
  if (keepsEntries || wasBase) return undefined;
  return `sent InstallSnapshot with lastIncludedIndex ${index}, but its own ended at ${base}`;
}

/** Finds the last event since its boot in which a server returned to an older snapshot. */
export function findSnapshotRollback(
  history: TraceHistory,
  server: number,
  event: number,
): Suspect | undefined {
  const change = history
    .changesOf(server)
    .findLast(
      ({ entry, before, after, hasRestarted }) =>
        entry.event <= event && (hasRestarted || after.firstIndex < before.firstIndex),
    );
  if (change === undefined || change.hasRestarted) return undefined;
  const { entry, before, after } = change;
  const indices = `from index ${before.firstIndex} to ${after.firstIndex}`;
  const moved = `moved the start of its log back ${indices}`;
  return stepAt(entry, `${moved}${whenText(history, server, entry.event)}`, handles("log"));
}

/** Shows the last call of snapshot() on a server whose persisted state is too large. */
export function missedCompaction(history: TraceHistory, server: number, event: number) {
  const call = history.last("snapshot", server, event);
  const state = history.stateAfter(server, event);
  if (call === undefined || state === undefined) return [];
  const begins = `and its log now begins at index ${state.firstIndex}`;
  const text = `last got a call of snapshot(${call.detail.index}), ${begins}`;
  return [stepAt(call, text, { kind: "handle" })];
}

import type { TraceEntry } from "../sim/trace.ts";
import type { TraceHistory } from "./history.ts";
import type { TracedCall } from "./packets.ts";

interface Bounds {
  /** The first and the last event. */
  readonly from: number;
  readonly to: number;
  /** The result field of the replies that must all be readable and matched with their requests. */
  readonly replies?: "voteGranted" | "success";
  /** The servers that must not have been crashed, disconnected or paused meanwhile. */
  readonly undisturbed?: readonly number[];
}

export interface Interval {
  readonly entries: readonly TraceEntry[];
  /** The calls that were sent in it. */
  readonly calls: readonly TracedCall[];
}

/**
 * Returns what happened between two events, or undefined if the trace may lack some of it. A rule
 * needs it to count, or to say that something did not happen.
 */
export function recordedInterval(history: TraceHistory, bounds: Bounds): Interval | undefined {
  const { from, to, replies, undisturbed = [] } = bounds;
  const isInside = ({ event }: TraceEntry) => from <= event && event <= to;
  // The oldest entries of a long trace are dropped.
  if (from < (history.entries[0]?.event ?? Infinity)) return undefined;
  const isUnclear = history.unclear
    .filter(isInside)
    .some(({ detail }) => replies && (detail.readAs === "unreadable" || detail.fields[replies]));
  const entries = history.entries.filter(isInside);
  const isDisturbed = entries.some(
    ({ detail }) =>
      (detail?.kind === "crash" || detail?.kind === "disconnect" || detail?.kind === "pause") &&
      detail.servers.some((server) => undisturbed.includes(server)),
  );
  if (isUnclear || isDisturbed) return undefined;
  return { entries, calls: history.calls.filter(({ sent }) => isInside(sent)) };
}

import type { Failure } from "../../failure/run-failure.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import { lastChange, receipt, whenText } from "../activity.ts";
import type { Analysis } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { recordedInterval } from "../interval.ts";
import { numberOf } from "../packets.ts";
import { stepAt } from "../texts.ts";
import { restartedWith } from "./restarts.ts";

interface Delivery {
  /** Where the server called env.apply(). */
  readonly entry: TraceEntry;
  readonly index: number;
  readonly isSnapshot: boolean;
}

/** Explains an out-of-order delivery to the service by examining the calls to env.apply(). */
export function explainDeliveries(context: {
  readonly history: TraceHistory;
  readonly failure: Failure;
  readonly servers: readonly number[];
}): Partial<Analysis> {
  const { history, failure, servers } = context;
  const [server] = servers;
  if (server === undefined) return {};
  const bootEvent = history.bootOf(server, failure.event);
  const sinceBoot = recordedInterval(history, { from: bootEvent, to: failure.event });
  if (sinceBoot === undefined) return {};
  const read = (kind: "deliver" | "apply"): Delivery[] =>
    sinceBoot.entries.flatMap((entry) =>
      entry.server === server && entry.detail?.kind === kind ? { ...entry.detail, entry } : [],
    );
  const calls = read("deliver");
  // Messages are applied in the order of the calls. The last one may be missing from the trace.
  const applied = read("apply");
  const isRecorded = applied.at(-1)?.entry.event === failure.event;
  const position = applied.length - (isRecorded ? 1 : 0);
  const [before, call] = [calls[position - 1], calls[position]];
  if (call === undefined) return {};
  const when = whenText(history, server, call.entry.event);
  const first =
    before === undefined ? "as its first message since its start" : `after ${nameOf(before)}`;
  return {
    observations: [
      ...(before === undefined ? [] : beyondSnapshot(history, before)),
      stepAt(call.entry, `delivered ${nameOf(call)} ${first}${when}`),
      ...restartedWith(history, server, failure.event),
    ],
    decisions: [
      ...lastChange(history, server, "lastApplied", call.entry.event - 1),
      ...receipt(history, lastSnapshot(history, server, call.entry.event)?.arrival).filter(
        ({ event }) => event >= (before?.entry.event ?? bootEvent),
      ),
    ],
  };
}

/** Returns the last InstallSnapshot that had reached a server by an event. */
function lastSnapshot({ calls }: TraceHistory, server: number, event: number) {
  return calls.findLast(
    ({ to, kind, arrival }) =>
      to === server && kind === rpcKinds.installSnapshot && (arrival?.event ?? Infinity) <= event,
  );
}

/** Finds a delivery that went beyond the snapshot that the server was installing. */
function beyondSnapshot(history: TraceHistory, delivery: Delivery) {
  const { server, event } = delivery.entry;
  const call = lastSnapshot(history, server, event);
  if (event > (call?.answer?.event ?? Infinity)) return [];
  const last = call && history.indexIn(call, "lastIncludedIndex");
  const state = history.stateAfter(server, call?.answer?.event ?? event);
  if (call === undefined || state === undefined || state.firstIndex - 1 !== last) return [];
  const end = state.commands?.compacted ?? last;
  if (delivery.index <= end || state.commitIndex > last) return [];
  const installed = `installed S${call.from}'s snapshot, which should end at index ${end}`;
  const field = `lastIncludedIndex ${numberOf(call.sent, "lastIncludedIndex")}`;
  return [
    stepAt(delivery.entry, `delivered ${nameOf(delivery)} while it ${installed}`),
    stepAt(call.sent, `sent that snapshot with ${field}`),
  ];
}

function nameOf({ index, isSnapshot }: Delivery): string {
  return isSnapshot ? `the snapshot up to index ${index}` : `index ${index}`;
}

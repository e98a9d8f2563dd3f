import type { Failure } from "../../failure/run-failure.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import { whenText } from "../activity.ts";
import type { Analysis } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { numberOf } from "../packets.ts";
import { stepAt } from "../texts.ts";
import { lateDelivery } from "./late.ts";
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
  readonly continuation: TraceHistory | undefined;
  readonly failure: Failure;
  readonly servers: readonly number[];
}): Partial<Analysis> {
  const { history, continuation, failure, servers } = context;
  const [server] = servers;
  if (server === undefined) return {};
  const bootEvent = history.bootOf(server, failure.event);
  const read = (kind: "deliver" | "apply"): Delivery[] =>
    history.entries.flatMap((entry) => {
      const { server: owner, event, detail } = entry;
      return owner === server &&
        event >= bootEvent &&
        event <= failure.event &&
        detail?.kind === kind
        ? [{ entry, index: detail.index, isSnapshot: detail.isSnapshot }]
        : [];
    });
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
  const expected = failure.symptom?.index ?? call.index - 1;
  return {
    suspectValues: jumpOf(history, server, before, call),
    observations: [
      ...(before === undefined ? [] : beyondSnapshot(history, before)),
      `S${server} delivered ${nameOf(call)} ${first}${when}`,
      ...lateDelivery(continuation ?? history, call.entry, expected),
      ...restartedWith(history, server, failure.event),
      ...missingSnapshot(history, server, before, call),
    ],
  };
}

/** Finds the change of lastApplied that skipped the next index or moved backwards. */
function jumpOf(
  history: TraceHistory,
  server: number,
  before: Delivery | undefined,
  call: Delivery,
) {
  const last = before?.index;
  if (last === undefined) return [];
  const jump = history
    .changesOf(server)
    .filter(({ entry }) => entry.event >= before!.entry.event && entry.event <= call.entry.event)
    .find(({ before: { lastApplied }, after }) =>
      call.index > last
        ? after.lastApplied > Math.max(last, lastApplied)
        : after.lastApplied < lastApplied,
    );
  return jump ? [{ server, value: "lastApplied", event: jump.entry.event } as const] : [];
}

/**
 * Finds a snapshot that the server installed between two calls of env.apply(), but never delivered.
 */
function missingSnapshot(
  history: TraceHistory,
  server: number,
  before: Delivery | undefined,
  call: Delivery,
): readonly string[] {
  const { event } = call.entry;
  const baseAfter = (atEvent: number) => (history.stateAfter(server, atEvent)?.firstIndex ?? 1) - 1;
  const index = baseAfter(event);
  // After a restart, the service reads the snapshot itself.
  const restart = history
    .changesOf(server)
    .findLast(({ entry, hasRestarted }) => hasRestarted && entry.event <= event);
  if (
    call.isSnapshot ||
    index <= Math.max(before?.index ?? 0, baseAfter(restart?.entry.event ?? 0))
  )
    return [];
  return [`S${server} has a snapshot up to index ${index}, but had not delivered it`];
}

/** Finds a delivery that went beyond the snapshot that the server was installing. */
function beyondSnapshot(history: TraceHistory, delivery: Delivery) {
  const { server, event } = delivery.entry;
  const call = history.calls.findLast(
    ({ to, kind, arrival, answer }) =>
      to === server &&
      kind === rpcKinds.installSnapshot &&
      (arrival?.event ?? Infinity) <= event &&
      event <= (answer?.event ?? Infinity),
  );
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

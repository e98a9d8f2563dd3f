import {
  type Explanation,
  explain,
  type Symptom,
  type TraceEntry,
} from "@raft-stress/harness/explain";
import type { TimedVerdict } from "../verdict.ts";
import { noProgress } from "./explain-notes.ts";

/**
 * Adds an explanation to a failure if the messages between the servers show its cause. The logs of
 * the servers are not available. `isComplete` is false if `entries` lacks some of the messages.
 */
export function explainGo(
  result: TimedVerdict,
  entries: readonly TraceEntry[],
  isComplete: boolean,
): TimedVerdict {
  const { failure, outcome } = result;
  const last = entries.at(-1);
  if (failure === undefined || last === undefined) return result;
  const delivery = failure.kind === "violation" ? undefined : deliveryIn(failure.reason, entries);
  if (delivery?.detail.isKilled) {
    const cause = `${failure.cause} (from the killed instance of the server)`;
    return { ...result, failure: { ...failure, cause, explanation: late(delivery, entries) } };
  }
  if (delivery !== undefined && failure.reason.includes("out of order"))
    return { ...result, failure: { ...failure, ...outOfOrder(delivery, entries) } };
  // The trace ends when the test fails, which may be long before it hangs.
  const hangs = outcome === "timeout" && last.atMs > 1000 * (result.seconds - 1);
  const hasNoProgress = isComplete && (hangs || noProgress.test(failure.reason));
  const isWasteful = isComplete && /too many (?:or few )?RPC/.test(failure.reason);
  const aspect = hasNoProgress ? "progress" : isWasteful ? "economy" : undefined;
  if (failure.kind !== "violation" && (aspect === undefined || failure.kind === "deadlock"))
    return result;
  const explanation = explain(
    {
      event: last.event,
      atMs: last.atMs,
      ...failure,
      ...(aspect && { aspect }),
      ...(isWasteful && wasteIn(failure.reason)),
    },
    entries,
  );
  return explanation === undefined ? result : { ...result, failure: { ...failure, explanation } };
}

/** Reads from a message of the labs' tester what there was too much of. */
function wasteIn(reason: string): { readonly symptom?: Symptom } {
  if (reason.includes("bytes")) return { symptom: { kind: "tooManyBytes" } };
  return reason.includes("idleness") ? { symptom: { kind: "tooManyIdleRpcs" } } : {};
}

type Delivery = TraceEntry & { readonly detail: { readonly kind: "apply" } };

const isDelivery = (entry: TraceEntry): entry is Delivery => entry.detail?.kind === "apply";

/**
 * Returns the delivery that a tester's message is about: it has the number of the server and an
 * index. One of a killed server is preferred, which testers take for one of its successor.
 */
function deliveryIn(reason: string, entries: readonly TraceEntry[]): Delivery | undefined {
  const numbers = new Set(reason.match(/\d+/g)?.map(Number));
  const named = entries
    .filter(isDelivery)
    .filter(({ server, detail }) => numbers.has(server) && numbers.has(detail.index));
  return named.findLast(({ detail }) => detail.isKilled) ?? named.at(-1);
}

/** Returns the events before a delivery in which the test has crashed or started its server. */
function restartsBefore({ event, server }: Delivery, entries: readonly TraceEntry[]) {
  return entries.filter(
    ({ detail, ...entry }) =>
      entry.event < event &&
      (detail?.kind === "crash" || detail?.kind === "start") &&
      detail.servers.includes(server),
  );
}

function messageOf({ detail: { index, isSnapshot } }: Delivery): string {
  return isSnapshot ? `the snapshot up to index ${index}` : `the command with index ${index}`;
}

function stepOf({ event, atMs }: TraceEntry, server: number, text: string) {
  return { event, atMs, server, text };
}

/** Explains a message that a killed server delivered after the test had started its successor. */
function late(delivery: Delivery, entries: readonly TraceEntry[]): Explanation {
  const { server } = delivery;
  const before = restartsBefore(delivery, entries);
  const changes = before.slice(before.findLastIndex(({ detail }) => detail?.kind === "crash"));
  const instance = `the killed instance of S${server}`;
  return {
    sentence: `S${server} delivered ${messageOf(delivery)} after the test had killed it`,
    facts: [],
    steps: [
      ...changes.map((entry) => stepOf(entry, server, entry.text)),
      stepOf(delivery, server, `${instance} delivers ${messageOf(delivery)}`),
    ],
  };
}

/** States what a server had delivered before, unless the delivery follows that. */
function outOfOrder(delivery: Delivery, entries: readonly TraceEntry[]) {
  const { server, event, detail } = delivery;
  const start = restartsBefore(delivery, entries).at(-1);
  const own = entries.filter(
    (entry) => entry.server === server && entry.event > (start?.event ?? 0) && entry.event <= event,
  );
  const deliveries = own.filter(isDelivery).filter(({ detail }) => !detail.isKilled);
  const previous = deliveries.at(-2);
  if (detail.isSnapshot || previous?.detail.index === detail.index - 1) return undefined;
  const request = own.findLast(
    ({ detail: packet }) =>
      packet?.kind === "arrival" && packet.fields.lastIncludedIndex === detail.index - 1,
  );
  const snapshot = `the snapshot up to index ${detail.index - 1}`;
  const facts = request === undefined ? [] : [`it had received ${snapshot}, but not delivered it`];
  const steps = [
    ...deliveries
      .slice(-3)
      .map((each) => stepOf(each, server, `S${server} delivers ${messageOf(each)}`)),
    ...(request === undefined ? [] : [stepOf(request, server, `S${server} receives ${snapshot}`)]),
  ];
  const sentence = previous
    ? `S${server} delivered ${messageOf(delivery)} right after ${messageOf(previous)}`
    : `S${server} began with ${messageOf(delivery)} after its start`;
  const symptom = { kind: "appliedOutOfOrder", server, index: detail.index } as const;
  steps.sort((a, b) => a.event - b.event);
  return { symptom, explanation: { sentence, facts, steps } };
}

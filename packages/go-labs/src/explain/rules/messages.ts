// Explains a failure by the trace of Raft's messages, as the harness does for its own runs.

import { explain } from "@raft-stress/checks/explain";
import { categorize } from "@raft-stress/go/explain";
import {
  failureAt,
  hangOf,
  invariantOf,
  type RunFailure,
  symptomOf,
  type ThrownError,
  type TimedVerdict,
  type ViolatedInvariant,
  withFindings,
} from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import { fromInstance } from "./instance-identity.ts";

/**
 * Adds an explanation to a failure if the messages between the servers show its cause. The logs of
 * the servers are not available. `isComplete` is false if `entries` lacks some of the messages.
 */
export function explainMessages(
  result: TimedVerdict,
  entries: readonly TraceEntry[],
  isComplete: boolean,
): TimedVerdict {
  const { failure, outcome } = result;
  const last = entries.at(-1);
  if (failure === undefined || last === undefined) return result;
  const category = categorize(failure);
  if ("index" in category) {
    const delivery = entries
      .filter(isDelivery)
      .findLast(
        ({ server, detail }) => server === category.server && detail.index === category.index,
      );
    if (!delivery?.detail.isKilled) return result;
    return { ...result, failure: deliveryAfterKill(failure, delivery, entries) };
  }
  const { kind } = category;
  // The trace ends when the test fails, which may be long before it hangs.
  const endMs = hangOf(failure)?.explained.untilMs ?? 1000 * result.seconds;
  const hangs = outcome === "timeout" && last.atMs > endMs - 1000;
  const hasNoProgress = kind === "noProgress" || (hangs && failure.kind !== "deadlock");
  const excess = kind === "tooManyBytes" || kind === "tooManyIdleRpcs" ? { kind } : undefined;
  const symptom = "symptom" in category ? { kind: category.symptom! } : excess;
  const economy = excess || kind === "tooManyRpcs" ? "economy" : undefined;
  const aspect = hasNoProgress ? "progress" : economy;
  if (kind !== "violation" && (aspect === undefined || !isComplete)) return result;
  // The tester's message is explained like the same error in the TypeScript simulator.
  const { cause, reason, context } = failure;
  const own = invariantOf(failure) ?? ({ kind: "error", cause, reason } as const);
  const thrown = failureAt<ViolatedInvariant | ThrownError>(
    { ...own, aspect: aspect ?? "safety", symptom: symptom ?? symptomOf(failure) },
    { ...context, event: context.event ?? last.event, atMs: context.atMs ?? last.atMs },
  );
  return { ...result, failure: withFindings(failure, { explanation: explain(thrown, entries) }) };
}

type Delivery = TraceEntry & { readonly detail: { readonly kind: "apply" } };

const isDelivery = (entry: TraceEntry): entry is Delivery => entry.detail?.kind === "apply";

function stepOf({ event, atMs }: TraceEntry, server: number, text: string) {
  return { event, atMs, server, text };
}

/** Explains a delivery by a killed instance, which testers attribute to its successor. */
function deliveryAfterKill(
  failure: RunFailure,
  delivery: Delivery,
  entries: readonly TraceEntry[],
): RunFailure {
  const { server, event, detail } = delivery;
  const before = entries.filter(
    ({ detail, ...entry }) =>
      entry.event < event &&
      (detail?.kind === "crash" || detail?.kind === "start") &&
      detail.servers.includes(server),
  );
  const changes = before.slice(before.findLastIndex(({ detail }) => detail?.kind === "crash"));
  const message = `${detail.isSnapshot ? "a snapshot up to " : ""}index ${detail.index}`;
  const steps = changes.map((entry) => stepOf(entry, server, entry.text));
  steps.push(stepOf(delivery, server, `the killed instance of S${server} delivered ${message}`));
  // The diagnosis of the tester's race has already changed the identity.
  const named = failure.findings.knownBug ? failure : fromInstance("killed", failure);
  return withFindings(named, { explanation: { sentence: failure.reason, facts: [], steps } });
}

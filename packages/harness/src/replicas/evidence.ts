// Adds a comparison to the failure of its run.
import type { RunFailure } from "../failure/run-failure.ts";
import { type ReplicaComparison, replicaCheck } from "./compare.ts";
import { changedCommandField } from "./wording.ts";

const maxOtherFields = 4;

/** A data race or a broken Raft can make the replicas of a correct service differ. */
const isBelowService = ({ kind, property }: RunFailure) =>
  kind === "race" || property !== undefined;

/** Gives a failure the first finding as a lead. */
export function withReplicaEvidence<Failure extends RunFailure>(
  failure: Failure,
  { findings }: ReplicaComparison,
): Failure {
  const [first, ...rest] = findings;
  if (first === undefined || failure.state || failure.id?.check === replicaCheck) return failure;
  if (isBelowService(failure) && first.field !== changedCommandField) return failure;
  const others = rest.slice(0, maxOtherFields).map(({ field }) => field);
  const facts = others.length > 0 ? [`other fields that differ: ${others.join(", ")}`] : [];
  const state = { ...first, facts: [...first.facts, ...facts] };
  return { ...failure, state, observed: { ...failure.observed, hasCode: true } };
}

/** Each named field is a cause beside the run's own, so that accepting one hides no other. */
export function withFieldFailures(
  own: RunFailure | undefined,
  failures: readonly RunFailure[],
): RunFailure | undefined {
  const [first, ...rest] = failures;
  const owns = own === undefined ? [] : [own, ...(own.further ?? [])];
  if (first === undefined || owns.some(isBelowService)) return own;
  const further = [...rest, ...owns.map(({ further: _, ...each }) => each)];
  return further.length > 0 ? { ...first, further } : first;
}

// Adds a comparison to the failure of its run.
import {
  publicKind,
  type RunFailure,
  type StateEvidence,
  withFindings,
  withFurtherFailures,
  withObserved,
} from "@raft-stress/results";
import type { ReplicaComparison } from "./compare.ts";
import { changedCommandField } from "./wording.ts";

const maxOtherFields = 4;

/** A data race or a broken Raft can make the replicas of a correct service differ. */
const isBelowService = ({ kind }: RunFailure) => kind === "race" || kind === "invariant";

/**
 * Gives a failure the first finding on which it depends. Correct replicas may differ in a field
 * that nothing reads, so any other finding is marked as unrelated, unless the user `hasAsked` for
 * the comparison.
 */
export function withReplicaEvidence<Failure extends RunFailure>(
  failure: Failure,
  { findings, compared }: ReplicaComparison,
  hasAsked: boolean,
): Failure {
  const hasState = failure.findings.state || failure.kind === "divergence";
  if (findings.length === 0 || hasState) return failure;
  const related = findings.find((finding) => dependsOn(failure, finding, compared));
  const shown = related ?? findings[0]!;
  if (isBelowService(failure) && shown.field !== changedCommandField) return failure;
  const others = findings.filter((finding) => finding !== shown).slice(0, maxOtherFields);
  const otherNames = others.map(({ field }) => field).join(", ");
  const facts = [
    ...shown.facts,
    ...(otherNames ? [`other fields that differ: ${otherNames}`] : []),
  ];
  if (related === undefined && !hasAsked)
    return withFindings(failure, { state: { ...shown, facts, isUnrelated: true } });
  return withFindings(withObserved(failure, { hasCode: true }), { state: { ...shown, facts } });
}

function dependsOn(
  failure: RunFailure,
  { field = "", isSingleValue, isAfterLoad }: StateEvidence,
  compared: readonly string[],
): boolean {
  // The servers' own hashes have shown that their states differ.
  if (field === changedCommandField || failure.id?.check === "replica-divergence") return true;
  // A handler also reads local values, such as the last term, which do not explain its result.
  if (failure.findings.story && isSingleValue && isAfterLoad === false) return false;
  // A wrong result comes from the service's tables.
  return isWrongResult(failure) && (!isSingleValue || compared.length === 1);
}

function isWrongResult(failure: RunFailure): boolean {
  const { id, observed } = failure;
  const hasStopped = ![undefined, "failed", "violation"].includes(publicKind(failure));
  const lacksProgress = failure.kind === "error" && failure.aspect === "progress";
  const isLiveness = lacksProgress || id?.check?.startsWith("liveness") === true;
  return !hasStopped && !isLiveness && !observed?.isStall;
}

/** Each named field is a cause beside the run's own, so that accepting one hides no other. */
export function withFieldFailures<F extends RunFailure>(
  own: F | undefined,
  failures: readonly F[],
): F | undefined {
  const [first, ...rest] = failures;
  const owns = own === undefined ? [] : [own, ...(own.further ?? [])];
  if (first === undefined || owns.some(isBelowService)) return own;
  return withFurtherFailures(first, [...rest, ...owns.map(({ further: _, ...each }) => each)]);
}

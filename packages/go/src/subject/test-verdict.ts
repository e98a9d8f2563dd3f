// Finds out how a run of a lab would end if no violation stopped it. A grader sees only that.
import {
  invariantOf,
  invariants,
  isViolation,
  type Job,
  type RunFailure,
} from "@raft-stress/results";
import { discard, hasNoVerdict, type RunOptions, type VirtualRuns } from "./virtual-runs.ts";

/** Finishing an event storm would take minutes. */
export const eventStorm = invariants.eventStorm.name;

/** Returns the test's own failure, if it has one. Undefined if the run has no verdict. */
export async function verdictOfTest(
  runs: VirtualRuns,
  job: Job,
  options: Pick<RunOptions, "variation" | "signal">,
): Promise<{ readonly failure: RunFailure | undefined } | undefined> {
  const skippedInvariants = Object.values(invariants).flatMap(({ name }) =>
    name === eventStorm ? [] : name,
  );
  const judged = await runs.runWithRetryIfOverloaded(job, { ...options, skippedInvariants });
  discard(judged);
  const { failure } = judged.result;
  if (
    hasNoVerdict(judged) ||
    options.signal?.aborted ||
    invariantOf(failure)?.property === eventStorm
  )
    return undefined;
  // The replicas are compared even without invariants.
  const all = failure ? [failure, ...(failure.further ?? [])] : [];
  return { failure: all.find((each) => !isViolation(each)) };
}

// Compares the replicas of a Go run, and adds the result to its verdict.

import {
  compareReplicas,
  type ReplicaComparison,
  withFieldFailures,
} from "@raft-stress/checks/replicas";
import {
  type Explanation,
  type RunFailure,
  type Verdict,
  withContext,
  withFindings,
} from "@raft-stress/results";
import type { ReplicaReadings } from "./readings.ts";

export interface ReplicaRequest {
  /** Whether to read after each write, instead of taking samples. */
  readonly followsWrites: boolean;
  /** The fields whose difference fails the run. */
  readonly checkedFields: readonly string[];
}

/** See raftStressAllowance. */
function allowanceOf({ followsWrites, checkedFields }: ReplicaRequest, isLab: boolean): number {
  // Every run pays for named fields, but only a repetition for the rest.
  if (followsWrites) return checkedFields.length > 0 ? 2048 : 16_384;
  // A command of a real server costs far more than one of a lab.
  return isLab ? 32 : 512;
}

/** The variable has one length, so that it takes the same memory in all runs. */
export function replicaEnvironment(request: ReplicaRequest | undefined, isLab: boolean) {
  const allowance = request ? allowanceOf(request, isLab) : 0;
  return { RAFT_STRESS_REPLICAS: String(allowance).padStart(5, "0") };
}

export interface ComparedRun {
  readonly verdict: Verdict;
  readonly replicas?: ReplicaComparison | undefined;
}

/** The replicas must have their names. `eventOf` gets the engine's events. */
export function compareReadings(
  verdict: Verdict,
  { replicas: read }: ReplicaReadings,
  request: ReplicaRequest | undefined,
  eventOf = (event: number) => event,
): ComparedRun {
  if (request === undefined || read.all.length === 0) return { verdict };
  const renumbered = <Each extends Explanation>(each: Each): Each => ({
    ...each,
    steps: each.steps.map((step) => ({ ...step, event: eventOf(step.event) })),
  });
  const found = compareReplicas(read, request.checkedFields, "go");
  const failures = found.failures.map((each) =>
    withFindings(withContext(each, { event: eventOf(each.context.event) }), {
      explanation: renumbered(each.findings.explanation!),
    }),
  );
  const replicas = { ...found, findings: found.findings.map(renumbered), failures };
  const failure = withFieldFailures<RunFailure>(verdict.failure, failures);
  if (failure === undefined || failure === verdict.failure) return { verdict, replicas };
  return { verdict: { outcome: "fail", failure }, replicas };
}

// Adds what the nodes' state shows to the failed run of a report.

import { withReplicaEvidence } from "@raft-stress/checks/replicas";
import { type RunFailure, withFindings, withNotes } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import type { GoRun } from "../go-run.ts";

/** The race detector may find other races in a run that is observed. */
export function mayHaveStateEvidence({ failure, traceHash }: RunResult): boolean {
  return failure !== undefined && failure.kind !== "race" && traceHash !== undefined;
}

/** `observed` is a repetition with the observer. It counts only if it is the same run. */
export function withStateEvidence(result: RunResult, observed: GoRun): RunResult {
  const { failure, traceHash } = result;
  if (failure === undefined || observed.traceHash !== traceHash) return result;
  if (observed.fault !== undefined)
    return { ...result, failure: withFault(failure, observed.fault) };
  const { state, write } = observed.verdict.failure?.findings ?? {};
  // A broken Raft explains why replicas differ, but the role of a server does not.
  if (failure.findings.state?.field !== undefined && state?.property === undefined) return result;
  return { ...result, failure: withFindings(failure, { state, write }) };
}

/** Adds what a recorded repetition has found in the replicas of a service. */
export function withComparison(
  result: RunResult,
  { replicas, verdict }: GoRun,
  hasAsked: boolean,
): RunResult {
  const { failure } = result;
  if (failure === undefined || replicas === undefined) return result;
  // Only a recorded run of real servers numbers its events.
  const isAboutField = replicas.failures.some(({ cause }) => cause === failure.cause);
  if (isAboutField) return { ...result, failure: verdict.failure! };
  // Only the repetition shows which of the sampled fields are local.
  const facts = (result.facts ?? []).filter(
    (fact) => fact.kind !== "comparedField" || replicas.compared.includes(fact.field),
  );
  return { ...result, facts, failure: withReplicaEvidence(failure, replicas, hasAsked) };
}

function withFault(failure: RunFailure, fault: string): RunFailure {
  const [error] = fault.split("\n");
  const note = `raft-stress could not check the state of this run; please report this: ${error}`;
  return withNotes(failure, [note]);
}

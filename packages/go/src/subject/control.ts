// Before a test is blamed for a failure in every run, it gets a run on the real machine.
import {
  formatSeed,
  isHang,
  isViolation,
  type Job,
  parseSeed,
  type RunFailure,
  runSeed,
} from "@raft-stress/results";
import { failureFor, type ReduceRequest } from "@raft-stress/runner";
import type { ControlRun } from "@raft-stress/runner/results";
import { isEndingAfterSignal } from "@raft-stress/system/interrupt";
import type { Experiments } from "./shrinking/experiments.ts";

/** How many runs without delays must fail too, since "every run" may be a single one. */
const undelayedRuns = 3;
/** A test that hangs in the simulation probably hangs in real time, so it gets only this long. */
const hangingMs = 5000;

/** Returns undefined if no control is needed. */
export async function controlRun(
  experiments: Experiments,
  { run, cause, failsAlways, search }: ReduceRequest,
): Promise<ControlRun | undefined> {
  const { job, external } = run;
  const failure = failureFor(run, cause) ?? run.failure;
  const isPlain = !experiments.isLab && experiments.planOf(job) === undefined;
  if (!failsAlways || !isPlain || external || mayPassUnnoticed(failure)) return undefined;
  const { signal } = search;
  if (!(await failsWithoutDelays(experiments, job, signal))) return undefined;
  const hangs = isHang(failure);
  const control = await experiments.runInRealTime(job, signal, hangs ? hangingMs : undefined);
  return isEndingAfterSignal() ? undefined : control;
}

/**
 * Reports whether a run in real time could have this failure and pass. It checks neither invariants
 * nor determinism, and it can miss races and the SDK's assertions.
 */
function mayPassUnnoticed(failure: RunFailure | undefined): boolean {
  if (failure?.kind === "race" || isViolation(failure)) return true;
  return failure?.id?.check === "assertion" || failure?.id?.check === "determinism";
}

async function failsWithoutDelays(experiments: Experiments, job: Job, signal: AbortSignal) {
  for (let i = 0; i < undelayedRuns; i++) {
    const seed = formatSeed(runSeed(parseSeed(job.seed)!, job.test, i + 1));
    const trial = await experiments.runTrial({ ...job, seed }, { schedules: "in-turn" }, signal);
    if (!trial?.causes.length) return false;
  }
  return true;
}

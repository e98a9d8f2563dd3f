// Before a test is blamed for a failure in every run, it gets a run on the real machine.
import type { Job } from "@raft-stress/harness";
import { formatSeed, parseSeed, runSeed } from "@raft-stress/harness/seed";
import type { ControlRun } from "../../results/cause-count.ts";
import type { ReduceRequest } from "../../running/reduction.ts";
import { isHang } from "./hangs.ts";
import type { Experiments } from "./shrinking/experiments.ts";

/** How many runs without delays must fail too, since "every run" may be a single one. */
const undelayedRuns = 3;
/** A test that hangs in the simulation probably hangs in real time, so it gets only this long. */
const hangingMs = 5000;

/** Returns undefined if no control is needed. */
export async function controlRun(
  experiments: Experiments,
  { run: { job, failure, external }, failsAlways, cancelSignal }: ReduceRequest,
  budgetMs: number,
): Promise<ControlRun | undefined> {
  const isPlain = !experiments.isLab && experiments.planOf(job) === undefined;
  // Races and the SDK's assertions get no control, because a run in real time can miss both.
  const isComparable = failure?.kind !== "race" && failure?.id?.check !== "assertion";
  if (!failsAlways || !isPlain || !isComparable || external) return undefined;
  const signal = AbortSignal.any([
    cancelSignal,
    AbortSignal.timeout(Math.min(Math.ceil(budgetMs), 2 ** 31 - 1)),
  ]);
  if (!(await failsWithoutDelays(experiments, job, signal))) return undefined;
  const hangs = isHang(failure);
  const control = await experiments.runInRealTime(job, signal, hangs ? hangingMs : undefined);
  return cancelSignal.aborted ? undefined : control;
}

async function failsWithoutDelays(experiments: Experiments, job: Job, signal: AbortSignal) {
  for (let i = 0; i < undelayedRuns; i++) {
    const seed = formatSeed(runSeed(parseSeed(job.seed)!, job.test, i + 1));
    const trial = await experiments.runTrial({ ...job, seed }, { schedules: "in-turn" }, signal);
    if (!trial?.causes.length) return false;
  }
  return true;
}

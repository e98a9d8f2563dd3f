import type { Job } from "@raft-stress/harness";
import type { RunResult } from "../results/run-result.ts";
import { cleanRunsToShowFix } from "../results/statistics.ts";
import type { Experiments } from "./experiments.ts";
import { Trials, type TrialsOptions } from "./trials.ts";

export interface ProveOptions
  extends Pick<TrialsOptions, "budgetMs" | "cancelSignal" | "onProgress"> {
  /** The name of the test among those of several packages. */
  readonly fullName: string;
  /** Saves the log of the run that is shown, and returns its path. */
  saveLog(result: RunResult): string | undefined;
}

export interface Proven {
  readonly result: RunResult;
  readonly log: string | undefined;
}

/**
 * Reduces a failure of a Go test. Returns the run to show for it, whose failure has the proof;
 * undefined if there is nothing to say.
 */
export async function prove(
  experiments: Experiments,
  job: Job,
  { saveLog, fullName, ...limits }: ProveOptions,
): Promise<Proven | undefined> {
  const startMs = performance.now();
  // An explanation may add to the cause, so trials are compared with a trial.
  const { cause } = (await experiments.try(job, {}, limits.cancelSignal)) ?? {};
  if (cause === undefined) return undefined;
  const budgetMs = Math.max(0, limits.budgetMs - (performance.now() - startMs));
  const { capacity } = experiments;
  const trials = new Trials({ ...limits, budgetMs, try: experiments.try, capacity, job, cause });
  const reduction = await experiments.reduce(trials);
  if (reduction === undefined || limits.cancelSignal.aborted) return undefined;
  const { seed, variation, proof } = reduction;
  const { rate } = proof;
  const runs = rate?.failed ? cleanRunsToShowFix(rate.failed, rate.runs) : 1;
  const command = experiments.command({ ...job, seed }, variation, runs);
  let shown: Proven | undefined;
  await experiments.show({ ...job, seed }, variation, (run) => {
    if (run.failure === undefined) return;
    const result = {
      ...run,
      job: { ...run.job, test: fullName },
      failure: { ...run.failure, proof: { ...proof, command } },
    };
    shown = { result, log: saveLog(result) };
  });
  return shown;
}

import type { Proof } from "@raft-stress/go/diagnose";
import type { RunResult } from "../results/run-result.ts";
import { cleanRunsToShowFix } from "../results/statistics.ts";
import type { Experiments } from "./experiments.ts";
import { type Reduction, Trials, type TrialsOptions } from "./trials.ts";

export interface ProveOptions
  extends Pick<TrialsOptions, "job" | "cause" | "budgetMs" | "cancelSignal" | "onProgress"> {
  /** The name of the test among those of several packages. */
  readonly fullName: string;
  /** The command that goes on if the budget is too small. */
  readonly withMoreTime: string;
  /** Saves the log of the run that is shown, and returns its path. */
  saveLog(result: RunResult): string | undefined;
}

export interface Proven {
  readonly proof: Proof;
  /** The run to show in the place of the failed one, if there is one. Its failure has the proof. */
  readonly shown?: { readonly result: RunResult; readonly log: string | undefined };
}

/** The command of a proof makes at least so many runs. */
const leastRuns = 5;

/** Reduces a failure of a Go test. Returns undefined if there is nothing to say. */
export async function prove(
  experiments: Experiments,
  options: ProveOptions,
): Promise<Proven | undefined> {
  const { job, withMoreTime } = options;
  const trials = new Trials({ ...options, try: experiments.try, capacity: experiments.capacity });
  const unfinished = { sentence: "its run is too long for experiments", isUnfinished: true };
  const reduction: Reduction | false | undefined = (await trials.begin())
    ? await experiments.reduce(trials)
    : trials.isOver && { seed: job.seed, variation: {}, proof: unfinished };
  if (!reduction || options.cancelSignal.aborted) return undefined;
  const { seed, variation } = reduction;
  const { rate, sentence, isUnfinished } = reduction.proof;
  const runs = rate?.failed ? Math.max(leastRuns, cleanRunsToShowFix(rate.failed, rate.runs)) : 1;
  const proof = {
    ...reduction.proof,
    sentence: isUnfinished ? `${sentence}; to go on: ${withMoreTime}` : sentence,
    command: experiments.command({ ...job, seed }, variation, runs),
  };
  if (Object.keys(variation).length === 0) return { proof };
  const shown = await show(experiments, reduction, proof, options);
  return shown && { proof, shown };
}

async function show(
  experiments: Experiments,
  { seed, variation }: Reduction,
  proof: Proof,
  { job, cause, fullName, saveLog }: ProveOptions,
): Promise<Proven["shown"]> {
  let shown: Proven["shown"];
  await experiments.show({ ...job, seed }, variation, (run) => {
    // The explanation may find that this run fails for another reason, which trials cannot see.
    const same = [run.failure, ...(run.failure?.further ?? [])].find((its) => its?.cause === cause);
    if (same === undefined) return;
    const failure = { ...run.failure!, ...same, proof };
    const result = { ...run, job: { ...run.job, test: fullName }, failure };
    shown = { result, log: saveLog(result) };
  });
  return shown;
}

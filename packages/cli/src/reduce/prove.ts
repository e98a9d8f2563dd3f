import type { Job } from "@raft-stress/harness";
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
  readonly result: RunResult;
  readonly log: string | undefined;
}

/** The command of a proof makes at least so many runs, unless its failure needs one seed. */
const leastRuns = 5;

/**
 * Reduces a failure of a Go test. Returns the run to show for it, whose failure has the proof;
 * undefined if there is nothing to say.
 */
export async function prove(
  experiments: Experiments,
  options: ProveOptions,
): Promise<Proven | undefined> {
  const trials = new Trials({ ...options, try: experiments.try, capacity: experiments.capacity });
  const { seed } = options.job;
  const unfinished = { sentence: "its run is too long for experiments", isUnfinished: true };
  const reduction = (await trials.begin())
    ? await experiments.reduce(trials)
    : trials.isOver && { seed, variation: {}, proof: unfinished };
  if (!reduction || options.cancelSignal.aborted) return undefined;
  return show(experiments, reduction, options);
}

async function show(
  experiments: Experiments,
  { seed, variation, proof: found }: Reduction,
  { cause, fullName, withMoreTime, saveLog, ...options }: ProveOptions,
): Promise<Proven | undefined> {
  const job: Job = { ...options.job, seed };
  const { rate, isUnfinished } = found;
  const runs = rate?.failed ? Math.max(leastRuns, cleanRunsToShowFix(rate.failed, rate.runs)) : 1;
  const proof = {
    ...found,
    ...(isUnfinished && { sentence: `${found.sentence}; to go on: ${withMoreTime}` }),
    command: experiments.command(job, variation, runs),
  };
  let shown: Proven | undefined;
  await experiments.show(job, variation, (run) => {
    // The explanation may find that this run fails for another reason, which trials cannot see.
    const { failure } = run;
    const same = [failure, ...(failure?.further ?? [])].find((each) => each?.cause === cause);
    if (same === undefined) return;
    const result = {
      ...run,
      job: { ...job, test: fullName },
      failure: { ...failure!, ...same, proof },
    };
    shown = { result, log: saveLog(result) };
  });
  return shown;
}

// Runs experiments on a Go test's failure. Any change produces a different run, so a single seed
// proves little. Each variation is therefore tried with several seeds, counting the runs that fail
// with the same cause.
import type { Switches } from "@raft-stress/engine/run/switches";
import type { Variation } from "@raft-stress/engine/run/variation";
import type { ExecutedStep } from "@raft-stress/plans";
import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import type { Budget } from "@raft-stress/runner";

/** The result of a run that is neither explained nor logged. Stored in LOG.trials. */
export interface Trial {
  /** Empty if it passed. A run has several causes if it has several data races. */
  readonly causes: readonly string[];
  /** The first source line of each cause, or "". */
  readonly lines: readonly string[];
  readonly virtualMs: number;
  /** If it was only presumed to time out, when it was ended. `virtualMs` is then the limit. */
  readonly hungAfterMs?: number | undefined;
  readonly startOfDayMs: number | undefined;
  readonly switches: Switches | undefined;
  /** The executed plan steps, with L and F resolved to actual servers. */
  readonly taken?: readonly ExecutedStep[] | undefined;
  /** The causes that would also occur with `skipsFinalChecks`. */
  readonly earlyCauses?: readonly string[] | undefined;
  /** Short hashes of the environment variables that it read, by name. */
  readonly fingerprints?: Readonly<Record<string, string>> | undefined;
}

/** Executes one run. Returns undefined if it was stopped, for example by the abort signal. */
export type RunTrial = (
  job: Job,
  variation: Variation,
  end: AbortSignal,
  options?: Pick<TrialsOptions, "endsHangsEarly">,
) => Promise<Trial | undefined>;

/** Returns a function whose trials add their variation to `base`. */
export function withBase(runTrial: RunTrial, base: Variation): RunTrial {
  return (job, variation, ...rest) => runTrial(job, { ...base, ...variation }, ...rest);
}

export interface FailingRun {
  readonly seed: string;
  readonly variation: Variation;
}

/** How often a variation failed with the cause under investigation. */
export interface Rate {
  readonly runs: number;
  readonly failed: number;
  /** The seeds of the failed runs. */
  readonly seeds: readonly string[];
  /**
   * The number of runs that failed with another cause, and how many of those failed at the same
   * line.
   */
  readonly others: number;
  readonly atSameLine: number;
}

export const noRuns: Rate = { runs: 0, failed: 0, seeds: [], others: 0, atSameLine: 0 };

export function sumOf(first: Rate, second: Rate): Rate {
  return {
    runs: first.runs + second.runs,
    failed: first.failed + second.failed,
    seeds: [...first.seeds, ...second.seeds],
    others: first.others + second.others,
    atSameLine: first.atSameLine + second.atSameLine,
  };
}

export interface TrialsOptions {
  readonly runTrial: RunTrial;
  /** The number of parallel runs. */
  readonly capacity: number;
  /** The failed run, and its cause. */
  readonly job: Job;
  readonly cause: string;
  readonly budget: Budget;
  /** Whether a run may count as a hang before its time limit; see `Hangs`. */
  readonly endsHangsEarly?: boolean;
  /** Whether the search for lines gives up if its first pass provokes no failure. */
  readonly isBrief?: boolean;
  /** The trials so far, by variation and seed. Those of an earlier search are not repeated. */
  readonly known?: Map<string, Trial>;
  /** Called after each run, with the latest `stage`. */
  onProgress(stage: string, runs: number): void;
}

/** The number of runs in each arm of a proof, if there is time for them. */
export const proofRuns = 20;
/** The number of runs in each arm if their rates are close. */
export const maxProofRuns = 100;

export class Trials {
  job: Job;
  /** The trial that repeats the original failed run. Set by `begin`. */
  first!: Trial;
  /** The current activity, for the progress line: `removing steps, 12 remain`. */
  stage = "repeating the run";
  /** The number of runs that this search has executed. */
  runs = 0;
  /** The number of trials that `count` has used, including those that were already known. */
  counted = 0;
  endsHangsEarly: boolean;
  /** The shortest virtual time after which a trial in use was presumed to hang. */
  hungAfterMs: number | undefined;
  readonly #options: TrialsOptions;
  #budget: Budget;
  #cause: string;
  #base: Variation = {};
  #seeds = 0;
  #countsPasses = false;

  constructor(options: TrialsOptions) {
    this.#options = options;
    this.job = options.job;
    this.#cause = options.cause;
    this.endsHangsEarly = options.endsHangsEarly ?? false;
    this.#budget = options.budget;
  }

  /** Continues after a pause, with a new budget. */
  resume(budget: Budget): void {
    this.#budget = budget;
    this.runs = 0;
  }

  /** Continues with another failed run. All later trials have its variation. See `begin`. */
  turnTo({ seed, variation }: FailingRun): Promise<boolean> {
    this.job = { ...this.job, seed };
    this.#base = variation;
    return this.begin();
  }

  /** Repeats the failed run, and reports whether it fails again. */
  async begin(): Promise<boolean> {
    const first = await this.#execute({}, this.job.seed);
    if (!first?.causes.length) return false;
    this.first = first;
    // The explainer may have appended text to the cause. Trials are not explained, so match by
    // prefix. A former identity of a violation, which resumed results may have, lacks its rule.
    const cause = first.causes.find(
      (each) => this.#cause.startsWith(each) || each.startsWith(`${this.#cause}: `),
    );
    this.#cause = cause ?? this.#cause;
    return cause !== undefined;
  }

  /**
   * Repeats a run whose hang was presumed. Returns undefined if it has no verdict. Only `signal`
   * ends it, and the budget does not.
   */
  async failsWithFullLimit({ seed, variation }: FailingRun, signal: AbortSignal) {
    this.#options.onProgress("confirming the hang with the full time limit", this.runs);
    const whole = { ...this.#base, ...variation };
    const trial = await this.#options.runTrial({ ...this.job, seed }, whole, signal);
    return trial && this.hasCause(trial);
  }

  /** Starts again, without the trials that were presumed to hang. */
  useFullLimit(): void {
    const { known } = this.#options;
    for (const [key, trial] of known ?? []) if (trial.hungAfterMs !== undefined) known?.delete(key);
    this.endsHangsEarly = false;
    this.hungAfterMs = undefined;
    this.#seeds = 0;
  }

  hasCause(trial: Trial | undefined): trial is Trial {
    if (this.#countsPasses) return trial?.causes.length === 0;
    return trial?.causes.includes(this.#cause) ?? false;
  }

  /** Whether the original failure occurred before the final checks on real servers. */
  get failsEarly(): boolean {
    return this.first.earlyCauses?.includes(this.#cause) ?? false;
  }

  /**
   * Runs a search for conditions under which the test passes. Meanwhile, `hasCause` is true for
   * passing runs.
   */
  async seekingPasses<T>(search: () => Promise<T>): Promise<T> {
    this.#countsPasses = true;
    try {
      return await search();
    } finally {
      this.#countsPasses = false;
    }
  }

  get isBrief(): boolean {
    return this.#options.isBrief ?? false;
  }

  /** The fraction of the budget that has been used. */
  get usedShare(): number {
    return this.#budget.usedShare;
  }

  /** An estimate of how many more runs fit into the budget. */
  get runsLeft(): number {
    return (this.runs * (1 - this.usedShare)) / this.usedShare;
  }

  /** Whether the budget is exhausted, so that no more runs are started. */
  get isOver(): boolean {
    return this.#budget.isOver;
  }

  /** Whether a search should end, because the proof needs the rest of the budget. */
  get isSearchOver(): boolean {
    return this.isOver || (this.usedShare > 0.75 && this.runsLeft < 2 * proofRuns);
  }

  /** Returns seeds that neither the command nor an earlier experiment has used. */
  newSeeds(count: number): readonly string[] {
    const { test, seed } = this.job;
    const next = () => formatSeed(runSeed(parseSeed(seed)!, `trial of ${test}`, ++this.#seeds));
    return Array.from({ length: count }, next);
  }

  newProofSeeds(): readonly string[] {
    return this.newSeeds(maxProofRuns);
  }

  /**
   * Executes one run, unless its result is cached. Returns undefined if the budget is exhausted.
   */
  async run(variation: Variation, seed: string): Promise<Trial | undefined> {
    const { known } = this.#options;
    const key = `${seed} ${JSON.stringify({ ...this.#base, ...variation })}`;
    const trial = known?.get(key) ?? (await this.#execute(variation, seed));
    if (trial !== undefined) known?.set(key, trial);
    if (trial?.hungAfterMs !== undefined)
      this.hungAfterMs = Math.min(this.hungAfterMs ?? Infinity, trial.hungAfterMs);
    return trial;
  }

  async #execute(variation: Variation, seed: string): Promise<Trial | undefined> {
    if (this.isOver) return undefined;
    const job = { ...this.job, seed };
    const options = { endsHangsEarly: this.endsHangsEarly };
    const whole = { ...this.#base, ...variation };
    const trial = await this.#options.runTrial(job, whole, this.#budget.signal, options);
    if (trial !== undefined) this.#options.onProgress(this.stage, ++this.runs);
    return trial;
  }

  /**
   * Tries seeds in order until `isEnough` holds for the runs so far, or until the budget runs out.
   * The result does not depend on the number of parallel runs.
   */
  async count(
    variation: Variation,
    seeds: readonly string[],
    isEnough: (rate: Rate) => boolean = () => false,
  ): Promise<Rate> {
    let rate = noRuns;
    const started: Promise<Trial | undefined>[] = [];
    for (const [i, seed] of seeds.entries()) {
      for (const next of seeds.slice(started.length, i + this.#options.capacity))
        started.push(this.run(variation, next));
      const trial = await started[i];
      if (trial === undefined) break;
      rate = sumOf(rate, this.#rateOf(trial, seed));
      this.counted++;
      if (isEnough(rate)) break;
    }
    await Promise.all(started);
    return rate;
  }

  #rateOf(trial: Trial, seed: string): Rate {
    const { causes, lines } = trial;
    if (this.hasCause(trial)) return { ...noRuns, runs: 1, failed: 1, seeds: [seed] };
    const line = this.first.lines[this.first.causes.indexOf(this.#cause)];
    const isAtSameLine = Boolean(line && lines?.includes(line));
    return {
      ...noRuns,
      runs: 1,
      others: Number(causes.length > 0),
      atSameLine: Number(isAtSameLine),
    };
  }

  /** Returns the first of the seeds with which a variation fails. */
  async firstFailing(variation: Variation, seeds: readonly string[]): Promise<string | undefined> {
    return (await this.count(variation, seeds, ({ failed }) => failed > 0)).seeds[0];
  }
}

// An experiment compares two arms: variations that differ only in the factor under test. Both get
// the same fresh seeds, so picking the best of many candidates does not bias the result.
import type { Variation } from "@raft-stress/engine/run/variation";
import { pValueOfRise } from "@raft-stress/runner/results";
import { maxProofRuns, noRuns, proofRuns, type Rate, sumOf, type Trials } from "./trials.ts";

/**
 * The significance level. An experiment checks for significance at most twice, so its false
 * positive rate is below 1 in 200.
 */
const significanceLevel = 0.002;

export class Arm {
  readonly variation: Variation;
  rate: Rate = noRuns;
  readonly #trials: Trials;
  readonly seeds: readonly string[];

  constructor(trials: Trials, variation: Variation, seeds: readonly string[]) {
    this.#trials = trials;
    this.variation = variation;
    this.seeds = seeds;
  }

  /**
   * This arm's failure rate when it is used as the control. Messages may contain random words, so
   * every failure at the cause's source line is counted.
   */
  get asControl(): Rate {
    const { failed, atSameLine, others } = this.rate;
    return {
      ...this.rate,
      failed: failed + atSameLine,
      atSameLine: 0,
      others: others - atSameLine,
    };
  }

  /** Returns a new, empty arm with the given options changed. */
  with(change: Variation): Arm {
    return new Arm(this.#trials, { ...this.variation, ...change }, this.seeds);
  }

  /** Extends the arm to `runs` runs, or until `isEnough` holds. */
  async extend(runs: number, isEnough: (rate: Rate) => boolean = () => false): Promise<void> {
    const before = this.rate;
    const seeds = this.seeds.slice(before.runs, runs);
    const isEnoughWith = (more: Rate) => isEnough(sumOf(before, more));
    this.rate = sumOf(before, await this.#trials.count(this.variation, seeds, isEnoughWith));
  }
}

/**
 * Reports whether most of the runs that avoid the cause really pass. Otherwise the factor under
 * test only selects one of several ways to fail, and says nothing about the bug.
 */
export function reallyPasses({ runs, failed, others }: Rate): boolean {
  return runs - failed > 2 * others;
}

/**
 * Runs both arms, and reports whether the first fails significantly more often than the control,
 * whose other runs must really pass.
 */
export async function failsMoreOften(
  trials: Trials,
  arm: Arm,
  control: Arm,
  isOver = () => trials.isOver,
): Promise<boolean> {
  const isSignificant = () => {
    const counts = ({ failed, runs }: Rate) => ({ failed, total: runs });
    return pValueOfRise(counts(control.asControl), counts(arm.rate)) < significanceLevel;
  };
  for (const goal of [proofRuns, maxProofRuns]) {
    // Alternate in small batches, so that the arms are about equally large when the budget ends.
    for (let runs = 5; runs <= goal && !isOver(); runs += 5)
      for (const each of [arm, control]) await each.extend(runs);
    if (isSignificant()) return reallyPasses(control.asControl);
    if (arm.rate.failed <= control.asControl.failed) return false;
  }
  return false;
}

// An experiment compares two arms: variations that differ only in what its finding names. Both get
// the same seeds, which no search has used, so the best of many candidates gains nothing by luck.
import type { Variation } from "@raft-stress/go/variation";
import { chanceOfRise } from "../../results/significance.ts";
import { mostProofRuns, noRuns, proofRuns, type Rate, sumOf, type Trials } from "./trials.ts";

/**
 * A difference is evidence if chance would give it less often than this. An experiment checks that
 * at most twice, so that fewer than 1 in 200 without a true difference end with evidence.
 */
const chance = 0.002;

export class Arm {
  readonly variation: Variation;
  rate: Rate = noRuns;
  readonly #trials: Trials;
  readonly #seeds: readonly string[];

  constructor(trials: Trials, variation: Variation, seeds: readonly string[]) {
    this.#trials = trials;
    this.variation = variation;
    this.#seeds = seeds;
  }

  /**
   * The rate of the arm that is to fail less. A message may contain random words, so it counts each
   * failure at the place of the cause.
   */
  get asControl(): Rate {
    const { failed, nearby, others } = this.rate;
    return { ...this.rate, failed: failed + nearby, nearby: 0, others: others - nearby };
  }

  /** Returns an arm without runs that differs from this one in these options. */
  with(change: Variation): Arm {
    return new Arm(this.#trials, { ...this.variation, ...change }, this.#seeds);
  }

  /** Makes runs until there are so many, or enough. */
  async extend(runs: number, isEnough: (rate: Rate) => boolean = () => false): Promise<void> {
    const before = this.rate;
    const seeds = this.#seeds.slice(before.runs, runs);
    const isEnoughWith = (more: Rate) => isEnough(sumOf(before, more));
    this.rate = sumOf(before, await this.#trials.count(this.variation, seeds, isEnoughWith));
  }
}

/** Makes the runs of both arms, and reports whether the first fails more often than by chance. */
export async function failsMore(trials: Trials, arm: Arm, control: Arm): Promise<boolean> {
  const isEvidence = () => {
    const counts = ({ failed, runs }: Rate) => ({ failed, total: runs });
    return chanceOfRise(counts(control.asControl), counts(arm.rate)) < chance;
  };
  for (const goal of [proofRuns, mostProofRuns]) {
    // In small rounds, so that both have about as many runs when the time ends.
    for (let runs = 5; runs <= goal && !trials.isOver; runs += 5)
      for (const each of [arm, control]) await each.extend(runs);
    if (isEvidence()) return true;
    if (arm.rate.failed <= control.asControl.failed) return false;
  }
  return false;
}

// Finds the fewest tests that must share a process for one of them to fail.
import { leaveOut } from "@raft-stress/runner";
import { aloneOrder } from "../test-order/order-of.ts";
import { Arm, failsMoreOften } from "./arms.ts";
import type { Experiments } from "./experiments.ts";
import type { ExperimentFinding } from "./finding.ts";
import { proofRuns, type Trials } from "./trials.ts";

/** Without some tests the schedule is another, so a shorter order gets so many seeds. */
const tries = 3;

/**
 * Returns undefined if the experiments show neither that other tests matter, nor that the test
 * fails without them.
 */
export async function findTestOrder(
  trials: Trials,
  all: readonly string[],
  repeat: number,
): Promise<ExperimentFinding | undefined> {
  const { test } = trials.job;
  const orderWith = (others: readonly string[]) =>
    all.filter((each) => each === test || others.includes(each));
  let seed = trials.job.seed;
  const { kept, isMinimal } = await leaveOut(
    all.filter((each) => each !== test),
    {
      width: 1,
      isOver: () => trials.isSearchOver,
      async isEnough([fewer]) {
        trials.stage = `removing tests, ${fewer!.length} remain`;
        const seeds = [seed, ...trials.newSeeds(tries - 1)];
        const failing = await trials.firstFailing({ testOrder: orderWith(fewer!).join() }, seeds);
        seed = failing ?? seed;
        return [failing !== undefined];
      },
    },
  );
  trials.stage = "confirming the result with new seeds";
  const order = orderWith(kept);
  const alone = new Arm(trials, aloneOrder(test), trials.newProofSeeds());
  const together = alone.with({ testOrder: order.join(), repeat });
  const needsOtherTests = kept.length > 0 || repeat > 1;
  if (needsOtherTests && (await failsMoreOften(trials, together, alone))) {
    const { rate, variation } = together;
    const arms = { rate, control: alone.asControl, replay: { variation, seeds: rate.seeds } };
    return { type: "testOrder", test, order, repeat, isUnfinished: !isMinimal, ...arms };
  }
  await alone.extend(proofRuns);
  const seeds = [...alone.rate.seeds, ...(needsOtherTests ? [] : [seed])];
  if (seeds.length === 0) return undefined;
  const { rate, variation } = alone;
  return { type: "alone", rate, needed: undefined, replay: { variation, seeds } };
}

/** Returns undefined unless the test always fails alone, and passes after others. */
export async function findNeededTests(
  trials: Trials,
  { neededBy }: Pick<Experiments, "neededBy">,
): Promise<ExperimentFinding | undefined> {
  const { test, seed } = trials.job;
  trials.stage = "looking for an earlier test that it needs";
  const needed = await neededBy(test);
  if (needed === undefined) return undefined;
  const rate = await trials.count({}, trials.newSeeds(proofRuns));
  return { type: "alone", rate, needed, replay: { variation: {}, seeds: [seed] } };
}

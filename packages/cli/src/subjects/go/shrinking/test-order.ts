// Finds the fewest tests that must share a process for one of them to fail.
import { leaveOut } from "../../../running/leave-out.ts";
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
  testOrder: string,
  { neededBy }: Pick<Experiments, "neededBy">,
): Promise<ExperimentFinding | undefined> {
  const { test } = trials.job;
  const all = testOrder.split(",");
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
  const alone = new Arm(trials, { testOrder: test }, trials.newProofSeeds());
  const together = alone.with({ testOrder: order.join() });
  if (kept.length > 0 && (await failsMoreOften(trials, together, alone))) {
    const { rate, variation } = together;
    const arms = { rate, control: alone.asControl, replay: { variation, seeds: rate.seeds } };
    return { type: "testOrder", test, order, isUnfinished: !isMinimal, ...arms };
  }
  await alone.extend(proofRuns);
  const seeds = [...alone.rate.seeds, ...(kept.length === 0 ? [seed] : [])];
  if (seeds.length === 0) return undefined;
  const { rate, variation } = alone;
  trials.stage = "looking for an earlier test that it needs";
  const needed = rate.failed === rate.runs && !trials.isOver ? await neededBy(test) : undefined;
  return { type: "alone", rate, needed, replay: { variation, seeds } };
}

// Finds the switches (preemptions) that one failed run needs.

import type { Switches } from "@raft-stress/engine/run/switches";
import type { Variation } from "@raft-stress/engine/run/variation";
import { isLine } from "@raft-stress/results/variation";
import { leaveOut } from "@raft-stress/runner";
import type { FailingRun, Trials } from "../trials.ts";

/**
 * Returns the shortest prefix of a failed run's switches that still fails. A run is unchanged up to
 * its last switch, so binary search works however rare the failure is. Returns undefined if the
 * failure does not reproduce or the budget runs out.
 */
export async function neededSwitches(
  trials: Trials,
  variation: Variation,
  seed: string,
): Promise<Switches | undefined> {
  const failsWith = async (probe: NonNullable<Variation["probe"]>) => {
    const trial = await trials.run({ ...variation, probe: { ...variation.probe, ...probe } }, seed);
    return trials.hasCause(trial) ? (trial.switches ?? noSwitches) : undefined;
  };
  const all = await failsWith({ isListed: true });
  if (all === undefined) return undefined;
  if (all.count === 0 || (await failsWith({ lastSwitch: 0 }))) return noSwitches;
  let [tooFew, enough] = [0, all.count];
  while (enough - tooFew > 1 && !trials.isOver) {
    const middle = Math.floor((tooFew + enough) / 2);
    if (await failsWith({ lastSwitch: middle })) enough = middle;
    else tooFew = middle;
  }
  return failsWith({ lastSwitch: enough, isListed: true });
}

const noSwitches: Switches = { count: 0, lines: [], slowed: [], callers: [] };

/**
 * Returns a minimal set of lines at which goroutines must be preempted for the run to fail.
 * `switches` are the failed run's preemptions. A subset is rejected if `tries` seeds pass with it.
 */
export async function neededLines(
  trials: Trials,
  { seed, variation }: FailingRun,
  { lines }: Switches,
  tries: number,
): Promise<Switches["lines"]> {
  const variationOf = (only: typeof lines) => ({ ...variation, probe: { only } });
  let lastFailing = seed;
  // The oldest lines are removed first.
  const { kept } = await leaveOut(lines.toReversed(), {
    width: 1,
    isOver: () => trials.isSearchOver,
    async isEnough([fewer]) {
      // The seed that failed last is the most likely to fail again.
      const seeds = [lastFailing, ...trials.newSeeds(tries - 1)];
      const failing = await trials.firstFailing(variationOf(fewer!), seeds);
      if (failing === undefined) return [false];
      lastFailing = failing;
      trials.stage = `removing lines, ${fewer!.length} remain`;
      return [true];
    },
  });
  const listed = await neededSwitches(trials, variationOf(kept), lastFailing);
  return listed?.lines.length ? listed.lines : kept;
}

const otherRuns = 12;

/**
 * Returns the lines at which goroutines are preempted in fresh runs, excluding lines that are
 * already known.
 */
export async function linesOfOtherRuns(
  trials: Trials,
  base: Variation,
  known: Switches["lines"],
): Promise<Switches["lines"]> {
  const variation = { ...base, schedules: "points,starts", probe: { isListed: true } };
  const lines = [...known];
  for (const seed of trials.newSeeds(otherRuns))
    for (const line of (await trials.run(variation, seed))?.switches?.lines ?? [])
      if (!lines.some((each) => isLine(each, line))) lines.push(line);
  return lines.slice(known.length);
}

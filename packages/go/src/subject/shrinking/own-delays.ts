// Finds out which of a failed run's own delays it needs. That takes only a few runs, however rare
// the failure is, so it comes before any search with other seeds.
import type { Switches } from "@raft-stress/engine/run/switches";
import type { InjectedStall } from "@raft-stress/results";
import { neededSwitches } from "./lines/switches.ts";
import type { FailingRun, Trials } from "./trials.ts";

export interface OwnDelays {
  /** The failed run without its unnecessary switches. */
  readonly witness: FailingRun;
  /** The run's stalls, with `isNeeded` where it is known. */
  readonly stalls: readonly InjectedStall[] | undefined;
}

/** Returns undefined if the failure does not reproduce or the budget runs out. */
export async function bisectOwnDelays(
  trials: Trials,
  stalls: readonly InjectedStall[] | undefined,
): Promise<OwnDelays | undefined> {
  const { seed } = trials.job;
  trials.stage = "finding the last preemption that it needs";
  const needed = await neededSwitches(trials, {}, seed);
  if (needed === undefined) return undefined;
  const witness = { seed, variation: { probe: { lastSwitch: needed.count } } };
  return { witness, stalls: stalls && (await marked(trials, stalls, needed)) };
}

async function marked(trials: Trials, stalls: readonly InjectedStall[], needed: Switches) {
  const kept = needed.stalls ?? [];
  // The original may have run on the fast machine, which trials do not use.
  const isSameRun = kept.every(
    ({ atMs, delayMs }, i) => atMs === stalls[i]?.atMs && delayMs === stalls[i].delayMs,
  );
  if (!isSameRun) return stalls;
  const endsWithStall = kept.at(-1)?.switchNumber === needed.count;
  const isLastNeeded = endsWithStall && (await passes(trials, needed.count - 1));
  return stalls.map((stall, i) => {
    if (i >= kept.length) return { ...stall, isNeeded: false };
    return isLastNeeded && i === kept.length - 1 ? { ...stall, isNeeded: true } : stall;
  });
}

/** A bisection also moves on if a run has no verdict, or fails in another way. */
async function passes(trials: Trials, lastSwitch: number): Promise<boolean> {
  const rate = await trials.count({ probe: { lastSwitch } }, [trials.job.seed]);
  return rate.runs === 1 && rate.failed + rate.others === 0;
}

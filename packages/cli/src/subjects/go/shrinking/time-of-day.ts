// Determines how a failure depends on the wall clock. A bug at a certain time of day recurs on
// other days, whereas the failure of a test that seeds random numbers from the clock does not.
import {
  dayMs,
  formatTimeOfDay,
  type StartWindow,
  type Variation,
} from "@raft-stress/engine/run/variation";
import { Arm, failsMoreOften } from "./arms.ts";
import type { ExperimentFinding } from "./finding.ts";
import type { Trials } from "./trials.ts";

/** How the failure depends on the start time of the run. */
export type StartDependence =
  | { readonly type: "any" | "clockSeed" }
  /** The same time of day, on a day that the seed chooses. */
  | { readonly type: "timeOfDay"; readonly starts: StartWindow };

const momentAt = (ms: number, periodMs: number): StartWindow => ({
  fromMs: ((ms % periodMs) + periodMs) % periodMs,
  widthMs: 1,
  periodMs,
});

/**
 * The number of other start times at which a run must also fail before they are treated as
 * equivalent to the original.
 */
const variants = 4;

export async function startDependence(trials: Trials): Promise<StartDependence> {
  const { startOfDayMs } = trials.first;
  if (startOfDayMs === undefined) return { type: "any" };
  const failsAt = async (starts: StartWindow | "usual") =>
    trials.hasCause(await trials.run({ starts }, trials.job.seed));
  const alwaysFails = async (window: StartWindow, maxShare = 1) => {
    for (let variant = 0; variant < variants && trials.usedShare < maxShare; variant++)
      if (!(await failsAt({ ...window, variant }))) return false;
    return true;
  };
  const anyTime = { fromMs: 0, widthMs: dayMs, periodMs: dayMs };
  if ((await failsAt("usual")) && (await alwaysFails(anyTime, 0.05))) return { type: "any" };
  const starts = momentAt(startOfDayMs, dayMs);
  if (await alwaysFails(starts)) return { type: "timeOfDay", starts };
  return { type: trials.isOver ? "any" : "clockSeed" };
}

/**
 * The arm `started` contains runs that fail under FIFO scheduling when started at the failed run's
 * time of day.
 */
export async function findTimeOfDay(
  trials: Trials,
  started: Arm,
  atMs: number,
): Promise<ExperimentFinding | undefined> {
  trials.stage = "finding the times at which it fails";
  const startingAt = (starts: StartWindow): Variation => ({ ...started.variation, starts });
  const failing = started.rate.seeds.slice(0, 8);
  const isPeriod = async (periodMs: number) => {
    const variation = startingAt(momentAt(atMs, periodMs));
    const rate = await trials.count(variation, failing, ({ failed, runs }) => failed < runs);
    return rate.failed === failing.length;
  };
  let periodMs = dayMs;
  for (const shorter of [3_600_000, 60_000, 1000]) if (await isPeriod(shorter)) periodMs = shorter;
  const extentMs = (direction: number) =>
    lastHolding(periodMs, async (ms) =>
      trials.hasCause(
        await trials.run(startingAt(momentAt(atMs + direction * ms, periodMs)), failing[0]!),
      ),
    );
  const [beforeMs, afterMs] = [await extentMs(-1), await extentMs(1)];
  const widthMs = beforeMs + 1 + afterMs;
  if (widthMs >= periodMs) return undefined;
  const window = { ...momentAt(atMs - beforeMs, periodMs), widthMs };
  const rest = { ...momentAt(window.fromMs + widthMs, periodMs), widthMs: periodMs - widthMs };
  const seeds = trials.newProofSeeds();
  const [inside, outside] = [
    new Arm(trials, startingAt(window), seeds),
    new Arm(trials, startingAt(rest), seeds),
  ];
  if (!(await failsMoreOften(trials, inside, outside))) return undefined;
  const { starts: _, ...others } = started.variation;
  const variation = { ...others, startTime: formatTimeOfDay(atMs) };
  const { rate } = inside;
  const replay = { variation, seeds: rate.seeds };
  return { type: "timeOfDay", window, rate, control: outside.asControl, replay };
}

/** Returns an n below `limit` such that the condition holds for n but not for n + 1. */
async function lastHolding(limit: number, holds: (n: number) => Promise<boolean>): Promise<number> {
  let [low, high] = [0, 1];
  while (high < limit && (await holds(high))) [low, high] = [high, Math.min(limit, 2 * high)];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (await holds(middle)) low = middle;
    else high = middle;
  }
  return low;
}

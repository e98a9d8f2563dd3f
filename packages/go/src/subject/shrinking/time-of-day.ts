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

/** Returns the window of the one millisecond at `ms`, which recurs in each period. */
function momentAt(ms: number, periodMs: number): StartWindow {
  return { fromMs: ((ms % periodMs) + periodMs) % periodMs, widthMs: 1, periodMs };
}

const anyTime: StartWindow = { fromMs: 0, widthMs: dayMs, periodMs: dayMs };

/**
 * The number of other start times at which a run must also fail before they are treated as
 * equivalent to the original.
 */
const variants = 4;

/** Most failures do not depend on the clock, so that question gets only this share of the time. */
const anyTimeShare = 0.05;

export async function startDependence(trials: Trials): Promise<StartDependence> {
  const { startOfDayMs } = trials.first;
  if (startOfDayMs === undefined) return { type: "any" };
  if (await failsAtAnyTime(trials)) return { type: "any" };
  const starts = momentAt(startOfDayMs, dayMs);
  if (await alwaysFails(trials, starts)) return { type: "timeOfDay", starts };
  return { type: trials.isOver ? "any" : "clockSeed" };
}

async function failsAtAnyTime(trials: Trials): Promise<boolean> {
  const failsAtUsualTime = await failsAt(trials, "usual");
  return failsAtUsualTime && alwaysFails(trials, anyTime, anyTimeShare);
}

/** Tries several start times in the window, until the trials have used `maxShare` of the budget. */
async function alwaysFails(trials: Trials, window: StartWindow, maxShare = 1): Promise<boolean> {
  for (let variant = 0; variant < variants && trials.usedShare < maxShare; variant++) {
    const fails = await failsAt(trials, { ...window, variant });
    if (!fails) return false;
  }
  return true;
}

async function failsAt(trials: Trials, starts: StartWindow | "usual"): Promise<boolean> {
  const run = await trials.run({ starts }, trials.job.seed);
  return trials.hasCause(run);
}

/** Runs that fail under FIFO scheduling when they start at the failed run's time of day. */
interface FailingStart {
  readonly trials: Trials;
  readonly variation: Variation;
  readonly seeds: readonly string[];
  readonly atMs: number;
}

/**
 * Finds the start times at which a test fails, such as the last 50 ms of each minute, and compares
 * runs that start inside that window with runs that start outside it. The arm `started` has runs
 * that fail under FIFO scheduling when they start at `atMs`, the failed run's time of day.
 */
export async function findTimeOfDay(
  trials: Trials,
  started: Arm,
  atMs: number,
): Promise<ExperimentFinding | undefined> {
  trials.stage = "finding the times at which it fails";
  const seeds = started.rate.seeds.slice(0, 8);
  const window = await failingWindow({ trials, variation: started.variation, seeds, atMs });
  if (window === undefined) return undefined;

  const proofSeeds = trials.newProofSeeds();
  const armOf = (starts: StartWindow) =>
    new Arm(trials, { ...started.variation, starts }, proofSeeds);
  const inside = armOf(window);
  const outside = armOf(restOfPeriod(window));
  const isProven = await failsMoreOften(trials, inside, outside);
  if (!isProven) return undefined;

  const { starts: _, ...others } = started.variation;
  const variation = { ...others, startTime: formatTimeOfDay(atMs) };
  const { rate } = inside;
  const replay = { variation, seeds: rate.seeds };
  return { type: "timeOfDay", window, rate, control: outside.asControl, replay };
}

/** Returns undefined if the runs fail throughout the period. */
async function failingWindow(start: FailingStart): Promise<StartWindow | undefined> {
  const periodMs = await shortestPeriodMs(start);
  const beforeMs = await extentMs(start, periodMs, -1);
  const afterMs = await extentMs(start, periodMs, 1);
  const widthMs = beforeMs + 1 + afterMs;
  if (widthMs >= periodMs) return undefined;
  return { ...momentAt(start.atMs - beforeMs, periodMs), widthMs };
}

/** Returns the shortest of a day, an hour, a minute and a second after which the failure recurs. */
async function shortestPeriodMs({ trials, variation, seeds, atMs }: FailingStart): Promise<number> {
  let shortestMs = dayMs;
  for (const periodMs of [3_600_000, 60_000, 1000]) {
    const inEachPeriod = { ...variation, starts: momentAt(atMs, periodMs) };
    const rate = await trials.count(inEachPeriod, seeds, ({ failed, runs }) => failed < runs);
    if (rate.failed === seeds.length) shortestMs = periodMs;
  }
  return shortestMs;
}

/** Returns how far the start can move earlier (-1) or later (1) while the run still fails. */
function extentMs(start: FailingStart, periodMs: number, direction: -1 | 1): Promise<number> {
  const { trials, variation, seeds, atMs } = start;
  return lastHolding(periodMs, async (shiftMs) => {
    const starts = momentAt(atMs + direction * shiftMs, periodMs);
    const run = await trials.run({ ...variation, starts }, seeds[0]!);
    return trials.hasCause(run);
  });
}

function restOfPeriod({ fromMs, widthMs, periodMs }: StartWindow): StartWindow {
  return { ...momentAt(fromMs + widthMs, periodMs), widthMs: periodMs - widthMs };
}

/** Returns an n below `limit` such that the condition holds for n but not for n + 1. */
async function lastHolding(limit: number, holds: (n: number) => Promise<boolean>): Promise<number> {
  let low = 0;
  let high = 1;
  while (high < limit) {
    const isHolding = await holds(high);
    if (!isHolding) break;
    low = high;
    high = Math.min(limit, 2 * high);
  }
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    const isHolding = await holds(middle);
    if (isHolding) low = middle;
    else high = middle;
  }
  return low;
}

// Measures how much injected delay a failure needs, by shortening the delays of failed runs.
import type { Probe } from "@raft-stress/engine/run/switches";
import type { FailingRun, Trials } from "./trials.ts";

/** The shares of its delays with which a run is tried, in thousandths. */
const shares = [1, 3, 10, 20, 50, 100, 150, 200, 250, 300, 400, 500, 600, 700, 800, 900, 1000];
/** With shorter delays a seed gives another run, so other seeds are tried too. */
const newRuns = 30;
const maxTriedLines = 3;
/** New seeds get this share of the least delay so far, until none fails or it is negligible. */
const nextShare = 0.7;
const negligibleMs = 1;

/**
 * Returns the least delay with which a run has had the failure, within one period of `budgetMs`,
 * the value of --max-stall. Returns undefined if the time was too short to tell.
 */
export async function neededDelayMs(trials: Trials, budgetMs: number): Promise<number | undefined> {
  const own = { seed: trials.job.seed, variation: {} };
  const listed = (await trials.begin()) ? await failingWith(trials, own, {}) : undefined;
  if (!listed?.delayedMs) return listed?.delayedMs;
  const undelayed = await trials.count(
    { probe: { permille: 0 } },
    [own.seed, ...trials.newSeeds(newRuns)],
    ({ failed }) => failed > 0 || trials.usedShare > 0.4,
  );
  if (undelayed.failed > 0) return 0;
  let leastMs = await shortened(trials, own, 1000, budgetMs);
  if (trials.isOver) return undefined;
  while (leastMs > negligibleMs) {
    const permille = Math.floor((1000 * nextShare * leastMs) / budgetMs);
    const variation = { schedules: "stalls" };
    const { seeds } = await trials.count(
      { ...variation, probe: { permille } },
      trials.newSeeds(2 * newRuns),
      ({ failed }) => failed > 0 || trials.usedShare > 0.8,
    );
    if (seeds[0] === undefined) break;
    leastMs = await shortened(trials, { seed: seeds[0], variation }, permille, budgetMs);
  }
  return leastMs;
}

async function failingWith(trials: Trials, { seed, variation }: FailingRun, probe: Probe) {
  const trial = await trials.run({ ...variation, probe: { ...probe, isListed: true } }, seed);
  return trials.hasCause(trial) ? { delayedMs: 0, lines: [], ...trial.switches } : undefined;
}

/** Returns the least delay for a run that fails with `permille` of its delays. */
async function shortened(trials: Trials, run: FailingRun, permille: number, budgetMs: number) {
  const whole = await failingWith(trials, run, { permille });
  let leastMs = Math.min(whole?.delayedMs ?? Infinity, (budgetMs * permille) / 1000);
  let probe: Probe = {};
  const delayed = whole?.lines.filter(({ longestMs }) => longestMs > 0) ?? [];
  const longestFirst = delayed.toSorted((a, b) => b.longestMs - a.longestMs);
  for (const line of longestFirst.slice(0, delayed.length > 1 ? maxTriedLines : 0)) {
    const ms = (await failingWith(trials, run, { only: [line], permille }))?.delayedMs ?? Infinity;
    if (ms < leastMs) [probe, leastMs] = [{ only: [line] }, ms];
  }
  const shorter = shares.filter((share) => share < permille);
  let [tooShort, enough] = [-1, shorter.length];
  while (enough - tooShort > 1 && !trials.isOver) {
    const middle = Math.floor((tooShort + enough) / 2);
    const failed = await failingWith(trials, run, { ...probe, permille: shorter[middle]! });
    if (failed) leastMs = Math.min(leastMs, failed.delayedMs, (budgetMs * shorter[middle]!) / 1000);
    [tooShort, enough] = failed ? [tooShort, middle] : [middle, enough];
  }
  return leastMs;
}

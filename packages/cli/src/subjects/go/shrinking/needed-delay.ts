// Measures how much injected delay a failure needs, by shortening the delays of a failed run.
import type { Probe } from "@raft-stress/engine/run/switches";
import type { Trials } from "./trials.ts";

/** The shares of its delays with which a run is tried, in thousandths. */
const shares = [1, 3, 10, 20, 50, 100, 150, 200, 300, 400, 500, 600, 700, 800, 900, 1000];
/** Without delays a seed gives another run, so other seeds are tried too. */
const undelayedRuns = 30;
const maxTriedLines = 3;

/**
 * Returns the least delay with which a run has had the failure, within one period of `budgetMs`,
 * the value of --max-stall. Returns undefined if the time was too short to tell.
 */
export async function neededDelayMs(trials: Trials, budgetMs: number): Promise<number | undefined> {
  const { seed } = trials.job;
  const failingWith = async (probe: Probe) => {
    const trial = await trials.run({ probe: { ...probe, isListed: true } }, seed);
    return trials.hasCause(trial) ? { delayedMs: 0, lines: [], ...trial.switches } : undefined;
  };
  const own = (await trials.begin()) ? await failingWith({}) : undefined;
  if (!own?.delayedMs) return own?.delayedMs;
  const undelayed = await trials.count(
    { probe: { permille: 0 } },
    [seed, ...trials.newSeeds(undelayedRuns)],
    ({ failed }) => failed > 0 || trials.usedShare > 0.5,
  );
  if (undelayed.failed > 0) return 0;
  if (undelayed.runs === 0) return undefined;

  let best = { probe: {} as Probe, ms: Math.min(own.delayedMs, budgetMs) };
  const delayed = own.lines.filter(({ longestMs }) => longestMs > 0);
  for (const line of delayed.slice(0, delayed.length > 1 ? maxTriedLines : 0)) {
    const probe = { only: [line] };
    const ms = (await failingWith(probe))?.delayedMs ?? Infinity;
    if (ms < best.ms) best = { probe, ms };
  }
  let [tooShort, enough] = [-1, shares.length - 1];
  while (enough - tooShort > 1 && !trials.isOver) {
    const middle = Math.floor((tooShort + enough) / 2);
    const permille = shares[middle]!;
    const failed = await failingWith({ ...best.probe, permille });
    if (failed) best.ms = Math.min(best.ms, failed.delayedMs, (budgetMs * permille) / 1000);
    [tooShort, enough] = failed ? [tooShort, middle] : [middle, enough];
  }
  return trials.isOver ? undefined : best.ms;
}

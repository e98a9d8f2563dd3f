// Searches for the fewest lines at which goroutines must be delayed for most runs to fail.

import type { Switches } from "@raft-stress/engine/run/switches";
import type { SwitchedLine } from "@raft-stress/results/variation";
import { linesOfOtherRuns, neededLines } from "./switches.ts";
import { goodScore, type LineCandidate, type SearchContext, tune } from "./tuning.ts";

/** A finding with more lines would be too complicated to be useful. */
const maxLines = 5;
/**
 * The number of lines preceding the last switch that are tried with every delay variant. The other
 * lines are first tried with only two variants.
 */
const recentLines = 4;
const maxScanned = 60;

/** How many seeds a delay variant gets before it is abandoned, in the first and second pass. */
const triesPerPass = [3, 12];

/** `switches` are the preemptions that the failed run needs. */
export async function searchLines(
  switches: Switches,
  context: SearchContext,
): Promise<LineCandidate | undefined> {
  let best: LineCandidate | undefined;
  for (const tries of triesPerPass) {
    best = await searchWith(tries, switches, context, best);
    if (best === undefined ? context.trials.isBrief : best.score >= goodScore) break;
  }
  return best;
}

async function searchWith(
  tries: number,
  switches: Switches,
  context: SearchContext,
  bestBefore: LineCandidate | undefined,
): Promise<LineCandidate | undefined> {
  const { trials, base, isInModule, isTester } = context;
  // Whether a line is in the code under test, rather than in a test or a dependency.
  const isOwn = (line: SwitchedLine) =>
    isInModule(line) && !isTester(line) && !line.file.endsWith("_test.go");
  let best = bestBefore;
  // If two lines each suffice, prefer the one in the user's package.
  const weightedScore = (candidate: LineCandidate | undefined) =>
    (candidate?.score ?? 0) * (candidate?.lines.every(({ found }) => isOwn(found)) ? 1 : goodScore);
  const attempt = async (lines: readonly SwitchedLine[], seeds: number, maxVariants?: number) => {
    if (trials.isSearchOver || weightedScore(best) >= goodScore) return undefined;
    // Only a line in the user's package could improve on the best candidate.
    if ((best?.score ?? 0) >= goodScore && !lines.every(isOwn)) return undefined;
    const candidate = await tune(lines, context, seeds, maxVariants);
    if (weightedScore(candidate) > weightedScore(best)) best = candidate;
    return candidate;
  };

  trials.stage = "delaying the last lines";
  const [last, ...earlier] = switches.lines;
  if (last !== undefined) await attempt([last], tries);
  const others = [...earlier.filter(isOwn), ...earlier.filter((line) => !isOwn(line))];
  for (const line of others.slice(0, recentLines)) await attempt([line], tries);
  if ((best?.score ?? 0) >= goodScore) return best;

  // In a long run, removing one switch changes everything after it, so eliminating lines takes many
  // seeds. It is quicker to try each line on its own.
  const scan = async (lines: readonly SwitchedLine[]) => {
    trials.stage = "delaying one line at a time";
    for (const line of lines.slice(0, maxScanned))
      if (await attempt([line], Math.ceil(tries / 3), 2)) await attempt([line], tries);
  };
  if (context.isLab) await scan(others.slice(recentLines));
  if (earlier.length > 0 && (best?.score ?? 0) < goodScore && !trials.isSearchOver) {
    trials.stage = "removing unnecessary delays";
    const needed = await neededLines(trials, context.failed, switches, tries);
    trials.stage = "delaying the remaining lines";
    if (needed.length > 0 && needed.length <= maxLines) await attempt(needed, tries);
  }
  if (context.isLab || (best?.score ?? 0) >= goodScore) return best;
  await scan(others.slice(recentLines));
  // The failed run may have reached the failing state indirectly, for example through the case that
  // a select chose, so also try lines from other runs.
  if ((best?.score ?? 0) < goodScore)
    await scan(await linesOfOtherRuns(trials, base, switches.lines));
  return best;
}

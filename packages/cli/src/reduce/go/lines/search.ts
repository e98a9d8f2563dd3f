// Searches for the fewest lines at which goroutines must be late for most runs to fail.
import type { SwitchedLine, Switches } from "@raft-stress/go";
import { linesOfOtherRuns, neededLines } from "./switches.ts";
import { type Candidate, goodScore, type Setting, tune } from "./tuning.ts";

/** More lines than these explain nothing. */
const mostLines = 5;
/** The lines before the last switch that get all their ways. The others get two. */
const recentLines = 4;
const mostScanned = 60;

/** The seeds that a way to be slow gets before it is given up: in a quick pass, and in a second. */
const triesOfPasses = [3, 12];

/** `switches` are those that the failed run needs. */
export async function searchLines(
  switches: Switches,
  setting: Setting,
): Promise<Candidate | undefined> {
  let best: Candidate | undefined;
  for (const tries of triesOfPasses)
    if ((best?.score ?? 0) < goodScore) best = await searchWith(tries, switches, setting, best);
  return best;
}

async function searchWith(
  tries: number,
  switches: Switches,
  setting: Setting,
  bestBefore: Candidate | undefined,
): Promise<Candidate | undefined> {
  const { trials, base, isInModule, isTester } = setting;
  // In the code under test, and neither in a test nor in a dependency.
  const isOwn = (line: SwitchedLine) =>
    isInModule(line) && !isTester(line) && !line.file.endsWith("_test.go");
  let best = bestBefore;
  // Of two lines that are each enough, the user would sooner change the one in the package.
  const worth = (candidate: Candidate | undefined) =>
    (candidate?.score ?? 0) * (candidate?.lines.every(({ found }) => isOwn(found)) ? 1 : goodScore);
  const attempt = async (lines: readonly SwitchedLine[], seeds: number, mostWays?: number) => {
    if (trials.isSearchOver || worth(best) >= goodScore) return undefined;
    // Only a line of the package could be better.
    if ((best?.score ?? 0) >= goodScore && !lines.every(isOwn)) return undefined;
    const candidate = await tune(lines, setting, seeds, mostWays);
    if (worth(candidate) > worth(best)) best = candidate;
    return candidate;
  };

  trials.stage = "delaying the last lines";
  const [last, ...earlier] = switches.lines;
  if (last !== undefined) await attempt([last], tries);
  const others = [...earlier.filter(isOwn), ...earlier.filter((line) => !isOwn(line))];
  for (const line of others.slice(0, recentLines)) await attempt([line], tries);
  if ((best?.score ?? 0) >= goodScore) return best;

  // In a long run, each switch that is left out changes all that follows, so that leaving out lines
  // takes many seeds. Trying each line alone is quicker there.
  const scan = async (lines: readonly SwitchedLine[]) => {
    trials.stage = "delaying one line at a time";
    for (const line of lines.slice(0, mostScanned))
      if (await attempt([line], Math.ceil(tries / 3), 2)) await attempt([line], tries);
  };
  if (setting.isLab) await scan(others.slice(recentLines));
  if (earlier.length > 0 && (best?.score ?? 0) < goodScore && !trials.isSearchOver) {
    trials.stage = "removing unnecessary delays";
    const needed = await neededLines(trials, setting.failed, switches, tries);
    trials.stage = "delaying the remaining lines";
    if (needed.length > 0 && needed.length <= mostLines) await attempt(needed, tries);
  }
  if (setting.isLab || (best?.score ?? 0) >= goodScore) return best;
  await scan(others.slice(recentLines));
  // The failed run may have come to its state by a detour, such as the choice of a select.
  if ((best?.score ?? 0) < goodScore)
    await scan(await linesOfOtherRuns(trials, base, switches.lines));
  return best;
}

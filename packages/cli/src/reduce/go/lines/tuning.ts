// Finds out how late goroutines must be at some lines, and at which visits, for most runs to fail.
import type { SwitchedLine } from "@raft-stress/go";
import {
  formatSlowLines,
  type Line,
  type SlowLine,
  type Variation,
} from "@raft-stress/go/variation";
import type { FailedRun, Trials } from "../trials.ts";

/** A slow line, with the switch of the failed run that has led to it. */
export interface TunedLine extends SlowLine {
  readonly found: SwitchedLine;
  /** Whether it is a go statement after which the starter is late. */
  readonly isGo?: boolean;
}

export interface Candidate {
  readonly lines: readonly TunedLine[];
  /** The share of the runs that fail, a little less for few runs. */
  readonly score: number;
}

/** A search ends at such a score. */
export const goodScore = 0.75;

export interface Setting {
  readonly trials: Trials;
  /** What all runs have besides the slow lines. */
  readonly base: Variation;
  readonly failed: FailedRun;
  readonly isLab: boolean;
  /** The virtual time of the failed run. */
  readonly virtualMs: number;
  /** Reports whether a line is in a lab's tester, where a delay would slow down the network. */
  isTester(line: Line): boolean;
  isInModule(line: Line): boolean;
  /** Returns how --slow-lines names the line, and no other. */
  nameOf(line: Line): Pick<SlowLine, "file" | "anchor">;
}

export function slowAt<Found extends Line>(found: Found, { nameOf }: Setting) {
  return { ...nameOf(found), line: found.line, phase: found.phase, found };
}

const roundMs = [1, 2, 3, 5, 10, 20, 30, 50, 100, 200, 500, 1000, 2000];

/** Returns the ways to make a line slow, the simplest first. */
function waysFor(found: SwitchedLine, setting: Setting): TunedLine[] {
  const { isLab, virtualMs, isTester } = setting;
  const { phase, visit, longestMs } = found;
  const way = (how: Partial<SlowLine>) => ({ ...slowAt(found, setting), ...how });
  const yields = [{}, { visit }, { rarity: 2 }].map((when) => way({ delayMs: 0, ...when }));
  if (found.isInBubble) return [...yields, way({})];
  if (isTester(found)) return yields;
  // Enough delays fail any test with a deadline, so none is much longer than those of the run.
  const seenMs = roundMs.find((ms) => ms >= longestMs) ?? longestMs;
  const shortMs = isLab ? 5 : 1;
  const isBrief = (ms: number) => visit * ms <= Math.max(50, virtualMs / 2);
  const always = [...new Set([shortMs, Math.max(shortMs, seenMs)])].filter(isBrief);
  const delayMs = longestMs > 0 ? Math.max(shortMs, seenMs) : shortMs;
  const sleeps = [
    ...always.map((ms) => way({ delayMs: ms })),
    way({ delayMs, rarity: 4 }),
    way({ delayMs, visit }),
    // The goroutine may have to arrive within a short time, such as that of another slow line.
    ...(found.delayMs > shortMs && found.delayMs !== delayMs
      ? [way({ delayMs: Number(found.delayMs.toFixed(3)), visit })]
      : []),
  ];
  const [first, ...otherYields] = yields;
  return phase === "reply" ? sleeps : [first!, ...sleeps, ...otherYields, way({})];
}

/** Two lines get all pairs of their ways. More lines all get their first way, their second... */
function combinations(ways: readonly (readonly TunedLine[])[]): readonly TunedLine[][] {
  const [first = [], second] = ways;
  if (ways.length === 2) return first.flatMap((one) => second!.map((other) => [one, other]));
  const most = Math.max(...ways.map(({ length }) => length));
  return Array.from({ length: most }, (_, i) => ways.map((own) => own[i] ?? own.at(-1)!));
}

/** Runs slow lines with new seeds. It gives up if the first `tries` runs all pass. */
export async function score(
  lines: readonly TunedLine[],
  { trials, base }: Setting,
  tries: number,
): Promise<Candidate> {
  const variation = { ...base, slowLines: formatSlowLines(lines) };
  const { failed, runs } = await trials.count(
    variation,
    trials.newSeeds(Math.max(8, 2 * tries)),
    (rate) => (rate.failed === 0 ? rate.runs >= tries : rate.failed === rate.runs && rate.runs > 4),
  );
  return { lines, score: failed / (runs + 1) };
}

/**
 * Returns the best way to make these lines slow together; undefined if none fails. `mostWays`
 * limits the ways of each line.
 */
export async function tune(
  lines: readonly SwitchedLine[],
  setting: Setting,
  tries: number,
  mostWays = Number.POSITIVE_INFINITY,
): Promise<Candidate | undefined> {
  let best: Candidate | undefined;
  for (const each of combinations(lines.map((line) => waysFor(line, setting).slice(0, mostWays)))) {
    if (setting.trials.isSearchOver || (best?.score ?? 0) >= goodScore) break;
    const candidate = await score(each, setting, tries);
    if (candidate.score > (best?.score ?? 0)) best = candidate;
  }
  return best && withShortDelay(await withoutNeedless(best, setting, tries), setting, tries);
}

/** The shortest delay says how tight the timing is. */
async function withShortDelay(best: Candidate, setting: Setting, tries: number) {
  const [line, other] = best.lines;
  if (other !== undefined || best.score < goodScore) return best;
  let shortest = best;
  for (const delayMs of roundMs.filter((ms) => ms >= 1 && ms < (line!.delayMs ?? 0)).reverse()) {
    if (setting.trials.runsLeft < 100) break;
    const shorter = await score([{ ...line!, delayMs }], setting, tries);
    if (shorter.score < goodScore) break;
    shortest = shorter;
  }
  return shortest;
}

/** A line may have been needed for the schedule of one run, and not be needed beside slow lines. */
async function withoutNeedless(best: Candidate, setting: Setting, tries: number) {
  let smallest = best;
  for (const line of best.lines) {
    if (smallest.lines.length === 1 || setting.trials.isSearchOver) break;
    const others = smallest.lines.filter((each) => each !== line);
    const fewer = await score(others, setting, tries);
    if (fewer.score >= goodScore * best.score) smallest = fewer;
  }
  return smallest;
}

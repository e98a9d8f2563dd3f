// Finds how long goroutines must be delayed at some lines, and at which visits, for most runs to
// fail.

import type { Variation } from "@raft-stress/engine/run/variation";
import type { Line, SlowLine, SwitchedLine } from "@raft-stress/results/variation";
import { formatSlowLines } from "@raft-stress/results/variation";
import type { FailingRun, Trials } from "../trials.ts";

/** A slow line, with the switch of the failed run that suggested it. */
export interface TunedLine extends SlowLine {
  readonly found: SwitchedLine;
  /** Whether it is a go statement after which the parent is delayed. */
  readonly isGo?: boolean;
  /** For a line in a library, the user's call that reaches it. */
  readonly usersCall?: Line | undefined;
}

export interface LineCandidate {
  readonly lines: readonly TunedLine[];
  /** The fraction of runs that fail, slightly discounted for small samples. */
  readonly score: number;
}

/** A search stops when it reaches this score. */
export const goodScore = 0.75;

export interface SearchContext {
  readonly trials: Trials;
  /** The options that all runs share, apart from the slow lines. */
  readonly base: Variation;
  readonly failed: FailingRun;
  readonly isLab: boolean;
  /** The virtual time of the failed run. */
  readonly virtualMs: number;
  /** Reports whether a line is in a lab's tester, where a delay would slow down the network. */
  isTester(line: Line): boolean;
  isInModule(line: Line): boolean;
  /** Returns a name that identifies the line uniquely in --slow-lines. */
  nameOf(line: Line): Pick<SlowLine, "file" | "anchor">;
}

export function slowLineAt<Found extends Line>(found: Found, { nameOf }: SearchContext) {
  return { ...nameOf(found), line: found.line, phase: found.phase, found };
}

const roundDelaysMs = [1, 2, 3, 5, 10, 20, 30, 50, 100, 200, 500, 1000, 2000];

/** Returns the variants of delaying a line, simplest first. */
function delayVariants(found: SwitchedLine, context: SearchContext): TunedLine[] {
  const { isLab, virtualMs, isTester } = context;
  const { phase, visit, longestMs } = found;
  const variant = (options: Partial<SlowLine>) => ({ ...slowLineAt(found, context), ...options });
  const yields = [{}, { visit }, { rarity: 2 }].map((when) => variant({ delayMs: 0, ...when }));
  if (found.isInBubble) return [...yields, variant({})];
  if (isTester(found)) return yields;
  // Long delays would fail any test with a deadline, so stay close to the longest delay in the
  // failed run.
  const seenMs = roundDelaysMs.find((ms) => ms >= longestMs) ?? longestMs;
  const shortMs = isLab ? 5 : 1;
  const isBrief = (ms: number) => visit * ms <= Math.max(50, virtualMs / 2);
  const always = [...new Set([shortMs, Math.max(shortMs, seenMs)])].filter(isBrief);
  const delayMs = longestMs > 0 ? Math.max(shortMs, seenMs) : shortMs;
  const sleeps = [
    ...always.map((ms) => variant({ delayMs: ms })),
    variant({ delayMs, rarity: 4 }),
    variant({ delayMs, visit }),
    // The goroutine may have to arrive within a narrow window, such as another slow line's delay.
    ...(found.delayMs > shortMs && found.delayMs !== delayMs
      ? [variant({ delayMs: Number(found.delayMs.toFixed(3)), visit })]
      : []),
  ];
  const [first, ...otherYields] = yields;
  return phase === "reply" || phase === "timer"
    ? sleeps
    : [first!, ...sleeps, ...otherYields, variant({})];
}

/**
 * Combines delay variants. For two lines, returns all pairs. For more lines, returns the first
 * variant of every line, then the second of every line, and so on.
 */
function combinations(variants: readonly (readonly TunedLine[])[]): readonly TunedLine[][] {
  const [first = [], second] = variants;
  if (variants.length === 2) return first.flatMap((one) => second!.map((other) => [one, other]));
  const count = Math.max(...variants.map(({ length }) => length));
  return Array.from({ length: count }, (_, i) =>
    variants.map((ofLine) => ofLine[i] ?? ofLine.at(-1)!),
  );
}

/**
 * Measures the failure rate with these slow lines on fresh seeds. Gives up if the first `tries`
 * runs all pass.
 */
export async function score(
  lines: readonly TunedLine[],
  { trials, base }: SearchContext,
  tries: number,
): Promise<LineCandidate> {
  const variation = { ...base, slowLines: formatSlowLines(lines) };
  const { failed, runs } = await trials.count(
    variation,
    trials.newSeeds(Math.max(8, 2 * tries)),
    (rate) => (rate.failed === 0 ? rate.runs >= tries : rate.failed === rate.runs && rate.runs > 4),
  );
  return { lines, score: failed / (runs + 1) };
}

/**
 * Returns the best variant of delaying these lines together; undefined if none fails. `maxVariants`
 * limits the variants per line.
 */
export async function tune(
  lines: readonly SwitchedLine[],
  context: SearchContext,
  tries: number,
  maxVariants = Number.POSITIVE_INFINITY,
): Promise<LineCandidate | undefined> {
  let best: LineCandidate | undefined;
  for (const each of combinations(
    lines.map((line) => delayVariants(line, context).slice(0, maxVariants)),
  )) {
    if (context.trials.isSearchOver || (best?.score ?? 0) >= goodScore) break;
    const candidate = await score(each, context, tries);
    if (candidate.score > (best?.score ?? 0)) best = candidate;
  }
  return best && withShortDelay(await withoutRedundantLines(best, context, tries), context, tries);
}

/** Shortens the delay as far as possible, which shows how tight the timing is. */
async function withShortDelay(best: LineCandidate, context: SearchContext, tries: number) {
  const [line, other] = best.lines;
  if (other !== undefined || best.score < goodScore) return best;
  let shortest = best;
  for (const delayMs of roundDelaysMs.filter((ms) => ms < (line!.delayMs ?? 0)).reverse()) {
    if (context.trials.runsLeft < 100) break;
    const shorter = await score([{ ...line!, delayMs }], context, tries);
    if (shorter.score < goodScore) break;
    shortest = shorter;
  }
  return shortest;
}

/** Removes lines that one run's schedule needed, but that the other slow lines make redundant. */
async function withoutRedundantLines(best: LineCandidate, context: SearchContext, tries: number) {
  let smallest = best;
  for (const line of best.lines) {
    if (smallest.lines.length === 1 || context.trials.isSearchOver) break;
    const others = smallest.lines.filter((each) => each !== line);
    const fewer = await score(others, context, tries);
    if (fewer.score >= goodScore * best.score) smallest = fewer;
  }
  return smallest;
}

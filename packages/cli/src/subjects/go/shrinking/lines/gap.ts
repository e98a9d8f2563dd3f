// Finds the caller of a delayed goroutine, and what other goroutines do during the delay.

import { formatSlowLines, type Line } from "@raft-stress/engine/run/variation";
import type { Switches } from "@raft-stress/go";
import { neededSwitches } from "./switches.ts";
import { type SearchContext, slowLineAt, type TunedLine } from "./tuning.ts";
import { actionRow, placeOf, type Row, sourceOf } from "./wording.ts";

type GapLine = Switches["meanwhile"][number];

const maxRows = 3;
const maxLinesTried = 8;

/** `seed` must fail with the slow lines. */
export async function gapRows(
  lines: readonly TunedLine[],
  context: SearchContext,
  seed: string,
): Promise<readonly Row[]> {
  const { trials, base, isTester, isInModule } = context;
  const gap = await neededSwitches(trials, { ...base, slowLines: formatSlowLines(lines) }, seed);
  if (gap === undefined) return [];
  const isKnown = (line: Line) =>
    sourceOf(line) !== "" && (isTester(line) ? line.file.endsWith("_test.go") : isInModule(line));
  const [line, other] = lines;
  // If the line is in a dependency, the user's code may be several frames up the stack.
  const callers = other ? [] : isInModule(line!.found) ? gap.callers.slice(0, 1) : gap.callers;
  const caller = callers.find(isKnown);
  const isShown = (each: Line) =>
    isKnown(each) || lines.some(({ found }) => found.file === each.file);
  const meanwhile = await relevantActions(gap.meanwhile.filter(isShown), lines, context, seed);
  return [
    ...(caller ? [actionRow("called by", caller)] : []),
    ...meanwhile.map((each) => actionRow("meanwhile", each)),
  ];
}

/**
 * Returns the lines at which other goroutines took the same lock. If there are none, returns the
 * last relevant lines that they executed: those where an even longer delay makes the run pass.
 */
async function relevantActions(
  all: readonly GapLine[],
  lines: readonly TunedLine[],
  context: SearchContext,
  seed: string,
): Promise<readonly GapLine[]> {
  const distinct = (gapLines: readonly GapLine[]) => [
    ...new Map(gapLines.map((line) => [placeOf(line), line])).values(),
  ];
  const sharing = distinct(all.filter(({ isSameLock }) => isSameLock));
  if (sharing.length > 0) return sharing.slice(0, maxRows);
  const { trials, base } = context;
  const delayMs = 1 + 2 * Math.max(...lines.map((line) => line.delayMs ?? 1));
  const matters = async (line: GapLine) => {
    const later = { ...slowLineAt(line, context), delayMs, visit: line.visit };
    const trial = await trials.run(
      { ...base, slowLines: formatSlowLines([...lines, later]) },
      seed,
    );
    return trial?.causes.length === 0;
  };
  // An unlock or the end of a wait is less informative than what the goroutine did next.
  for (const isAfter of [false, true]) {
    const found: GapLine[] = [];
    const gapLines = distinct(all.filter(({ phase }) => (phase === "after") === isAfter));
    for (const line of gapLines.slice(-maxLinesTried)) if (await matters(line)) found.push(line);
    if (found.length > 0) return found.slice(-maxRows);
  }
  return [];
}

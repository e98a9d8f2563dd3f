// Finds out where a late goroutine came from, and which others act while it is late.
import type { Switches } from "@raft-stress/go";
import { formatSlowLines, type Line } from "@raft-stress/go/variation";
import { neededSwitches } from "./switches.ts";
import { type Setting, slowAt, type TunedLine } from "./tuning.ts";
import { actRow, placeOf, type Row, sourceOf } from "./wording.ts";

type GapLine = Switches["meanwhile"][number];

const mostRows = 3;
const mostTried = 8;

/** `seed` fails with the slow lines. */
export async function gapRows(
  lines: readonly TunedLine[],
  setting: Setting,
  seed: string,
): Promise<readonly Row[]> {
  const { trials, base, isTester, isInModule } = setting;
  const gap = await neededSwitches(trials, { ...base, slowLines: formatSlowLines(lines) }, seed);
  if (gap === undefined) return [];
  const isKnown = (line: Line) =>
    sourceOf(line) !== "" && (isTester(line) ? line.file.endsWith("_test.go") : isInModule(line));
  const [line, other] = lines;
  // From a dependency, the way to the user's code may lead through several functions.
  const callers = other ? [] : isInModule(line!.found) ? gap.callers.slice(0, 1) : gap.callers;
  const caller = callers.find(isKnown);
  const isShown = (each: Line) =>
    isKnown(each) || lines.some(({ found }) => found.file === each.file);
  const meanwhile = await actsThatMatter(gap.meanwhile.filter(isShown), lines, setting, seed);
  return [
    ...(caller ? [actRow("called by", caller)] : []),
    ...meanwhile.map((each) => actRow("meanwhile", each)),
  ];
}

/**
 * Returns where others took the same lock. Otherwise it returns their last lines that matter: if
 * such a line is later still, the run passes.
 */
async function actsThatMatter(
  all: readonly GapLine[],
  lines: readonly TunedLine[],
  setting: Setting,
  seed: string,
): Promise<readonly GapLine[]> {
  const distinct = (some: readonly GapLine[]) => [
    ...new Map(some.map((line) => [placeOf(line), line])).values(),
  ];
  const sharing = distinct(all.filter(({ isSameLock }) => isSameLock));
  if (sharing.length > 0) return sharing.slice(0, mostRows);
  const { trials, base } = setting;
  const delayMs = 1 + 2 * Math.max(...lines.map((line) => line.delayMs ?? 1));
  const matters = async (line: GapLine) => {
    const later = { ...slowAt(line, setting), delayMs, visit: line.visit };
    const trial = await trials.run(
      { ...base, slowLines: formatSlowLines([...lines, later]) },
      seed,
    );
    return trial?.causes.length === 0;
  };
  // An unlock or the end of a wait says less than what the goroutine did next.
  for (const isAfter of [false, true]) {
    const found: GapLine[] = [];
    const some = distinct(all.filter(({ phase }) => (phase === "after") === isAfter));
    for (const line of some.slice(-mostTried)) if (await matters(line)) found.push(line);
    if (found.length > 0) return found.slice(-mostRows);
  }
  return [];
}

// Finds the caller of a slow line, which is often only a `Lock()` in a helper.

import { formatSlowLines, type Line } from "@raft-stress/engine/run/variation";
import { neededSwitches } from "./switches.ts";
import type { SearchContext, TunedLine } from "./tuning.ts";
import { placeOf, type Row, sourceOf } from "./wording.ts";

/** `seed` must fail with the slow lines. Returns undefined if there are several of them. */
export async function callerOf(
  lines: readonly TunedLine[],
  { trials, base, isTester, isInModule }: SearchContext,
  seed: string,
): Promise<Row | undefined> {
  if (lines.length > 1) return undefined;
  const variation = { ...base, slowLines: formatSlowLines(lines) };
  const { callers = [] } = (await neededSwitches(trials, variation, seed)) ?? {};
  const isKnown = (line: Line) =>
    sourceOf(line) !== "" && (isTester(line) ? line.file.endsWith("_test.go") : isInModule(line));
  // If the line is in a dependency, the user's code may be several frames up the stack.
  const caller = (isInModule(lines[0]!.found) ? callers.slice(0, 1) : callers).find(isKnown);
  return caller && { place: placeOf(caller), text: `called by: ${sourceOf(caller)}` };
}

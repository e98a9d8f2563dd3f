// Finds the callers of slow lines, which are often only a `Lock()` in a helper or in a library.

import { isUsersLine } from "@raft-stress/go-output";
import type { Line } from "@raft-stress/results/variation";
import { formatSlowLines, isLine } from "@raft-stress/results/variation";
import type { SlowLinesFinding } from "../finding.ts";
import { neededSwitches } from "./switches.ts";
import type { SearchContext, TunedLine } from "./tuning.ts";
import { placeOf, sourceOf } from "./wording.ts";

/**
 * Adds the user's call to each line in a library, and the caller to a single line of the user.
 * `seed` must fail with the slow lines.
 */
export async function withCallers(
  lines: readonly TunedLine[],
  { trials, base, isTester, isInModule }: SearchContext,
  seed: string,
): Promise<Pick<SlowLinesFinding, "lines" | "caller">> {
  // To a student, the course's labgob is a library too.
  const isUsers = (line: Line) =>
    isTester(line) ? line.file.endsWith("_test.go") : isUsersLine(line);
  const areUsers = lines.every(({ found }) => isUsers(found));
  if (areUsers && lines.length > 1) return { lines };
  const variation = { ...base, slowLines: formatSlowLines(lines) };
  const needed = await neededSwitches(trials, variation, seed);
  if (needed === undefined) return { lines };
  const isKnown = (line: Line) => sourceOf(line) !== "" && isUsers(line);
  if (areUsers) {
    // From a local copy of another module, the tested one may be several frames up the stack.
    const callers = isInModule(lines[0]!.found) ? needed.callers.slice(0, 1) : needed.callers;
    const caller = callers.find((line) => isKnown(line) && isInModule(line));
    return { lines, caller: caller && placeOf(caller) };
  }

  // A run lists the callers of its last switch, but mixes them with those of any go statement.
  const callersOf = async (slow: TunedLine) => {
    const { lastSwitch } = needed.lines.find((line) => isLine(line, slow.found)) ?? {};
    const isAmbiguous = lines.some((other) => other !== slow && other.phase === "start");
    if (lastSwitch === undefined || isAmbiguous) return [];
    if (lastSwitch === needed.count) return needed.callers;
    const trial = await trials.run({ ...variation, probe: { lastSwitch, isListed: true } }, seed);
    return trial?.switches?.callers ?? [];
  };
  const called: TunedLine[] = [];
  for (const slow of lines) {
    const callers = isUsers(slow.found) ? [] : await callersOf(slow);
    called.push({ ...slow, usersCall: callers.find(isKnown) });
  }
  return { lines: called };
}

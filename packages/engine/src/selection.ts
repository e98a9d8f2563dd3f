// Selects tests by -run and -skip. The names are matched by the user's Go, with the program in
// packages/engine/matcher, so a package without a selected test need not be compiled.
import { alternativesOf, withoutFlag } from "@raft-stress/results/variation";
import { execa } from "execa";
import { patternOf } from "./arguments.ts";
import type { GoSettings } from "./build/go-tool.ts";
import { ownProgram } from "./build/own-programs.ts";

/** A pattern is not a valid regular expression. The message is Go's. */
export class InvalidPattern extends Error {}

export interface GoSelection {
  /** Reports whether a test binary with the user's arguments runs a test. */
  isSelected(test: string): boolean;
  /** Reports whether -run is given and matches a test, which -skip may still leave out. */
  isNamed(test: string): boolean;
  /** The arguments for `runArguments`. Their -test.run pattern lists each selected test by name. */
  readonly args: readonly string[];
}

/** Determines which tests a test binary would run with `args`. Throws InvalidPattern. */
export async function selectionOf(
  args: readonly string[],
  names: readonly string[],
  settings: GoSettings,
  onCompile?: () => void,
): Promise<GoSelection> {
  const run = alternativesOf("run", args);
  const skip = alternativesOf("skip", args);
  if (run.length + skip.length === 0) return { isSelected: () => true, isNamed: () => false, args };
  const { stdout, stderr, exitCode } = await execa(
    await ownProgram("matcher", settings, onCompile),
    {
      input: JSON.stringify({ expressions: [...run, ...skip].flat(), names }),
      reject: false,
    },
  );
  if (exitCode !== 0) throw exitCode === 2 ? new InvalidPattern(stderr) : new Error(stderr);
  const matches = new Map(Object.entries(JSON.parse(stdout) as Record<string, string[]>));
  const testsOf = ([top]: readonly string[]) => matches.get(top!)!;
  const matched = new Set(run.flatMap(testsOf));
  const selected = new Set(run.length === 0 ? names : matched);
  for (const name of skip.filter((levels) => levels.length === 1).flatMap(testsOf))
    selected.delete(name);
  const named = run.flatMap((levels) =>
    testsOf(levels).map((name) => [patternOf(name), ...levels.slice(1)].join("/")),
  );
  return {
    isSelected: (test) => selected.has(test.split("/")[0]!),
    isNamed: (test) => matched.has(test),
    args: [`-test.run=${named.join("|")}`, ...withoutFlag("run", args)],
  };
}

import { declaredTests, splitFlags } from "@raft-stress/go/arguments";
import { CannotCompile, type GoSettings, goSettings } from "@raft-stress/go/go-tool";
import { planTestsIn } from "@raft-stress/go/plans";
import { type GoSelection, InvalidPattern, selectionOf } from "@raft-stress/go/selection";
import { type Selection, selectTests } from "../../plan/select.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { unusable } from "./go-package.ts";
import { goTests } from "./go-target.ts";

/** Returns the tests that the binary of a package may have. */
export function testsIn(directory: string): readonly string[] {
  return [...declaredTests(directory), ...planTestsIn(directory)];
}

/** What -run and -skip select in some packages, and the text of the arguments. */
export type Chosen = GoSelection & { readonly testArgs: string | undefined };

/** Lets Go match the tests in these folders. Throws UserError. */
export async function chosenBy(
  testArgs: string | undefined,
  directories: readonly string[],
  settings?: GoSettings,
): Promise<Chosen> {
  const names = [...new Set(directories.flatMap(testsIn))];
  try {
    if (testArgs === undefined) return { isSelected: () => true, args: [], testArgs };
    const known = settings ?? (await goSettings(directories[0]!));
    return { ...(await selectionOf(splitFlags(testArgs), names, known)), testArgs };
  } catch (error) {
    if (error instanceof InvalidPattern)
      throw new UserError(`-run and -skip need regular expressions: ${error.message}`);
    throw error instanceof CannotCompile ? unusable(`--go: ${error.message}`) : error;
  }
}

/**
 * Returns the tests that the patterns, -run and -skip select. `names`: the tests of each package,
 * by its prefix. Throws UserError if there are none.
 */
export function selectGoTests(
  patterns: readonly string[],
  { isSelected, testArgs }: Chosen,
  names: ReadonlyMap<string, readonly string[]>,
): Selection {
  const all = [...names].flatMap(([prefix, own]) => {
    // Go finds subtests only when it runs them.
    const subtests = patterns
      .map((word) => (word.startsWith(prefix) ? word.slice(prefix.length) : word))
      .filter((word) => own.includes(/^([^/]+)\/./.exec(word)?.[1] ?? ""));
    return [...new Set([...own, ...subtests])].map((name) => ({ prefix, name }));
  });
  const catalogue = goTests(all.map(({ name }) => name)).flatMap((test, i) => {
    const { prefix, name } = all[i]!;
    if (!isSelected(name)) return [];
    return prefix === "" ? test : { ...test, prefix, name: prefix + name, alias: name };
  });
  if (catalogue.length === 0 && all.length > 0)
    throw new UserError(`-run and -skip leave no test to run: ${testArgs}`, exitCodes.noTest);
  return selectTests(patterns, catalogue);
}

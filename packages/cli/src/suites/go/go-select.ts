import { isSelected, splitFlags } from "@raft-stress/go/arguments";
import { type Selection, selectTests } from "../../plan/select.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { goTests } from "./go-target.ts";

/**
 * Returns the tests that the patterns, -run and -skip select. `names`: the tests of each package,
 * by its prefix. Throws UserError if there are none.
 */
export function selectGoTests(
  patterns: readonly string[],
  testArgs: string | undefined,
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
    if (!isChosen(name, testArgs ?? "")) return [];
    return prefix === "" ? test : { ...test, name: prefix + name, alias: name };
  });
  if (catalogue.length === 0 && all.length > 0)
    throw new UserError(`-run and -skip leave no test to run: ${testArgs}`, exitCodes.noTest);
  return selectTests(patterns, catalogue);
}

function isChosen(test: string, testArgs: string): boolean {
  try {
    return isSelected(test, splitFlags(testArgs));
  } catch (error) {
    throw new UserError(`-run and -skip need regular expressions: ${(error as Error).message}`);
  }
}

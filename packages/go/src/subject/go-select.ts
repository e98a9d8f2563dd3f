import { declaredTests } from "@raft-stress/engine/arguments";
import { CannotCompile, type GoSettings, goSettings } from "@raft-stress/engine/build/go-tool";
import { type GoSelection, InvalidPattern, selectionOf } from "@raft-stress/engine/selection";
import { splitFlags } from "@raft-stress/results/variation";
import { selectTests, type TestInfo, type TestSelection } from "@raft-stress/runner/jobs";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { loadError } from "./go-package.ts";
import type { NamedPackage } from "./go-packages.ts";
import { goTests } from "./go-target.ts";
import { addedTests, type Plugins } from "./plugin.ts";

/** Returns the names of all tests that a package's test binary may contain. */
export function testsIn(plugins: Plugins, directory: string): readonly string[] {
  return [...declaredTests(directory), ...addedTests(plugins, directory).map(({ name }) => name)];
}

/** What -run and -skip select in some packages. */
export interface FlagSelection extends GoSelection {
  readonly testArgs: string | undefined;
  /** The tests that raft-stress adds, keyed by their package-prefixed names. */
  readonly added: ReadonlyMap<string, TestInfo>;
}

/** Matches -run and -skip against the tests of these packages, using Go. Throws UserError. */
export async function selectByFlags(
  plugins: Plugins,
  testArgs: string | undefined,
  packages: readonly Pick<NamedPackage, "prefix" | "directory">[],
  settings?: GoSettings,
  onCompile?: () => void,
): Promise<FlagSelection> {
  const names = [...new Set(packages.flatMap(({ directory }) => testsIn(plugins, directory)))];
  const added = new Map(
    packages.flatMap(({ prefix, directory }) =>
      addedTests(plugins, directory).map((test) => [prefix + test.name, test] as const),
    ),
  );
  try {
    if (testArgs === undefined)
      return { isSelected: () => true, isNamed: () => false, args: [], testArgs, added };
    const known = settings ?? (await goSettings(packages[0]!.directory));
    return {
      ...(await selectionOf(splitFlags(testArgs), names, known, onCompile)),
      testArgs,
      added,
    };
  } catch (error) {
    if (error instanceof InvalidPattern)
      throw new UserError(`-run and -skip need regular expressions: ${error.message}`);
    throw error instanceof CannotCompile ? loadError(`--go: ${error.message}`) : error;
  }
}

/**
 * Returns the tests selected by the positional patterns, -run and -skip. `names` maps each
 * package's prefix to its tests. Throws UserError if no test is selected.
 */
export function selectGoTests(
  words: readonly string[],
  { isSelected, isNamed, testArgs, added }: FlagSelection,
  names: ReadonlyMap<string, readonly string[]>,
  listCommand?: string,
): TestSelection {
  const patterns = words.map(withoutAnchors);
  const all = [...names].flatMap(([prefix, packageTests]) => {
    // Go discovers subtests only at run time, so take their names from the patterns.
    const subtests = patterns
      .map((word) => (word.startsWith(prefix) ? word.slice(prefix.length) : word))
      .filter((word) => packageTests.includes(/^([^/]+)\/./.exec(word)?.[1] ?? ""));
    return [...new Set([...packageTests, ...subtests])].map((name) => ({ prefix, name }));
  });
  const catalogue = goTests(all.map(({ name }) => name)).flatMap((declared, i) => {
    const { prefix, name } = all[i]!;
    if (!isSelected(name)) return [];
    const test = added.get(prefix + name) ?? declared;
    return prefix === "" ? test : { ...test, prefix, name: prefix + name, alias: name };
  });
  // Like a positional pattern, -run selects added tests only if it matches no other test.
  const named = all.filter(({ name }) => isNamed(name));
  const namesAdded = named.length > 0 && named.every((it) => added.has(it.prefix + it.name));
  const isWhole = catalogue.length === 0 || (namesAdded && patterns.length === 0);
  // A broad pattern such as -run TestCluster does not ask for the opt-in tests that it matches.
  const isBroad = catalogue.some(({ onlyWhenNamed }) => !onlyWhenNamed);
  const isWanted = ({ onlyWhenNamed, name, alias = name }: TestInfo) =>
    !isBroad || !onlyWhenNamed || testArgs!.includes(alias);
  const selection =
    isWhole && all.length > 0
      ? { tests: catalogue.filter(isWanted), warnings: [] }
      : selectTests(patterns, catalogue, listCommand);
  if (selection.tests.length > 0) return selection;
  const why = testArgs
    ? `-run and -skip leave no test to run: ${testArgs}`
    : "there is no test to run";
  throw new UserError(why, exitCodes.noTest);
}

/**
 * Returns the tests that one of several packages contributes: those that it declares, and the added
 * ones that are among the `wanted` tests of all packages.
 */
export function declaredAndWanted(
  plugins: Plugins,
  { prefix, directory }: NamedPackage,
  names: readonly string[],
  wanted: readonly TestInfo[],
): readonly TestInfo[] {
  const added = addedTests(plugins, directory).filter(({ name }) => names.includes(name));
  return [
    ...goTests(names.filter((name) => !added.some((test) => test.name === name))),
    ...added.filter(({ name }) => wanted.some((test) => test.name === prefix + name)),
  ];
}

/** Editors name a subtest by a pattern with anchors: `^TestStore$/^Put$` is `TestStore/Put`. */
function withoutAnchors(word: string): string {
  const plain = (level: string) => /^\^(.*)\$$/.exec(level)?.[1]?.replace(/\\(\W)/g, "$1") ?? level;
  return /\b(?:Test|Fuzz)[\p{L}\w]*\$?\//u.test(word) ? word.split("/").map(plain).join("/") : word;
}

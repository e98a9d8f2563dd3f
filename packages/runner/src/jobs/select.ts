import { runInNewContext } from "node:vm";
import type { ClusterSizes, CoverageCounter, OptionalMethod } from "@raft-stress/results";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { nearestNames } from "./nearest.ts";

/** A test in the list from which tests are selected. */
export interface TestInfo {
  readonly suite: string;
  /** The edition of the suite: `kv2025` of `kv`. */
  readonly edition?: string;
  readonly name: string;
  /** With several Go packages, the prefix of its name, such as `election.` */
  readonly prefix?: string | undefined;
  /** The directory of a Go test within its module: `.`, `raft/election`. */
  readonly package?: string | undefined;
  /** The path of a Go test's module. */
  readonly module?: string | undefined;
  /**
   * For a test reported by the test runner of --exec, the name of its command's row in the table.
   */
  readonly command?: string | undefined;
  /** For a test reported by Cargo, its test binary. */
  readonly target?: string | undefined;
  /** Whether this is the row of a kept log. `name` is then that of the log. */
  readonly isKeptLog?: boolean | undefined;
  readonly alias: string;
  readonly part: string;
  /** The part's number in newer editions of the course. */
  readonly aliasPart: string;
  readonly title: string;
  readonly servers: ClusterSizes;
  /** Counters of the events that the test is meant to exercise. */
  readonly reaches?: readonly CoverageCounter[] | undefined;
  /** The optional method that the Raft must have. */
  readonly needs?: OptionalMethod;
  /** Like `needs`, for a user's test, which may need several methods. */
  readonly needsAll?: readonly OptionalMethod[];
  /** Whether the test is declared with `test.skip`. */
  readonly isSkipped?: boolean;
  /** Whether the test is excluded from the default tests, which are those of the Raft lab. */
  readonly onlyWhenNamed?: boolean;
  /**
   * Whether this is an additional test that belongs to no course. A suite's name does not select
   * such tests.
   */
  readonly isBeyond?: boolean | undefined;
  /** For a kept log, its own number of runs in the first round, and its own clock. */
  readonly runs?: number | undefined;
  readonly isRealTime?: boolean | undefined;
}

/** Formats the number of runs of each test: `100`, or `10 to 100`. */
export function runsOfEach(tests: readonly TestInfo[], iterations: number): string {
  const counts = tests.map(({ runs = iterations }) => runs);
  return [...new Set([Math.min(...counts), Math.max(...counts)])].join(" to ");
}

/** The suite of the tests of --tests. */
export const userSuite = "user";

/** Formats sizes as `5`, as `3-7` if there is no gap, or as `4, 6`. */
export function formatSizes(sizes: ClusterSizes): string {
  if (typeof sizes === "number") return `${sizes}`;
  const first = sizes[0]!;
  const gapless = sizes.length > 2 && sizes.every((size, i) => size === first + i);
  return gapless ? `${first}-${sizes.at(-1)}` : sizes.join(", ");
}

export interface TestSelection {
  readonly tests: readonly TestInfo[];
  readonly warnings: readonly string[];
}

/**
 * Returns the tests that match the patterns, without duplicates: those of the first pattern in the
 * order of `catalogue`, then those of the second one, and so on. Without patterns, returns the
 * default tests. Throws UserError for a pattern that matches no test.
 */
export function selectTests(
  patterns: readonly string[],
  catalogue: readonly TestInfo[],
  listCommand?: string,
): TestSelection {
  const warnings: string[] = [];
  const words = patterns.flatMap((pattern) =>
    userTestNamed(pattern, catalogue) ? pattern : splitAtCommas(pattern, warnings),
  );
  if (words.length === 0)
    return { tests: catalogue.filter((test) => !test.onlyWhenNamed), warnings };
  const chosen = new Set<TestInfo>();
  for (const word of words) {
    for (const test of expand(word, catalogue, listCommand)) chosen.add(test);
  }
  return { tests: [...chosen], warnings };
}

/** A user's test can have any name, including one that looks like a list or a pattern. */
function userTestNamed(word: string, catalogue: readonly TestInfo[]): TestInfo | undefined {
  return catalogue.find(({ suite, name }) => suite === userSuite && name === word);
}

/** Splits a list of names at its commas, with a warning. Keeps a regular expression whole. */
function splitAtCommas(pattern: string, warnings: string[]): readonly string[] {
  if (!/^[\w:*?]+(,[\w:*?]+)*,*$/.test(pattern) || !pattern.includes(",")) return [pattern];
  const words = pattern.split(",").filter((word) => word !== "");
  warnings.push(`tests are separated by spaces: '${pattern}' is read as '${words.join(" ")}'`);
  return words;
}

/**
 * Returns the pattern that selects only this test. It contains the edition, because two editions of
 * a suite can have tests with the same name.
 */
export function patternFor(name: string, tests: readonly TestInfo[]): string {
  const { edition, suite } = tests.find((test) => test.name === name) ?? {};
  // Without the prefix, a name such as `merge` would be parsed as a subcommand.
  if (suite === userSuite && /^[a-z]+$/.test(name)) return `${suite}:${name}`;
  return edition === undefined ? name : `${edition}:${name}`;
}

const scriptFile = /\.[cm]?[jt]s$/;

function expand(
  word: string,
  catalogue: readonly TestInfo[],
  listCommand?: string,
): readonly TestInfo[] {
  const userTest = userTestNamed(word, catalogue);
  if (userTest !== undefined) return [userTest];
  // Refuse a file name, because as a regular expression `u.ts` would match a test named "puts".
  if (scriptFile.test(word) && catalogue.some(({ suite }) => suite === userSuite))
    throw noTestError(word, catalogue);
  const wholeSuite = catalogue.filter((test) => isInSuite(word, test));
  if (wholeSuite.length > 0) {
    const courseTests = wholeSuite.filter((test) => !test.isBeyond);
    return courseTests.length > 0 ? courseTests : wholeSuite;
  }
  const { suite, pattern } = splitSuite(word, catalogue);
  const tests =
    suite === undefined ? catalogue : catalogue.filter((test) => isInSuite(suite, test));
  const raftTests = tests.filter(
    ({ suite, edition, isBeyond }) =>
      edition === undefined && suite !== "paper" && !(suite === "go" && isBeyond),
  );
  for (const find of [byName, byPart, byPattern]) {
    // A pattern that matches Raft tests selects only those, because other labs also have parts 3A
    // to 3D. Likewise, a pattern that matches a Go package's own tests selects none of part X.
    for (const each of [raftTests, tests]) {
      const found = find(pattern, each);
      if (found.length === 0) continue;
      const isPartX =
        find === byPart && found.some(({ suite, isBeyond }) => suite === "go" && isBeyond);
      // A lab may define its own tests with names that end in 2X or 3X.
      return isPartX ? [...raftTests.filter(({ name }) => /[23]X$/.test(name)), ...found] : found;
    }
  }
  throw noTestError(word, tests, listCommand);
}

function byName(name: string, tests: readonly TestInfo[]): readonly TestInfo[] {
  const found = tests.filter((test) => test.name === name || test.alias === name);
  return checkUnambiguous(`the name '${name}'`, name, found);
}

function byPart(part: string, tests: readonly TestInfo[]): readonly TestInfo[] {
  const found = tests.filter((test) => [test.part, test.aliasPart].includes(part.toUpperCase()));
  return checkUnambiguous(`part '${part}'`, part, found);
}

function splitSuite(
  word: string,
  catalogue: readonly TestInfo[],
): { readonly suite: string | undefined; readonly pattern: string } {
  const match = /^([a-z]+\d*):(.+)$/.exec(word);
  if (!match) return { suite: undefined, pattern: word };
  const suites = [...new Set(catalogue.flatMap(({ suite, edition }) => [suite, edition ?? suite]))];
  if (!suites.includes(match[1]!)) {
    throw new UserError(
      `there is no suite '${match[1]}' (given as '${word}'); suites: ${suites.join(", ")}`,
      exitCodes.noTest,
    );
  }
  return { suite: match[1], pattern: match[2]! };
}

function isInSuite(suite: string, test: TestInfo): boolean {
  return test.suite === suite || test.edition === suite;
}

/**
 * Returns the tests if they all belong to the same part of the same suite, and throws UserError
 * otherwise. A name can be ambiguous because suites share part numbers and editions share test
 * names.
 */
function checkUnambiguous(
  what: string,
  word: string,
  tests: readonly TestInfo[],
): readonly TestInfo[] {
  const kinds = new Set(tests.map(({ suite, part }) => `${suite} ${part}`));
  if (kinds.size <= 1) return tests;
  const editions = [...new Set(tests.map(({ suite, edition }) => edition ?? suite))];
  const suites = [...new Set(tests.map(({ suite }) => suite))];
  const alternatives = (suites.length === editions.length ? suites : editions).map(
    (suite) => `${suite}:${word}`,
  );
  throw new UserError(
    `${what} is in more than one suite: write ${alternatives.join(" or ")}`,
    exitCodes.noTest,
  );
}

/** The time limit for matching a pattern, in real milliseconds. `^(\w+)+x$` would take hours. */
const patternLimitMs = 2000;

/** Throws UserError if the pattern is invalid or too slow. */
function byPattern(pattern: string, tests: readonly TestInfo[]): readonly TestInfo[] {
  const match = () => matchPattern(pattern, tests);
  try {
    // A running regular expression can be interrupted only by the `timeout` option of node:vm.
    return runInNewContext("match()", { match }, { timeout: patternLimitMs });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    throw new UserError(
      `the pattern '${pattern}' takes more than ${patternLimitMs / 1000} s to match: simplify ` +
        "it, and avoid nested quantifiers",
    );
  }
}

/** Tries a glob first, then a regular expression. Throws UserError if the pattern is neither. */
function matchPattern(pattern: string, tests: readonly TestInfo[]): readonly TestInfo[] {
  // `*` and `?` are the only special characters of a glob. Test names are not paths, but in
  // `picomatch`, `?` never matches a slash.
  const isGlob = /^[\p{L}\w*?]+$/u.test(pattern) && /[*?]/.test(pattern);
  const glob = `^${pattern.replaceAll(/\*+/g, ".*").replaceAll("?", ".")}$`;
  const matching = (source: string, flags = "") => {
    const regex = new RegExp(source, flags);
    return tests.filter(({ name, alias }) => regex.test(name) || regex.test(alias));
  };
  const globbed = isGlob ? matching(glob) : [];
  if (globbed.length > 0) return globbed;
  try {
    const found = matching(pattern);
    return found.length > 0 ? found : matching(pattern, "i");
  } catch (error) {
    if (isGlob) return [];
    throw new UserError(
      `'${pattern}' is neither a test, a part, a glob nor a regular expression: ` +
        `${(error as Error).message}`,
    );
  }
}

/** A word may also be a misspelt beginning of names, such as `TestClustr`. */
function similarNames(word: string, names: readonly string[]): readonly string[] {
  const whole = nearestNames(word, names, Math.min(word.length / 4, 20));
  if (whole.length > 0) return whole;
  const beginnings = names.flatMap((name) =>
    [...name.matchAll(/(?<=[a-z])[A-Z\d_]/g)].map(({ index }) => name.slice(0, index)),
  );
  return nearestNames(word, [...new Set(beginnings)], Math.min(word.length / 5, 2));
}

function noTestError(word: string, tests: readonly TestInfo[], listCommand?: string): UserError {
  // Different editions of a lab can have tests with the same name.
  const names = [...new Set(tests.flatMap((test) => [test.name, test.alias]))];
  const bare = word.replace(/^\w+:/, "");
  const similar = similarNames(bare, names);
  if (/[23]X$/i.test(word) && tests.every(({ suite, isBeyond }) => suite === "go" && !isBeyond))
    return new UserError(
      `no test matches '${word}': part X needs the virtual clock and a lab's Raft package, ` +
        "with Make(peers, me, persister, applyCh) and labrpc",
      exitCodes.noTest,
    );
  if (scriptFile.test(word))
    return new UserError(
      `no test matches '${word}': write --tests before each test file, and --raft before a Raft`,
      exitCodes.noTest,
    );
  return new NoTestError(word, similar, listCommand);
}

/** A word matches no test. */
export class NoTestError extends UserError {
  readonly word: string;
  /** The names of tests that resemble it. */
  readonly similar: readonly string[];

  constructor(word: string, similar: readonly string[], listCommand?: string) {
    const list = listCommand ? `'${listCommand}'` : "'raft-stress list' with the same options";
    const hint = similar.length > 0 ? `nearest: ${similar.join(", ")}` : `${list} prints all tests`;
    super(`no test matches '${word}'; ${hint}`, exitCodes.noTest);
    this.word = word;
    this.similar = similar;
  }
}

/** Returns a line for each test, in the columns of `list`. */
export function tableLines(tests: readonly TestInfo[]): string[] {
  const rows = tests.map((test) => [
    test.name,
    test.suite === userSuite ? "" : test.alias,
    test.part,
    `${formatSizes(test.servers)} servers`,
    test.title,
  ]);
  const widths = [0, 1, 2, 3].map((column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) => row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  "));
}

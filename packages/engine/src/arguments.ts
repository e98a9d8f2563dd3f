// Arguments, environment and sources of the go tool and of test binaries. Imports no other module
// of this package, so that it loads quickly.

import { type Dirent, readdirSync, readFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";
import type { TestOrder } from "@raft-stress/results/variation";
import { alternativesOf, withoutFlag } from "@raft-stress/results/variation";
import { entriesIn, isFile } from "@raft-stress/system/files";
import { groupBy } from "@raft-stress/system/groups";
import { findUp } from "@raft-stress/system/paths";
import { escapeRegExp } from "@raft-stress/system/regexp";

/** The go.mod of the module that contains a directory; undefined if there is none. */
export function moduleFile(directory: string): string | undefined {
  return findUp(directory, "go.mod");
}

/**
 * Whether a directory is in a Go workspace and contains no Go files itself, like a workspace root.
 */
function isInWorkspace(directory: string): boolean {
  const { GOWORK } = process.env;
  const file = GOWORK && GOWORK !== "auto" ? GOWORK : findUp(directory, "go.work");
  return file !== undefined && file !== "off" && goFilesIn(directory).length === 0;
}

/**
 * Returns the environment that the go tool needs to build the package in `directory`. Labs from
 * before 2021 have no go.mod. Those before 2020 import packages by their path below `src`, so
 * GOPATH must contain the parent of `src`. The 2020 lab imports "../labrpc", which the go tool
 * refuses within GOPATH.
 */
export function goEnvironment(directory: string): Readonly<Record<string, string>> {
  if (moduleFile(directory) !== undefined || isInWorkspace(directory)) return {};
  const { GOPATH } = process.env;
  const workspace = hasRelativeImports(directory) ? undefined : parentOfSrc(directory);
  const paths = [workspace, GOPATH].filter((path) => path !== undefined && path !== "");
  return { GO111MODULE: "off", ...(paths.length > 0 && { GOPATH: paths.join(delimiter) }) };
}

/**
 * Go ignores file names that start with a dot, such as the dangling symlinks that editors create.
 */
export function isSource(name: string): boolean {
  return /^[^._].*\.go$/.test(name);
}

/**
 * Returns the names of the Go files in a directory. Skips subdirectories with names like `x.go`.
 */
export function goFilesIn(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => isSource(name) && isFile(join(directory, name)));
}

/** Returns the paths of all Go sources below a directory. */
export function sourcesBelow(directory: string): readonly string[] {
  return entriesOf(directory).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return sourcesBelow(path);
    return entry.isFile() && path.endsWith(".go") ? [path] : [];
  });
}

/**
 * Lists a directory, omitting entries that the go tool ignores. An unreadable directory, such as a
 * database's data directory, is treated as empty.
 */
export function entriesOf(directory: string): readonly Dirent[] {
  return entriesIn(directory).filter(({ name }) => !/^[._]|^(?:vendor|node_modules)$/.test(name));
}

function hasRelativeImports(directory: string): boolean {
  return goFilesIn(directory).some((name) => {
    const [head] = readFileSync(join(directory, name), "utf8").split(/^(?:func|type|var|const)\b/m);
    return /^[\w\s.(]*"\.\.?\//m.test(head!);
  });
}

function parentOfSrc(directory: string): string | undefined {
  const parent = dirname(directory);
  if (parent === directory) return undefined;
  return basename(directory) === "src" ? parent : parentOfSrc(parent);
}

/**
 * Returns the pattern for -test.run that selects one test, or a subtest by the name that Go prints:
 * `TestBasic/LeaveJoin`, `TestBasic/5_servers_(unreliable)`.
 */
export function patternOf(test: string): string {
  return test
    .split("/")
    .map((part) => `^${escapeRegExp(part)}$`)
    .join("/");
}

const alternativesForTest = (test: string, args: readonly string[]) =>
  alternativesOf("run", args).filter(([top]) => top === patternOf(test));

/** Returns the subtest depth at which a GoSelection's `args` filter a test: 2 for `TestA/b`. */
export function selectedLevel(test: string, args: readonly string[]): number {
  const levels = alternativesForTest(test, args).map(({ length }) => length);
  return levels.length === 0 ? 1 : Math.min(...levels);
}

/** Returns the tests in the process of a run, or undefined if it has just that test once. */
export function sharingTests(test: string, { testOrder = test, repeat = 1 }: TestOrder = {}) {
  // The name of a subtest may have a comma.
  const tests = [...new Set([...(testOrder === test ? [] : testOrder.split(",")), test])];
  return tests.length > 1 || repeat > 1 ? tests : undefined;
}

/**
 * Returns the arguments for a run of one test. `args` are those of a GoSelection, whose -test.run
 * selects subtests. Only a patched binary keeps the order of `order`.
 */
export function runArguments(
  test: string,
  args: readonly string[],
  order: TestOrder = {},
): readonly string[] {
  const given = groupBy(alternativesOf("run", args), ([top]) => top);
  const patternFor = (each: string) =>
    given
      .get(patternOf(each))
      ?.map((levels) => levels.join("/"))
      .join("|") ?? patternOf(each);
  const tests = sharingTests(test, order);
  // Only verbose output has the result of each test.
  const shared = tests ? ["-test.v", `-test.count=${order.repeat ?? 1}`] : [];
  const patterns = (tests ?? [test]).map(patternFor);
  // Go would compile each alternative again for every test and subtest.
  const isOneLevel = patterns.length > 1 && !patterns.some((each) => each.includes("/"));
  const pattern = isOneLevel ? `^(${tests!.join("|")})$` : patterns.join("|");
  return ["-test.run", pattern, ...shared, ...withoutFlag("run", args)];
}

const testName = /(?:Test|Fuzz|Example)[\p{L}\p{N}_]*/u.source;

/** Returns the tests, examples and fuzz tests that the sources in a directory declare. */
export const declaredTests = (directory: string) => testSources(directory).flatMap(testsDeclaredIn);

/** Returns those of `declaredTests` that Go runs. */
export const runnableTests = (directory: string) => testSources(directory).flatMap(runnableIn);

export function hasTestMain(directory: string): boolean {
  return testSources(directory).some((source) => /\bfunc\s+TestMain\s*\(/.test(source));
}

function testSources(directory: string): readonly string[] {
  return goFilesIn(directory)
    .filter((name) => name.endsWith("_test.go"))
    .map((name) => readFileSync(join(directory, name), "utf8"));
}

/** Returns the tests of a test file. Go runs an example only if it says what it prints. */
export function runnableIn(source: string): readonly string[] {
  const printsOutput = (name: string) =>
    new RegExp(`^func ${name}\\((?:(?!\nfunc )[^])*?/[/*]\\s*(?:unordered )?output:`, "im");
  return testsDeclaredIn(source).filter(
    (name) => !name.startsWith("Example") || printsOutput(name).test(source),
  );
}

function testsDeclaredIn(source: string): readonly string[] {
  const head = new RegExp(`\\bfunc\\s+(${testName})\\s*\\((?![^)]*\\bM\\s*\\))`, "gu");
  return [...source.matchAll(head)].map(([, name]) => name!);
}

/**
 * Returns the names of the tests in the output of `-test.list`. Given the package's `directory`, it
 * omits lines printed by a TestMain that merely look like test names.
 */
export function testNames(output: string, directory?: string): readonly string[] {
  const declared = directory === undefined ? undefined : declaredTests(directory);
  // A TestMain may call Run twice.
  const lines = output.split("\n").flatMap((line) => {
    if (declared === undefined) return new RegExp(`^${testName}$`, "u").test(line) ? line : [];
    return declared.includes(line) ? line : [];
  });
  return [...new Set(lines)];
}

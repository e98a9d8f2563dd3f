// Arguments and environment of the go tool and of test binaries. Imports no other module of this
// package, so that it loads quickly.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, delimiter, dirname, join } from "node:path";

/** The vet checks that `go test` runs, without those that old versions of Go lack. */
const checks = [
  "-atomic",
  "-bool",
  "-buildtags",
  "-errorsas",
  "-ifaceassert",
  "-nilfunc",
  "-printf",
  "-stringintconv",
  "-tests",
];

/** Returns the arguments of `go` that vet the package in the current directory. */
export function vetArguments(flags: readonly string[]): readonly string[] {
  return ["vet", ...checks, ...flags, "."];
}

/** The go.mod of the module that contains a folder; undefined if there is none. */
export function moduleFile(directory: string): string | undefined {
  const file = join(directory, "go.mod");
  if (existsSync(file)) return file;
  const above = dirname(directory);
  return above === directory ? undefined : moduleFile(above);
}

/**
 * What the go tool needs in its environment to build the package in `directory`. Labs from before
 * 2021 have no go.mod. Older ones import packages by their folders in `src`, so GOPATH must contain
 * the parent of `src`. That of 2020 imports "../labrpc", which the go tool refuses within GOPATH.
 */
export function goEnvironment(directory: string): Readonly<Record<string, string>> {
  if (moduleFile(directory) !== undefined) return {};
  const { GOPATH } = process.env;
  const workspace = hasRelativeImports(directory) ? undefined : parentOfSrc(directory);
  const paths = [workspace, GOPATH].filter((path) => path !== undefined && path !== "");
  return { GO111MODULE: "off", ...(paths.length > 0 && { GOPATH: paths.join(delimiter) }) };
}

function hasRelativeImports(directory: string): boolean {
  const files = readdirSync(directory).filter((name) => name.endsWith(".go"));
  return files.some((name) => {
    const [head] = readFileSync(join(directory, name), "utf8").split(/^(?:func|type|var|const)\b/m);
    return /^[\w\s.(]*"\.\.?\//m.test(head!);
  });
}

function parentOfSrc(directory: string): string | undefined {
  const above = dirname(directory);
  if (above === directory) return undefined;
  return basename(directory) === "src" ? above : parentOfSrc(above);
}

/**
 * Returns the pattern for -test.run that selects one test, or a subtest by the name that Go prints:
 * `TestBasic/LeaveJoin`, `TestBasic/5_servers_(unreliable)`.
 */
export function patternOf(test: string): string {
  return test
    .split("/")
    .map((part) => `^${part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}$`)
    .join("/");
}

/** Splits a text into words as Go splits GOFLAGS: quotes may enclose a whole word. */
export function splitFlags(text: string): readonly string[] {
  const words = [...text.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)];
  return words.map(([, double, single, plain]) => double ?? single ?? plain!);
}

/** The reverse of `splitFlags`. */
export function joinFlags(words: readonly string[]): string {
  const quote = (word: string) => (word.includes('"') ? `'${word}'` : `"${word}"`);
  return words.map((word) => (/^[^\s'"]\S*$/.test(word) ? word : quote(word))).join(" ");
}

/**
 * Returns the alternatives in the pattern of -test.run or -test.skip, each with an expression for
 * the test and one for each level of subtests. Undefined without that argument.
 */
function alternativesOf(flag: "run" | "skip", args: readonly string[]) {
  const pattern = args.findLast((each) => each.startsWith(`-test.${flag}=`))?.replace(/^.*?=/, "");
  if (!pattern) return undefined;
  const alternatives = [[""]];
  let depth = 0;
  for (const [token] of pattern.matchAll(/\\.|\[(?:\\.|[^\]])*\]|./gs)) {
    depth += Number(token === "(") - Number(token === ")");
    const levels = alternatives.at(-1)!;
    if (depth === 0 && token === "|") alternatives.push([""]);
    else if (depth === 0 && token === "/") levels.push("");
    else levels.push(levels.pop() + token);
  }
  return alternatives;
}

function matches(expression: string, test: string): boolean {
  const source = expression.replace(/^\(\?i\)/, "");
  return new RegExp(source, source === expression ? "" : "i").test(test.split("/")[0]!);
}

/** Reports whether a test binary with these arguments runs a test. Throws SyntaxError. */
export function isSelected(test: string, args: readonly string[]): boolean {
  const isRun = alternativesOf("run", args)?.some(([top]) => matches(top!, test)) ?? true;
  const skipped = alternativesOf("skip", args) ?? [];
  return isRun && !skipped.some((levels) => levels.length === 1 && matches(levels[0]!, test));
}

/** Returns the arguments for a run of one test. A -test.run among them selects its subtests. */
export function runArguments(test: string, args: readonly string[]): readonly string[] {
  const own = test.includes("/") ? [] : (alternativesOf("run", args) ?? []);
  const patterns = own
    .filter(([top]) => matches(top!, test))
    .map(([, ...subtests]) => [patternOf(test), ...subtests].join("/"));
  const others = args.filter((each) => !each.startsWith("-test.run="));
  return ["-test.run", patterns.join("|") || patternOf(test), ...others];
}

const testName = /(?:Test|Fuzz|Example)[\p{L}\p{N}_]*/u.source;

/** Returns the tests, examples and fuzz tests that the sources in a directory declare. */
export function declaredTests(directory: string): readonly string[] {
  const head = new RegExp(`\\bfunc\\s+(${testName})\\s*\\((?![^)]*\\bM\\s*\\))`, "gu");
  return readdirSync(directory)
    .filter((name) => /^[^._].*_test\.go$/.test(name))
    .flatMap((name) => [...readFileSync(join(directory, name), "utf8").matchAll(head)])
    .map(([, name]) => name!);
}

/**
 * Returns the names of the tests in the output of `-test.list`. With the `directory` of the
 * package, it leaves out such words that a TestMain has printed.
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

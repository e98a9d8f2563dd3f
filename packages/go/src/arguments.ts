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

/** Returns the names of the tests in the output of `-test.list`. */
export function testNames(output: string): readonly string[] {
  // A TestMain may call Run twice.
  const lines = [...new Set(output.split("\n"))];
  return lines.filter((line) => /^(?:Test|Fuzz|Example)[\p{L}\p{N}_]*$/u.test(line));
}

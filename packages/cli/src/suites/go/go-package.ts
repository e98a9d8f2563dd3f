import { type Dirent, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { testNames, vetArguments } from "@raft-stress/go/arguments";
import { CannotCompile, go } from "@raft-stress/go/go-tool";
import { type RealTimeBuild, realTimeBuild } from "@raft-stress/go/real-time";
import { execa } from "execa";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";

/** The number of directory levels that are searched for tests. */
const maxDepth = 5;

/**
 * Returns the directory of the Go package to test: `directory` if it has tests, else the only one
 * below it that has tests, or that has tests of all these names. Throws UserError if there is none
 * or more than one.
 */
export function findPackage(directory: string, from: string, names: readonly string[]): string {
  const root = resolve(from, directory);
  const stat = statSync(root, { throwIfNoEntry: false });
  if (!stat?.isDirectory()) throw unusable(`--go: the directory '${directory}' does not exist`);
  if (testFiles(root).length > 0) return root;
  const found = packagesBelow(root, maxDepth);
  if (found.length === 0)
    throw unusable(`--go: there are no Go tests in '${directory}' and the folders below it`);
  // Names of tests and parts of the labs identify the package.
  const named = names.flatMap((name) => {
    if (/^[1-9][A-E]$/.test(name)) return [`Test\\w*${name}`];
    return /^(?:Test|Fuzz|Example)[\p{L}\w]*$/u.test(name) ? [name] : [];
  });
  const having =
    named.length === 0
      ? found
      : found.filter((path) => named.every((name) => declares(path, name)));
  const candidates = having.length > 0 ? having : found;
  if (candidates.length === 1) return candidates[0]!;
  const choices = candidates.map((path) => `--go ${relative(from, path) || "."}`);
  throw unusable(
    `--go: '${directory}' has several packages with tests: give ` +
      `${choices.slice(0, 8).join(" or ")}${choices.length > 8 ? " ..." : ""}`,
  );
}

function unusable(sentence: string): UserError {
  return new UserError(sentence, exitCodes.notLoaded);
}

function testFiles(directory: string): readonly string[] {
  return entriesOf(directory).flatMap(({ name }) => (name.endsWith("_test.go") ? [name] : []));
}

/** Returns no entries if the directory cannot be read, for example that of a database. */
function entriesOf(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Returns the packages below a directory, without those that the go tool ignores. */
function packagesBelow(directory: string, levels: number): readonly string[] {
  if (levels === 0) return [];
  const folders = entriesOf(directory).filter(
    (entry) => entry.isDirectory() && /^[^._]/.test(entry.name),
  );
  return folders
    .filter(({ name }) => !["testdata", "vendor", "node_modules"].includes(name))
    .flatMap(({ name }) => {
      const path = join(directory, name);
      return [...(testFiles(path).length > 0 ? [path] : []), ...packagesBelow(path, levels - 1)];
    });
}

/** Reports whether a package declares a function. `name` is a regular expression. */
function declares(directory: string, name: string): boolean {
  const pattern = new RegExp(`^func ${name}\\(`, "m");
  return testFiles(directory).some((file) =>
    pattern.test(readFileSync(join(directory, file), "utf8")),
  );
}

export interface GoBuild {
  readonly directory: string;
  readonly race: boolean;
  readonly tags: string | undefined;
  /** The path of the test binary. */
  readonly binary: string;
}

/** A message is printed if a compilation takes longer than this, in real milliseconds. */
const announceAfterMs = 1500;

/**
 * Compiles and vets the tests of a package. `findings` are those of `go vet`. Throws UserError with
 * the compiler's output.
 */
export async function compile(
  build: GoBuild,
  notify: (line: string) => void,
): Promise<Pick<RealTimeBuild, "builtPrograms"> & { readonly findings: string }> {
  const timer = setTimeout(
    () => notify(`raft-stress: compiling ${basename(build.directory)} ...`),
    announceAfterMs,
  );
  try {
    const { flags, environment, builtPrograms } = await realTimeBuild(
      build.directory,
      build,
      `${build.binary}.programs`,
    );
    const options = ["-vet=off", ...flags, "-o", build.binary];
    const compiled = await go(build.directory, ["test", "-c", ...options, "."], environment);
    if (compiled.exitCode !== 0)
      throw new UserError(
        `--go: '${build.directory}' cannot be compiled:\n${compiled.all}`,
        exitCodes.notLoaded,
      );
    if (!existsSync(build.binary))
      throw unusable(
        `--go: the tests in '${build.directory}' are left out by their build constraints: ` +
          "give --tags",
      );
    if (compiled.all !== "") notify(compiled.all);
    // After the compilation, because vet needs the compiled packages.
    const vetted = await go(
      build.directory,
      vetArguments(build.tags === undefined ? [] : ["-tags", build.tags]),
    );
    return { findings: vetted.exitCode === 0 ? "" : vetted.all, builtPrograms };
  } catch (error) {
    if (error instanceof CannotCompile)
      throw unusable(`--go needs the Go tool, and ${error.message}`);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

/** Returns the line that says that the tests have not got the user's binary of a program. */
export function builtAnew(program: string): string {
  return `the tests got ${program} as it is built from today's sources`;
}

/** Returns the names of the tests that the sources in a directory declare. */
export function declaredTests(directory: string): readonly string[] {
  return testFiles(directory).flatMap((file) =>
    [...readFileSync(join(directory, file), "utf8").matchAll(/^func (Test[\p{L}\w]+)\(/gmu)].map(
      ([, name]) => name!,
    ),
  );
}

/** Returns the tests in a test binary, without benchmarks. Throws UserError if there are none. */
export async function listTests(directory: string, binary: string): Promise<readonly string[]> {
  const { exitCode, stdout, stderr, timedOut } = await execa(binary, ["-test.list", ".*"], {
    cwd: directory,
    reject: false,
    stdin: "ignore",
    timeout: 60_000,
  });
  const names = testNames(stdout);
  if (exitCode === 0 && names.length > 0) return names;
  const why = timedOut
    ? "it did not end within 60 s"
    : exitCode === 0
      ? "it has none"
      : `exit status ${exitCode}`;
  throw unusable(
    `--go: the test binary of '${directory}' does not list its tests: ` +
      `${why}${stderr === "" ? "" : `\n${stderr}`}`,
  );
}

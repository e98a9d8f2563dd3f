// Finds the packages that a command line names.
import { readFileSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { entriesOf, moduleFile } from "@raft-stress/engine/arguments";
import { go } from "@raft-stress/engine/build/go-tool";
import type { PackageNames, SessionRequest } from "@raft-stress/runner";
import { isDirectory } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";
import { shellWord } from "@raft-stress/system/shell";
import { loadError, rethrowGoError, tagFlags } from "./go-package.ts";
import { hasSlash, isInModuleOrWorkspace, isPackagePath } from "./go-paths.ts";
import { addedTests, type Plugins } from "./plugin.ts";

export interface NamedPackage extends PackageNames {
  /** The directory as the user typed it, or would type it, for --go. */
  readonly go: string;
  readonly directory: string;
}

interface FoundPackages {
  readonly packages: readonly NamedPackage[];
  readonly patterns: readonly string[];
  /** The directories of the selected packages without tests. */
  readonly untested: readonly string[];
  /** The arguments of the command that prints the tests of these packages, without --tags. */
  readonly listWords: readonly string[];
}

/** Splits --go and the positional arguments into packages and test patterns. Throws UserError. */
export async function findPackages(
  plugins: Plugins,
  given: string,
  { patterns: args, directory: cwd, options, packageNames }: SessionRequest,
): Promise<FoundPackages> {
  // Tests and parts begin with a capital or a digit: `--go TestBackup2B` names no package.
  const isPackage = hasSlash(given) || /^[.a-z]/.test(given) || isDirectory(resolve(cwd, given));
  const paths = args.filter((word) => isPackagePath(word, cwd));
  const patterns = [...(isPackage ? [] : [given]), ...args.filter((w) => !paths.includes(w))];
  const named = [...(isPackage ? [given] : []), ...paths];
  const found = new Map<string, string>();
  const untested: string[] = [];
  for (const word of named.length === 0 ? ["."] : named) {
    if (isDirectory(resolve(cwd, word)) && !word.endsWith("...")) {
      const directory = findPackage(plugins, word, cwd, patterns);
      found.set(directory, word);
      continue;
    }
    const [, wildcardRoot] = /^(.*)[\\/]\.\.\.\/?$/.exec(word) ?? [];
    // The module may be in a subdirectory of the current directory, as it is in the labs.
    const isBelow = wildcardRoot !== undefined && isDirectory(resolve(cwd, wildcardRoot));
    // The go tool would also treat it as a directory.
    if (!isBelow && !word.includes("...") && (/^\.\.?[\\/]/.test(word) || isAbsolute(word)))
      throw loadError(`--go: the directory '${word}' does not exist`);
    const base = isBelow ? resolve(cwd, wildcardRoot) : cwd;
    const all = await listPackages(isBelow ? "./..." : word, base, options.tags);
    const directories = all.filter((line) => !line.startsWith("?"));
    untested.push(...all.flatMap((line) => (/^\?./.test(line) ? line.slice(1) : [])));
    const isPattern = word.includes("...") || /^[\w-]+\.[\w.-]+\//.test(word);
    if (directories.length === 0)
      throw loadError(
        isPattern
          ? `--go: the go tool finds no package with tests for '${word}'`
          : `--go: the directory '${word}' does not exist`,
      );
    for (const directory of directories) found.set(directory, asPath(relative(cwd, directory)));
  }
  const parent = commonParent([...found.keys()]);
  const packages = [...found].map(([directory, go], i) => {
    const prefix = found.size === 1 ? "" : `${asPath(relative(parent, directory))}.`;
    return { go, directory, prefix, folderName: basename(directory), ...packageNames?.[i] };
  });
  // Without the names of tests, a parent directory may no longer identify its package.
  const listed = found.size === 1 ? packageArguments([...found.keys()], cwd) : named;
  return { packages, patterns, untested, listWords: ["list", "--go", ...listed] };
}

/** Returns the deepest common ancestor of these directories. */
function commonParent(directories: readonly string[], candidate = directories[0]!): string {
  const parent = dirname(candidate);
  const hasAll = directories.every((each) => each.startsWith(join(parent, sep)));
  return hasAll || parent === candidate ? parent : commonParent(directories, parent);
}

function asPath(path: string): string {
  return withSlashes(path) || ".";
}

/** Returns the directories for an import path or a pattern. Those without tests begin with `?`. */
async function listPackages(pattern: string, directory: string, tags: string | undefined) {
  const format = "{{if not (or .TestGoFiles .XTestGoFiles)}}?{{end}}{{.Dir}}";
  const flags = ["-e", "-find", "-json=false", ...tagFlags(tags)];
  try {
    const { exitCode, stdout, all } = await go(directory, [
      "list",
      ...flags,
      "-f",
      format,
      pattern,
    ]);
    if (exitCode !== 0 && pattern.includes("...")) throw loadError(`--go: ${all}`);
    return stdout.split("\n").filter((line) => line !== "");
  } catch (error) {
    rethrowGoError(error);
  }
}

/** The number of directory levels that are searched for tests. */
const maxDepth = 5;

/**
 * Returns the directory of the Go package to test. This is `directory` if it has tests. Otherwise
 * it is the only subdirectory that has tests, or the only one that declares all of `names`. Throws
 * UserError if there is no unique match.
 */
function findPackage(
  plugins: Plugins,
  directory: string,
  cwd: string,
  names: readonly string[],
): string {
  const root = resolve(cwd, directory);
  if (testFiles(root).length > 0) return root;
  const found = packagesBelow(root, maxDepth);
  if (found.length === 0)
    throw loadError(`--go: there are no Go tests in '${directory}' or its subdirectories`);
  // Test names and lab parts can identify the package.
  const named = names.flatMap((name) => {
    if (/^[1-9][A-E]$/.test(name)) return [`Test\\w*${name}`];
    return /^(?:Test|Fuzz|Example)[\p{L}\w]*$/u.test(name) ? [name] : [];
  });
  const matching =
    named.length === 0
      ? found
      : found.filter((path) => named.every((name) => declares(path, name)));
  const declaring = matching.length > 0 ? matching : found;
  // The tests of part X and of real servers are declared nowhere.
  const adding = declaring.filter((path) => names.some((name) => getsTest(plugins, path, name)));
  const candidates = adding.length > 0 ? adding : declaring;
  if (candidates.length === 1) return candidates[0]!;
  const choices = candidates.map((path) => `--go ${shellWord(asPath(relative(cwd, path)))}`);
  const all = packageArguments(candidates, cwd, root).map((word) => shellWord(word));
  throw loadError(
    `--go: '${directory}' has several packages with tests: give ` +
      `${choices.slice(0, 8).join(" or ")}${choices.length > 8 ? " ..." : ""}, ` +
      `or --go ${all.join(" ")} for all`,
  );
}

/** Returns the words after --go for these packages, as a wildcard below `root` if one is given. */
export function packageArguments(directories: readonly string[], cwd: string, root?: string) {
  const pathOf = (directory: string) => asPath(relative(cwd, directory));
  if (root !== undefined && directories.length > 1) {
    // In a module or workspace, a wildcard does not reach into other modules.
    const isOneModule = directories.every((each) => moduleFile(each) === moduleFile(root));
    if (isOneModule || !isInModuleOrWorkspace(root)) return [`${pathOf(root)}/...`];
  }
  return directories.map((each, i) => (i === 0 ? pathOf(each) : `./${pathOf(each)}`));
}

function testFiles(directory: string): readonly string[] {
  return entriesOf(directory).flatMap((entry) =>
    entry.name.endsWith("_test.go") && !entry.isDirectory() ? entry.name : [],
  );
}

/** Returns the packages with tests in and below a directory. */
function packagesIn(directory: string, levels: number): readonly string[] {
  const own = testFiles(directory).length > 0 ? [directory] : [];
  return [...own, ...packagesBelow(directory, levels)];
}

/** Returns the packages below a directory, without those that the go tool ignores. */
function packagesBelow(directory: string, levels: number): readonly string[] {
  if (levels === 0) return [];
  return entriesOf(directory)
    .filter((entry) => entry.isDirectory() && entry.name !== "testdata")
    .flatMap(({ name }) => packagesIn(join(directory, name), levels - 1));
}

/** Reports whether a package declares a function. `name` is a regular expression. */
function declares(directory: string, name: string): boolean {
  const pattern = new RegExp(`^func ${name}\\(`, "m");
  return testFiles(directory).some((file) =>
    pattern.test(readFileSync(join(directory, file), "utf8")),
  );
}

/** Reports whether a word is a part, or begins a name, of the tests that raft-stress adds. */
function getsTest(plugins: Plugins, directory: string, word: string): boolean {
  const isName = /^Test[A-Z]/.test(word);
  return addedTests(plugins, directory).some(({ name, part, aliasPart }) =>
    isName ? name.startsWith(word) : [part, aliasPart].includes(word),
  );
}

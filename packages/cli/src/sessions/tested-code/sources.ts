// Hashes the files of a subject, so that two checkouts can be compared regardless of their paths.
import { createHash } from "node:crypto";
import { existsSync, lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { moduleFile } from "@raft-stress/go/arguments";
import { type GoSettings, go } from "@raft-stress/go/go-tool";
import { variableHashesOf } from "@raft-stress/go/variables";
import { execa } from "execa";
import { entriesOf } from "../../results/fingerprint/project.ts";
import { recordFileName } from "../../results/runs-record.ts";
import { differingKeys, type Hashes } from "../../results/tested-files.ts";
import { withoutRepository } from "../../terminal/git.ts";

export interface Sources {
  /** File hashes, keyed by path relative to the checkout. */
  readonly files: Hashes;
  /**
   * The files that Git tracks (with --go, only those in the module); undefined outside a
   * repository.
   */
  readonly tracked?: Hashes | undefined;
  /** Short hashes of the environment variables that are set and that the sources mention. */
  readonly variables: Hashes;
}

export function shortHash(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 12);
}

/**
 * The content of a link to a directory is its target path. Returns undefined for unreadable files.
 */
function contentOf(path: string): Buffer | undefined {
  try {
    if (statSync(path).isFile()) return readFileSync(path);
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path, "buffer") : undefined;
  } catch {
    return undefined;
  }
}

/** Omits hidden directories and dependencies. */
function ownEntriesOf(dir: string) {
  return entriesOf(dir).filter((entry) =>
    entry.isDirectory()
      ? !/^[._]|^(?:vendor|node_modules)$/.test(entry.name)
      : entry.name !== ".git",
  );
}

export function hashesOf(root: string, paths: readonly string[]): Hashes {
  const entries = [...new Set(paths)].flatMap((path) => {
    const content = contentOf(path);
    return content ? [[relative(root, path).replaceAll(sep, "/"), shortHash(content)]] : [];
  });
  return Object.fromEntries(entries);
}

function changeTimeMs(path: string): number {
  try {
    return statSync(path).ctimeMs;
  } catch {
    return Infinity;
  }
}

/** Returns the current hashes of files below `root`. Reads only those changed since `sinceMs`. */
export function currentHashes(root: string, hashes: Hashes, sinceMs: number): Hashes {
  const entries = Object.entries(hashes).flatMap(([name, hash]) => {
    const path = resolve(root, name);
    if (changeTimeMs(path) < sinceMs) return [[name, hash]];
    const content = contentOf(path);
    return content ? [[name, shortHash(content)]] : [];
  });
  return Object.fromEntries(entries);
}

/** Returns the files below `root` whose content has changed since `sinceMs`. */
export function changedSince(root: string, { files, tracked }: Sources, sinceMs: number) {
  const all = { ...files, ...tracked };
  return differingKeys(all, currentHashes(root, all, sinceMs));
}

/**
 * Finds the variables that sources mention: `"NAME"`, `$NAME`, `env.NAME`, and names that begin
 * with a `"PREFIX_"`. This is needed because a run cannot report a variable that was not set.
 */
function variablesIn(texts: readonly (string | Buffer | undefined)[]): Hashes {
  const names = texts.flatMap((text) => `${text}`.match(/(?<=["'$]|\$\{|\benv\.)\w+/g) ?? []);
  const prefixes = [...new Set(names.filter((name) => /^[A-Z]\w+_$/.test(name)))];
  names.push(
    ...Object.keys(process.env).filter((name) => prefixes.some((it) => name.startsWith(it))),
  );
  // raft-stress sets its own variables for each run.
  return variableHashesOf(new Set(names.filter((name) => !name.startsWith("RAFT_STRESS"))));
}

/** Returns the files and links below a directory, excluding the output directories of commands. */
function filesBelow(dir: string): readonly string[] {
  return ownEntriesOf(dir).flatMap((entry) => {
    const path = join(dir, entry.name);
    if (!entry.isDirectory()) return [path];
    const isResult = entry.name.endsWith(".artifacts") || existsSync(join(path, recordFileName));
    return isResult ? [] : filesBelow(path);
  });
}

const isSource = (path: string) => /\.go$|^go\.(?:mod|sum|work)$/.test(basename(path));

/**
 * Returns the sources of a module, and the files that its tests may read: those in `testdata`, and
 * those whose name, directory or pattern (such as `*.golden`) appears in a string literal. Hashing
 * all files would reject a worker just because somebody built a program there.
 */
export function moduleFiles(root: string): readonly string[] {
  const all = filesBelow(root);
  const code = all.filter((path) => path.endsWith(".go"));
  const strings = code.flatMap((path) => `${contentOf(path)}`.match(/(?<=")[\w./*-]+(?=")/g) ?? []);
  const tokens = new Set(["testdata", ...strings.flatMap((text) => text.split("/"))]);
  // Import paths are string literals too, so exclude package directories and the programs built in
  // them, whose names would match.
  const packages = [...new Set(code.map((path) => dirname(path) + sep))];
  const isNamed = (path: string): boolean =>
    path !== root &&
    (basename(path) === "testdata" ||
      (tokens.has(basename(path)) && !packages.some((each) => each.startsWith(path + sep))) ||
      isNamed(dirname(path)));
  const isProgram = (path: string) => basename(path) === basename(dirname(path));
  const selected = all.filter(
    (path) =>
      isSource(path) ||
      tokens.has(`*${extname(path) || "."}`) ||
      (isNamed(path) && !isProgram(path)),
  );
  // Some of the selected paths are symlinks to directories.
  return selected.flatMap((path) => [path, ...filesBelow(path)]);
}

/** `scopes` are Git pathspecs. Returns undefined outside a repository. */
async function trackedFiles(root: string, ...scopes: string[]): Promise<Hashes | undefined> {
  const options = { cwd: root, env: await withoutRepository(), reject: false };
  const listing = ["ls-files", "-z", "--recurse-submodules", ...scopes];
  const { exitCode, stdout } = await execa("git", listing, options);
  if (exitCode !== 0 || stdout === "") return undefined;
  const paths = stdout.split("\0").map((name) => join(root, name));
  return hashesOf(root, paths);
}

const compiledFiles = "Go Cgo C CXX H S Syso Embed TestEmbed XTestEmbed"
  .split(" ")
  .map((kind) => `{{range .${kind}Files}}\t{{.}}{{end}}`)
  .join("");

/** Returns the directory of a module, and those of the modules that go.mod and go.work name. */
async function localModules(root: string): Promise<readonly string[]> {
  const { stdout: workspace } = await go(root, ["env", "GOWORK"]);
  const others = [join(root, "go.mod"), workspace.trim()].flatMap((file) => {
    const text = `${contentOf(file)}`.replace(/\/\/.*/g, "");
    const paths = text.match(/(?<=")[./][^"]*|(?<=\s)[./]\S*/g) ?? [];
    return paths.map((path) => resolve(dirname(file), path));
  });
  return [root, ...others];
}

/** Returns the files of a module, and all others that are compiled into its tests or programs. */
export async function goSources(
  root: string,
  directories: readonly string[],
  tags: string | undefined,
  { moduleCache }: GoSettings,
): Promise<Sources> {
  const flags = ["-e", "-json=false", ...(tags ? ["-tags", tags] : [])];
  const format = `{{if not .Standard}}{{.Dir}}${compiledFiles}{{end}}`;
  const filesOf = async (...args: string[]) => {
    const { stdout } = await go(directories[0]!, ["list", ...flags, "-f", format, ...args]);
    return stdout.split("\n").flatMap((line) => {
      const [dir = "", ...names] = line.split("\t");
      // go.sum already covers the module cache. Generated files have absolute paths.
      if (dir.startsWith(join(moduleCache, sep))) return [];
      return names.filter((name) => !isAbsolute(name)).map((name) => join(dir, name));
    });
  };
  // In a workspace, the packages can belong to several modules.
  const roots = [...new Set(directories.map((each) => dirname(moduleFile(each) ?? each)))];
  const moduleSources = roots.flatMap(moduleFiles);
  const code = moduleSources.filter((path) => path.endsWith(".go")).map(contentOf);
  // It is only known at run time which programs the tests spawn, so include all local packages if
  // they spawn any.
  const startsPrograms = code.some((text) => text?.includes("exec.Command"));
  const trees = startsPrograms ? (await localModules(root)).map((each) => join(each, "...")) : [];
  const packages = directories.map((each) => `./${relative(directories[0]!, each)}`);
  const compiled = [
    ...(await filesOf("-deps", "-test", ...packages)),
    ...(startsPrograms ? await filesOf("-find", ...trees) : []),
  ];
  return {
    files: hashesOf(root, [...moduleSources, ...compiled]),
    tracked: await trackedFiles(root, ...roots.map((each) => relative(root, each) || ".")),
    variables: variablesIn(code),
  };
}

const codeExtensions =
  /\.(?:sh|py|rb|pl|go|[cm]?[jt]s|[ch](?:c|pp)?|rs|java|kt|scala|cs|exs?|erl|zig)$/;

const buildFiles = /^(?:(?:GNU)?makefile|justfile|rakefile|.*\.mk)$/i;

/**
 * Reports whether a file is source code. Other files, such as binaries and output, may differ
 * between builds.
 */
export function isCode(path: string): boolean {
  if (codeExtensions.test(path) || buildFiles.test(basename(path))) return true;
  return contentOf(path)?.toString("latin1", 0, 2) === "#!";
}

/** Splits a command into words, expanding variables such as `$PWD`. */
function commandWords(command: string): readonly string[] {
  const values: NodeJS.ProcessEnv = { ...process.env, PWD: "." };
  return command
    .replaceAll(/(?<=\s|^)~(?=\/)/g, "$HOME")
    .replaceAll(/\$(?:(\w+)|\{(\w+)\}|\(pwd\))["']?/g, (_, a, b) => values[a ?? b ?? "PWD"] ?? "")
    .split(/[\s'";&|()<>=]+/);
}

/**
 * Returns the scripts and programs that a command may start by path, including those in
 * `./{test}.sh` and `cd sub && ./run`. On the same machine, any change to them counts as an edit.
 */
export function programsOf(command: string, directory: string): Hashes {
  const tokens = commandWords(command);
  const directories = [".", ...tokens.filter((_, i) => tokens[i - 1] === "cd")];
  const expanded = (name: string) => {
    const [start, end] = basename(name).split("{test}") as [string, string?];
    if (end === undefined) return name;
    return ownEntriesOf(resolve(directory, dirname(name)))
      .filter((entry) => entry.name.startsWith(start) && entry.name.endsWith(end))
      .map((entry) => join(dirname(name), entry.name));
  };
  const entries = tokens
    .filter((word) => word !== "{test}")
    .flatMap((word) => (isAbsolute(word) ? word : directories.map((dir) => join(dir, word))))
    .flatMap(expanded)
    .flatMap((name) => {
      const path = resolve(directory, name);
      const content = contentOf(path);
      const isProgram = content && (isCode(path) || statSync(path).mode & 0o111);
      return isProgram ? [[name.replaceAll(sep, "/"), shortHash(content)]] : [];
    });
  return Object.fromEntries(entries);
}

/** Returns the scripts that a command names, and the files that Git tracks in its repository. */
export async function commandSources(command: string, directory: string): Promise<Sources> {
  const tokens = commandWords(command).filter((word) => !isAbsolute(word));
  const scripts = tokens.map((word) => resolve(directory, word)).filter(isCode);
  return {
    files: hashesOf(directory, scripts),
    tracked: await trackedFiles(directory, ":/"),
    variables: variablesIn([command, ...scripts.map(contentOf)]),
  };
}

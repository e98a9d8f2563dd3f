// Hashes the files of a subject, so that two checkouts can be compared whatever their folders are.
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import { entriesOf } from "@raft-stress/go/arguments";
import { type GoSettings, go } from "@raft-stress/go/go-tool";
import { fingerprintsOf } from "@raft-stress/go/variables";
import { execa } from "execa";
import { withoutRepository } from "../terminal/git.ts";

type Hashes = Readonly<Record<string, string>>;

export interface Sources {
  /** By the path from the checkout. */
  readonly files: Hashes;
  /** With --exec, the files that Git tracks; undefined outside a repository. */
  readonly tracked?: Hashes | undefined;
  /** Short hashes of the variables that are set, and that the sources name. */
  readonly variables: Hashes;
}

export function shortHash(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 12);
}

/** Returns undefined for what is no readable file, such as a submodule or a dangling link. */
function contentOf(path: string): Buffer | undefined {
  try {
    return statSync(path).isFile() ? readFileSync(path) : undefined;
  } catch {
    return undefined;
  }
}

function hashesOf(root: string, paths: readonly string[]): Hashes {
  const entries = [...new Set(paths)].flatMap((path) => {
    const content = contentOf(path);
    return content ? [[relative(root, path).replaceAll(sep, "/"), shortHash(content)]] : [];
  });
  return Object.fromEntries(entries);
}

/** Finds `"NAME"`, `$NAME` and `env.NAME`. A run cannot report a variable that it did not find. */
function variablesIn(texts: readonly (string | Buffer | undefined)[]): Hashes {
  const names = texts.flatMap((text) => `${text}`.match(/(?<=["'$]|\$\{|\benv\.)\w+/g) ?? []);
  // raft-stress sets its own variables for each run.
  return fingerprintsOf(new Set(names.filter((name) => !name.startsWith("RAFT_STRESS"))));
}

/** Returns the Go files, go.mod, go.sum and all files in `testdata` below a folder. */
function moduleFiles(folder: string, isData = false): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    // The logs of failures have copies of what a run has written.
    if (entry.name.endsWith(".artifacts")) return [];
    if (entry.isDirectory()) return moduleFiles(path, isData || entry.name === "testdata");
    return isData || /\.go$|^go\.(?:mod|sum|work)$/.test(entry.name) ? [path] : [];
  });
}

const compiledFiles = "Go Cgo C CXX H S Syso Embed TestEmbed XTestEmbed"
  .split(" ")
  .map((kind) => `{{range .${kind}Files}}\t{{.}}{{end}}`)
  .join("");

/** Returns the files of a module, and all others that are compiled into the tests of packages. */
export async function goSources(
  root: string,
  directories: readonly string[],
  tags: string | undefined,
  { moduleCache }: GoSettings,
): Promise<Sources> {
  const flags = ["-e", "-deps", "-test", "-json=false", ...(tags ? ["-tags", tags] : [])];
  const format = `{{if not .Standard}}{{.Dir}}${compiledFiles}{{end}}`;
  const packages = directories.map((each) => `./${relative(directories[0]!, each)}`);
  const { stdout } = await go(directories[0]!, ["list", ...flags, "-f", format, ...packages]);
  const compiled = stdout.split("\n").flatMap((line) => {
    const [folder = "", ...names] = line.split("\t");
    // go.sum stands for the cache of modules. Generated files have absolute paths.
    if (folder.startsWith(join(moduleCache, sep))) return [];
    return names.filter((name) => !isAbsolute(name)).map((name) => join(folder, name));
  });
  const own = moduleFiles(root);
  const variables = variablesIn(own.filter((path) => path.endsWith(".go")).map(contentOf));
  return { files: hashesOf(root, [...own, ...compiled]), variables };
}

/** Other files are not compared: two builds of a program differ, and a command may write a file. */
function isScript(path: string): boolean {
  const start = contentOf(path)?.toString("latin1", 0, 2);
  return start === "#!" || /\.(?:sh|py|rb|pl|go|[cm]?[jt]s)$/.test(path);
}

/** Returns the scripts that a command names, and the files that Git tracks below its directory. */
export async function commandSources(command: string, directory: string): Promise<Sources> {
  const words = command.split(/[\s'";&|()<>=]+/).filter((word) => !isAbsolute(word));
  const scripts = words.map((word) => resolve(directory, word)).filter(isScript);
  const options = { cwd: directory, env: await withoutRepository(), reject: false };
  const { exitCode, stdout } = await execa("git", ["ls-files", "-z"], options);
  const paths = exitCode === 0 && stdout !== "" ? stdout.split("\0") : undefined;
  const tracked = paths?.map((path) => join(directory, path));
  return {
    files: hashesOf(directory, scripts),
    tracked: tracked && hashesOf(directory, tracked),
    variables: variablesIn([command, ...scripts.map(contentOf)]),
  };
}

// The real files that servers can read. Nothing here, or elsewhere in the sandbox, writes to one.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import process from "node:process";
import { shownPath } from "@raft-stress/results";
import { attempt } from "@raft-stress/system/attempt";
import { findUp, isBelow, withSlashes } from "@raft-stress/system/paths";
import type { Volume } from "memfs";
import { currentSimulation } from "../sim/current-run.ts";
import { CannotSimulate } from "../sim/errors.ts";
import { textOf } from "./system-calls.ts";

/**
 * The paths of code and configuration. Any other file may be data from a real run, which must not
 * become the state of every server. That is why JSON needs a name that says what it is.
 */
const codeOrConfiguration = [
  /(^|\/)configs?\//,
  /(^|\/)\.env[^/]*$/,
  /(package|config|settings|schema|cluster|peers|nodes)\.json$/i,
  /\.([cm]?[jt]s|wasm|lua|sql|html|proto|graphql|env|ya?ml|toml|ini|conf|pem|crt|key)$/,
];

/** A server may also save its configuration, as in `data-1/cluster.json`. */
const inDataDirectory = /(^|[/._-])(data|state)([._-][^/]*|\d*)\//i;

/** The roots of the user's code, besides the current directory. */
const projects = new Set<string>();

/** Lets servers read the repositories, or else the packages, of these source files. */
export function addProjectOf(files: readonly string[]): void {
  for (const directory of new Set(files.map((file) => dirname(file)))) {
    const marker = findUp(directory, ".git") ?? findUp(directory, "package.json");
    projects.add(marker === undefined ? directory : dirname(marker));
  }
  // Whether an entry is readable depends on the roots.
  for (const [path, entry] of entries) if (!entry?.isReadable) entries.delete(path);
}

type Kind = "file" | "directory";

/** A real file or directory that belongs to the project or to an installed package. */
interface Entry {
  readonly kind: Kind;
  readonly isReadable: boolean;
  /** Each is read once, so that an edit cannot make a run differ from its repetition. */
  contents?: Uint8Array;
  names?: readonly string[];
}

const entries = new Map<string, Entry | undefined>();

/** The contents of the project's files that servers have read in this thread, by path. */
export const readProjectFiles = new Map<string, Uint8Array>();

function entryAt(path: string): Entry | undefined {
  if (entries.has(path)) return entries.get(path);
  const isInstalled = isInPackage(path);
  const roots = [process.cwd(), ...projects].filter((root) => isBelow(path, root));
  if (!isInstalled && roots.length === 0) return undefined;
  const stats = attempt(() => statSync(path, { throwIfNoEntry: false }));
  const kind = stats?.isFile() ? "file" : stats?.isDirectory() ? "directory" : undefined;
  const names = roots.map((root) => withSlashes(relative(root, path)));
  const isReadable =
    isInstalled || names.some((name) => isReadableName(kind === "file" ? name : `${name}/`));
  // Servers may make up any number of names for temporary files.
  if (kind !== undefined || entries.size < maxEntries)
    entries.set(path, kind && { kind, isReadable });
  return entries.get(path);
}

const maxEntries = 100_000;

const isInPackage = (path: string) => `${withSlashes(path)}/`.includes("/node_modules/");

function isReadableName(name: string): boolean {
  return !inDataDirectory.test(name) && codeOrConfiguration.some((pattern) => pattern.test(name));
}

/** Returns the entry at a path, if servers can see it in the current run. */
function visibleEntry(path: string): Entry | undefined {
  const entry = entryAt(path);
  const revealed = currentSimulation()?.findings.revealedPath;
  return entry?.isReadable || (revealed && isBelow(path, revealed)) ? entry : undefined;
}

/** `listed`: the simulated disk has an empty file of that name, until the server reads it. */
type Use = "listed" | "read" | "changed";

/**
 * What one server has done with the project's files. Its first read of one copies the file to its
 * simulated disk. If it has written or removed that path before, the real file stays hidden.
 */
export class ProjectFiles {
  readonly #uses: Map<string, Use>;

  constructor(uses = new Map<string, Use>()) {
    this.#uses = uses;
  }

  copy(): ProjectFiles {
    return new ProjectFiles(new Map(this.#uses));
  }

  /** Called before the server reads a file, or asks whether a file or directory exists. */
  read(volume: Volume, file: unknown): void {
    const path = pathOf(file);
    if (path === undefined || entryAt(path) === undefined) return;
    const use = this.#uses.get(path);
    if (use === undefined ? volume.existsSync(path) : use !== "listed") return;
    const entry = visibleEntry(path);
    if (entry === undefined) currentSimulation()?.findings.missedPaths.add(path);
    else if (entry.kind === "directory") makeDirectory(volume, path);
    else this.#copyFile(volume, path, entry);
  }

  #copyFile(volume: Volume, path: string, entry: Entry): void {
    const contents = entry.contents ?? attempt(() => readFileSync(path));
    if (contents === undefined) return;
    entry.contents = contents;
    // The lock file stands for installed packages, and an experiment's hidden file is no input.
    if (entry.isReadable && !isInPackage(path)) readProjectFiles.set(path, contents);
    this.#uses.set(path, "read");
    makeDirectory(volume, dirname(path));
    volume.writeFileSync(path, contents, { mode: 0o644 });
  }

  /** Called before the server lists a directory. */
  list(volume: Volume, directory: unknown, isRecursive: boolean): void {
    const path = pathOf(directory);
    if (path === undefined || entryAt(path)?.kind !== "directory") return;
    if (this.#uses.get(path) === "changed") return;
    const entry = visibleEntry(path);
    if (entry === undefined) {
      currentSimulation()?.findings.missedPaths.add(path);
      return;
    }
    makeDirectory(volume, path);
    entry.names ??= attempt(() => readdirSync(path).sort()) ?? [];
    for (const child of entry.names.map((name) => join(path, name))) {
      const kind = this.#uses.has(child) ? undefined : visibleEntry(child)?.kind;
      if (kind === "directory") {
        makeDirectory(volume, child);
        if (isRecursive) this.list(volume, child, true);
      } else if (kind === "file" && !volume.existsSync(child)) {
        this.#uses.set(child, "listed");
        volume.writeFileSync(child, "", { mode: 0o644 });
      }
    }
  }

  /** Called before the server creates a file or directory, which it can do in any real one. */
  create(volume: Volume, file: unknown): void {
    const path = pathOf(file);
    if (path === undefined) return;
    currentSimulation()?.findings.changedPaths.add(path);
    const parent = dirname(path);
    if (entryAt(parent)?.kind === "directory" && !this.#uses.has(parent))
      makeDirectory(volume, parent);
  }

  /** Called before the server changes a file. One that it has read was its state after all. */
  change(file: unknown): void {
    const path = pathOf(file);
    if (path === undefined || entryAt(path) === undefined) return;
    currentSimulation()?.findings.changedPaths.add(path);
    if (this.#uses.get(path) !== "read") {
      this.#uses.set(path, "changed");
      return;
    }
    const error = new CannotSimulate(
      `a server has read the project's file '${shownPath(path)}' and now changes it, so every ` +
        "server would start from the data of an earlier run. Move the file away, or let makeRaft " +
        "first write or remove it, which affects only the simulated disk",
    );
    currentSimulation()?.fail(error);
    throw error;
  }
}

function makeDirectory(volume: Volume, path: string): void {
  if (!volume.existsSync(path)) volume.mkdirSync(path, { recursive: true });
}

/** Returns undefined for a file descriptor. */
function pathOf(file: unknown): string | undefined {
  const isPath = typeof file === "string" || file instanceof URL || file instanceof Uint8Array;
  return isPath ? resolve(textOf(file as string)) : undefined;
}

/** `require.resolve`. A library that takes `from` from the stack gets a bundle's name there. */
export function resolveInProject(specifier: string, from: string | URL): string {
  const isFile = isAbsolute(String(from)) || String(from).startsWith("file:");
  return createRequire(isFile ? from : process.cwd() + sep).resolve(specifier);
}

/** Returns Node's error for a module that a bundle does not have. `advice` follows its message. */
export function missingModule(specifier: string, advice = ""): Error {
  currentSimulation()?.findings.missedModules.add(specifier);
  const error = new Error(`Cannot find module '${specifier}'${advice}`);
  Error.captureStackTrace(error, missingModule);
  return Object.assign(error, { code: "MODULE_NOT_FOUND" });
}

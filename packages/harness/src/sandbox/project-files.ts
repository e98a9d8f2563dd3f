// The real files that servers can read. Nothing here, or elsewhere in the sandbox, writes to one.
import { readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import process from "node:process";
import { shownPath } from "@raft-stress/results";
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
}

function isReadable(path: string): boolean {
  if (withSlashes(path).includes("/node_modules/")) return true;
  return [process.cwd(), ...projects].some((root) => {
    const name = withSlashes(relative(root, path));
    if (!isBelow(path, root) || inDataDirectory.test(name)) return false;
    return codeOrConfiguration.some((pattern) => pattern.test(name));
  });
}

/** Each file is read once, so that an edit cannot make a run differ from its repetition. */
const contents = new Map<string, Uint8Array | undefined>();

function realContents(path: string): Uint8Array | undefined {
  if (contents.has(path)) return contents.get(path);
  if (!isReadable(path)) return undefined;
  try {
    contents.set(path, statSync(path).isFile() ? readFileSync(path) : undefined);
  } catch {
    contents.set(path, undefined);
  }
  return contents.get(path);
}

/**
 * What one server has done with the project's files. Its first read of one copies the file to its
 * simulated disk. If it has written or removed that path before, the real file stays hidden.
 */
export class ProjectFiles {
  readonly #uses: Map<string, "read" | "changed">;

  constructor(uses = new Map<string, "read" | "changed">()) {
    this.#uses = uses;
  }

  copy(): ProjectFiles {
    return new ProjectFiles(new Map(this.#uses));
  }

  /** Called before the server reads a file. */
  read(volume: Volume, file: unknown): void {
    const path = pathOf(file);
    if (path === undefined || this.#uses.has(path)) return;
    const bytes = realContents(path);
    if (bytes === undefined || volume.existsSync(path)) return;
    this.#uses.set(path, "read");
    volume.mkdirSync(dirname(path), { recursive: true });
    volume.writeFileSync(path, bytes, { mode: 0o644 });
  }

  /** Called before the server changes a file. One that it has read was its state after all. */
  change(file: unknown): void {
    const path = pathOf(file);
    if (path === undefined || realContents(path) === undefined) return;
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

import { Buffer } from "node:buffer";
import { constants } from "node:fs";
import { resolve } from "node:path";
import { shownPath } from "@raft-stress/results";
import type { Volume } from "memfs";
import type { Files, HostDisk } from "../sim/host-disk.ts";
import { ProjectFiles } from "./project-files.ts";
import { systemCall } from "./system-calls.ts";
import { copyOfVolume, releaseRemovedFiles } from "./volume.ts";

export type FsFunction = (...args: unknown[]) => unknown;

/** The `operations` on the files of one server, by their names in `node:fs`. */
export type FileApi = Readonly<Record<string, FsFunction>>;

/** The functions that have both a callback form and a `Sync` form. */
export const operations = [
  "access", "appendFile", "chmod", "chown", "close", "copyFile", "cp", "exists", "fchmod", "fchown",
  "fdatasync", "fstat", "fsync", "ftruncate", "futimes", "lchown", "link", "lstat", "lutimes",
  "mkdir", "mkdtemp", "open", "opendir", "read", "readdir", "readFile", "readlink", "readv",
  "realpath", "rename", "rm", "rmdir", "stat", "statfs", "symlink", "truncate", "unlink", "utimes",
  "write", "writeFile", "writev",
]; // biome-ignore format: a list

/** The operations that change what a restarted server reads, and how the trace names them. */
const changes: Readonly<Record<string, (first: string, second: string) => string>> = {
  copyFile: (from, to) => `copied ${from} to ${to}`,
  cp: (from, to) => `copied ${from} to ${to}`,
  ftruncate: (file) => `truncated ${file}`,
  link: (from, to) => `linked ${to} to ${from}`,
  rename: (from, to) => `renamed ${from} to ${to}`,
  rm: (file) => `removed ${file}`,
  symlink: (from, to) => `linked ${to} to ${from}`,
  truncate: (file) => `truncated ${file}`,
  unlink: (file) => `removed ${file}`,
  write: (file) => `wrote to ${file}`,
  writev: (file) => `wrote to ${file}`,
};

/** The operations that only read the file of their first argument. */
const reads = new Set(
  "access copyFile cp exists link lstat readFile realpath stat symlink".split(" "),
);

/** The operations that create or replace the file of their second argument. */
const hasTarget = new Set("copyFile cp link rename symlink".split(" "));

/**
 * The sequence of system calls behind one `node:fs` function. Each `yield` performs a call and
 * receives its result.
 */
type SystemCalls = Generator<readonly [name: string, ...args: unknown[]], unknown, unknown>;

/**
 * The files of one incarnation of a server. memfs implements each operation. This class splits the
 * functions of `node:fs` into system calls as Node does, and lets the disk decide when each
 * happens.
 */
export class ServerFiles implements Files {
  readonly #volume: Volume;
  /** The path of each open file, for the trace. */
  readonly #paths = new Map<unknown, unknown>();
  readonly #project: ProjectFiles;
  #api: FileApi | undefined;

  constructor(volume: Volume, project = new ProjectFiles()) {
    this.#volume = volume;
    this.#project = project;
  }

  copy(): ServerFiles {
    return new ServerFiles(copyOfVolume(this.#volume), this.#project.copy());
  }

  /** `disk` must be the same at each call. */
  api(disk: HostDisk): FileApi {
    if (this.#api !== undefined) return this.#api;
    const api: Record<string, FsFunction> = {};
    for (const name of operations) {
      api[`${name}Sync`] = (...args: unknown[]) => this.#runNow(disk, systemCalls(name, args));
      api[name] = (...args: unknown[]) => this.#runLater(disk, name, args);
    }
    this.#api = api;
    return api;
  }

  #runNow(disk: HostDisk, calls: SystemCalls): unknown {
    let next = calls.next();
    while (!next.done) next = calls.next(this.#execute(disk, ...next.value));
    return next.value;
  }

  #runLater(disk: HostDisk, name: string, rawArgs: unknown[]): void {
    if (name === "close" && rawArgs.at(1) === undefined) rawArgs[1] = () => {};
    const callback = rawArgs.pop();
    const args = name === "read" ? withBuffer(rawArgs) : rawArgs;
    if (typeof callback !== "function")
      throw new TypeError(`fs.${name}() needs a callback as its last argument`);
    if (
      name in changes ||
      /^(write|append)File$/.test(name) ||
      (name === "open" && creates(args[1]))
    )
      disk.willChange();
    const calls = systemCalls(name, args);
    const advance = (next: ReturnType<SystemCalls["next"]>): void => {
      if (next.done) {
        if (name === "exists") callback(next.value);
        else callback(null, next.value, ...(/^(read|write)v?$/.test(name) ? [args[1]] : []));
        return;
      }
      disk.schedule(next.value[0].endsWith("sync"), () => {
        let result: unknown;
        try {
          checkSignal(name, args.at(-1));
          result = this.#execute(disk, ...next.value);
        } catch (error) {
          // As in Node, it has no frames. Those of memfs would be shown as the place of the error.
          if (error instanceof Error) error.stack = String(error);
          callback(error);
          return;
        }
        advance(calls.next(result));
      });
    };
    advance(calls.next());
  }

  #execute(disk: HostDisk, name: string, ...args: unknown[]): unknown {
    const volume = this.#volume;
    const run = () => systemCall(volume, name, args);
    const [first, second] = args;
    this.#consultProject(name, first, second);
    if (name === "rename" || name.startsWith("rm")) releaseRemovedFiles(volume);
    if (name !== "open") {
      const describe = changes[name];
      if (describe === undefined) return run();
      return disk.change(run, () => describe(this.#displayName(first), this.#displayName(second)));
    }
    args[1] ??= "r";
    const isNew = creates(second) && !volume.existsSync(first as string);
    const describe = () => `${isNew ? "created" : "emptied"} ${this.#displayName(first)}`;
    const descriptor = isNew || truncates(second) ? disk.change(run, describe) : run();
    this.#paths.set(descriptor, first);
    return descriptor;
  }

  #consultProject(name: string, first: unknown, second: unknown): void {
    const project = this.#project;
    const volume = this.#volume;
    if (name === "open" ? opensToRead(second) : reads.has(name)) project.read(volume, first);
    else if (name === "open" || name in changes) project.change(first);
    else if (name === "readdir" || name === "opendir")
      project.list(volume, first, Object(second).recursive === true);
    if (name === "mkdir" || (name === "open" && creates(second))) project.create(volume, first);
    if (!hasTarget.has(name)) return;
    project.change(second);
    project.create(volume, second);
  }

  #displayName(file: unknown): string {
    const path = this.#paths.get(file) ?? file;
    if (path instanceof URL) return shownPath(path.pathname);
    return typeof path === "string" ? shownPath(resolve(path)) : "a file";
  }
}

/** Normalizes the overloads of `read` that pass the buffer in the options or omit it. */
function withBuffer([descriptor, bufferOrOptions, ...rest]: readonly unknown[]): unknown[] {
  if (ArrayBuffer.isView(bufferOrOptions)) return [descriptor, bufferOrOptions, ...rest];
  const options = (bufferOrOptions ?? {}) as { readonly buffer?: unknown };
  return [descriptor, options.buffer ?? Buffer.alloc(16_384), options];
}

/** Throws as `readFile` and `writeFile` do between two system calls, if their signal is aborted. */
function checkSignal(name: string, options: unknown): void {
  const { signal } = (options ?? {}) as { readonly signal?: AbortSignal };
  if (!name.endsWith("File") || !signal?.aborted) return;
  const error = new Error("The operation was aborted", { cause: signal.reason });
  throw Object.assign(error, { name: "AbortError", code: "ABORT_ERR" });
}

function creates(flags: unknown): boolean {
  return typeof flags === "number" ? (flags & constants.O_CREAT) !== 0 : /[wa]/.test(`${flags}`);
}

function opensToRead(flags: unknown): boolean {
  const writing = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT;
  return typeof flags === "number" ? (flags & writing) === 0 : !/[wa+]/.test(`${flags ?? "r"}`);
}

function truncates(flags: unknown): boolean {
  return typeof flags === "number" ? (flags & constants.O_TRUNC) !== 0 : `${flags}`.includes("w");
}

interface WriteOptions {
  readonly encoding?: BufferEncoding | null;
  readonly flag?: string;
  readonly mode?: number;
  readonly flush?: boolean;
}

/**
 * Splits an operation into system calls. writeFile() is not atomic: it truncates the file first,
 * and a crash can leave it empty.
 */
function* systemCalls(name: string, args: readonly unknown[]): SystemCalls {
  if (name !== "writeFile" && name !== "appendFile") return yield [name, ...args];
  const [file, data, rawOptions] = args;
  const options = (
    typeof rawOptions === "string" ? { encoding: rawOptions } : (rawOptions ?? {})
  ) as WriteOptions;
  const { encoding, flag = name === "writeFile" ? "w" : "a", mode, flush } = options;
  const bytes = typeof data === "string" ? Buffer.from(data, encoding ?? "utf8") : data;
  if (!ArrayBuffer.isView(bytes))
    throw new TypeError(`fs.${name}() needs a string or bytes as its data, got ${typeof data}`);
  const descriptor = typeof file === "number" ? file : yield ["open", file, flag, mode];
  yield ["write", descriptor, bytes];
  if (flush) yield ["fsync", descriptor];
  if (descriptor !== file) yield ["close", descriptor];
  return undefined;
}

import fs, { constants } from "node:fs";
import { devNull, constants as systemConstants } from "node:os";
import { join, posix } from "node:path";

/** The directory of a run as its program sees it. It is the same for all runs. */
export const virtualRunDirectory = "/raft-stress-run";

/** An invalid file descriptor, which stands for closed files. */
const closed = 2 ** 31 - 1;

/** Windows lacks this flag, without which Go cannot list a directory. The host implements it. */
const directoryFlag = 2 ** 30;

type Method = (...args: unknown[]) => unknown;

/** The file system that one process sees: the host's files, plus a private directory. */
export class WasmFiles {
  directory: string;
  /** The real path of `virtualRunDirectory`. */
  readonly #runDirectory: string;
  /** Maps the program's file descriptors to real ones. The program's stdin is empty. */
  readonly #open = [0, 1, 2].map(() => fs.openSync(devNull, "r"));

  constructor(runDirectory: string, directory: string) {
    this.#runDirectory = runDirectory;
    this.directory = directory;
  }

  resolve(path: string): string {
    return posix.resolve(this.directory, path);
  }

  /** Calls a function of Node's module `fs`. */
  call(name: string, args: readonly unknown[]): unknown {
    const real = args.map((arg, i) => {
      if (typeof arg === "string") return this.realPath(arg);
      return i === 0 ? (this.#open[arg as number] ?? closed) : arg;
    });
    if (name === "open") real[1] = openFlags(real[0] as string, real[1] as number);
    const result = (fs as unknown as Record<string, Method>)[`${name}Sync`]!(...real);
    if (name === "open") return this.#open.push(result as number) - 1;
    if (name === "close") this.#open[args[0] as number] = closed;
    // The order in a real directory is undefined.
    return name === "readdir" ? (result as string[]).sort() : result;
  }

  realPath(path: string): string {
    // Go mistakes a path with a drive letter, such as that of a source file, for a relative one.
    if (process.platform === "win32" && /^[a-z]:[\\/]/i.test(path)) return path;
    const resolved = this.resolve(path);
    if (resolved === "/dev/null") return devNull;
    const isOwn = `${resolved}/`.startsWith(`${virtualRunDirectory}/`);
    return isOwn ? join(this.#runDirectory, resolved.slice(virtualRunDirectory.length)) : resolved;
  }

  /** Closes the files that the program has left open. */
  close(): void {
    for (const file of this.#open) if (file !== closed) fs.closeSync(file);
  }
}

/**
 * Returns the flags for the real open call. Throws ENOTDIR if they require a directory and `path`
 * is not one.
 */
function openFlags(path: string, flags: number): number {
  if (flags & directoryFlag && !fs.statSync(path).isDirectory()) {
    const error = new Error(`ENOTDIR: not a directory, open '${path}'`);
    throw Object.assign(error, { code: "ENOTDIR", errno: -systemConstants.errno.ENOTDIR });
  }
  return flags & ~directoryFlag;
}

/**
 * Returns the module `fs` for Go. Its functions return an error or null, and a result; see
 * files_js.go. Go's runtime prints with `print`. `spend` lets time pass, so that a loop which
 * writes until a deadline ends.
 */
export function makeFs(
  files: WasmFiles,
  print: (file: number, bytes: Uint8Array) => void,
  spend: () => void,
): object {
  const call = (name: string, args: readonly unknown[]) => {
    spend();
    try {
      return [null, files.call(name, args)];
    } catch (error) {
      // Go handles system errors. Any other error is a bug in raft-stress.
      if ((error as NodeJS.ErrnoException).errno === undefined) throw error;
      return [error];
    }
  };
  return new Proxy(
    { constants: { ...constants, O_DIRECTORY: directoryFlag }, writeSync: print },
    {
      get: (target, name) =>
        Reflect.get(target, name) ?? ((...args: unknown[]) => call(String(name), args)),
    },
  );
}

// Runs one operation on a memfs volume, and corrects memfs where it differs from Node on Linux.
// test/sandbox/files-like-node.slow.test.ts compares the two.
import { Buffer } from "node:buffer";
import { constants, type Dirent, type PathLike } from "node:fs";
import type { constants as osConstants } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { getSystemErrorMap } from "node:util";
import type { Volume } from "memfs";

/** The usual default. The real one is not used, since it differs between machines. */
export const umask = 0o022;

const { O_RDONLY, O_WRONLY, O_RDWR, O_APPEND } = constants;

const missingFileHint =
  " (files are simulated: a server has its own, and the project's code and configuration, such " +
  "as config/*)";

export function systemCall(volume: Volume, name: string, args: readonly unknown[]): unknown {
  try {
    const corrected = corrections[name];
    if (corrected !== undefined) return Reflect.apply(corrected, undefined, [volume, ...args]);
    return Reflect.apply(Reflect.get(volume, `${name}Sync`), volume, args);
  } catch (thrown) {
    // Add a hint, because a real file of that name may exist and confuse the user.
    const error = thrown as NodeJS.ErrnoException;
    if (error.code === "ENOENT") error.message += missingFileHint;
    throw error;
  }
}

type Mode = number | string | null | undefined;

interface Options {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly withFileTypes?: boolean;
  readonly encoding?: BufferEncoding | "buffer" | null;
  readonly mode?: Mode;
}

const corrections: Readonly<Record<string, (volume: Volume, ...args: never[]) => unknown>> = {
  ftruncate(volume, descriptor: number, length?: number) {
    if (accessOf(volume, descriptor) === O_RDONLY) throw systemError("EINVAL", "ftruncate");
    volume.ftruncateSync(descriptor, length);
  },
  link(volume, from: PathLike, to: PathLike) {
    const isDirectory = volume.lstatSync(from).isDirectory();
    const target = newEntry(volume, to, "link");
    if (isDirectory) throw systemError("EPERM", "link", from, to);
    volume.linkSync(from, target);
  },
  mkdir(volume, path: PathLike, rawOptions?: Options | Mode) {
    const { recursive, mode } =
      typeof rawOptions === "object" ? (rawOptions ?? {}) : { mode: rawOptions };
    if (recursive) return makeDirectories(volume, textOf(path), masked(mode ?? 0o777));
    return volume.mkdirSync(newEntry(volume, path, "mkdir"), masked(mode ?? 0o777));
  },
  mkdtemp(volume, prefix: PathLike, options?: { encoding?: BufferEncoding }) {
    const path = volume.mkdtempSync(textOf(prefix), options);
    volume.chmodSync(path, 0o700);
    return path;
  },
  open,
  read: withAccessCheck("read"),
  readdir,
  readFile,
  readv: withAccessCheck("readv"),
  rename,
  rm,
  rmdir(volume, path: PathLike, options?: Options) {
    if (options?.recursive && volume.lstatSync(path).isDirectory()) rm(volume, path, options);
    else volume.rmdirSync(path);
  },
  symlink: (volume, target: PathLike, path: PathLike) =>
    volume.symlinkSync(target, newEntry(volume, path, "symlink")),
  unlink(volume, path: PathLike) {
    if (entryAt(volume, path)?.isDirectory()) throw systemError("EISDIR", "unlink", path);
    volume.unlinkSync(path);
  },
  write: withAccessCheck("write"),
  writev: withAccessCheck("writev"),
};

/** Returns an error like the one that Node throws for a failed system call. */
function systemError(
  code: keyof typeof osConstants.errno,
  syscall: string,
  ...paths: readonly PathLike[]
): Error {
  const [errno, [, text]] = [...getSystemErrorMap()].find(([, [name]]) => name === code)!;
  const [path, dest] = paths.map(textOf);
  const quoted = paths.map((each) => ` '${textOf(each)}'`).join(" ->");
  const fields = { errno, code, syscall, ...(path && { path }), ...(dest && { dest }) };
  return Object.assign(new Error(`${code}: ${text}, ${syscall}${quoted}`), fields);
}

export function textOf(path: PathLike): string {
  if (path instanceof URL) return fileURLToPath(path);
  return typeof path === "string" ? path : Buffer.from(path).toString();
}

function masked(mode: number | string): number {
  return (typeof mode === "string" ? Number.parseInt(mode, 8) : mode) & ~umask;
}

/** Returns the directory entry at a path, without following a trailing symbolic link. */
function entryAt(volume: Volume, path: PathLike) {
  return volume.lstatSync(path, { throwIfNoEntry: false });
}

/**
 * memfs cannot create entries in a directory reached through a symbolic link, so resolve the link
 * first.
 */
function inRealDirectory(volume: Volume, path: PathLike): string {
  const text = textOf(path);
  if (!entryAt(volume, dirname(text))?.isSymbolicLink()) return text;
  return join(String(volume.realpathSync(dirname(text))), basename(text));
}

/** Like `inRealDirectory`, for an entry that must not exist yet. */
function newEntry(volume: Volume, path: PathLike, syscall: string): string {
  if (entryAt(volume, path) !== undefined) throw systemError("EEXIST", syscall, path);
  if (!volume.existsSync(dirname(textOf(path)))) throw systemError("ENOENT", syscall, path);
  return inRealDirectory(volume, path);
}

/** Returns O_RDONLY, O_WRONLY or O_RDWR; undefined if the descriptor is not open. */
function accessOf(volume: Volume, descriptor: number): number | undefined {
  const file = volume._core.fds[descriptor];
  return file && file.flags & (O_WRONLY | O_RDWR);
}

function checkAccess(volume: Volume, descriptor: number, syscall: "read" | "write"): void {
  if (accessOf(volume, descriptor) === (syscall === "read" ? O_WRONLY : O_RDONLY))
    throw systemError("EBADF", syscall);
  if (volume._core.fds[descriptor]?.node.isDirectory()) throw systemError("EISDIR", syscall);
}

/**
 * Adds an access mode check, because memfs allows reads and writes on any descriptor, however it
 * was opened.
 */
function withAccessCheck(name: "read" | "readv" | "write" | "writev") {
  return (volume: Volume, descriptor: number, ...args: unknown[]): unknown => {
    checkAccess(volume, descriptor, name.startsWith("read") ? "read" : "write");
    return Reflect.apply(volume[`${name}Sync`], volume, [descriptor, ...args]);
  };
}

/** Creates directories recursively, and returns the first one created. */
function makeDirectories(volume: Volume, path: string, mode: number): string | undefined {
  if (entryAt(volume, path) !== undefined) {
    if (volume.statSync(path).isDirectory()) return undefined;
    throw systemError(path.endsWith("/") ? "ENOTDIR" : "EEXIST", "mkdir", path);
  }
  const first = makeDirectories(volume, dirname(path), mode);
  // A path such as "a/." exists as soon as its parent does.
  if (!volume.existsSync(path)) volume.mkdirSync(inRealDirectory(volume, path), mode);
  return first ?? path;
}

function open(volume: Volume, path: PathLike, flags: string | number, mode?: Mode): number {
  // "s" stands for O_SYNC, which changes nothing without power loss.
  const isSynchronous = typeof flags === "string" && /^(as|sa)\+?$/.test(flags);
  const known = isSynchronous ? flags.replace("s", "") : flags;
  const descriptor = volume.openSync(path, known, masked(mode ?? 0o666));
  const file = volume._core.fds[descriptor]!;
  if ((file.flags & O_APPEND) === 0) return descriptor;
  const write = file.write.bind(file);
  // In append mode, a write that is empty or has an explicit position must not move the file
  // position.
  file.write = (buffer, offset, length, position) => {
    const former = file.position;
    const written = write(buffer, offset, length, position);
    if (written === 0 || typeof position === "number") file.seekTo(former);
    return written;
  };
  return descriptor;
}

function readFile(volume: Volume, file: PathLike | number, options?: { flag?: string }): unknown {
  const descriptor = typeof file === "number" ? file : open(volume, file, options?.flag ?? "r");
  const opened = volume._core.fds[descriptor];
  const position = opened?.position ?? 0;
  try {
    checkAccess(volume, descriptor, "read");
    return volume.readFileSync(descriptor, options);
  } finally {
    // memfs clamps the position to the end of the file, so restore it.
    opened?.seekTo(Math.max(position, opened.position));
    if (descriptor !== file) volume.closeSync(descriptor);
  }
}

function readdir(volume: Volume, path: PathLike, rawOptions?: Options | BufferEncoding | null) {
  const options = typeof rawOptions === "string" ? { encoding: rawOptions } : (rawOptions ?? {});
  const encoding = options.encoding ?? "utf8";
  if (!options.recursive && !options.withFileTypes) return volume.readdirSync(path, encoding);
  const top = textOf(path);
  const directories = [top];
  const found: Dirent[] = [];
  for (const parentPath of directories) {
    const entries = volume.readdirSync(parentPath, { encoding, withFileTypes: true });
    for (const entry of entries as unknown as Dirent[]) {
      found.push(Object.assign(entry, { parentPath, path: parentPath }));
      if (options.recursive && entry.isDirectory())
        directories.push(join(parentPath, String(entry.name)));
    }
  }
  if (options.withFileTypes) return found;
  return found.map(({ parentPath, name }) => relative(top, join(parentPath, String(name))));
}

function rename(volume: Volume, from: PathLike, to: PathLike): void {
  const renameError = (code: Parameters<typeof systemError>[0]) =>
    systemError(code, "rename", from, to);
  // Linux resolves both parent directories before it checks their entries.
  const [oldPath, newPath] = [from, to].map((path) => {
    const directory = dirname(textOf(path));
    const stats = volume.statSync(directory, { throwIfNoEntry: false });
    if (!stats?.isDirectory()) throw renameError(stats ? "ENOTDIR" : "ENOENT");
    return resolve(String(volume.realpathSync(directory)), basename(textOf(path)));
  }) as [string, string];
  const [source, target] = [entryAt(volume, oldPath), entryAt(volume, newPath)];
  if (source === undefined) throw renameError("ENOENT");
  if (source.ino === target?.ino) return;
  if (newPath.startsWith(join(oldPath, "/"))) throw renameError("EINVAL");
  if (oldPath.startsWith(join(newPath, "/"))) throw renameError("ENOTEMPTY");
  if (target?.isDirectory()) {
    if (!source.isDirectory()) throw renameError("EISDIR");
    if (volume.readdirSync(newPath).length > 0) throw renameError("ENOTEMPTY");
    volume.rmdirSync(newPath);
  } else if (target !== undefined) {
    if (source.isDirectory()) throw renameError("ENOTDIR");
    volume.unlinkSync(newPath);
  }
  if (source.isSymbolicLink()) {
    // memfs would move the file that the link points to.
    volume.linkSync(oldPath, newPath);
    volume.unlinkSync(oldPath);
  } else volume.renameSync(oldPath, newPath);
}

/**
 * Replaces the `rm` of memfs, which follows symbolic links and does not update hard link counts.
 */
function rm(volume: Volume, path: PathLike, options?: Options): void {
  const entry = volume.lstatSync(path, { throwIfNoEntry: false });
  if (entry === undefined || (entry.isDirectory() && !options?.recursive))
    volume.rmSync(path, options);
  else if (entry.isDirectory()) {
    const directory = String(volume.realpathSync(path));
    for (const name of volume.readdirSync(directory))
      rm(volume, join(directory, String(name)), options);
    volume.rmdirSync(directory);
  } else volume.unlinkSync(path);
}

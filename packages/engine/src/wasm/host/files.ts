// The file operations of one process. runtime/library/syscall/files_js.go is the other side.
import fs, { type BigIntStats, constants } from "node:fs";
import { devNull } from "node:os";
import { isAbsolute, posix } from "node:path";
import { type FileTree, type Inode, type ResolvedPath, systemError, Unsimulated } from "./paths.ts";

/** The id of the user and the group. Root stays root, because it may use any file. */
export const userId = process.getuid?.() === 0 ? 0 : 1000;

/** Windows lacks this flag, without which Go cannot list a directory. The host implements it. */
const directoryFlag = 2 ** 30;

const writeFlags = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC;

interface OpenFile {
  readonly descriptor: number;
  readonly path: string;
  readonly inode: Inode;
  readonly appends: boolean;
  position: number;
}

type ExistingEntry = ResolvedPath & { readonly stats: BigIntStats };
type Timespec = readonly [seconds: number, nanoseconds: number];

const big = { bigint: true } as const;

/** The public methods that take their arguments from Go have the names of Node's module `fs`. */
export class WasmFiles {
  directory: string;
  readonly #tree: FileTree;
  readonly #nowNs: () => bigint;
  /** By the program's file descriptor. The program's stdin is empty. */
  readonly #open: (OpenFile | undefined)[] = [];
  #umask = 0o022;

  constructor(tree: FileTree, directory: string, nowNs: () => bigint) {
    this.#tree = tree;
    this.#nowNs = nowNs;
    this.directory = directory;
    for (let i = 0; i < 3; i++) this.#add(fs.openSync(devNull, "r"), "/dev/null", false);
  }

  /** Returns the absolute path in the run that `path` leads to. Throws if there is no such file. */
  resolve(path: string): string {
    return this.#existing(path, true).path;
  }

  chdir(path: string): void {
    const entry = this.#existing(`${path}/`, true);
    fs.accessSync(entry.real, constants.X_OK);
    this.directory = entry.path;
  }

  umask(mask: number): number {
    const previous = this.#umask;
    this.#umask = mask & 0o777;
    return previous;
  }

  open(path: string, flags: number, mode: number): number {
    const creates = (flags & constants.O_CREAT) !== 0;
    const isExclusive = creates && (flags & constants.O_EXCL) !== 0;
    const entry = this.#tree.find(this.directory, path, !isExclusive);
    const { real, stats } = entry;
    if (creates && path.endsWith("/")) throw systemError("EISDIR");
    if (stats !== undefined && !isExclusive) {
      if (flags & directoryFlag && !stats.isDirectory()) throw systemError("ENOTDIR");
      if (this.#tree.inodeOf(stats).isSocket) throw systemError("ENXIO");
      if (!stats.isFile() && !stats.isDirectory() && real !== devNull)
        throw new Unsimulated(`opens the special file ${path}`);
    }
    if (flags & writeFlags) this.#tree.noteWrite("content", entry.path);
    const descriptor = fs.openSync(real, flags & ~directoryFlag, mode);
    if (stats === undefined) this.#created(entry, mode);
    const file = this.#add(descriptor, entry.path, (flags & constants.O_APPEND) !== 0);
    if (flags & constants.O_TRUNC) this.#modified(this.#file(file).inode);
    return file;
  }

  close(file: number): void {
    fs.closeSync(this.#file(file).descriptor);
    this.#open[file] = undefined;
  }

  /** Closes the files that the program has left open. */
  closeAll(): void {
    for (const file of this.#open.splice(0)) if (file) fs.closeSync(file.descriptor);
  }

  read(file: number, into: Uint8Array, from: number, length: number, at: number | null): number {
    const open = this.#file(file);
    const count = fs.readSync(open.descriptor, into, from, length, at ?? open.position);
    if (at === null) open.position += count;
    return count;
  }

  write(file: number, bytes: Uint8Array, from: number, length: number, at: number | null): number {
    const open = this.#file(file);
    const { descriptor, appends } = open;
    const start = appends ? fs.fstatSync(descriptor).size : (at ?? open.position);
    const count = fs.writeSync(descriptor, bytes, from, length, appends ? null : start);
    if (at === null) open.position = start + count;
    this.#modified(open.inode);
    return count;
  }

  seek(file: number, offset: number, whence: number): number {
    const open = this.#file(file);
    if (whence > 2) throw new Unsimulated("seeks a hole or data in a file");
    const position = [0, open.position, fs.fstatSync(open.descriptor).size][whence]! + offset;
    if (!(position >= 0)) throw systemError("EINVAL");
    open.position = position;
    return position;
  }

  /** The real machine does not crash during a run, so this need not wait for its disk. */
  fsync(file: number): void {
    this.#file(file);
  }

  /** Sorts the names, because the order in a real directory could differ between runs. */
  readdir(path: string): readonly string[] {
    const entry = this.#existing(path, true);
    this.#tree.noteLookup(entry, true);
    return fs.readdirSync(entry.real).sort();
  }

  stat(path: string) {
    return this.#describe(this.#existing(path, true).stats);
  }

  lstat(path: string) {
    return this.#describe(this.#existing(path, false).stats);
  }

  fstat(file: number) {
    const described = this.#describe(fs.fstatSync(this.#file(file).descriptor, big));
    // stdout and stderr look like regular files, or programs would take them for a terminal.
    return file === 1 || file === 2 ? { ...described, mode: constants.S_IFREG | 0o600 } : described;
  }

  mkdir(path: string, mode: number): void {
    const entry = this.#tree.find(this.directory, path.replace(/(?<=[^/])\/+$/, ""), false);
    this.#tree.noteWrite("name", entry.path);
    fs.mkdirSync(entry.real, mode);
    this.#created(entry, mode);
  }

  symlink(target: string, path: string): void {
    this.#createSpecial(path, target).target = target;
  }

  mksocket(path: string): void {
    this.#createSpecial(path, "").isSocket = true;
  }

  readlink(path: string): string {
    const entry = this.#existing(path, false);
    const inRun = this.#tree.targetOf(entry);
    if (inRun !== undefined) return inRun;
    const target = entry.stats.isSymbolicLink() ? fs.readlinkSync(entry.real) : fail("EINVAL");
    if (isAbsolute(target))
      throw new Unsimulated(`reads the link ${path}, which names a path of the real machine`);
    return target;
  }

  link(from: string, to: string): void {
    const [source, entry] = [this.#existing(from, false), this.#missing(to)];
    this.#tree.noteWrite("content", source.path);
    this.#tree.noteWrite("name", entry.path);
    fs.linkSync(
      source.stats.isSymbolicLink() ? source.real : fs.realpathSync(source.real),
      entry.real,
    );
    this.#changed(source.stats);
    this.#modifiedParent(entry);
  }

  rename(from: string, to: string): void {
    const [source, entry] = [this.#removable(from), this.#tree.find(this.directory, to, false)];
    if (to.endsWith("/") && !source.stats.isDirectory()) throw systemError("ENOTDIR");
    this.#tree.noteWrite("move", source.path);
    this.#tree.noteWrite("name", entry.path);
    fs.renameSync(source.real, entry.real);
    this.#changed(source.stats);
    for (const each of [source, entry]) this.#modifiedParent(each);
    // If the working directory or one above it is renamed, the process stays in it.
    if (`${this.directory}/`.startsWith(`${source.path}/`))
      this.directory = entry.path + this.directory.slice(source.path.length);
  }

  unlink(path: string): void {
    const entry = this.#removable(path);
    this.#tree.noteWrite("name", entry.path);
    fs.unlinkSync(entry.real);
    this.#modifiedParent(entry);
  }

  rmdir(path: string): void {
    const entry = this.#removable(path);
    this.#tree.noteWrite("name", entry.path);
    fs.rmdirSync(entry.real);
    this.#modifiedParent(entry);
  }

  truncate(path: string, length: number): void {
    const { real, stats } = this.#writable(path);
    fs.truncateSync(real, length < 0 ? fail("EINVAL") : length);
    this.#modified(this.#tree.inodeOf(stats));
  }

  ftruncate(file: number, length: number): void {
    const { descriptor, inode } = this.#file(file);
    fs.ftruncateSync(descriptor, length < 0 ? fail("EINVAL") : length);
    this.#modified(inode);
  }

  chmod(path: string, mode: number): void {
    const { real, stats } = this.#writable(path);
    fs.chmodSync(real, mode);
    this.#changed(stats);
  }

  fchmod(file: number, mode: number): void {
    const { descriptor, inode, path } = this.#file(file);
    this.#tree.noteWrite("content", path);
    fs.fchmodSync(descriptor, mode);
    inode.ctime = this.#nowNs();
  }

  chown(path: string, ...ids: readonly number[]): void {
    keepOwner(this.stat(path), ids);
  }

  lchown(path: string, ...ids: readonly number[]): void {
    keepOwner(this.lstat(path), ids);
  }

  fchown(file: number, ...ids: readonly number[]): void {
    keepOwner(this.fstat(file), ids);
  }

  /** A time with a negative number of nanoseconds stays as it is. */
  utimes(path: string, atime: Timespec, mtime: Timespec): void {
    const inode = this.#changed(this.#existing(path, true).stats);
    const timeOf = ([seconds, ns]: Timespec) => BigInt(seconds) * 1_000_000_000n + BigInt(ns);
    if (atime[1] >= 0) inode.atime = timeOf(atime);
    if (mtime[1] >= 0) inode.mtime = timeOf(mtime);
  }

  #file(file: number): OpenFile {
    return this.#open[file] ?? fail("EBADF");
  }

  #add(descriptor: number, path: string, appends: boolean): number {
    const inode = this.#tree.inodeOf(fs.fstatSync(descriptor, big));
    return this.#open.push({ descriptor, path, inode, appends, position: 0 }) - 1;
  }

  #existing(path: string, follows: boolean): ExistingEntry {
    const entry = this.#tree.find(this.directory, path, follows);
    return entry.stats === undefined ? fail("ENOENT") : { ...entry, stats: entry.stats };
  }

  #writable(path: string): ExistingEntry {
    const entry = this.#existing(path, true);
    this.#tree.noteWrite("content", entry.path);
    return entry;
  }

  #missing(path: string): ResolvedPath {
    const entry = this.#tree.find(this.directory, path, false);
    if (entry.stats !== undefined) throw systemError("EEXIST");
    return path.endsWith("/") ? fail("ENOENT") : entry;
  }

  /** The calls that remove a name never follow a link at its end, even before a slash. */
  #removable(path: string): ExistingEntry {
    const entry = this.#existing(path.replace(/(?<=[^/])\/+$/, ""), false);
    if (path.endsWith("/") && !entry.stats.isDirectory()) throw systemError("ENOTDIR");
    const name = posix.basename(path);
    return name === "." ? fail("EINVAL") : name === ".." ? fail("ENOTEMPTY") : entry;
  }

  #createSpecial(path: string, content: string): Inode {
    const entry = this.#missing(path);
    this.#tree.noteWrite("name", entry.path);
    if (!this.#tree.isPrivate(entry))
      throw new Unsimulated("creates a link or socket in a directory that other runs share");
    fs.writeFileSync(entry.real, content, { flag: "wx" });
    return this.#created(entry, 0o777);
  }

  #created(entry: ResolvedPath, mode: number): Inode {
    const stats = fs.lstatSync(entry.real, big);
    const [actual, wanted] = [Number(stats.mode) & 0o7777, mode & 0o777 & ~this.#umask];
    // Correct the mode, because the host has applied its own umask instead of the run's.
    if ((actual & 0o777) !== wanted && process.platform !== "win32")
      fs.chmodSync(entry.real, (actual & 0o7000) | wanted);
    this.#modifiedParent(entry);
    return this.#tree.addInode(stats, this.#nowNs());
  }

  #changed(stats: BigIntStats): Inode {
    return Object.assign(this.#tree.inodeOf(stats), { ctime: this.#nowNs() });
  }

  #modified(inode: Inode): void {
    inode.ctime = this.#nowNs();
    inode.mtime = inode.ctime;
  }

  #modifiedParent({ path }: ResolvedPath): void {
    const stats = fs.statSync(this.#tree.realPath(posix.dirname(path)), big);
    this.#modified(this.#tree.inodeOf(stats));
  }

  /** Returns what `setStat` reads, without the numbers that depend on the host's file system. */
  #describe(stats: BigIntStats) {
    const { number, target, isSocket, atime, mtime, ctime } = this.#tree.inodeOf(stats);
    const mode = Number(stats.mode);
    const socketMode = isSocket ? 0o140000 | (mode & 0o7777) : mode;
    const size = stats.isDirectory() ? 4096 : Number(stats.size);
    const owner = Number(stats.uid) === (process.getuid?.() ?? 0) ? userId : 0;
    return {
      ...{ dev: 1, ino: number, rdev: 0, uid: owner, gid: owner, nlink: Number(stats.nlink) },
      ...{ size, blksize: 4096, blocks: 8 * Math.ceil(size / 4096) },
      mode: target === undefined ? socketMode : 0o120777,
      ...{ atimeMs: wholeMs(atime), mtimeMs: wholeMs(mtime), ctimeMs: wholeMs(ctime) },
      ...{ atimeNs: restNs(atime), mtimeNs: restNs(mtime), ctimeNs: restNs(ctime) },
      isDirectory: () => stats.isDirectory(),
    };
  }
}

const wholeMs = (ns: bigint) => Number(ns / 1_000_000n);
const restNs = (ns: bigint) => Number(ns % 1_000_000n);

function fail(code: string): never {
  throw systemError(code);
}

function keepOwner({ uid }: { readonly uid: number }, ids: readonly number[]): void {
  if (ids.some((id) => id !== uid && id !== 2 ** 32 - 1))
    throw new Unsimulated("changes the owner of a file");
}

/**
 * Returns the module `fs` for Go. `call` returns an error or null, and a result. `spend` lets time
 * pass, so that a loop which writes until a deadline ends.
 */
export function makeFs(files: WasmFiles, spend: () => void) {
  const call = (name: string, args: readonly unknown[]): [error: unknown, result?: unknown] => {
    spend();
    try {
      const method = Reflect.get(files, name);
      if (typeof method !== "function") throw new Unsimulated(`needs the file operation ${name}`);
      return [null, method.apply(files, args)];
    } catch (error) {
      if (error instanceof Unsimulated || (error as NodeJS.ErrnoException).errno) return [error];
      // Other errors are Node's own, such as for an offset that the kernel would accept.
      return [new Unsimulated(`calls ${name} in a way that the simulation cannot: ${error}`)];
    }
  };
  const flags = { ...constants, O_DIRECTORY: directoryFlag };
  // Go checks that `lchown` exists.
  return { constants: flags, call, lchown: true };
}

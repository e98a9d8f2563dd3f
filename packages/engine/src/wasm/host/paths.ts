// Resolves the paths of a run as Linux does, whatever the host's system is.
import fs, { type BigIntStats } from "node:fs";
import { devNull } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import { type FileUse, FileUses } from "../../files/file-uses.ts";
import { isBeyondModule, type RunLayout } from "../../files/layout.ts";
import { contains, namesBetween } from "../../files/paths.ts";

/** The directory of a run as its program sees it. It is the same for all runs. */
export const virtualRunDirectory = "/raft-stress-run";

/** The result of `os.Executable` in a test. */
export const virtualBinary = `${virtualRunDirectory}/go.test`;

/** An operation that is not simulated. The message continues the sentence "The test ...". */
export class Unsimulated extends Error {
  readonly code = "UNSIMULATED";
}

/** Returns an error that Go converts to the `Errno` of this name. */
export function systemError(code: string): Error {
  return Object.assign(new Error(code), { code, errno: -1 });
}

/** What a run knows about a file in place of the host. Times are virtual, in nanoseconds. */
export interface Inode {
  readonly number: number;
  /**
   * Symbolic links and sockets are regular files on the host, which cannot follow a link to a
   * virtual path, and on Windows may create neither.
   */
  target?: string;
  isSocket?: boolean;
  atime: bigint;
  mtime: bigint;
  ctime: bigint;
}

export interface ResolvedPath {
  /** The absolute path in the run, without the run's own links. */
  readonly path: string;
  readonly real: string;
  /** Undefined if the directory has no such entry. */
  readonly stats: BigIntStats | undefined;
}

const isWindows = process.platform === "win32";
/** Most writes go to these directories. They start empty, and are examined after every run. */
const scratchPath = new RegExp(`^${virtualRunDirectory}/(?:tmp|sockets)/`);
const maxLinks = 40;
const [yearMs, secondNs] = [365 * 86_400_000, 1_000_000_000n];
/** These are the limits of macOS, which allows shorter paths than Linux. */
const [maxPathLength, maxNameLength] = [1000, 255];
const options = { bigint: true, throwIfNoEntry: false } as const;

interface FileTreeOptions {
  readonly runDirectory: string;
  readonly layout: RunLayout;
  readonly binary: string;
  readonly startMs: number;
  /** Returns when the run's directory has the files beyond the module. */
  readonly addProject: () => void;
}

/** The files that all processes of a run see: those of the host, plus a private directory. */
export class FileTree {
  readonly uses: FileUses;
  readonly #layout: RunLayout;
  /** Undefined once it has been called. */
  #addProject: (() => void) | undefined;
  /** The real path of `virtualRunDirectory`. */
  readonly #runDirectory: string;
  /** The real path of `virtualBinary`. */
  readonly #binary: string;
  readonly #beforeStartNs: bigint;
  readonly #inodes = new Map<string, Inode>();
  #lastNumber = 0;

  constructor({ runDirectory, layout, binary, startMs, addProject }: FileTreeOptions) {
    this.#runDirectory = runDirectory;
    this.#binary = binary;
    this.#beforeStartNs = BigInt(startMs - 1000) * 1_000_000n;
    this.#layout = layout;
    this.#addProject = addProject;
    this.uses = new FileUses(runDirectory, layout);
  }

  /** Must precede a change. */
  noteWrite(use: FileUse, path: string): void {
    if (!scratchPath.test(path) && path !== "/dev/null") this.uses.add(use, this.realPath(path));
  }

  noteLookup({ path, real }: ResolvedPath, isOpened: boolean): void {
    if (!scratchPath.test(path) && contains(this.#runDirectory, real))
      this.uses.addLookup(real, isOpened);
  }

  inodeOf(stats: BigIntStats): Inode {
    return this.#inodes.get(keyOf(stats)) ?? this.addInode(stats, this.#timeBeforeRun(stats));
  }

  /** Files keep their order, and move back by whole years, as in `raftStressHideTimes`. */
  #timeBeforeRun(stats: BigIntStats): bigint {
    const latest = this.#beforeStartNs;
    if (stats.isDirectory()) return latest;
    const years = BigInt(Math.max(0, Math.ceil((Date.now() - Number(latest) / 1e6) / yearMs)));
    const moved = stats.mtimeNs - years * BigInt(yearMs) * 1_000_000n;
    const afterEpoch = moved < secondNs ? secondNs : moved;
    return afterEpoch > latest ? latest : afterEpoch;
  }

  /** Registers a new file, to which the host may have given the number of a removed one. */
  addInode(stats: BigIntStats, time: bigint): Inode {
    const inode = { number: ++this.#lastNumber, atime: time, mtime: time, ctime: time };
    this.#inodes.set(keyOf(stats), inode);
    return inode;
  }

  /** Finds `given`, starting in `directory`. `follows`: whether to follow a link at its end. */
  find(directory: string, given: string, follows: boolean): ResolvedPath {
    if (given.includes("\ufffd")) throw new Unsimulated("uses a file name that is not UTF-8");
    // Put a slash before a drive letter, as in a source file's path, or it would look relative.
    const path = isWindows ? given.replace(/^[a-z]:[\\/].*/i, (all) => `/${all}`) : given;
    let above = namesIn(path.startsWith("/") ? "" : directory);
    const rest = namesIn(path);
    let needsDirectory = path.endsWith("/");
    let entry: ResolvedPath | undefined;
    for (let links = 0; rest.length > 0; ) {
      const name = rest.shift()!;
      const isLast = rest.length === 0;
      const isFollowed = follows || needsDirectory || !isLast;
      const names = name === "." ? above : name === ".." ? above.slice(0, -1) : [...above, name];
      this.#provide(names, isLast);
      entry = this.#entryAt(names, isFollowed);
      const { stats } = entry;
      if (stats === undefined) this.noteLookup(entry, false);
      if (stats === undefined && !isLast) throw systemError("ENOENT");
      const target = isFollowed ? this.targetOf(entry) : undefined;
      if (target === undefined) {
        if (stats?.isDirectory() === false && (needsDirectory || !isLast))
          throw systemError("ENOTDIR");
        above = names;
        continue;
      }
      if (++links > maxLinks) throw systemError("ELOOP");
      if (target.startsWith("/")) above = [];
      needsDirectory ||= isLast && target.endsWith("/");
      rest.unshift(...namesIn(target));
      entry = undefined;
    }
    entry ??= this.#entryAt(above, true);
    if (entry.stats !== undefined && /^\/(?:proc|sys|dev(?!\/null$))\//.test(entry.path))
      throw new Unsimulated(`uses ${entry.path}, which describes the real machine`);
    return entry;
  }

  /** To pass through the directories above the module does not show what else they contain. */
  #provide([first, ...names]: readonly string[], isLast: boolean): void {
    if (this.#addProject === undefined || `/${first}` !== virtualRunDirectory) return;
    const path = names.join("/");
    const passesThrough = !isLast && this.#layout.root.startsWith(`${path}/`);
    if (passesThrough || !isBeyondModule(this.#layout, path)) return;
    this.#addProject();
    this.#addProject = undefined;
  }

  #entryAt(names: readonly string[], follows: boolean): ResolvedPath {
    const path = `/${names.join("/")}`;
    const real = this.realPath(path);
    if (real.length > maxPathLength && names.every((name) => name.length <= maxNameLength))
      throw new Unsimulated("uses a path that may be too long for the host");
    const stats = fs.lstatSync(real, options);
    const entry = { path, real, stats };
    const isFollowedByHost = follows && stats?.isSymbolicLink() && !this.targetOf(entry);
    return isFollowedByHost ? { ...entry, stats: fs.statSync(real, options) } : entry;
  }

  /** Returns the text of a link in the run's directory, unless it names a path of the host. */
  targetOf({ real, stats }: ResolvedPath): string | undefined {
    if (!stats?.isSymbolicLink()) return stats && this.#inodes.get(keyOf(stats))?.target;
    if (!contains(this.#runDirectory, real)) return undefined;
    const text = fs.readlinkSync(real);
    // Behind a link that the host has followed, the text is relative to a directory of the host.
    if (!isAbsolute(text)) return this.isPrivate({ real }) ? text : undefined;
    if (!contains(this.#runDirectory, text)) return undefined;
    return [virtualRunDirectory, ...namesBetween(this.#runDirectory, text)].join("/");
  }

  /** Reports whether an entry is in a directory that no other run and no user sees. */
  isPrivate({ real }: Pick<ResolvedPath, "real">): boolean {
    return contains(fs.realpathSync(this.#runDirectory), fs.realpathSync(dirname(real)));
  }

  /** Returns the host's name of an absolute path. */
  realPath(path: string): string {
    if (path === "/dev/null") return devNull;
    if (path === virtualBinary) return this.#binary;
    if (`${path}/`.startsWith(`${virtualRunDirectory}/`))
      return join(this.#runDirectory, path.slice(virtualRunDirectory.length));
    if (!isWindows) return path;
    // The labs' tester needs /tmp, and Windows has no directory for its null device.
    if (path === "/dev") return this.#runDirectory;
    if (`${path}/`.startsWith("/tmp/")) return join(this.#runDirectory, path);
    return path.replace(/^\/([a-z]:)\/?/i, "$1/");
  }
}

const keyOf = ({ dev, ino }: BigIntStats) => `${dev} ${ino}`;

const namesIn = (path: string) =>
  path.split(isWindows ? /[\\/]/ : "/").filter((name) => name !== "");

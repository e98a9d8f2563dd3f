// A run works in a directory with real copies of the user's files, and with no link to them. So
// nothing that a test, its C code or its programs do there can reach the checkout. Copying takes
// longer than most runs, so the directory is reused: it remembers the inode, ctime and other
// attributes of each entry that it has created, and replaces the entries that no longer have them.
import fs, { type Stats } from "node:fs";
import { dirname } from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { Attributes, DirectoryEntry, FileEntry, LinkEntry } from "./entries.ts";
import { isDenied, isMissing } from "./paths.ts";
import { removeTree } from "./remove.ts";

/** What differs between the engines and real time. */
export interface CopyStyle {
  /** Copies are reused within one style. */
  readonly name: string;
  /** The path of the directory for a run's processes, if it is not the real one. */
  readonly visiblePath?: string;
  /** Returns the mtime of a copy in seconds. By default, it is that of the original. */
  readonly timeOf?: (originalMs: number) => number;
  /** Whether runs see the order of a directory's entries, and must all see the same. */
  readonly keepsOrder?: boolean;
}

/**
 * What is known about the user's files in a copy after a run. If they are `unchanged`, they are not
 * examined, which would take longer than a short run. An `abandoned` run may still be writing.
 */
type CopyState = "unchanged" | "mayHaveChanged" | "abandoned";

/** An entry as it was when the last run started. */
export interface Created {
  readonly version: string;
  readonly stamp: Stamp;
  /** Only for a directory. */
  readonly children?: Children;
  /** Its names as the system lists them, if the style keeps that order. */
  readonly order?: string | undefined;
}

type Children = ReadonlyMap<string, Created>;
type Stamp = Pick<Stats, "ino" | "ctimeMs" | "mtimeMs" | "mode" | "size">;

export function hasStamp(stats: Stamp, { stamp }: Created): boolean {
  return (
    stats.ino === stamp.ino &&
    stats.ctimeMs === stamp.ctimeMs &&
    stats.mtimeMs === stamp.mtimeMs &&
    stats.mode === stamp.mode &&
    stats.size === stamp.size
  );
}

function stampOf(path: string): Stamp {
  const { ino, ctimeMs, mtimeMs, mode, size } = fs.lstatSync(path);
  return { ino, ctimeMs, mtimeMs, mode, size };
}

/** Copying lets the command handle signals and other runs this often. */
const pauseEveryMs = 50;
/** File systems take their times from a clock that lags by up to one tick. */
const maxTickMs = 20;

export class WorkingCopy {
  readonly path: string;
  state: CopyState = "mayHaveChanged";
  created: Created | undefined;
  readonly #style: CopyStyle;
  readonly #closed: AbortSignal;
  #pauseAtMs = 0;
  /** The ctime of the last file that the current restoration has copied; 0 for none. */
  #newestMs = 0;

  constructor(path: string, style: CopyStyle, closed: AbortSignal) {
    this.path = path;
    this.#style = style;
    this.#closed = closed;
  }

  /** Makes the directory contain exactly `wanted`. No run may be using it. */
  async restore(wanted: DirectoryEntry): Promise<void> {
    this.#closed.throwIfAborted();
    const previous = this.created;
    this.created = undefined;
    this.#pauseAtMs = performance.now() + pauseEveryMs;
    this.#newestMs = 0;
    try {
      this.created = await this.#restoreDirectory(this.path, wanted, previous);
    } catch (error) {
      if (previous === undefined || this.#closed.aborted) throw error;
      // The run has left something unusual, such as a name that is not UTF-8.
      this.created = await this.#restoreDirectory(this.path, wanted, undefined);
    }
    if (this.#newestMs > 0) await this.#awaitTick();
    this.state = "mayHaveChanged";
  }

  async #restoreDirectory(
    path: string,
    wanted: DirectoryEntry,
    previous: Created | undefined,
  ): Promise<Created> {
    const stats = fs.lstatSync(path, { throwIfNoEntry: false });
    if (!stats?.isDirectory() || previous?.children === undefined) {
      if (stats !== undefined) removeTree(path);
      fs.mkdirSync(path, 0o700);
      return this.#seal(path, wanted, await this.#restoreChildren(path, wanted));
    }
    const isSame = hasStamp(stats, previous) && previous.version === wanted.version;
    const isTop = path === this.path;
    if (isSame && this.state === "unchanged" && !isTop) return previous;

    const isWritable = (stats.mode & 0o700) === 0o700;
    if (!isWritable) fs.chmodSync(path, 0o700);
    if (!isSame) removeOthers(path, wanted);
    const children = await this.#restoreChildren(path, wanted, previous.children);
    if (isSame && hasStamp(fs.lstatSync(path), previous)) return { ...previous, children };

    const hasOtherOrder = !isTop && this.#orderOf(path, children) !== previous.order;
    return this.#seal(path, wanted, hasOtherOrder ? reorder(path, children) : children);
  }

  async #restoreChildren(path: string, wanted: DirectoryEntry, previous?: Children) {
    const children = new Map<string, Created>();
    for (const [name, entry] of wanted.children) {
      if (performance.now() > this.#pauseAtMs) await this.#pause();
      const childPath = `${path}/${name}`;
      let child: Created | undefined;
      if (entry.kind === "directory")
        child = await this.#restoreDirectory(childPath, entry, previous?.get(name));
      else if (previous === undefined) child = this.#create(childPath, entry);
      else child = this.#restoreFile(childPath, entry, previous.get(name));
      if (child !== undefined) children.set(name, child);
    }
    return children;
  }

  #restoreFile(path: string, wanted: FileEntry | LinkEntry, previous: Created | undefined) {
    const stats = fs.lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return this.#create(path, wanted);
    if (previous?.version === wanted.version && hasStamp(stats, previous)) return previous;
    // Never write into the entry: the run may have made it a link to any file.
    removeTree(path);
    return this.#create(path, wanted);
  }

  /** Returns undefined if the user has removed the original in the meantime. */
  #create(path: string, entry: FileEntry | LinkEntry): Created | undefined {
    const { version } = entry;
    if (entry.kind === "link") {
      const start = entry.startsInRun ? `${this.#style.visiblePath ?? this.path}/` : "";
      fs.symlinkSync(start + entry.target, path, "junction");
      return { version, stamp: stampOf(path) };
    }
    try {
      fs.copyFileSync(entry.original, path, copyFlags);
    } catch (error) {
      if (isMissing(error)) return undefined;
      if (!isDenied(error)) throw error;
      // A test that opens it gets the same error.
      fs.writeFileSync(path, "", { mode: 0, flag: "wx" });
    }
    this.#setTimes(path, entry);
    const stamp = stampOf(path);
    this.#newestMs = stamp.ctimeMs;
    return { version, stamp };
  }

  /** Gives a directory its attributes, once it has all its entries. */
  #seal(path: string, wanted: DirectoryEntry, children: Children): Created {
    const order = this.#orderOf(path, children);
    this.#setTimes(path, wanted);
    fs.chmodSync(path, wanted.mode & 0o7777);
    return { version: wanted.version, stamp: stampOf(path), children, order };
  }

  #orderOf(path: string, children: Children): string | undefined {
    return this.#style.keepsOrder && children.size > 1 ? unsortedNames(path) : undefined;
  }

  #setTimes(path: string, { mtimeMs }: Attributes): void {
    const seconds = this.#style.timeOf?.(mtimeMs) ?? mtimeMs / 1000;
    fs.utimesSync(path, seconds, seconds);
  }

  async #pause(): Promise<void> {
    await setImmediate();
    this.#closed.throwIfAborted();
    this.#pauseAtMs = performance.now() + pauseEveryMs;
  }

  /** A write within the tick in which its file was copied would leave the ctime as it is. */
  async #awaitTick(): Promise<void> {
    const parent = dirname(this.path);
    for (let waitedMs = 0; waitedMs < maxTickMs; waitedMs++) {
      fs.chmodSync(parent, 0o700);
      if (fs.statSync(parent).ctimeMs > this.#newestMs) return;
      await sleep(1);
    }
  }
}

const copyFlags = fs.constants.COPYFILE_EXCL | fs.constants.COPYFILE_FICLONE;

function removeOthers(directory: string, { children }: DirectoryEntry): void {
  for (const name of fs.readdirSync(directory)) {
    if (children.has(name)) continue;
    const path = `${directory}/${name}`;
    // Unlike the removal, this throws if Node has misread the name.
    fs.lstatSync(path);
    removeTree(path);
  }
}

function unsortedNames(path: string): string {
  const directory = fs.opendirSync(path);
  try {
    let names = "";
    for (let entry = directory.readSync(); entry !== null; entry = directory.readSync())
      names += `${entry.name}/`;
    return names;
  } finally {
    directory.closeSync();
  }
}

/** tmpfs and btrfs list the names of a directory by their age, so this gives each name anew. */
function reorder(directory: string, children: Children): Children {
  const spare = `${directory}/.raft-stress-moving`;
  const moved = new Map<string, Created>();
  for (const [name, child] of children) {
    const path = `${directory}/${name}`;
    fs.renameSync(path, spare);
    fs.renameSync(spare, path);
    moved.set(name, { ...child, stamp: stampOf(path) });
  }
  return moved;
}

// A run works in a directory with real copies of the user's files, and with no link to them. So
// nothing that a test, its C code or its programs do there can reach the checkout. Copying takes
// longer than most runs, so the directory is reused: it remembers the inode, ctime and other
// attributes of each entry that it has created, and replaces the entries that no longer have them.
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { removeTree } from "@raft-stress/system/remove";
import {
  type Children,
  type Created,
  findChanges,
  hasStamp,
  type PathTree,
  pathTreeOf,
  stampOf,
} from "./changes.ts";
import type { DirectoryEntry, TreeEntry } from "./entries.ts";
import { hiddenWritesIn, type MayHideWrite } from "./mapped-writes.ts";
import { isDenied, isMissing, unlessUnreadable } from "./paths.ts";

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

/** Copying lets the command handle signals and other runs this often. */
const pauseEveryMs = 50;
/** File systems take their times from a clock that lags by up to one tick. */
const maxTickMs = 20;

export class WorkingCopy {
  readonly path: string;
  /** The only entries that the run may have changed. To examine all takes longer than most runs. */
  suspects: readonly string[] | undefined;
  created: Created | undefined;
  readonly #style: CopyStyle;
  readonly #closed: AbortSignal;
  #changes: PathTree | undefined;
  #mayHideWrite: MayHideWrite | undefined;
  #pauseAtMs = 0;
  /** The ctime of the last file that the current restoration has copied; 0 for none. */
  #newestMs = 0;

  constructor(path: string, style: CopyStyle, closed: AbortSignal) {
    this.path = path;
    this.#style = style;
    this.#closed = closed;
  }

  /** The entries that the run has changed. It must have ended. */
  get changes(): PathTree {
    if (this.created === undefined) return new Map();
    this.#changes ??= this.#findChanges(this.created) ?? new Map();
    return this.#changes;
  }

  #findChanges(created: Created): PathTree | undefined {
    // Each file that was open for writing is a suspect, and is compared on any file system.
    if (this.suspects !== undefined)
      return findChanges(this.path, created, pathTreeOf(this.suspects), () => true);
    this.#mayHideWrite ??= hiddenWritesIn(dirname(this.path));
    return findChanges(this.path, created, undefined, this.#mayHideWrite);
  }

  /** Makes the directory contain exactly `wanted`. No run may be using it. */
  async restore(wanted: DirectoryEntry): Promise<void> {
    await this.#update(async (previous) => {
      try {
        return await this.#restoreDirectory(this.path, wanted, previous, this.changes);
      } catch (error) {
        if (previous === undefined || this.#closed.aborted) throw error;
        // The run has left something unusual, such as a name that is not UTF-8.
        return this.#restoreDirectory(this.path, wanted);
      }
    });
    this.suspects = undefined;
    this.#changes = undefined;
  }

  /**
   * Adds the entries of `wanted` that the copy was made without, and keeps the changes of the
   * current run. That run must not have used a directory that gets new entries.
   */
  extend(wanted: DirectoryEntry): Promise<void> {
    return this.#update((previous) => this.#extend(this.path, wanted, previous!));
  }

  async #update(work: (previous: Created | undefined) => Promise<Created>): Promise<void> {
    this.#closed.throwIfAborted();
    this.#pauseAtMs = performance.now() + pauseEveryMs;
    this.#newestMs = 0;
    try {
      this.created = await work(this.created);
    } catch (error) {
      throw withDestination(error as NodeJS.ErrnoException);
    }
    if (this.#newestMs > 0) await this.#awaitTick();
  }

  async #extend(path: string, wanted: TreeEntry, previous: Created): Promise<Created> {
    if (wanted.kind !== "directory" || wanted.version === previous.entry.version) return previous;
    const isStillThere = unlessUnreadable(() => fs.lstatSync(path).isDirectory());
    if (!isStillThere) return previous;
    const existing = new Map<string, Created>();
    for (const [name, child] of previous.children!)
      existing.set(name, await this.#extend(`${path}/${name}`, wanted.children.get(name)!, child));
    const hadEntries = (previous.entry as DirectoryEntry).children.size;
    if (wanted.children.size === hadEntries)
      return { ...previous, entry: wanted, children: existing };

    const children = await this.#createChildren(path, wanted, existing);
    const needsOrder = this.#style.keepsOrder && existing.size > 0;
    return this.#seal(path, wanted, needsOrder ? reorder(path, children) : children);
  }

  async #restoreDirectory(
    path: string,
    wanted: DirectoryEntry,
    previous?: Created,
    changes?: PathTree,
  ): Promise<Created> {
    const stats = fs.lstatSync(path, { throwIfNoEntry: false });
    if (!stats?.isDirectory() || previous?.children === undefined) {
      if (stats !== undefined) removeTree(path);
      fs.mkdirSync(path, 0o700);
      return this.#seal(path, wanted, await this.#createChildren(path, wanted));
    }
    const isSame = hasStamp(stats, previous) && previous.entry.version === wanted.version;
    const isWritable = (stats.mode & 0o700) === 0o700;
    if (!isWritable) fs.chmodSync(path, 0o700);
    if (!isSame) removeOthers(path, wanted);
    const children = await this.#restoreChildren(path, wanted, previous.children, changes);
    if (isSame && hasStamp(fs.lstatSync(path), previous)) return { ...previous, children };

    const order = this.#orderOf(path, children);
    if (order === previous.order) return this.#seal(path, wanted, children, order);
    return this.#seal(path, wanted, reorder(path, children));
  }

  async #restoreChildren(
    path: string,
    wanted: DirectoryEntry,
    previous: Children,
    changes: PathTree | undefined,
  ): Promise<Children> {
    const children = new Map<string, Created>();
    for (const [name, entry] of wanted.children) {
      const old = previous.get(name);
      const changed = changes?.get(name);
      const isIntact = changed === undefined && old?.entry.version === entry.version;
      const child = isIntact ? old : await this.#replace(`${path}/${name}`, entry, old, changed);
      if (child !== undefined) children.set(name, child);
    }
    return children;
  }

  #replace(path: string, wanted: TreeEntry, previous?: Created, changes?: PathTree) {
    if (wanted.kind === "directory") return this.#restoreDirectory(path, wanted, previous, changes);
    // Never write into the entry: the run may have made it a link to any file.
    removeTree(path);
    return this.#create(path, wanted);
  }

  async #createChildren(path: string, wanted: DirectoryEntry, existing?: Children) {
    const children = new Map<string, Created>();
    for (const [name, entry] of wanted.children) {
      const child = existing?.get(name) ?? (await this.#create(`${path}/${name}`, entry));
      if (child !== undefined) children.set(name, child);
    }
    return children;
  }

  /** Returns undefined if the user has removed the original in the meantime. */
  async #create(path: string, entry: TreeEntry): Promise<Created | undefined> {
    if (performance.now() > this.#pauseAtMs) await this.#pause();
    if (entry.kind === "directory") return this.#restoreDirectory(path, entry);
    if (entry.kind === "link") {
      const start = entry.startsInRun ? `${this.#style.visiblePath ?? this.path}/` : "";
      fs.symlinkSync(start + entry.target, path, "junction");
      if (entry.mtimeMs !== undefined) this.#setTimes(path, entry.mtimeMs);
      return { entry, stamp: stampOf(path) };
    }
    try {
      if (entry.kind === "content") fs.writeFileSync(path, entry.content, { flag: "wx" });
      else fs.copyFileSync(entry.original, path, copyFlags);
    } catch (error) {
      if (isMissing(error)) return undefined;
      if (!isDenied(error)) throw error;
      // A test that opens it gets the same error.
      fs.writeFileSync(path, "", { mode: 0, flag: "wx" });
    }
    this.#setTimes(path, entry.mtimeMs);
    const stamp = stampOf(path);
    this.#newestMs = stamp.ctimeMs;
    return { entry, stamp };
  }

  /** Gives a directory its attributes, once it has all its entries. */
  #seal(
    path: string,
    wanted: DirectoryEntry,
    children: Children,
    order = this.#orderOf(path, children),
  ): Created {
    this.#setTimes(path, wanted.mtimeMs);
    fs.chmodSync(path, wanted.mode & 0o7777);
    return { entry: wanted, stamp: stampOf(path), children, order };
  }

  #orderOf(path: string, children: Children): string | undefined {
    const matters = this.#style.keepsOrder && children.size > 1 && path !== this.path;
    return matters ? unsortedNames(path) : undefined;
  }

  #setTimes(path: string, mtimeMs: number): void {
    const seconds = this.#style.timeOf?.(mtimeMs) ?? mtimeMs / 1000;
    fs.lutimesSync(path, seconds, seconds);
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
    // A new stamp would hide what the current run has changed.
    const isIntact = hasStamp(stampOf(path), child);
    fs.renameSync(path, spare);
    fs.renameSync(spare, path);
    moved.set(name, isIntact ? { ...child, stamp: stampOf(path) } : child);
  }
  return moved;
}

/** Node's error names the original, although it is the disk of the copy that is full. */
function withDestination(error: NodeJS.ErrnoException): Error {
  const { code } = error;
  if (code !== "ENOSPC" && code !== "EDQUOT") return error;
  const reason = `no space left in '${tmpdir()}' for a copy of your files (set TMPDIR or lower -p)`;
  return Object.assign(new Error(`${code}: ${reason}, copyfile`), { code, syscall: "copyfile" });
}

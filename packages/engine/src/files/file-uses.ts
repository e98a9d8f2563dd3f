import { existsSync, lstatSync, type Stats } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { attempt } from "@raft-stress/system/attempt";
import { isBeyondModule, type RunLayout } from "./layout.ts";
import { contains, namesBetween, realPath } from "./paths.ts";

/**
 * What a run is about to do with a path: `read` its attributes, `open` it for reading, change its
 * `content` or attributes, create or remove that `name`, or `move` it by a rename or a hard link.
 * After an `unknown` use, such as a new symbolic link, any path may lead anywhere.
 */
export type FileUse = "read" | "open" | "content" | "name" | "move" | "unknown";

/**
 * Paths relative to the run's directory, at which a run could have noticed that files are left out.
 */
export interface Lookups {
  readonly missing: readonly string[];
  /** The directories that it has opened. */
  readonly listed: readonly string[];
}

/** To hear of more paths takes longer than to examine a large copy. */
const maxWrittenPaths = 500;

/** Where a simulated run has been, apart from its temporary directory. */
export class FileUses {
  /** The first file that the run has changed although other runs see it. */
  sharedFile: string | undefined;
  hasLeftModule = false;
  readonly #runDirectory: string;
  readonly #layout: RunLayout;
  readonly #missing = new Set<string>();
  readonly #listed = new Set<string>();
  #written: Set<string> | undefined = new Set();

  /** `runDirectory` must be a real path. */
  constructor(runDirectory: string, layout: RunLayout) {
    this.#runDirectory = runDirectory;
    this.#layout = layout;
  }

  /**
   * The entries that may have changed, relative to the run's directory; undefined if any may have.
   * A directory does not stand for its entries.
   */
  get written(): readonly string[] | undefined {
    return this.#written && [...this.#written];
  }

  get lookups(): Lookups {
    return { missing: [...this.#missing], listed: [...this.#listed] };
  }

  /** Call this before the use. The path is absolute, but not normalised. */
  add(use: FileUse, path: string): void {
    const real = realPath(path);
    const isPrivate = contains(this.#runDirectory, real);
    if (!isPrivate && use === "content" && canCollide(real)) this.sharedFile ??= real;
    // A link that leads out of the copy can itself be removed.
    if (!isPrivate && !contains(this.#runDirectory, path)) return;

    const inRun = use === "unknown" ? undefined : directPathIn(this.#runDirectory, path);
    this.hasLeftModule ||= inRun === undefined || isBeyondModule(this.#layout, inRun);
    if (use === "read" || use === "open") {
      if (isPrivate) this.addLookup(real, use === "open");
      return;
    }
    // Moving a directory or a link changes what other paths mean.
    const movesOthers = use === "move" && entryAt(path)?.isFile() === false;
    const isFull = this.#written?.size === maxWrittenPaths;
    if (inRun === undefined || movesOthers || isFull) this.#written = undefined;
    else this.#written?.add(inRun);
  }

  /** `real` is a real path in the run's directory. */
  addLookup(real: string, isOpened: boolean): void {
    const [entry, path] = [entryAt(real), namesBetween(this.#runDirectory, real).join("/")];
    if (entry === undefined) this.#missing.add(path);
    else if (isOpened && entry.isDirectory()) this.#listed.add(path);
  }
}

/**
 * Returns a path relative to the run's directory, or undefined if it may be another name of some
 * entry. We cannot follow a link for the run, because it may name one of the run's descriptors.
 */
function directPathIn(runDirectory: string, path: string): string | undefined {
  // The real path also differs if the file system ignores case.
  if (!contains(runDirectory, path) || realPath(path) !== resolve(path)) return undefined;
  let current = runDirectory;
  for (const name of path.slice(runDirectory.length + 1).split(sep)) {
    current = join(current, name);
    if (entryAt(current)?.isSymbolicLink()) return undefined;
  }
  return namesBetween(runDirectory, current).join("/");
}

/** An invalid path is not our error: the run's own call will fail. */
function entryAt(path: string): Stats | undefined {
  return attempt(() => lstatSync(path, { throwIfNoEntry: false }));
}

function canCollide(path: string): boolean {
  if (/^\/(?:dev(?!\/shm\/)|proc)\//.test(path)) return false;
  // os.CreateTemp and os.MkdirTemp choose a number that no other run is using.
  if (/\d{8,10}/.test(path.split(sep).slice(-2).join())) return false;
  return existsSync(dirname(path));
}

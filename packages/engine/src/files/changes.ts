// Finds what a run has changed in its copy, by the attributes that each entry had before.
import { lstatSync, type Stats } from "node:fs";
import type { TreeEntry } from "./entries.ts";
import { hasOtherContent, type MayHideWrite } from "./mapped-writes.ts";
import { unlessUnreadable } from "./paths.ts";

/** An entry as it was when the last run started. */
export interface Created {
  readonly entry: TreeEntry;
  readonly stamp: Stamp;
  /** Only for a directory. */
  readonly children?: Children;
  /** Its names as the system lists them, if the style keeps that order. */
  readonly order?: string | undefined;
}

export type Children = ReadonlyMap<string, Created>;
type Stamp = Pick<Stats, "ino" | "ctimeMs" | "mtimeMs" | "mode" | "size">;

/** Some entries of a directory by name, each with some of its own entries. */
export type PathTree = Map<string, PathTree>;

export function pathTreeOf(paths: Iterable<string>): PathTree {
  const top: PathTree = new Map();
  for (const path of paths) {
    let tree = top;
    for (const name of path.split("/")) {
      if (!tree.has(name)) tree.set(name, new Map());
      tree = tree.get(name)!;
    }
  }
  return top;
}

export function hasStamp(stats: Stamp, { stamp }: Created): boolean {
  return (
    stats.ino === stamp.ino &&
    stats.ctimeMs === stamp.ctimeMs &&
    stats.mtimeMs === stamp.mtimeMs &&
    stats.mode === stamp.mode &&
    stats.size === stamp.size
  );
}

export function stampOf(path: string): Stamp {
  const { ino, ctimeMs, mtimeMs, mode, size } = lstatSync(path);
  return { ino, ctimeMs, mtimeMs, mode, size };
}

/**
 * Returns the entries below `path` that have changed, or undefined if it is all as it was created.
 * A new entry shows as a change of its directory. With `suspects`, only those are examined.
 */
export function findChanges(
  path: string,
  created: Created,
  suspects: PathTree | undefined,
  mayHideWrite: MayHideWrite,
): PathTree | undefined {
  const stats = unlessUnreadable(() => lstatSync(path));
  const isSame = stats !== undefined && hasStamp(stats, created);
  if (created.children === undefined) {
    const isChanged = !isSame || (mayHideWrite(stats) && hasOtherContent(path, created.entry));
    return isChanged ? new Map() : undefined;
  }
  const changes: PathTree = new Map();
  for (const name of (suspects ?? created.children).keys()) {
    const child = created.children.get(name);
    if (child === undefined) continue;
    const changed = findChanges(`${path}/${name}`, child, suspects?.get(name), mayHideWrite);
    if (changed !== undefined) changes.set(name, changed);
  }
  return isSame && changes.size === 0 ? undefined : changes;
}

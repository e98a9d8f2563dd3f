import { chmodSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import type { RunLayout } from "./layout.ts";
import { isDenied } from "./paths.ts";
import { restorePermissions } from "./remove.ts";
import { type Created, hasStamp, type WorkingCopy } from "./working-copy.ts";

/** Larger files are not kept. */
const maxKeptBytes = 16 * 1024 * 1024;

/**
 * Returns the files that a run has created or changed, by their paths relative to its working
 * directory. The paths of files outside it begin with `tmp` or the top directory.
 */
export function filesLeftIn(copy: WorkingCopy, layout: RunLayout): ReadonlyMap<string, Uint8Array> {
  const left = new Map<string, Uint8Array>();
  const prefix = `${layout.directory}/`;
  const visit = (name: string, parent: Created | undefined) => {
    const path = `${copy.path}/${name}`;
    const created = parent?.children?.get(name.slice(name.lastIndexOf("/") + 1));
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return;
    const isChanged = created === undefined || !hasStamp(stats, created);
    if (stats.isDirectory()) {
      const isTopOfNewTree = parent !== undefined && created === undefined;
      if (isTopOfNewTree) restorePermissions(path);
      else if (isChanged) chmodSync(path, 0o700);
      for (const child of unlessDenied(() => readdirSync(path)) ?? [])
        visit(`${name}/${child}`, created);
    } else if (isChanged && stats.isFile() && stats.size <= maxKeptBytes) {
      // With a second name, it could be a file of the user.
      if (stats.nlink === 1) chmodSync(path, 0o600);
      const content = unlessDenied(() => readFileSync(path));
      if (content) left.set(name.startsWith(prefix) ? name.slice(prefix.length) : name, content);
    }
  };
  visit("tmp", copy.created);
  if (copy.state !== "unchanged") visit(layout.top, copy.created);
  return left;
}

function unlessDenied<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isDenied(error)) return undefined;
    throw error;
  }
}

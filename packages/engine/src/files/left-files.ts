import { chmodSync, lstatSync, readdirSync, readFileSync } from "node:fs";
import type { LeftFile } from "@raft-stress/system/files";
import { restorePermissions } from "@raft-stress/system/remove";
import { type Created, hasStamp, type PathTree } from "./changes.ts";
import type { RunLayout } from "./layout.ts";
import { unlessUnreadable } from "./paths.ts";
import type { WorkingCopy } from "./working-copy.ts";

/** Larger files are not kept. */
const maxKeptBytes = 16 * 1024 * 1024;

/**
 * Returns the files that a run has created or changed, by their paths relative to its working
 * directory. The paths of files outside it begin with `tmp` or the top directory.
 */
export function filesLeftIn(copy: WorkingCopy, layout: RunLayout): ReadonlyMap<string, LeftFile> {
  const left = new Map<string, LeftFile>();
  const prefix = `${layout.directory}/`;
  const visit = (name: string, parent: Created | undefined, changes: PathTree | undefined) => {
    const path = `${copy.path}/${name}`;
    const lastName = name.slice(name.lastIndexOf("/") + 1);
    const created = parent?.children?.get(lastName);
    const changed = changes?.get(lastName);
    if (created !== undefined && changed === undefined) return;
    // Git rewrites its index even to answer a question.
    if (created !== undefined && name.endsWith("/.git/index")) return;
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return;
    if (stats.isDirectory()) {
      const isChanged = created === undefined || !hasStamp(stats, created);
      const isTopOfNewTree = parent !== undefined && created === undefined;
      if (isTopOfNewTree) restorePermissions(path);
      else if (isChanged) chmodSync(path, 0o700);
      for (const child of unlessUnreadable(() => readdirSync(path)) ?? [])
        visit(`${name}/${child}`, created, changed);
    } else if (stats.isFile() && stats.size <= maxKeptBytes) {
      // With a second name, it could be a file of the user.
      if (stats.nlink === 1) chmodSync(path, 0o600);
      const content = unlessUnreadable(() => readFileSync(path));
      const file = content && { content, mode: stats.mode & 0o777 };
      if (file) left.set(name.startsWith(prefix) ? name.slice(prefix.length) : name, file);
    }
  };
  for (const name of ["tmp", layout.top]) visit(name, copy.created, copy.changes);
  return left;
}

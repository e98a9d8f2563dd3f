// A write through a shared memory mapping can leave all attributes of a file as they were. On tmpfs
// it does so always. Only the content then shows that a run has changed the file.
import fs, { type Stats } from "node:fs";
import { join } from "node:path";
import type { TreeEntry } from "./entries.ts";
import { unlessUnreadable } from "./paths.ts";

/** Reports whether a run may have written to a file although its attributes are the same. */
export type MayHideWrite = (stats: Stats) => boolean;

/** The numbers by which `statfs` names tmpfs and ramfs on Linux. */
const memoryFileSystems: readonly number[] = [0x01021994, 0x858458f6];

/**
 * Returns the test for the files below `directory`, if it is unknown which ones a run has opened.
 * To compare all files would take longer than most runs. But a copy starts with equal access and
 * modification times, and mapping it changes the first, unless the mount has `noatime`.
 */
export function hiddenWritesIn(directory: string): MayHideWrite {
  if (!memoryFileSystems.includes(fs.statfsSync(directory).type)) return () => false;
  return recordsAccess(directory) ? wasAccessed : () => true;
}

const wasAccessed = ({ atimeMs, mtimeMs }: Stats) => atimeMs !== mtimeMs;

function recordsAccess(directory: string): boolean {
  const probe = join(directory, ".raft-stress-access");
  try {
    fs.writeFileSync(probe, "0");
    fs.utimesSync(probe, 1, 1);
    fs.readFileSync(probe);
    return wasAccessed(fs.statSync(probe));
  } catch {
    // The file system may be full.
    return false;
  } finally {
    fs.rmSync(probe, { force: true });
  }
}

/** Reports whether the file at `path` is no longer a copy of `entry`. */
export function hasOtherContent(path: string, entry: TreeEntry): boolean {
  const differs = () => {
    if (entry.kind === "content") return !fs.readFileSync(path).equals(Buffer.from(entry.content));
    return entry.kind === "file" && !fs.readFileSync(path).equals(fs.readFileSync(entry.original));
  };
  // A file that cannot be read cannot be mapped either.
  return unlessUnreadable(differs) ?? false;
}

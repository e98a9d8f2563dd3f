import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { dirname } from "node:path";
import { withParents } from "./paths.ts";

/**
 * Creates a directory and its parents. Returns false if it exists. Node's own `recursive` never
 * returns if the current directory has been deleted, or below /proc.
 */
export function makeDirectory(path: string): boolean {
  if (existsSync(path)) return false;
  if (dirname(path) !== path) makeDirectory(dirname(path));
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    // Another command may have created the directory since the check above.
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    throw error;
  }
}

/** Returns the directory itself if it exists, or else the nearest path above it that does. */
export function nearestExisting(directory: string): string {
  return withParents(directory).find(existsSync) ?? directory;
}

export const deletedDirectory = "the current directory has been deleted";

/** Asks the file system, because `process.cwd()` keeps returning its first answer. */
export function isCurrentDirectoryDeleted(): boolean {
  try {
    // Windows does not delete the current directory of a process.
    if (process.platform !== "win32") realpathSync.native(".");
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

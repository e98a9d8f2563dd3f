import { chmodSync, lstatSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";

/** Removes what a run has left, even if the test has removed permissions. Follows no link. */
export function removeTree(path: string): void {
  const remove = () => rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  try {
    remove();
  } catch (error) {
    if (!lstatSync(path).isDirectory()) throw error;
    restorePermissions(path);
    remove();
  }
}

/** With one more name, a path of this length is still short enough for every system. */
const maxDirectoryLength = 700;

/** Also moves deep directories to `top`, because their paths may be too long to use. */
export function restorePermissions(given: string, top = given): void {
  chmodSync(given, 0o700);
  const isDeep = given !== top && given.length > maxDirectoryLength;
  const directory = isDeep ? join(mkdtempSync(join(top, "deep-")), "moved") : given;
  if (isDeep) renameSync(given, directory);
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) restorePermissions(join(directory, entry.name), top);
    else if (entry.isFile() && lstatSync(join(directory, entry.name)).nlink === 1)
      chmodSync(join(directory, entry.name), 0o600);
  }
}

import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

/** Returns an empty folder. scripts/test-setup.mjs removes it after all tests. */
export function newDirectory(): string {
  return mkdtempSync(join(tmpdir(), "raft-stress-"));
}

/** Creates a directory with these files, given by their relative paths. Returns its path. */
export function project(files: Readonly<Record<string, string>>): string {
  const directory = newDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

// Most runs write no file, and the next run then reuses their directory. Creating and removing one
// with its links takes about 1 ms of CPU time, and more for each file of the package.
import { lstatSync, symlinkSync, utimesSync } from "node:fs";
import { dirname } from "node:path";
import { createLayout, type RunLayout, removeRunDirectory } from "../run/run-layout.ts";
import { virtualRunDirectory } from "./descriptors.ts";

/**
 * The initial mtime of every directory in a run, in seconds. Creating a file changes its parent's
 * mtime, which is how writes are detected.
 */
const initialMtime = Date.UTC(2026, 0, 1) / 1000;

const directoriesOf = (path: string, layout: RunLayout) => [
  path,
  ...layout.subdirectories.map((directory) => `${path}/${directory}`),
];

/** Creates the directory of a run for a test binary. */
export function makeRunDirectory(path: string, layout: RunLayout, binary: string): void {
  createLayout(path, layout);
  symlinkSync(binary, `${path}/go.test`);
  // For sources_linux.go. The time of the first link also tells files_linux.go what is older.
  symlinkSync(`${layout.source}/`, `${path}/real-sources`);
  symlinkSync(`${virtualRunDirectory}/${layout.top}/`, `${path}/own-sources`);
  for (const directory of directoriesOf(path, layout))
    utimesSync(directory, initialMtime, initialMtime);
}

/** Reports whether a run's directory exists, and is as `makeRunDirectory` left it. */
export function isUnchanged(path: string, layout: RunLayout): boolean {
  let mode: number | undefined;
  return directoriesOf(path, layout).every((directory) => {
    const stats = lstatSync(directory, { throwIfNoEntry: false });
    mode ??= stats?.mode;
    return stats?.mtimeMs === initialMtime * 1000 && stats.mode === mode;
  });
}

/** A pool of paths for the directories of runs. Each is next to the run's output file. */
export class RunDirectoryPool {
  readonly #idle = new Map<string, string[]>();

  /** Returns a path that either does not exist or is an unmodified run directory. */
  acquire(outputFile: string): string {
    return this.#idle.get(dirname(outputFile))?.pop() ?? `${outputFile}.files`;
  }

  release(path: string): void {
    this.#idle.set(dirname(path), [...(this.#idle.get(dirname(path)) ?? []), path]);
  }

  removeAll(): void {
    for (const path of [...this.#idle.values()].flat()) {
      try {
        removeRunDirectory(path);
      } catch (error) {
        // The runs of another package may still hold all descriptors. The directory is removed
        // later with that of the output files, and the command must get to report its results.
        if ((error as NodeJS.ErrnoException).code !== "EMFILE") throw error;
      }
    }
    this.#idle.clear();
  }
}

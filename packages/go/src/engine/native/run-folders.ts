// Most runs write no file. The next run then gets the same folder, because making and removing one
// with its links takes about 1 ms of processor time, and more for each file of the package.
import { lstatSync, symlinkSync, utimesSync } from "node:fs";
import { dirname } from "node:path";
import { type FolderLayout, makeFolder, removeFolder } from "../run/run-folder.ts";
import { ownFolder } from "./descriptors.ts";

/** The time of change of all folders of a new run, in seconds. Any new file changes one of them. */
const unchangedAt = Date.UTC(2026, 0, 1) / 1000;

const foldersOf = (path: string, layout: FolderLayout) => [
  path,
  ...layout.folders.map((folder) => `${path}/${folder}`),
];

/** Makes the folder of a run for a test binary. */
export function makeRunFolder(path: string, layout: FolderLayout, binary: string): void {
  makeFolder(path, layout);
  symlinkSync(binary, `${path}/go.test`);
  // For sources_linux.go.
  symlinkSync(`${layout.source}/`, `${path}/real-sources`);
  symlinkSync(`${ownFolder}/${layout.top}/`, `${path}/own-sources`);
  for (const folder of foldersOf(path, layout)) utimesSync(folder, unchangedAt, unchangedAt);
}

/** Reports whether a folder exists, and is as `makeRunFolder` has left it. */
export function isUnchanged(path: string, layout: FolderLayout): boolean {
  let mode: number | undefined;
  return foldersOf(path, layout).every((folder) => {
    const stats = lstatSync(folder, { throwIfNoEntry: false });
    mode ??= stats?.mode;
    return stats?.mtimeMs === unchangedAt * 1000 && stats.mode === mode;
  });
}

/** The paths for the folders of runs, each beside the files for their output. */
export class RunFolders {
  readonly #idle = new Map<string, string[]>();

  /** Returns a path at which there is an unchanged folder, or none. */
  take(outputFile: string): string {
    return this.#idle.get(dirname(outputFile))?.pop() ?? `${outputFile}.files`;
  }

  release(path: string): void {
    this.#idle.set(dirname(path), [...(this.#idle.get(dirname(path)) ?? []), path]);
  }

  removeAll(): void {
    for (const path of [...this.#idle.values()].flat()) removeFolder(path);
    this.#idle.clear();
  }
}

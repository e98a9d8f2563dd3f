// Resolves the paths by which the processes of a run name programs.
import { realpathSync, type Stats, statSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import type { RunLayout } from "../run/run-layout.ts";

/** The directory of a run, and that of the module which it mirrors. */
export interface RunPaths {
  readonly path: string;
  readonly layout: RunLayout;
  readonly root: string;
}

/** Returns the path in the user's module that corresponds to a path in a run, if any. */
export function pathInModule(given: string, { path, layout, root }: RunPaths): string | undefined {
  const real = realPath(given);
  const base = [join(path, layout.root), root]
    .map(realPath)
    .find((directory) => isBelow(directory, real));
  return base === undefined ? undefined : join(root, relative(base, real));
}

export function isBelow(directory: string, path: string): boolean {
  return path === directory || path.startsWith(join(directory, "/"));
}

export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** Resolves the symlinks in the longest existing prefix of a path. */
export function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return join(realPath(dirname(path)), basename(path));
  }
}

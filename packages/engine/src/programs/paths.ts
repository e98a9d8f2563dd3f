// Resolves the paths by which the processes of a run name programs.
import { join, relative } from "node:path";
import type { RunLayout } from "../files/layout.ts";
import { contains, realPath } from "../files/paths.ts";

/** The directory of a run, and that of the module of which it has a copy. */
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
    .find((directory) => contains(directory, real));
  return base === undefined ? undefined : join(root, relative(base, real));
}

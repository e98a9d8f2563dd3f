import { realpathSync } from "node:fs";
import { basename } from "node:path";
import type { FileNeeds } from "../build/target.ts";
import { namesBetween } from "./paths.ts";

/** Where the copy of the user's files is in a run's directory. */
export interface RunLayout {
  /** The real path of the user's directory that is copied. */
  readonly source: string;
  /**
   * The paths of `source`, the module and the working directory, relative to the run's directory.
   */
  readonly top: string;
  readonly root: string;
  readonly directory: string;
}

/** Beside `top`, this has the copies of what the user's links name elsewhere in the checkout. */
export const linkedDirectory = ".linked";

/** By default, the name of the copy is the same in every checkout, so that a seed's run is too. */
export function runLayoutOf(needs: FileNeeds, directory: string, name = "work"): RunLayout {
  // The labs locate their programs by looking for `src` in the path of the working directory.
  const top = basename(needs.top) === "src" ? "src" : name;
  const inCopy = (path: string) => [top, ...namesBetween(needs.top, path)].join("/");
  const source = realpathSync(needs.top);
  return { source, top, root: inCopy(needs.root), directory: inCopy(directory) };
}

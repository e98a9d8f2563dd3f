import { existsSync } from "node:fs";
import { dirname, sep } from "node:path";
import { isBelow, realPath } from "./paths.ts";

/** What a run is about to change: the `name` of an entry, or a file's `content` or attributes. */
export type FileUse = "name" | "content";

/** Where a simulated run has written, apart from its temporary directory. */
export class RunWrites {
  /** Whether its copy of the user's files must be examined before the next run. */
  mayHaveChangedCopy = false;
  /** The first file that the run has changed although other runs see it. */
  sharedFile: string | undefined;
  readonly #runDirectory: string;

  /** `runDirectory` must be a real path. */
  constructor(runDirectory: string) {
    this.#runDirectory = runDirectory;
  }

  /** Call this before the change. */
  add(use: FileUse, path: string): void {
    const real = realPath(path);
    const isPrivate = isBelow(this.#runDirectory, real);
    // A link that leads out of the copy can itself be removed.
    if (isPrivate || isBelow(this.#runDirectory, path)) this.mayHaveChangedCopy = true;
    if (!isPrivate && use === "content" && canCollide(real)) this.sharedFile ??= real;
  }
}

function canCollide(path: string): boolean {
  if (/^\/(?:dev|proc)\//.test(path)) return false;
  // os.CreateTemp and os.MkdirTemp choose a number that no other run is using.
  if (/\d{8,10}/.test(path.split(sep).slice(-2).join())) return false;
  return existsSync(dirname(path));
}

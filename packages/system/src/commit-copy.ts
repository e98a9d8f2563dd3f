// With --commit, the process works in a temporary copy of a commit. What it prints and stores must
// still be valid in the user's checkout, after the copy is gone.
import { join, relative } from "node:path";
import { isBelow } from "./paths.ts";

interface CommitCopy {
  readonly commit: string;
  /** An unambiguous abbreviation of `commit`. */
  readonly name: string;
  readonly root: string;
  readonly userRoot: string;
  /** Where the user started the command, and how. */
  readonly userDirectory: string;
  readonly program: string;
  /** Makes the absolute paths in a shell command lead into the copy. */
  redirect(command: string): string;
}

let entered: CommitCopy | undefined;

/** Returns undefined without --commit. */
export const commitCopy = () => entered;

/** Like the current directory, the copy belongs to the whole process. */
export function enterCopy(copy: CommitCopy, directory: string): void {
  process.chdir(directory);
  entered = copy;
}

export function leaveCopy(): void {
  if (entered !== undefined) process.chdir(entered.userDirectory);
  entered = undefined;
}

/** Returns the path that is tested in place of an absolute path in the user's checkout. */
export function testedPath(path: string): string {
  if (entered === undefined || !isBelow(path, entered.userRoot)) return path;
  return join(entered.root, relative(entered.userRoot, path));
}

export function withUserPaths(text: string): string {
  return entered === undefined ? text : text.split(entered.root).join(entered.userRoot);
}

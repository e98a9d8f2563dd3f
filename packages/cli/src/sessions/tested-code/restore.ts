// Rebuilds a project from a snapshot, in a temporary directory.
import {
  constants,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { entriesIn, isAccessible } from "@raft-stress/system/files";
import { withParents } from "@raft-stress/system/paths";
import { errorReasonWithPath, UserError } from "../../terminal/exit-codes.ts";
import { askGit } from "../../terminal/git.ts";
import { hasResults, type Snapshot } from "./snapshot.ts";

const maxBytes = 2 * 1024 ** 3;

/** A copy has the whole path of its original, so that relative paths between projects hold. */
export const pathInCopy = (copy: string, path: string) => join(copy, path.replace(/^(\w):/, "$1"));

/** On Windows, `cpSync` gives its filter paths such as `\\?\C:\a` and `\\?\UNC\host\a`. */
const withoutNamespace = (path: string) =>
  path.replace(/^\\\\\?\\UNC\\/, "\\\\").replace(/^\\\\\?\\/, "");

const isPackage = (path: string) => /[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^@\\/]+$/.test(path);

/**
 * Installed packages are linked if they are only read, and copied if `runsCommands`, because a
 * command may write to them. Throws UserError.
 */
export function restore(snapshot: Snapshot, copy: string, runsCommands: boolean): void {
  try {
    copyOtherFiles(snapshot, copy, runsCommands);
    writeKeptFiles(snapshot, copy);
    mkdirSync(pathInCopy(copy, snapshot.location.directory), { recursive: true });
    if (runsCommands) return;
    for (const parent of new Set(snapshot.location.directories.flatMap(withParents))) {
      const installed = join(parent, "node_modules");
      if (existsSync(installed) && !existsSync(pathInCopy(copy, installed)))
        symlinkSync(installed, pathInCopy(copy, installed), "junction");
    }
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw new UserError(`it cannot be copied: ${errorReasonWithPath(error)}`);
  }
}

function copyOtherFiles({ roots, listings, files }: Snapshot, copy: string, runsCommands: boolean) {
  const kept = new Set(files.map(({ path }) => path));
  let bytes = 0;
  const filter = (...paths: [string, string]) => {
    const [from, to] = paths.map(withoutNamespace) as [string, string];
    const name = basename(from);
    const isNew = listings.get(dirname(from))?.includes(name) === false;
    if (isNew || kept.has(from)) return false;
    if (name === ".git") {
      // Tools find the root of a project by it.
      askGit(dirname(to), "init", "--template=");
      return false;
    }
    const stats = lstatSync(from);
    if (stats.isSymbolicLink()) return true;
    if (!isAccessible(from, constants.R_OK)) return false;
    if (stats.isDirectory() && !runsCommands && isPackage(from)) {
      symlinkSync(from, to, "junction");
      return false;
    }
    bytes += stats.size;
    if (bytes > maxBytes) throw new UserError("its project has more than 2 GB");
    if (!stats.isDirectory()) return stats.isFile();
    return listings.has(from) || !hasResults(entriesIn(from));
  };
  const options = { recursive: true, preserveTimestamps: true, verbatimSymlinks: true, filter };
  for (const root of roots.filter(existsSync))
    cpSync(root, pathInCopy(copy, root), { ...options, mode: constants.COPYFILE_FICLONE });
}

/** The files keep the order of their times, and are newer than what was built from the new code. */
function writeKeptFiles({ files }: Snapshot, copy: string): void {
  const firstMs = Date.now() - files.length;
  for (const [i, { path, mode, content }] of files.entries()) {
    const target = pathInCopy(copy, path);
    // A directory may have been replaced by a link, which leads to the user's files.
    const link = withParents(dirname(target))
      .filter((each) => each.length > copy.length)
      .findLast((each) => lstatSync(each, { throwIfNoEntry: false })?.isSymbolicLink());
    if (link !== undefined) rmSync(link);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, content, { mode });
    utimesSync(target, new Date(firstMs + i), new Date(firstMs + i));
  }
}

// Copies a `node_modules` into a temporary work tree. Links would be cheaper, but compilers,
// test runners and package managers write there, and would change the user's installation.
import {
  constants,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  symlinkSync,
} from "node:fs";
import { join, relative, resolve } from "node:path";
import { errorReasonWithPath, exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isAccessible } from "@raft-stress/system/files";
import { isBelow } from "@raft-stress/system/paths";

/** Takes the absolute target of a link, and returns that of its copy. */
type Retarget = (target: string) => string;

/** `retarget` is asked about the links that lead out of `installed`. Throws UserError. */
export function copyPackages(installed: string, copy: string, retarget: Retarget): void {
  try {
    const original = realpathSync(installed);
    copyDirectory(original, copy, (target) =>
      isBelow(target, original) ? join(copy, relative(original, target)) : retarget(target),
    );
  } catch (error) {
    throw new UserError(
      `'${installed}' cannot be copied: ${errorReasonWithPath(error)}; set TMPDIR to a ` +
        "directory that can hold it",
      exitCodes.notLoaded,
    );
  }
}

function copyDirectory(original: string, copy: string, retarget: Retarget): void {
  mkdirSync(copy);
  for (const entry of readdirSync(original, { withFileTypes: true })) {
    const from = join(original, entry.name);
    const to = join(copy, entry.name);
    // On Windows, only administrators can create links other than junctions.
    if (entry.isSymbolicLink())
      symlinkSync(retarget(resolve(original, readlinkSync(from))), to, "junction");
    // A container may have left a cache that only root can read. No test can use it either.
    else if (!isAccessible(from, constants.R_OK)) continue;
    else if (entry.isDirectory()) copyDirectory(from, to, retarget);
    else if (entry.isFile()) copyFileSync(from, to, constants.COPYFILE_FICLONE);
  }
}

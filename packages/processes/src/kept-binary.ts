// Keeps a test binary beside the logs. One that the user built with `go test -c` has the same name
// and looks the same, so a hash in a second file tells which one is ours.

import { copyFileSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { shortHash } from "@raft-stress/runner/results";
import { replaceWithDraft, writeAtomically } from "@raft-stress/system/atomic-write";
import { internalFile, isOwnFile, isTaken } from "@raft-stress/system/own-files";
import { markUnwritten } from "@raft-stress/system/unwritten-files";

const hashFileOf = (copy: string) => internalFile(dirname(copy), `${basename(copy)}.hash`);
const hashOf = (file: string) => shortHash(readFileSync(file));
const isKeptCopy = (path: string) => readFileSync(hashFileOf(path), "utf8") === hashOf(path);

/** Copies a binary into a directory. Calls `notify` if it needs another name there. */
export function keepBinary(binary: string, directory: string, notify: (line: string) => void) {
  const wanted = join(directory, basename(binary));
  try {
    const copy = availablePath(wanted);
    replaceWithDraft(copy, (draft) => copyFileSync(binary, draft));
    writeAtomically(hashFileOf(copy), hashOf(binary));
    if (copy !== wanted)
      notify(
        `raft-stress: '${wanted}' already exists, so the test binary is kept as '${copy}': use ` +
          "that name in the commands of the logs",
      );
  } catch (error) {
    markUnwritten(wanted, error);
  }
}

/** Returns the first of `raft.test`, `raft-2.test` and so on that is free or ours. */
function availablePath(wanted: string): string {
  for (let copy = 1; ; copy++) {
    const path = copy === 1 ? wanted : wanted.replace(/(?:\.test)?(?:\.exe)?$/, `-${copy}$&`);
    if (!isTaken(path) || isOwnFile(path, isKeptCopy)) return path;
  }
}

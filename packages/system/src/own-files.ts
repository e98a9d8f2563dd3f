// Writes files into directories that may also hold the user's files. There are three kinds of name:
//
// - A name that begins with `.raft-stress-` is ours. What is there may be removed or replaced, but
//   is never written through.
// - Any other name that we chose, such as report.html, may be taken. Only a regular file whose
//   content shows that we wrote it is replaced: `replaceOwnFile`.
// - A name that the user gave is written wherever it leads: `replaceNamedFile`.
import { chmodSync, lstatSync, realpathSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { replaceWithDraft, writeAtomically } from "./atomic-write.ts";
import { attempt } from "./attempt.ts";

/** Reports whether we wrote a regular file. If it throws, the file counts as the user's. */
type Recognise = (path: string) => boolean;

/** Returns the path of an internal file, whose name no file of the user's has. */
export function internalFile(directory: string, purpose: string): string {
  return join(directory, `.raft-stress-${purpose}`);
}

/** `bigint` is needed on Node 20, where a `stat` of a pipe without it breaks module resolution. */
const ifPresent = { throwIfNoEntry: false, bigint: true } as const;

/** Unlike `existsSync`, this also sees a link that leads nowhere. */
export function isTaken(path: string): boolean {
  return lstatSync(path, ifPresent) !== undefined;
}

export function isLink(path: string): boolean {
  return lstatSync(path, ifPresent)?.isSymbolicLink() ?? false;
}

export function isOwnFile(path: string, recognise: Recognise): boolean {
  return attempt(() => lstatSync(path, { bigint: true }).isFile() && recognise(path)) ?? false;
}

/** Throws if renaming a file to this path would destroy something of the user's. */
export function checkReplaceable(path: string, recognise: Recognise): void {
  const found = lstatSync(path, ifPresent);
  // The system itself refuses to replace a directory.
  if (found === undefined || found.isDirectory()) return;
  if (isOwnFile(path, recognise)) return;
  throw new Error("a file or link that raft-stress did not write is in the way: move it away");
}

/** Writes a file whose name we chose. Throws if the user has something there. */
export function replaceOwnFile(path: string, content: string | Buffer, recognise: Recognise): void {
  checkReplaceable(path, recognise);
  writeAtomically(path, content);
}

/** Writes a file that the user named. A link stays a link, and a device stays a device. */
export function replaceNamedFile(name: string, text: string): void {
  const found = statSync(name, ifPresent);
  if (found?.isFile()) {
    const mode = Number(found.mode);
    replaceWithDraft(realpathSync(name), (draft) => {
      writeFileSync(draft, text, { mode });
      // The umask may have removed permissions. Some file systems refuse any change.
      if (statSync(draft).mode !== mode) chmodSync(draft, mode);
    });
  } else if (isTaken(name)) writeFileSync(name, text);
  else writeAtomically(name, text);
}

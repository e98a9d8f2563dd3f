// Remembers paths on this machine between commands, so that stored files need not contain them.
// They are in the user's cache, so any of them may be missing.

import { constants, mkdirSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { attempt } from "@raft-stress/system/attempt";
import { trimCache, userCache } from "@raft-stress/system/cache";
import { checkoutOf } from "@raft-stress/system/checkout";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { isAccessible, readOrEmpty } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { withParents } from "@raft-stress/system/paths";
import { nearestConfig } from "../settings/config-location.ts";
import { directoriesUpToRoot } from "./fingerprint/project.ts";

const maxBytes = 64 * 1024;

const fileOf = (key: string) => join(userCache("notes"), hexHash(key, 32));

/** Returns "" if there is no such entry, or if a later one could not have replaced it. */
function readEntry(key: string): string {
  return isAccessible(userCache("notes"), constants.W_OK) ? readOrEmpty(fileOf(key)) : "";
}

function writeEntry(key: string, text: string): void {
  if (readEntry(key) === text) return;
  attempt(() => {
    mkdirSync(userCache("notes"), { recursive: true, mode: 0o700 });
    writeAtomically(fileOf(key), text);
    trimCache(userCache("notes"), /^[\da-f]{32}$/, maxBytes);
  });
}

const nameOf = (directory: string) => `hash ${hexHash(directory, 12)}`;

/** Returns a name for a directory that says nothing about it to other people. */
export function hideDirectory(directory: string): string {
  writeEntry(nameOf(directory), directory);
  return nameOf(directory);
}

export const isHiddenDirectory = (name: string) => /^hash [\da-f]{12}$/.test(name);

/** The inverse of `hideDirectory`. Without an entry, it tries the parents of the `near` paths. */
export function revealDirectory(name: string, near: readonly string[]): string | undefined {
  const candidates = [readEntry(name), ...near.flatMap(withParents)];
  return candidates.find((each) => nameOf(each) === name);
}

function currentProject(): string {
  const cwd = commitCopy()?.userDirectory ?? process.cwd();
  const config = nearestConfig(cwd);
  return checkoutOf(cwd) ?? (config ? dirname(config) : directoriesUpToRoot(cwd).at(-1)!);
}

/** Records that a command has written its results, in place of any that the directory had. */
export function rememberResults(directory: string, hasFailed: boolean): void {
  attempt(() => {
    const [project, path] = [currentProject(), realpathSync(directory)];
    writeEntry(`failures in ${path}`, hasFailed ? project : "");
    if (hasFailed) writeEntry(`failures of ${project}`, path);
  });
}

/** Returns where this project's last failing command wrote, and whether that is still its own. */
export function lastFailingResults() {
  const project = currentProject();
  const directory = readEntry(`failures of ${project}`);
  if (directory === "") return undefined;
  return { directory, isReplaced: readEntry(`failures in ${directory}`) !== project };
}

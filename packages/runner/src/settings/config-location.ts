// Finds the configuration file, which also marks a project outside Git.

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { checkoutOf } from "@raft-stress/system/checkout";
import { statOf } from "@raft-stress/system/files";
import { withParents } from "@raft-stress/system/paths";

export const configName = "raft-stress.config.json";

const defaultNames = [configName, "raft-stress.config.mjs", "raft-stress.config.js"];

const stickyBit = 0o1000;

/** Reports whether all users keep files in a directory, as they do in /tmp. */
export function isSharedDirectory(directory: string): boolean {
  return ((statOf(directory)?.mode ?? 0) & stickyBit) !== 0;
}

/**
 * Returns a directory and its parents, up to the root of its repository. Outside a repository they
 * end below the first in which another user could have put a file, because a configuration may
 * contain commands.
 */
function configDirectories(directory: string): readonly string[] {
  const all = withParents(directory);
  const checkout = checkoutOf(directory);
  if (checkout !== undefined) return all.slice(0, all.indexOf(checkout) + 1);
  const owner = statOf(directory)?.uid;
  const isForeign = (each: string) => isSharedDirectory(each) || statOf(each)?.uid !== owner;
  const end = all.findIndex((each, i) => i > 0 && isForeign(each));
  return end === -1 ? all : all.slice(0, end);
}

export function nearestConfig(directory: string): string | undefined {
  return configDirectories(directory)
    .flatMap((each) => defaultNames.map((name) => resolve(each, name)))
    .find((path) => existsSync(path));
}

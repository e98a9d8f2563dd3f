// Asks Git about the user's files, without writing to the repository.

import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { repositoryVariables } from "@raft-stress/system/variables";

export const withoutRepository = Object.fromEntries(
  repositoryVariables.map((name) => [name, undefined]),
);

/** Returns the topmost paths below a directory that Git ignores; none if Git cannot tell. */
export function ignoredPaths(directory: string): readonly string[] {
  return listFiles(directory, ["--others", "--ignored", "--exclude-standard", "--directory"]) ?? [];
}

/** Returns undefined if Git cannot tell, for example because it is not installed. */
export function trackedFiles(repository: string): readonly string[] | undefined {
  return listFiles(repository, ["--cached"]);
}

function listFiles(cwd: string, flags: readonly string[]): readonly string[] | undefined {
  const args = ["-c", "core.fsmonitor=", "ls-files", "-z", ...flags];
  const env = { ...process.env, ...withoutRepository };
  const listed = spawnSync("git", args, { cwd, env, encoding: "utf8", maxBuffer: Infinity });
  if (listed.status !== 0) return undefined;
  const names = listed.stdout.split("\0").filter((name) => name !== "");
  return names.map((name) => resolve(cwd, name));
}

// What the tested code is: the files that Git tracks, the other files that runs are known to read,
// and the variables that these or a test runner mention. Nothing else voids an earlier run.

import { dirname, join, relative, resolve } from "node:path";
import { checkoutOf } from "@raft-stress/system/checkout";
import { isFile } from "@raft-stress/system/files";
import { askGit } from "@raft-stress/system/git";
import { withSlashes } from "@raft-stress/system/paths";
import { Project } from "../../results/fingerprint/project.ts";
import { contentOf, hasCodeName, hashesOf, trackedFiles } from "../../results/sources.ts";
import { filterHashes, type Hashes } from "../../results/tested-files.ts";
import type { Session } from "../../running/request.ts";
import type { Settings } from "../../settings/settings.ts";
import type { SubjectType } from "../../settings/subject-type.ts";

/** Returns the root of the Go module or the project, and its tracked files if it has any. */
export async function trackedProject(
  options: Partial<Settings>,
  type: SubjectType,
  directory: string,
) {
  const code = type.codeOf(options).path;
  const path = resolve(directory, code ?? ".");
  const root = type.rootOf?.(path) ?? new Project(isFile(path) ? dirname(path) : path).root;
  const isTracked = code !== undefined && checkoutOf(root) !== undefined;
  return { root, tracked: isTracked ? await trackedFiles(root) : undefined };
}

/** Without Git, only so many sources are read. The directory may not be a project at all. */
const maxSources = 5000;

/** Adds the code that Git does not know yet. The built-in Raft has no files. */
export async function listProject(
  options: Partial<Settings>,
  type: SubjectType,
  directory: string,
) {
  const { root, tracked } = await trackedProject(options, type, directory);
  if (type.codeOf(options).path === undefined) return { root, tracked, files: {} };
  const listed = tracked && askGit(root, "ls-files", "-z", "--others", "--exclude-standard");
  const others = listed?.split("\0").map((name) => join(root, name)) ?? new Project(root).files;
  const untracked = hashesOf(root, others.filter(hasCodeName).slice(0, maxSources));
  return { root, tracked, files: { ...untracked, ...tracked } };
}

/** The scripts of CI and copied libraries mention many variables that no test reads. */
const unrelated = /(?:^|\/)(?:\.(?:github|gitlab|circleci|buildkite)|(?:vendor|node_modules)\/)/;

/** Returns the files and directories that raft-stress writes, relative to `root`. */
export function outputsOf({ options, acceptance }: Session, root: string, ...more: string[]) {
  const { history, json, junit, summary, output, resume } = options;
  return [history, acceptance?.file, json, junit, summary, output, resume, ...more].flatMap(
    (path) => (path ? withSlashes(relative(root, resolve(path))) : []),
  );
}

/** Leaves out some files, and those in some directories. */
export function without(paths: readonly string[], hashes: Hashes): Hashes {
  return filterHashes(hashes, (name) => !paths.some((each) => `${name}/`.startsWith(`${each}/`)));
}

/** Yields the content of the files below `root` that `mayRead` variables. */
export function* projectTexts(root: string, files: Hashes, mayRead: (name: string) => boolean) {
  for (const name of Object.keys(files))
    if (!unrelated.test(name) && mayRead(name)) yield contentOf(join(root, name));
}

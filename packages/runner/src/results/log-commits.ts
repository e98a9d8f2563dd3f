// Finds the commit for the header of a log. Git is asked only when the first log is written, so a
// command that passes starts no process for it.

import { statSync } from "node:fs";
import { resolve } from "node:path";
import { checkoutOf } from "@raft-stress/system/checkout";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { askGit } from "@raft-stress/system/git";
import { isBelow } from "@raft-stress/system/paths";
import type { CodePaths } from "../settings/subject-type.ts";

export interface LoggedCommit {
  readonly hash: string;
  /** Whether the tested files may have differed from the commit's. */
  readonly isDirty: boolean;
  /** One of the tested files that Git did not track, relative to the root of the checkout. */
  readonly untrackedFile?: string | undefined;
}

let startMs = Date.now();
/** A suite of logs may test several repositories. */
const byPath = new Map<string, LoggedCommit | undefined>();

/** Call this before the tested code is loaded, which --watch does many times. */
export function resetCommits(nowMs = Date.now()): void {
  startMs = nowMs;
  byPath.clear();
}

/** The paths in `code` are relative to `directory`. Returns undefined without Git. */
export function commitForLog(code: CodePaths, directory: string): LoggedCommit | undefined {
  if (code.path === undefined) return undefined;
  const path = resolve(directory, code.path);
  // Only these count if they are untracked, because logs and other output usually are.
  const files = code.files.map((name) => resolve(directory, name));
  if (!byPath.has(path)) byPath.set(path, findCommit(checkoutOf(path), files));
  return byPath.get(path);
}

function findCommit(root: string | undefined, files: readonly string[]): LoggedCommit | undefined {
  if (root === undefined) return undefined;
  const copy = commitCopy();
  if (root === copy?.root) return { hash: copy.commit, isDirty: false };
  const answer = askGit(root, "rev-parse", "HEAD", "--git-path", "logs/HEAD");
  const [hash, reflog] = answer?.split("\n") ?? [];
  if (hash === undefined || reflog === undefined) return undefined;
  const movedMs = statSync(resolve(root, reflog), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (movedMs <= startMs) {
    const untrackedFile = firstUntracked(root, files);
    return { hash, isDirty: untrackedFile !== undefined || hasChanges(root), untrackedFile };
  }
  // The user has committed, stashed or switched during the runs, so the earlier state is unknown.
  const atStart = askGit(root, "rev-parse", `HEAD@{${Math.floor(startMs / 1000)}}`);
  return { hash: atStart ?? hash, isDirty: true };
}

/** Reports whether tracked files differ from HEAD. */
export function hasChanges(root: string): boolean {
  return askGit(root, "status", "--porcelain", "--untracked-files=no") !== "";
}

function firstUntracked(root: string, files: readonly string[]): string | undefined {
  const patterns = files.filter((file) => isBelow(file, root)).map((file) => `:(glob)${file}`);
  if (patterns.length === 0) return undefined;
  const listed = askGit(root, "ls-files", "--others", "-z", "--", ...patterns);
  return listed?.split("\0")[0] || undefined;
}

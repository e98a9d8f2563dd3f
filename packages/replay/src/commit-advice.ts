// Tells the user how to get at the code that wrote a log.
import { programCommand } from "@raft-stress/options";
import type { LogHeader } from "@raft-stress/runner/results";
import { hasChanges } from "@raft-stress/runner/results";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { UserError } from "@raft-stress/system/exit-codes";
import { askGit } from "@raft-stress/system/git";
import { shellWord } from "@raft-stress/system/shell";
import { shortCommit } from "@raft-stress/system/text";
import { testedCheckout } from "./paths.ts";

/**
 * Returns undefined if the log's commit would not help. `hasMismatch` says that a replay has shown
 * a difference. Without it, only Git can tell whether the code has changed.
 */
export function commitAdvice(header: LogHeader, log: string, hasMismatch: boolean) {
  if (header.commit === undefined) return undefined;
  const { hash, isDirty, untrackedFile } = header.commit;
  const copy = commitCopy();
  if (copy !== undefined) return hasMismatch && copy.commit === hash ? notInCommit : undefined;
  const changes = isDirty ? " with uncommitted changes" : "";
  const origin = `The log is from commit ${shortCommit(hash)}${changes}.`;
  // A copy of the commit would lack that file, and often the test with it.
  if (untrackedFile !== undefined)
    return hasMismatch
      ? `${origin} Git cannot restore them, because ${untrackedFile} was untracked.`
      : undefined;
  const root = testedCheckout(header, log);
  const head = root && askGit(root, "rev-parse", "HEAD");
  if (!root || !head) return `${origin} To use it, add --commit ${hash} in a clone that has it.`;
  const purpose = isDirty ? "try that commit without them" : "use that code";
  const name = askGit(root, "rev-parse", "--verify", "--short", `${hash}^{commit}`);
  if (name === undefined)
    return (
      `${origin} This clone lacks it. To ${purpose}:\n` +
      `  ${fetchCommand(root, hash)}\n  ${commandAt(hash)}`
    );
  // The uncommitted changes may still be the same.
  if (head === hash && isDirty && !hasMismatch) return undefined;
  if (head === hash && !hasChanges(root))
    return isDirty ? `${origin} Git cannot restore them.` : undefined;
  return `${origin} To ${purpose}, in a temporary copy:\n  ${commandAt(name)}`;
}

const notInCommit =
  "This is the log's commit, but a commit lacks uncommitted and ignored files, and it runs with " +
  "the packages and tools that are installed now.";

/** Adds the advice to an error that other code may have caused, such as a missing file or test. */
export function withAdvice(error: unknown, advice: string | undefined): unknown {
  if (!(error instanceof UserError) || advice === undefined) return error;
  return new UserError(`${error.message}\n${advice}`, error.exitCode);
}

function fetchCommand(root: string, hash: string): string {
  const remotes = askGit(root, "remote")?.split("\n") ?? [];
  const remote = remotes.includes("origin") ? "origin" : remotes[0] || "URL";
  const place = root === process.cwd() ? "" : ` -C ${shellWord(root)}`;
  return `git${place} fetch ${shellWord(remote)} ${hash}`;
}

/** Returns this command with --commit. */
function commandAt(commit: string): string {
  const given = process.argv.slice(2);
  const end = given.includes("--") ? given.indexOf("--") : given.length;
  const words = given.toSpliced(end, 0, "--commit", commit);
  return [programCommand(), ...words.map((word) => shellWord(word))].join(" ");
}

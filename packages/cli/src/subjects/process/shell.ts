// Chooses the shell for --shell and --before.

import { isExecutable } from "@raft-stress/system/files";
import { pathsOnPath } from "@raft-stress/system/paths";

const bash = pathsOnPath("bash").find(isExecutable);
/** bash has `pipefail`, and reports CPU time in milliseconds. With `-p`, it ignores BASH_ENV. */
export const bestShell: readonly [string, ...string[]] = bash ? [bash, "-p"] : ["/bin/sh"];

/** These only pass output on. Others, such as `head` or `grep -q`, may kill the writer. */
const copiesOutput = /(?<!\|)\|&?\s*(?:tee|cat|tail)\b(?![^;&|\n]*\|(?!\|))/;
/** One pipeline that begins with a test runner. In a condition, its failure may be expected. */
const pipesRunner =
  /^(?!.*(?:&&|\|\||[;\n]))(?:(?:go|cargo|npm|make) test|pytest|npx (?:vitest|jest))\b.*\|/s;

/**
 * Returns the program and arguments that run a command. If that pipes its output into a program
 * such as `tee`, or that of a test runner into any program, a failure before the pipe counts.
 * Debian's /bin/sh has no option for that.
 */
export function shellWords(command: string): readonly [string, ...string[]] {
  if (!copiesOutput.test(command) && !pipesRunner.test(command)) return ["/bin/sh", "-c", command];
  return [...bestShell, "-o", "pipefail", "-c", command];
}

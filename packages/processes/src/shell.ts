// Chooses the shell for --shell and --before.

import { existsSync } from "node:fs";
import { isExecutable } from "@raft-stress/system/files";
import { pathsOnPath } from "@raft-stress/system/paths";

const bash = pathsOnPath("bash").find(isExecutable);
/** bash has `pipefail`, and reports CPU time in milliseconds. With `-p`, it ignores BASH_ENV. */
export const bestShell: readonly [string, ...string[]] = bash ? [bash, "-p"] : ["/bin/sh"];

/** Matches a command up to the next operator that is outside of quotes and substitutions. */
const simpleCommand =
  /((?:'[^']*'|"(?:\\.|[^"\\])*"|`[^`]*`|\$\([^()]*\)|\\.|[<>]&|&>|[^;&|\n])*)([;&|\n]*)/gs;

/** Splits a command line at its operators. Joined again, the parts are the same line. */
export function simpleCommands(line: string) {
  return [...line.matchAll(simpleCommand)]
    .filter(([whole]) => whole !== "")
    .map(([, text = "", end = ""]) => ({ text, end, isPiped: /^\|(?!\|)/.test(end) }));
}

const readsToEnd = /^\s*(?:tee|cat|tail)\b/;
const stopsReading = /^\s*(?:head\b|grep\b.* -\w*[qml]|sed\b.*\dq)/;
const isCompound = /^\s*(?:[!{}#]|(?:if|then|else|while|until|do|done|fi|esac)\b)|[()]|<</;

/**
 * Returns the program and arguments that run a command. A failure before a pipe counts if the pipe
 * ends in a program such as `tee`, or if the whole command pipes the output of a test runner.
 * Debian's /bin/sh has no option for that.
 */
export function shellWords(
  line: string,
  isRunner = (_text: string) => false,
): readonly [string, ...string[]] {
  const all = simpleCommands(line);
  const readers = all.filter((_, i) => all[i - 1]?.isPiped);
  const pipesRunner = readers.length > 0 && readers.length === all.length - 1;
  const hasPipefail =
    readers.some(({ text, isPiped }) => !isPiped && readsToEnd.test(text)) ||
    (pipesRunner && isRunner(all[0]!.text) && !readers.some(({ text }) => stopsReading.test(text)));
  const isSupported = bash !== undefined || !existsSync("/bin/dash");
  if (!hasPipefail || !isSupported) return ["/bin/sh", "-c", line];
  // Status 141 is that of SIGPIPE, which ends `yes` in `yes | ./test | tee log`.
  const script = all.map(({ text, end, isPiped }, i) =>
    isPiped && !readsToEnd.test(all[i + 1]?.text ?? "") && !isCompound.test(text)
      ? `{ ${text.trim()} || [ $? = 141 ]; } ${end}`
      : text + end,
  );
  return [...bestShell, "-o", "pipefail", "-c", script.join("")];
}

// Finds the first failure in the output of programs in Rust, C, Python, JavaScript and Java.

import { causeOf } from "./cause.ts";
import type { NewFailure } from "./description.ts";
import { withFormer } from "./former-identities.ts";

/** Parses `thread 'main' panicked at src/main.rs:4:5:` and the message in the next line. */
export function rustPanic(output: string): NewFailure | undefined {
  const found = /^thread '.*' (?:\(\d+\) )?panicked at ([^\n]+?:\d+):\d+:\n(.*)$/m.exec(output);
  return found ? causeOf(`panic: ${found[2]}`, { location: found[1] }) : undefined;
}

/** Parses `SUMMARY: AddressSanitizer: SEGV /home/me/raft.cpp:11 in main`. */
export function sanitizerSummary(output: string): NewFailure | undefined {
  const found = /^SUMMARY: (\w+Sanitizer: \S+) (?:\S*\/)?(\S+?:\d+)\S* in (.+)$/m.exec(output);
  return found ? causeOf(found[1]!, { name: found[3], location: found[2] }) : undefined;
}

const pytestErrors = [
  /^E {3,}(?<message>\S.*)$(?:\n(?!_{3,}).*)*?\n(?:\S*\/)?(?<location>\S+\.py:\d+): \w+$/m,
  /^(?:\S*\/)?(?<location>\S+\.py:\d+): in .*\n(?: .*\n)*E {3,}(?<message>\S.*)$/m,
];

/**
 * Parses the first line that pytest marks with E. The position is below, in `test_raft.py:4:
 * AssertionError`, or with unittest and `--tb=short` above, in `test_raft.py:4: in test_a`.
 */
export function pytestError(output: string): NewFailure | undefined {
  const found = pytestErrors
    .map((pattern) => pattern.exec(output))
    .filter((match) => match !== null)
    .toSorted((a, b) => a.index - b.index)[0]?.groups;
  return found && causeOf(found.message!, { location: found.location });
}

/** Parses the last `File "x.py", line 3, in f`, and the exception below. */
export function pythonTraceback(output: string): NewFailure | undefined {
  const start = output.lastIndexOf("Traceback (most recent call last):");
  if (start === -1) return undefined;
  const trace = output.slice(start);
  const frame = [...trace.matchAll(/^ {2}File "(.+)", line (\d+), in (.+)$/gm)].at(-1);
  const message = /^(?=\S)(?!Traceback)[\w.]+(?::.*)?$/m.exec(trace)?.[0];
  if (message === undefined) return undefined;
  const location = frame && `${frame[1]!.split("/").at(-1)}:${frame[2]}`;
  return causeOf(message, { name: frame?.[3], location });
}

/** Parses `Error: message` and `    at f (file:1:2)` below, as JavaScript and Java print them. */
export function stackWithAt(output: string): NewFailure | undefined {
  const found = /^(?!\s)(.*\S)\n(?:\s*\n)?\s+at (.+)$/m.exec(output);
  if (!found) return undefined;
  const [lastLine, frame] = [found[1]!, found[2]!.trim()];
  const failure = failureAt(lastLine, frame);
  if (!/\bnode:/.test(frame)) return failure;
  // Many errors are thrown at the same place in Node, and may end in the same line, as with the
  // `Require stack:` of a missing module. Only the first line of the message tells them apart.
  const before = output.slice(0, found.index + lastLine.length).split("\n");
  const headline = before.slice(-maxMessageLines).findLast((line) => errorHeadline.test(line));
  if (headline === undefined || headline === lastLine) return failure;
  return withFormer(failureAt(headline, frame), "nodeError", failure);
}

const maxMessageLines = 50;
const errorHeadline = /^\w*Error(?: \[\w+\])?: /;

function failureAt(message: string, frame: string): NewFailure {
  const end = /\(?(?:file:\/\/)?(?:[^\s()]*\/)?([^/\s()]+?:\d+)(?::\d+)?\)?$/.exec(frame);
  if (end === null) return causeOf(message, { name: frame });
  const name = frame.slice(0, end.index);
  // Keep the language's own notation in the text: `f (a.js:1)`, but `A.f(A.java:1)`.
  const { cause, reason } = causeOf(message, { name: `${name}(${end[1]})` });
  return {
    ...causeOf(message, { name: name.trim() || undefined, location: end[1] }),
    cause,
    reason,
  };
}

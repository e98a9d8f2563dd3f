import { plainText } from "@raft-stress/harness/results";
import { causeOf, type FoundCause, lastErrorLine } from "./cause.ts";
import { ginkgoFailure, goPanic, goRace, labFatal } from "./failure.ts";
import { goTestFailure, type IsLog } from "./messages.ts";

/** Parsers for the output of common languages. The first cause found is used. */
const parsers: readonly ((output: string, isLog?: IsLog) => FoundCause | undefined)[] = [
  goRace,
  goPanic,
  rustPanic,
  sanitizerSummary,
  pytestError,
  pythonTraceback,
  labFatal,
  ginkgoFailure,
  goTestFailure,
  stackWithAt,
];

/**
 * Returns the cause in the output of a failed command; undefined if the output is empty. `isLog` is
 * that of `goTestFailure`.
 */
export function anyCause(printed: string, isLog?: IsLog): FoundCause | undefined {
  // Otherwise colours hide the marks of a failure, and a carriage return ends a line.
  const plain = plainText(printed);
  // Patterns that skip empty lines would take quadratic time for many of them. A single one
  // keeps its spaces, which show that it belongs to a message of Go's.
  const output = plain.replaceAll(/\n[^\S\n]*\n\s*\n/g, "\n\n");
  for (const parse of parsers) {
    const found = parse(output, isLog);
    if (found) return found;
  }
  const line = lastErrorLine(output);
  return line === undefined ? undefined : causeOf(line, undefined);
}

/** Parses `thread 'main' panicked at src/main.rs:4:5:` and the message in the next line. */
function rustPanic(output: string): FoundCause | undefined {
  const found = /^thread '.*' (?:\(\d+\) )?panicked at ([^\n]+?):(\d+):\d+:\n(.*)$/m.exec(output);
  return found ? causeOf(`panic: ${found[3]}`, `${found[1]}:${found[2]}`) : undefined;
}

/** Parses `SUMMARY: AddressSanitizer: SEGV /home/me/raft.cpp:11 in main`. */
function sanitizerSummary(output: string): FoundCause | undefined {
  const found = /^SUMMARY: (\w+Sanitizer: \S+) (?:\S*\/)?(\S+?:\d+)\S* in (.+)$/m.exec(output);
  return found ? causeOf(found[1]!, `${found[3]} (${found[2]})`) : undefined;
}

const pytestErrors = [
  /^E {3,}(?<message>\S.*)$(?:\n(?!_{3,}).*)*?\n(?:\S*\/)?(?<place>\S+\.py:\d+): \w+$/m,
  /^(?:\S*\/)?(?<place>\S+\.py:\d+): in .*\n(?: .*\n)*E {3,}(?<message>\S.*)$/m,
];

/**
 * Parses the first line that pytest marks with E. The position is below, in `test_raft.py:4:
 * AssertionError`, or with unittest and `--tb=short` above, in `test_raft.py:4: in test_a`.
 */
function pytestError(output: string): FoundCause | undefined {
  const found = pytestErrors
    .map((pattern) => pattern.exec(output))
    .filter((match) => match !== null)
    .toSorted((a, b) => a.index - b.index)[0]?.groups;
  return found && causeOf(found.message!, found.place);
}

/** Parses the last `File "x.py", line 3, in f`, and the exception below. */
function pythonTraceback(output: string): FoundCause | undefined {
  const at = output.lastIndexOf("Traceback (most recent call last):");
  if (at === -1) return undefined;
  const trace = output.slice(at);
  const frame = [...trace.matchAll(/^ {2}File "(.+)", line (\d+), in (.+)$/gm)].at(-1);
  const message = /^(?=\S)(?!Traceback)[\w.]+(?::.*)?$/m.exec(trace)?.[0];
  if (message === undefined) return undefined;
  return causeOf(message, frame && `${frame[3]} (${frame[1]!.split("/").at(-1)}:${frame[2]})`);
}

/** Parses `Error: message` and `    at f (file:1:2)` below, as JavaScript and Java print them. */
function stackWithAt(output: string): FoundCause | undefined {
  const found = /^(?!\s)(.*\S)\n(?:\s*\n)?\s+at (.+)$/m.exec(output);
  if (!found) return undefined;
  const frame = found[2]!
    .replace(/\(?(?:file:\/\/)?(?:[^\s()]*\/)?([^/\s()]+?:\d+)(?::\d+)?\)?$/, "($1)")
    .trim();
  return causeOf(found[1]!, frame);
}

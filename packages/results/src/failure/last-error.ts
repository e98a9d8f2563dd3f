// Guesses the message of a failure in output whose format is unknown.
import { causeOf, maxMessageLength, unspecificCause } from "./cause.ts";
import type { NewFailure } from "./description.ts";

/** `plainText` shows a carriage return as `\r`. Programs print one after a progress indicator. */
const failureWords =
  /(?<=\b|\\r)(?:error|failed|failure|fatal|panic|assert\w*|exception|(?:un)?expected|abort\w*)\b/i;
const failureMark = /(?<=\b|\\r)(?:FAIL|not ok)\b/;
/** Matches lines that report a failure without its cause. */
const uninformative =
  /^(?:FAIL(?:\t.*)?|(?:=== [A-Z]+|--- FAIL:|make:) .*|exit status \d+|\d+ passed, \d+ failed)$/;

const searchedCharacters = 4 * 1024 ** 2;
/** An earlier line with "error" is probably about an error that the program has handled. */
const recentLines = 1000;

function linesOf(output: string): readonly string[] {
  return output
    .slice(output.lastIndexOf("\n", output.length - searchedCharacters) + 1)
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");
}

/** Returns the index of the line most likely to be the error message, or -1. */
function indexOfError(lines: readonly string[]): number {
  const isCandidate = (line: string) => !uninformative.test(line);
  const rules: readonly ((line: string, i: number) => boolean)[] = [
    (line, i) => i >= lines.length - recentLines && failureWords.test(line),
    (line) => failureMark.test(line),
    () => true,
  ];
  for (const rule of rules) {
    const index = lines.findLastIndex((line, i) => isCandidate(line) && rule(line, i));
    if (index !== -1) return index;
  }
  return -1;
}

function messageIn(line: string): string {
  // `causeOf` removes the middle of a long line.
  const matchIndex = (failureWords.exec(line) ?? failureMark.exec(line))?.index ?? 0;
  if (line.length > maxMessageLength && matchIndex > maxMessageLength / 4)
    return `... ${line.slice(matchIndex)}`;
  return line.replace(/^\d{4}[/-]\d{2}[/-]\d{2}[ T]\d{2}:\d{2}:\d{2}(?:[.,]\d+)?Z? /, "");
}

/** Returns the last line with a word such as "error", else with FAIL, else the last line. */
export function lastErrorLine(output: string): string | undefined {
  const lines = linesOf(output);
  const line = lines[indexOfError(lines)];
  return line && messageIn(line);
}

/** Matches `2 tests failed`, `Failures: 2`, `# fail 2` and `FAILED (errors=2)`. */
const failedCount = /\b[1-9]\d* (?:tests? )?(?:fail|error)|\b(?:fail\w*|errors)[:= ]+[1-9]/i;
const aboutTests =
  /\b(?:tests?|specs?|examples?|passed)\b|^\d+ fail(?:ing)?$|^\W+fail \d+$|^FAILED \(/i;

/** Reports whether a line counts failed tests, as the summary of any test runner does. */
export function isRunnerSummary(line: string): boolean {
  return line.length < 200 && failedCount.test(line) && aboutTests.test(line);
}

/**
 * Returns the failure that `lastErrorLine` describes. Lines from a test runner's summary onwards
 * are the same for every failure, so they are left out of the id.
 */
export function lastError(output: string): NewFailure | undefined {
  const lines = linesOf(output);
  const index = indexOfError(lines);
  if (index === -1) return undefined;
  const followsSummary = lines.slice(0, index + 1).some(isRunnerSummary);
  return (followsSummary ? unspecificCause : causeOf)(messageIn(lines[index]!));
}

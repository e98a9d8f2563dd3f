// Explains why a failure is not accepted although its test has an entry.

import {
  type Difference,
  differences,
  linesIn,
  messageOf,
  type Occurrence,
  sourceLocationsIn,
} from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import type { CauseCount } from "../cause-count.ts";
import { occurrenceOf } from "../occurrence.ts";
import { appliesToTest, type NamedTest, whyUnacceptable } from "./matching.ts";

/** Returns a sentence about the closest entry of the test; undefined if none is close. */
export function describeNearMiss(
  entries: readonly AcceptedFailure[],
  test: NamedTest,
  count: CauseCount,
): string | undefined {
  const why = whyUnacceptable(test, count);
  if (why !== undefined) return `it cannot be accepted: ${why}`;
  const found = occurrenceOf(test, count);
  const compared = entries
    .filter((entry) => entry.knownBug === undefined && appliesToTest(entry, test))
    .map((entry) => ({ entry, parts: differences(entry, found) }));
  const isForWholeCommand = (entry: AcceptedFailure) =>
    entry.test === test.command && entry.cause && sourceLocationsIn(entry.cause).length === 0;
  const [closest] = compared
    .filter(({ parts }) => parts.length === 1)
    .filter(
      ({ entry, parts }) =>
        parts[0] !== "message" || isForWholeCommand(entry) || isSimilar(entry, found),
    )
    .toSorted((a, b) => changedWords(a.entry, found).size - changedWords(b.entry, found).size);
  if (closest === undefined) return undefined;
  const { entry, parts } = closest;
  if (isForWholeCommand(entry))
    return (
      `the entry '${entry.cause}' is for the whole command, but failures are accepted test by ` +
      "test: run accept on these results"
    );
  return `an accepted failure of ${test.name} ${describeDifference(parts[0]!, entry, found)}`;
}

/** Returns a sentence about the first entry that has this failure, but for another test. */
export function describeOtherTest(
  entries: readonly AcceptedFailure[],
  test: NamedTest,
  count: CauseCount,
): string | undefined {
  const found = occurrenceOf(test, count);
  const other = entries.find((entry) => differences(entry, found).length === 0);
  if (other === undefined) return undefined;
  const scopes = (["module", "package", "target"] as const)
    .filter((field) => other[field] !== undefined && other[field] !== test[field])
    .map((field) => ` in ${field} ${other[field]}`);
  return `it is accepted for ${other.test}${scopes.join("")}, but not for ${test.name}`;
}

/** Messages that differ in more words than this, summed over both, are probably unrelated. */
const maxChangedWords = 6;

/**
 * Reports whether a failure is similar enough to suggest widening the entry. Following that advice
 * must never accept a different bug.
 */
function isSimilar(entry: AcceptedFailure, found: Occurrence): boolean {
  // The cause of an invariant violation never varies between runs, so it must match exactly.
  if (found.id?.check?.startsWith("invariant/")) return false;
  // A pattern may only be suggested for messages that come from the same check.
  if (entry.id && found.id && entry.id.check !== found.id.check) return false;
  return changedWords(entry, found).size <= maxChangedWords;
}

function describeDifference(part: Difference, entry: AcceptedFailure, found: Occurrence): string {
  if (part === "exitStatus")
    return `has this message, but exit status ${entry.exitStatus}, not ${found.exitStatus}`;
  if (part === "line")
    return (
      `has this message, but at line ${linesIn(entry.pattern ?? entry.cause!)}; ` +
      "if the line has moved, accept it again"
    );
  if (part === "code") {
    if (found.code === undefined) return "has this message, but the source file was not found";
    const isEqual = entry.code === undefined || entry.code === found.code.text;
    const where = isEqual
      ? "another line with the same code, or in another function"
      : `\`${entry.code}\``;
    return `has this message, but at ${where}; if the code was only edited, accept it again`;
  }
  if (entry.pattern) return `has the pattern '${entry.pattern}', not '${messageOf(found.cause)}'`;
  const { before, now } = changedWords(entry, found);
  if (before === now) return 'has this "cause", but another "id": remove the "id" to compare texts';
  return `has '${before}' where this one has '${now}'; if that part varies, give it a "pattern"`;
}

/** Returns both messages without their common leading and trailing words. */
function changedWords({ pattern, cause }: AcceptedFailure, found: Occurrence) {
  const before = messageOf(pattern ?? cause!).split(" ");
  const now = messageOf(found.cause).split(" ");
  for (const end of [0, -1])
    while (before.length > 1 && now.length > 1 && before.at(end) === now.at(end)) {
      before.splice(end, 1);
      now.splice(end, 1);
    }
  return { before: before.join(" "), now: now.join(" "), size: before.length + now.length };
}

import {
  lastError,
  type NewFailure,
  pytestError,
  pythonTraceback,
  rustPanic,
  sanitizerSummary,
  stackWithAt,
} from "@raft-stress/harness/failure";
import { plainText } from "@raft-stress/harness/results";
import { ginkgoFailure, goPanic, goRace, labFatal } from "./failure.ts";
import { goTestFailure, type IsLog } from "./messages.ts";

/** Parsers for the output of common languages. The first cause found is used. */
const parsers: readonly ((output: string, isLog?: IsLog) => NewFailure | undefined)[] = [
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
export function anyCause(printed: string, isLog?: IsLog): NewFailure | undefined {
  // Otherwise colours hide the marks of a failure, and a carriage return ends a line.
  const plain = plainText(printed);
  // Patterns that skip empty lines would take quadratic time for many of them. A single one
  // keeps its spaces, which show that it belongs to a message of Go's.
  const output = plain.replaceAll(/\n[^\S\n]*\n\s*\n/g, "\n\n");
  for (const parse of parsers) {
    const found = parse(output, isLog);
    if (found) return found;
  }
  return lastError(output);
}

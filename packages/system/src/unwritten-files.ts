// Keeps track of results that could not be written, so that the command goes on, but fails.

import { writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { makeDirectory } from "./directory.ts";
import { errorReason, exitCodes } from "./exit-codes.ts";
import { withoutHugeInput } from "./huge-input.ts";

/** The files that could not be written, keyed by the system's error message. */
const unwritten = new Map<string, Set<string>>();

/**
 * The maximum number of unwritten files that are listed. The last ones are listed, because those
 * are the reports.
 */
const maxNamed = 10;

export const deletedMeanwhile = "deleted while the command ran";

/**
 * Records a missing or incomplete file. The command then fails, and names the file when it exits.
 */
export function markUnwritten(file: string, error: unknown): void {
  const why = errorReason(error);
  unwritten.set(why, (unwritten.get(why) ?? new Set()).add(file));
}

/** Writes a result to a file that the user named. If that fails, the command goes on. */
export function writeResultFile(file: string, text: string): void {
  try {
    makeDirectory(dirname(file));
    writeFileSync(file, text);
  } catch (error) {
    markUnwritten(file, error);
  }
}

/** Returns a sentence for each reason why files could not be written so far. */
export function unwrittenSentences(): readonly string[] {
  return [...unwritten].map(([why, files]) => {
    const named = [...files].slice(-maxNamed).join(", ");
    const others = files.size > maxNamed ? ` and ${files.size - maxNamed} others` : "";
    return withoutHugeInput(`${why}; missing or incomplete: ${named}${others}`);
  });
}

/** Returns the status with which `exit` would end the process now. */
export function finalStatus(status: number): number {
  return status === exitCodes.passed && unwritten.size > 0 ? exitCodes.incomplete : status;
}

// The accepted-failures file, in which a team lists its known failures.

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import {
  type AcceptedFailure,
  FormatError,
  readAcceptedFailures,
} from "@raft-stress/results/stored";
import { UserError } from "@raft-stress/system/exit-codes";
import { parseJson, readText } from "@raft-stress/system/text-file";
import { directoriesUpToRoot } from "../fingerprint/project.ts";

export const defaultAcceptedFile = "raft-stress.accepted.json";

/** Says which failures an entry is for. */
export function failureTextOf({ knownBug, pattern, cause }: AcceptedFailure): string | undefined {
  return knownBug === undefined ? (pattern ?? cause) : `the known bug ${knownBug}`;
}

export function labelOf(entry: AcceptedFailure): string {
  return `${entry.test}: ${failureTextOf(entry)}`;
}

export function rateOf({ maxRate = "100%" }: AcceptedFailure): number {
  return Number.parseFloat(maxRate) / 100;
}

/**
 * Returns the nearest file with the default name in these directories or their parents, up to the
 * project root.
 */
export function findAcceptedFile(directories: readonly string[]): string | undefined {
  const files = directories
    .flatMap(directoriesUpToRoot)
    .map((directory) => join(directory, defaultAcceptedFile));
  const found = files.find((file) => existsSync(file));
  return found && relative(".", found);
}

/** Throws UserError. */
export function readAccepted(file: string): readonly AcceptedFailure[] {
  const invalid = (detail: string) => new UserError(`--accepted: '${file}' ${detail}`);
  if (!existsSync(file)) throw invalid("does not exist: create it with `raft-stress accept DIR`");
  const text = readText(file);
  try {
    return readAcceptedFailures(parseJson(text));
  } catch (error) {
    const { message } = error as Error;
    throw invalid(error instanceof FormatError ? message : `is not JSON: ${message}`);
  }
}

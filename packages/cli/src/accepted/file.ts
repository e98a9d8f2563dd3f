// The file in which a team lists the failures that it knows.

import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { idFields } from "@raft-stress/harness/failure";
import type { Fingerprint } from "../fingerprint/fingerprint.ts";
import { foldersUpToRoot } from "../fingerprint/project.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { parseJson, readText } from "../terminal/text-file.ts";

export const usualAcceptedFile = "raft-stress.accepted.json";
export const version = 1;

export interface AcceptedFailure extends Fingerprint {
  /** See `TestInfo`. Absent for any module, package or target. */
  readonly module?: string | undefined;
  readonly package?: string | undefined;
  readonly target?: string | undefined;
  readonly test: string;
  /** Those in which it occurs. Absent for any subtest. */
  readonly subtests?: readonly string[] | undefined;
  /** The failing line, for the reader. */
  readonly code?: string | undefined;
  /** Such as `20%`. A significantly higher rate is another fault. Absent for any rate. */
  readonly maxRate?: string | undefined;
  readonly reason: string;
}

export const fields = [
  "module",
  "package",
  "target",
  "test",
  "subtests",
  "cause",
  "id",
  "pattern",
  "exitStatus",
  "code",
  "anchor",
  "maxRate",
  "reason",
] as const;

export function labelOf({ test, pattern, cause }: AcceptedFailure): string {
  return `${test}: ${pattern ?? cause}`;
}

export function rateOf({ maxRate = "100%" }: AcceptedFailure): number {
  return Number.parseFloat(maxRate) / 100;
}

/** Returns the nearest file with the usual name in these folders, or above them in the project. */
export function findAcceptedFile(folders: readonly string[]): string | undefined {
  const files = folders.flatMap(foldersUpToRoot).map((folder) => join(folder, usualAcceptedFile));
  const found = files.find((file) => existsSync(file));
  return found && relative(".", found);
}

/** Throws UserError. */
export function readAccepted(file: string): readonly AcceptedFailure[] {
  const wrong = (what: string) => new UserError(`--accepted: '${file}' ${what}`);
  if (!existsSync(file)) throw wrong("does not exist: create it with `raft-stress accept DIR`");
  const text = readText(file);
  let stored: { readonly version?: unknown; readonly failures?: unknown } | undefined;
  try {
    stored = parseJson(text) as typeof stored;
  } catch (error) {
    throw wrong(`is not JSON: ${(error as Error).message}`);
  }
  if (stored?.version !== version || !Array.isArray(stored.failures))
    throw wrong(`must have the form {"version": ${version}, "failures": [...]}`);
  for (const [i, entry] of stored.failures.entries()) {
    const fault = faultOf(entry ?? {});
    if (fault !== undefined) throw wrong(`has an error in entry ${i + 1}: ${fault}`);
  }
  return stored.failures;
}

const anId = `an object with texts for some of ${idFields.join(", ")}`;
const kinds: Readonly<Record<string, string>> = {
  subtests: "a list",
  exitStatus: "a number",
  id: anId,
};

function faultOf(entry: Readonly<Record<string, unknown>>): string | undefined {
  const lacked = ["test", "pattern" in entry ? "pattern" : "cause", "reason"].find(
    (name) => !entry[name],
  );
  if (lacked !== undefined) return `it needs a "${lacked}"`;
  for (const [name, value] of Object.entries(entry)) {
    if (!fields.some((field) => field === name))
      return `"${name}" is not a valid field; expected one of ${fields.join(", ")}`;
    const expected = kinds[name] ?? "a text";
    if (kindOf(value) !== expected)
      return `"${name}" must be ${expected}, got ${JSON.stringify(value)}`;
  }
  const { maxRate = "1%" } = entry as Partial<AcceptedFailure>;
  const isRate = /^\d+(?:\.\d+)?%$/.test(maxRate) && Number.parseFloat(maxRate) <= 100;
  return isRate ? undefined : `"maxRate" must be a percentage such as 20%, got '${maxRate}'`;
}

function kindOf(value: unknown): string | undefined {
  if (typeof value === "string") return "a text";
  if (Number.isInteger(value)) return "a number";
  if (typeof value !== "object" || value === null) return undefined;
  if (Object.values(value).some((each) => typeof each !== "string")) return undefined;
  if (Array.isArray(value)) return "a list";
  const isId = Object.keys(value).every((name) => idFields.some((field) => field === name));
  return isId ? anId : undefined;
}

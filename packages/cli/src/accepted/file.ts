// The file in which a team lists the failures that it knows.
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { orRemove } from "../results/log-store.ts";
import { UserError, whyNotWritten } from "../terminal/exit-codes.ts";
import { parseJson, readText } from "../terminal/text-file.ts";

export const usualAcceptedFile = "raft-stress.accepted.json";
const version = 1;

export interface AcceptedFailure {
  /** Of a Go test: the folder of its package within the module. */
  readonly package?: string | undefined;
  readonly test: string;
  /** Those in which it occurs. Absent for any subtest. */
  readonly subtests?: readonly string[] | undefined;
  /** Without the numbers of lines. */
  readonly cause: string;
  /** The code at the place of the cause, for the reader, and its hash. Absent for any place. */
  readonly code?: string | undefined;
  readonly anchor?: string | undefined;
  /** Such as `20%`. A significantly higher rate is another fault. Absent for any rate. */
  readonly maxRate?: string | undefined;
  readonly reason: string;
}

const fields = [
  "package",
  "test",
  "subtests",
  "cause",
  "code",
  "anchor",
  "maxRate",
  "reason",
] as const;

export function rateOf({ maxRate = "100%" }: AcceptedFailure): number {
  return Number.parseFloat(maxRate) / 100;
}

/** Throws UserError. */
export function readAccepted(file: string): readonly AcceptedFailure[] {
  const wrong = (what: string) => new UserError(`--accepted: '${file}' ${what}`);
  if (!existsSync(file)) throw wrong("does not exist: `raft-stress accept DIR` writes it");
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
    if (fault !== undefined) throw wrong(`has a mistake in failure ${i + 1}: ${fault}`);
  }
  return stored.failures;
}

function faultOf(entry: Readonly<Record<string, unknown>>): string | undefined {
  const lacked = ["test", "cause", "reason"].find((name) => !entry[name]);
  if (lacked !== undefined) return `it needs a "${lacked}"`;
  for (const [name, value] of Object.entries(entry)) {
    if (!fields.some((field) => field === name)) return `"${name}" is none of ${fields.join(", ")}`;
    const isList = name === "subtests";
    const texts = isList === Array.isArray(value) ? [value].flat() : [undefined];
    if (texts.some((text) => typeof text !== "string"))
      return `"${name}" must be ${isList ? "a list" : "a text"}, got ${JSON.stringify(value)}`;
  }
  const { maxRate = "1%" } = entry as Partial<AcceptedFailure>;
  const isRate = /^\d+(?:\.\d+)?%$/.test(maxRate) && Number.parseFloat(maxRate) <= 100;
  return isRate ? undefined : `"maxRate" must be a percentage such as 20%, got '${maxRate}'`;
}

/** Sorts the entries, so that changes on two branches seldom conflict. Throws UserError. */
export function writeAccepted(file: string, entries: readonly AcceptedFailure[]): void {
  const order = (entry: AcceptedFailure) => JSON.stringify(entry, [...fields]);
  const failures = entries.toSorted((a, b) => order(a).localeCompare(order(b), "en"));
  const text = JSON.stringify({ version, failures }, ["version", "failures", ...fields], 2);
  try {
    orRemove(`${file}.new`, () => writeFileSync(`${file}.new`, `${text}\n`));
    renameSync(`${file}.new`, file);
  } catch (error) {
    throw new UserError(`accept: '${file}' cannot be written: ${whyNotWritten(error)}`);
  }
}

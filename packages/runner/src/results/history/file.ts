import { appendFileSync, existsSync, truncateSync } from "node:fs";
import { dirname } from "node:path";
import {
  formatHistoryEntry,
  type HistoryEntry,
  historyVersion,
  readHistoryEntry,
} from "@raft-stress/results/stored";
import { attempt } from "@raft-stress/system/attempt";
import { makeDirectory } from "@raft-stress/system/directory";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { readPart, tailOf } from "@raft-stress/system/file-parts";
import { isDirectory, statOf } from "@raft-stress/system/files";
import { withoutRepository } from "@raft-stress/system/git";
import { replaceNamedFile } from "@raft-stress/system/own-files";
import { decode, isUtf16, parseJson, readText } from "@raft-stress/system/text-file";
import { execa } from "execa";
import type { Settings } from "../../settings/settings.ts";
import type { SubjectType } from "../../settings/subject-type.ts";
import { fullName } from "../cases.ts";
import { occurrenceOf } from "../occurrence.ts";
import { reportedCauses, rowsOf, type Tally, unacceptedRuns } from "../tally.ts";

export type NightlyRun = Pick<HistoryEntry, "at" | "subject" | "race" | "commit" | "code" | "seed">;

/** The race detector makes another series of runs, although it is no part of their name. */
export const raceOf = ({ race = false }: Partial<Settings>, type: SubjectType) =>
  type.race === "detector" ? race : undefined;

/** Reports whether an entry has the subject and the mode of a nightly run. */
export function isComparable(entry: HistoryEntry, run: Pick<NightlyRun, "subject" | "race">) {
  return entry.subject === run.subject && (entry.race ?? run.race) === (run.race ?? entry.race);
}

/** Returns a line for each test that has runs. */
export function historyEntries(
  nightlyRun: NightlyRun,
  { tests }: Pick<Tally, "tests">,
): readonly HistoryEntry[] {
  return rowsOf({ tests })
    .filter(({ total }) => total > 0)
    .map((tally) => {
      const failed = unacceptedRuns(tally);
      const all = [...tally.causes.values()];
      const unaccepted = reportedCauses(tally);
      const found = unaccepted.map((each) => occurrenceOf(tally.test, each));
      const acceptedCauses = all
        .filter(({ acceptedFor }) => acceptedFor !== undefined)
        .map((each) => occurrenceOf(tally.test, each));
      const { command } = tally.test;
      return {
        v: historyVersion,
        ...nightlyRun,
        test: fullName(tally.test),
        ...(command !== undefined && { command }),
        failed,
        ...(failed < tally.failed && { accepted: tally.failed - failed }),
        total: tally.total,
        causes: found.map(({ cause }) => cause),
        ...(found.length > 0 && { details: found.map(({ cause, ...rest }) => rest) }),
        ...(found.length > 1 && { counts: unaccepted.map(({ count }) => count) }),
        ...(acceptedCauses.length > 0 && { acceptedCauses }),
      };
    });
}

/**
 * Reads a history file, oldest first; none if there is no file. Of several entries with the same
 * code and seed, only the last counts, because they contain the same runs. Throws UserError.
 *
 * Most tests never fail, so all entries are read only for those that have failed in the file or in
 * `current`. The others get two each, and each nightly run at least one.
 */
export function readHistory(
  file: string,
  current: readonly HistoryEntry[] = [],
): readonly HistoryEntry[] {
  const failing = new Set(current.filter(hasFailures).map(({ test }) => test));
  for (const { text } of linesOf(file)) {
    const stored = isPlainPass.test(text) ? {} : fieldsOf(text);
    if (hasFailures(stored)) failing.add(stored.test!);
  }
  const [series, nights] = [new Map<string, Set<string>>(), new Set<string>()];
  const entries: HistoryEntry[] = [];
  for (const line of linesOf(file)) {
    const { subject, race, test, at } = fieldsOf(line.text);
    const [key, night] = [`${race} ${subject}\n${test}`, `${race} ${subject}\n${at}`];
    const keys = series.get(key) ?? series.set(key, new Set()).get(key)!;
    if (test !== undefined && !failing.has(test) && keys.size > 1 && nights.has(night)) continue;
    const entry = entryAt(file, line);
    if (entry === undefined) continue;
    entries.push(entry);
    nights.add(night);
    if (keys.size < 2) keys.add(runsKey(entry));
  }
  return withoutRepeats(entries);
}

const isPlainPass = /"failed":0,"total":\d+,"causes":\[\]\}$/;

const fieldsOf = (line: string) => (attempt(() => parseJson(line)) ?? {}) as Partial<HistoryEntry>;

const hasFailures = ({ failed, accepted, causes }: Partial<HistoryEntry>) =>
  Boolean(failed || accepted || causes?.length);

interface Line {
  readonly text: string;
  readonly number: number;
  readonly isLast: boolean;
}

const partBytes = 16 * 1024 ** 2;

/** Reads a large file in parts, because after years it is longer than any string may be. */
function* linesOf(file: string): Generator<Line> {
  const size = statOf(file)?.size;
  if (size === undefined) return;
  const isWhole = size <= partBytes || isUtf16(readPart(file, 3));
  for (let [position, number, isLastPart] = [0, 0, false]; !isLastPart; ) {
    const bytes = isWhole ? Buffer.alloc(0) : readPart(file, partBytes, position);
    isLastPart = bytes.length < partBytes;
    const end = (isLastPart ? 0 : bytes.lastIndexOf("\n") + 1) || bytes.length;
    const texts = (isWhole ? readText(file) : decode(bytes.subarray(0, end))).split("\n");
    if (!isLastPart && texts.length > 1) texts.pop();
    position += end;
    for (const [i, text] of texts.entries())
      yield { text, number: ++number, isLast: isLastPart && i === texts.length - 1 };
  }
}

/** Returns undefined for a line without an entry. Throws UserError. */
function entryAt(file: string, { text, number, isLast }: Line): HistoryEntry | undefined {
  const entry = parse(text);
  if (entry !== "invalid") return entry;
  if (isLast && isIncomplete(text)) return undefined;
  throw new UserError(
    `--history: line ${number} of '${file}' is not a test result: remove the line, or ` +
      "give another file",
  );
}

function withoutRepeats(entries: readonly HistoryEntry[]): readonly HistoryEntry[] {
  const byRuns = new Map<string, HistoryEntry>();
  for (const entry of entries) {
    const key = runsKey(entry);
    const first = byRuns.get(key);
    // An old night that is merged again must not become the newest one.
    byRuns.set(key, first === undefined ? entry : { ...entry, at: first.at });
  }
  return [...byRuns.values()];
}

/**
 * Returns a key that is equal for entries that describe the same runs of a test. Uncommitted code
 * may change between nightly runs, so without a code hash the key also includes the time.
 */
export function runsKey({
  subject,
  race = false,
  test,
  commit,
  code,
  seed,
  at,
}: HistoryEntry): string {
  const isCommitted = commit !== undefined && !commit.endsWith("-dirty");
  return JSON.stringify([subject, race, test, commit, code ?? (isCommitted ? "" : at), seed]);
}

/** Returns undefined for a line without data, such as a comment. */
function parse(line: string): HistoryEntry | "invalid" | undefined {
  try {
    const stored = parseJson(line);
    return stored === undefined ? undefined : (readHistoryEntry(stored) ?? "invalid");
  } catch {
    return "invalid";
  }
}

/** Reports whether a line is an entry that was truncated because the disk was full. */
function isIncomplete(line: string): boolean {
  const start = `{"v":${historyVersion},"at":"`;
  return start.startsWith(line.slice(0, start.length)) && parse(line) === "invalid";
}

/**
 * Throws UserError if the file cannot be read or written. Called before the runs, so that their
 * results are not lost.
 */
export function checkHistory(file: string): void {
  readHistory(file);
  try {
    appendHistory(file, []);
  } catch (error) {
    throw new UserError(`--history: '${file}' cannot be written: ${errorReason(error)}`);
  }
}

/**
 * Terminates the last line with a line break, or removes it if it is incomplete. Converts a UTF-16
 * file to UTF-8, so that lines can be appended.
 */
function endLastLine(file: string): void {
  if (!existsSync(file)) return;
  if (isUtf16(readPart(file, 3))) replaceNamedFile(file, readText(file));
  const { bytes, start } = tailOf(file, partBytes);
  const lineStart = bytes.lastIndexOf("\n") + 1;
  if (lineStart === bytes.length) return;
  if (isIncomplete(decode(bytes.subarray(lineStart)))) truncateSync(file, start + lineStart);
  else appendFileSync(file, "\n");
}

/** Adds a line for each test. */
export function appendHistory(file: string, entries: readonly HistoryEntry[]): void {
  makeDirectory(dirname(file));
  endLastLine(file);
  appendFileSync(file, entries.map((entry) => `${formatHistoryEntry(entry)}\n`).join(""));
}

/**
 * Returns the commit of the code at a path, with `-dirty` if tracked files have changes. Returns
 * undefined outside a Git repository.
 */
export async function testedCommit(
  path: string,
  warn: (line: string) => void,
): Promise<string | undefined> {
  const cwd = isDirectory(path) ? path : dirname(path);
  const env = { ...(await withoutRepository()), GIT_OPTIONAL_LOCKS: "0" };
  const git = (...args: string[]) => execa("git", args, { cwd, env, reject: false });
  const { stdout, stderr, exitCode } = await git("rev-parse", "--verify", "HEAD");
  const advice = /git config .*safe\.directory.*/.exec(stderr ?? "")?.[0];
  if (advice !== undefined)
    warn(
      `the commit is not recorded, because another user owns the checkout. To trust it: ${advice}`,
    );
  if (exitCode !== 0) return undefined;
  // `git describe --dirty` would rewrite the index, whatever GIT_OPTIONAL_LOCKS says.
  const changes = await git("status", "--porcelain", "--untracked-files=no");
  return changes.stdout === "" ? stdout : `${stdout}-dirty`;
}

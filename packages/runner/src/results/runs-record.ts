// Reads and writes runs.json, and converts between its records and the tally.

import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { coverageKeys, invariantKeys } from "@raft-stress/results";
import { liveFailure, storedFailure } from "@raft-stress/results/convert";
import type { CommandFact } from "@raft-stress/results/facts";
import {
  formatMergedRuns,
  formatRuns,
  type RunsToStore,
  readMergedRuns,
  readRuns,
  type ShardedCommand,
  type StoredRuns,
  type StoredTest,
  type TestToStore,
} from "@raft-stress/results/stored";
import { attempt } from "@raft-stress/system/attempt";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { checkReplaceable, internalFile, replaceOwnFile } from "@raft-stress/system/own-files";
import { otherHolderOf } from "@raft-stress/system/process-lock";
import { parseJson, readText } from "@raft-stress/system/text-file";
import { markUnwritten } from "@raft-stress/system/unwritten-files";
import type { RunsBefore } from "../jobs/order.ts";
import type { TestInfo } from "../jobs/select.ts";
import type { Settings } from "../settings/settings.ts";
import { formatShard, type Shard } from "../settings/shard.ts";
import { caseInfo } from "./cases.ts";
import type { CauseCount } from "./cause-count.ts";
import { relocated } from "./relocate.ts";
import { Moments } from "./statistics.ts";
import {
  countsByName,
  emptyTestTally,
  momentsOf,
  type Tally,
  type TestTally,
  tallyOf,
} from "./tally.ts";
import type { TestedCode } from "./tested-files.ts";

/** The file in an output directory that counts all runs. Passing runs have no logs. */
export const recordFileName = "runs.json";

/** The file in the directory of `merge`. It has a copy of each shard's runs.json. */
export const mergedFileName = "merged-runs.json";

/** The runs of earlier commands in an output directory. */
export interface EarlierRuns extends TestedCode {
  /** Undefined if there are no earlier runs. */
  readonly seed: string | undefined;
  /** The hash of the code in the latest runs, and their settings; undefined if unknown. */
  readonly codeHash: string | undefined;
  readonly options?: Partial<Settings> | undefined;
  readonly tally: Tally;
  /** The finished iterations of each test. */
  readonly before: readonly RunsBefore[];
  /** Records of tests that this command does not run. They are kept in the file. */
  readonly others: readonly StoredTest[];
  readonly factsOfOthers: readonly CommandFact[];
}

export const replayTest = "__test__";
export const replaySeed = "__seed__";

/** The runs of one shard. */
export interface ShardRecord extends EarlierRuns {
  readonly seed: string;
  readonly plan: ShardedCommand;
}

/** Reads the runs of a command with --shard. Returns undefined if there are none. */
export function readShard(directory: string, program: string): ShardRecord | undefined {
  const stored = readRecord(directory);
  if (stored?.plan === undefined) return undefined;
  const record = relocated({ ...stored, plan: stored.plan }, directory, program);
  const { plan, seed } = record;
  return { ...restoreRuns(record, plan.tests), plan, seed };
}

/**
 * Reads the tests that have runs from an output directory; undefined if it has no runs.json. Throws
 * UserError.
 */
export function readTests(directory: string): readonly StoredTest[] | undefined {
  return readRecord(directory)?.tests.filter(({ total }) => total > 0);
}

/**
 * Reads the results in an output directory: those of its own runs, or else those of each shard that
 * was merged into it. Throws UserError.
 */
export function readResults(directory: string) {
  const record = readRecord(directory);
  return (record ? [record] : readMergedRecords(directory)).map(resultsOf);
}

function resultsOf(record: StoredRuns) {
  const unknown = { suite: "", alias: "", part: "", aliasPart: "", title: "", servers: 0 };
  const tests = record.tests.map((test) => {
    const { name, prefix, module } = test;
    return restoreTest({ ...unknown, name, prefix, module, package: test.package }, test);
  });
  const { subject, seed, plan, replayOf, accepted } = record;
  const options: Partial<Settings> | undefined = record.options;
  const facts = record.facts ?? [];
  const command = { options, replayOf, accepted, testedAs: plan?.testedAs, cwd: plan?.cwd };
  return { subject, seed, shard: plan?.shard, tests, facts, ...command };
}

/**
 * Reads the runs of earlier commands from a directory. Returns none if there is no directory or no
 * runs.json. `iterations` is the number of runs of each test over all shards. Throws UserError if
 * the runs belong to another command or cannot be read.
 */
export function readEarlierRuns(
  directory: string | undefined,
  subject: string,
  tests: readonly TestInfo[],
  iterations?: number,
): EarlierRuns {
  const record = directory === undefined ? undefined : readRecord(directory);
  if (record === undefined) return restoreRuns({ tests: [] }, tests);
  const mismatchError = (recorded: string, given: string) =>
    new UserError(
      `--resume: '${join(directory!, recordFileName)}' records runs of '${recorded}', ` +
        `but this command runs '${given}'`,
    );
  if (record.subject !== subject) throw mismatchError(record.subject, subject);
  // With different tests or a different -n, the shard would cover different runs.
  const runs = (all: readonly TestInfo[], count?: number) =>
    `${all.map(({ name }) => name).join(" ")} × ${count}`;
  const { plan } = record;
  if (plan && runs(plan.tests, plan.iterations) !== runs(tests, iterations))
    throw mismatchError(runs(plan.tests, plan.iterations), runs(tests, iterations));
  // Drop the facts that were known before the earlier runs. They are found again if they still
  // hold.
  const facts = record.facts?.filter(({ runs }) => runs !== 0);
  return restoreRuns({ ...record, facts }, tests);
}

function readRecord(directory: string): StoredRuns | undefined {
  const advice = "restore it, or remove it to start again";
  return readStored(join(directory, recordFileName), readRuns, advice);
}

function readMergedRecords(directory: string): readonly StoredRuns[] {
  const advice = "remove it, and merge again";
  return readStored(join(directory, mergedFileName), readMergedRuns, advice) ?? [];
}

function readStored<T>(file: string, read: (stored: unknown) => T, advice: string): T | undefined {
  if (!existsSync(file)) return undefined;
  try {
    return read(parseJson(readText(file)));
  } catch (error) {
    throw new UserError(`'${file}' is not a valid results file (${errorReason(error)}): ${advice}`);
  }
}

/** Saves copies, because the directory of `merge` is often downloaded without the shards. */
export function writeMergedRecord(
  directory: string,
  shards: readonly { readonly directory: string }[],
): void {
  const file = join(directory, mergedFileName);
  const text = formatMergedRuns(shards.flatMap((each) => readRecord(each.directory) ?? []));
  const isMerged = (path: string) => /^\{"v":\d+,"shards":\[\{"v":/.test(readText(path, 100));
  try {
    replaceOwnFile(file, text, isMerged);
  } catch (error) {
    markUnwritten(file, error);
  }
}

function restoreRuns(
  record: Omit<Partial<StoredRuns>, "facts"> &
    Pick<StoredRuns, "tests"> &
    Pick<RunsToStore, "facts">,
  tests: readonly TestInfo[],
): EarlierRuns {
  const known = tests.map((test) => record.tests.find(({ name }) => name === test.name));
  const facts = record.facts ?? [];
  const isOwn = ({ test }: CommandFact) =>
    test === undefined || tests.some(({ name }) => name === test);
  const restoredTests = tests.map((test, index) => restoreTest(test, known[index]));
  const tally = tallyOf(restoredTests, facts.filter(isOwn));
  return {
    seed: record.seed,
    codeHash: record.codeHash,
    options: record.options,
    sources: record.sources,
    tested: record.tested,
    tally: {
      ...tally,
      before: tally.passed + tally.failed + tally.skipped,
      secondsBefore: tally.tests.reduce((sum, { seconds }) => sum + seconds.sum, 0),
    },
    before: known.map((test) => ({ next: test?.next ?? 0, missing: test?.missing ?? [] })),
    others: record.tests.filter(({ name }) => !tests.some((test) => test.name === name)),
    factsOfOthers: facts.filter((fact) => !isOwn(fact)),
  };
}

function restoreTest(test: TestInfo, record: StoredTest | undefined): TestTally {
  const tally = emptyTestTally(test);
  if (record === undefined) return tally;
  tally.histogram.include(record.histogram.buckets);
  const { total, failed, skipped = 0, passedFast = 0, excused, largest, causes } = record;
  for (const each of record.cases ?? []) {
    const reported = { name: each.name.slice(each.prefix?.length), target: each.target };
    tally.cases.set(each.name, restoreTest(caseInfo(test, reported), each));
  }
  return {
    ...tally,
    unnamedRuns: record.unnamedRuns ?? 0,
    flaky: record.flaky,
    total,
    failed,
    skipped,
    passedFast,
    excused,
    ...momentsOf((name) => Object.assign(new Moments(), record.moments[name])),
    largest: { ...largest },
    causes: new Map(causes.map((cause) => [cause.cause, restoreCause(cause)])),
    checkCounts: inOrder(invariantKeys, record.checkCounts),
    coverage: inOrder(coverageKeys, record.coverage),
  };
}

function restoreCause({ shortest: { failure, ...run }, ...cause }: StoredTest["causes"][0]) {
  return { ...cause, shortest: failure ? { ...run, failure: liveFailure(failure) } : run };
}

function causeRecord({ shortest: { failure, ...run }, ...cause }: CauseCount) {
  return { ...cause, shortest: { ...run, failure: failure && storedFailure(failure) } };
}

function inOrder(keys: readonly string[], counts: StoredTest["coverage"]): number[] {
  return counts === undefined ? [] : keys.map((key) => counts[key] ?? 0);
}

function isRecord(file: string): boolean {
  // The beginning is quick to read, and also identifies a record that was cut off.
  if (/^\{\s*"v":\s*\d+,\s*"subject":/.test(readText(file, 100))) return true;
  return readRecord(dirname(file)) !== undefined;
}

/**
 * Throws UserError if a directory has a runs.json of the user's. Called before the runs, so that
 * their counts are not lost.
 */
export function checkRecordFile(directory: string): void {
  const file = join(directory, recordFileName);
  try {
    checkReplaceable(file, isRecord);
  } catch (error) {
    throw new UserError(
      `'${file}' cannot be written: ${errorReason(error)}, or use a different --output`,
    );
  }
}

/** Returns the error if the file cannot be written. */
export function writeRecord(directory: string, record: RunsToStore): unknown {
  const text = formatRuns(record);
  try {
    replaceOwnFile(join(directory, recordFileName), text, isRecord);
    return undefined;
  } catch (error) {
    return error;
  }
}

/**
 * Marks the shard in a directory as the result of an earlier command, because the present one may
 * end before it has results, for example at a compile error.
 */
export function supersedeShard(directory: string): void {
  if (otherHolderOf(internalFile(directory, "lock")) !== undefined) return;
  const record = attempt(() => readRecord(directory));
  if (record?.plan === undefined) return;
  const others = (record.facts ?? []).filter(({ kind }) => kind !== "superseded");
  writeRecord(directory, { ...record, facts: [...others, { kind: "superseded", runs: 0 }] });
}

/** Returns the subject's name as stored in runs.json, including the shard. */
export function recordName(testedAs: string, shard: Shard | undefined): string {
  return shard ? `${testedAs}, shard ${formatShard(shard)}` : testedAs;
}

export function testRecord(test: TestTally, { next, missing }: RunsBefore): TestToStore {
  const { total, failed, skipped, excused, histogram, largest, causes } = test;
  const { passedFast, checkCounts, coverage } = test;
  return {
    name: test.test.name,
    prefix: test.test.prefix,
    package: test.test.package,
    module: test.test.module,
    target: test.test.target,
    next,
    missing,
    total,
    failed,
    ...(skipped > 0 && { skipped }),
    ...(passedFast > 0 && { passedFast }),
    flaky: test.flaky,
    excused,
    moments: momentsOf((name) => test[name]),
    histogram: { buckets: [...histogram.buckets] },
    largest,
    causes: [...causes.values()].map(causeRecord),
    ...(test.cases.size > 0 && { cases: [...test.cases.values()].map(caseRecord) }),
    ...(test.unnamedRuns > 0 && { unnamedRuns: test.unnamedRuns }),
    ...(checkCounts.length > 0 && {
      checkCounts: countsByName(invariantKeys, checkCounts),
      coverage: countsByName(coverageKeys, coverage),
    }),
  };
}

/** A command may report thousands of tests, so fields that no report shows are omitted. */
function caseRecord(test: TestTally): TestToStore {
  const { seconds, real } = test;
  const moments = seconds.count > 0 ? { seconds, real } : {};
  return { ...testRecord(test, { next: 0, missing: [] }), moments, largest: {} };
}

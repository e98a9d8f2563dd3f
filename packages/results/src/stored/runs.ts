// runs.json, which counts all runs in an output directory, and merged-runs.json, which has a copy
// of the runs.json of each merged shard.
import * as v from "valibot";
import { storedFact } from "../facts/kinds.ts";
import type { CoverageCounter } from "../failure/coverage-counters.ts";
import * as json from "../json/failure.ts";
import { upgradeRuns } from "../migrations/runs.ts";
import {
  anyObject,
  count,
  countsByName,
  declaredFields,
  FormatError,
  fields,
  flag,
  number,
  type Read,
  text,
  texts,
  validated,
  type Written,
  word,
} from "../schema/values.ts";
import { failingCode, failure, formerIdentities } from "./failure.ts";

const version = 4;

const failedRun = fields(
  {
    job: v.object({ test: text, iteration: number, seed: text }),
    outcome: v.picklist(["pass", "fail", "stuck", "timeout", "crash", "nondeterministic"]),
    length: number,
  },
  {
    ...{ log: text, failure, variation: anyObject, violationAt: number },
    ...{ leads: v.array(json.lead), recorded: v.object({ log: text }) },
    ...{ control: json.control, comparison: json.comparison },
    external: v.object({ command: text, load: number, beside: number, underLoad: flag }),
  },
);

const checkedCode = fields(failingCode.entries, {
  check: v.object({ lines: texts, isWhole: flag, scope: text, beside: text }),
  retries: texts,
});

/** Acceptance is not stored, because the next command may use other accepted failures. */
const cause = fields(
  { cause: text, count, underLoad: count, firstAt: count, shortest: failedRun },
  {
    ...{ id: json.id, idVersion: count, retired: formerIdentities, code: checkedCode },
    ...{ stalled: count, later: count, seeds: texts, subtests: countsByName, isSecondary: flag },
    ...{
      chosen: count,
      neededDelayMs: number,
      extraRuns: v.object({ failed: count, total: count }),
    },
    continued: fields({ runs: count, failed: count }, { reason: text }),
    diagnoses: v.array(v.object({ ...json.knownBug.entries, name: text, runs: count })),
  },
);

export interface StoredCause extends v.InferOutput<typeof cause> {}
const causes: v.GenericSchema<unknown, StoredCause[]> = v.array(cause);

const moments = v.object({ count, mean: number, max: number, sum: number, squares: number });
const largestRun = fields({ value: number, iteration: number, seed: text }, { log: text });
const testOrigin = { prefix: text, package: text, module: text, target: text };

/** A row of the table. `next` and `missing` say which iterations have run. */
const row = fields(
  {
    ...{ name: text, next: count, missing: v.array(count) },
    ...{ total: count, failed: count, excused: count, causes },
    moments: v.record(text, moments),
    histogram: v.object({ buckets: v.array(v.tuple([number, count])) }),
    largest: fields({}, { seconds: largestRun, rpcs: largestRun, bytes: largestRun }),
  },
  {
    ...{ ...testOrigin, skipped: count, passedFast: count, unnamedRuns: count },
    flaky: fields({ count, reason: text }, { log: text }),
    // Both are absent if no invariant was checked.
    ...{ checkCounts: countsByName, coverage: countsByName },
  },
);

const test = fields(row.entries, { cases: v.array(row) });

const selectedTest = fields(
  {
    ...{ suite: text, name: text, alias: text, part: text, aliasPart: text, title: text },
    servers: v.union([number, v.array(number)]),
  },
  {
    ...testOrigin,
    ...{ isKeptLog: flag, isRealTime: flag, isBeyond: flag, runs: count },
    reaches: v.array(word<CoverageCounter>()),
  },
);

/** What a command requires in addition to passing runs. */
const requirements = fields(
  {},
  {
    /** The claim of --until or --require. */
    evidence: v.object({ rate: number, confidence: number, text }),
    /** The words that have selected the tests. */
    named: texts,
    ...{ strict: flag, slowLines: text, testArgs: text },
  },
);

/** What `merge` needs to know about the command of which a shard is a part. */
const shardedCommand = fields(
  {
    ...{ subject: text, testedAs: text, tests: v.array(selectedTest), version: text },
    shard: v.object({ index: count, count }),
    /** The number of runs of each test in all shards. */
    iterations: count,
    /** The command line that repeats a run, with placeholders for its test and its seed. */
    replay: text,
    /** The output directory as it was given. */
    directory: text,
  },
  {
    ...{ commit: text, skippedInvariants: texts, demands: requirements },
    /** The command that started raft-stress, and the directory in which it ran. */
    ...{ program: text, cwd: text },
    /** A hash of the tested sources, which does not depend on their directory. */
    sources: text,
    /** With several Go packages, the command for each of `tests`, and its name in its package. */
    replays: v.array(v.object({ replay: text, test: text })),
    /** Whether --for ended the shard, in which case its missing runs are not an error. */
    isEndedByFor: flag,
  },
);

const hashes = v.record(text, text);

const record = fields(
  // `subject` is the tested code and the mode of the runs. A file begins with these two fields.
  { v: v.literal(version), subject: text, seed: text, tests: v.array(test) },
  {
    facts: v.array(storedFact),
    /** The settings of the latest runs, and the hashes of their code. */
    ...{ options: anyObject, codeHash: text, sources: text },
    tested: v.object({ files: hashes, programs: hashes, written: hashes }),
    /** For a replay, the directories of the results that it has repeated, relative to its own. */
    replayOf: texts,
    /** The value of --accepted, or `none` if the file was ignored, as it is in a replay. */
    accepted: text,
    /** Only with --shard. */
    plan: shardedCommand,
  },
);

export type StoredRuns = Read<typeof record>;
export type StoredTest = Read<typeof test>;
export type TestToStore = Written<typeof test>;
export type RunsToStore = Omit<Written<typeof record>, "v">;
export type ShardedCommand = Written<typeof shardedCommand>;
export type Requirements = Written<typeof requirements>;

export function formatRuns(runs: RunsToStore): string {
  return JSON.stringify(declaredFields(record, { v: version, ...runs }));
}

/** Reads the content of a runs.json of any version. Throws FormatError. */
export function readRuns(stored: unknown): StoredRuns {
  const found = validated(v.object({ v: count }), stored).v;
  if (found > version) throw new FormatError("it is from a later version of raft-stress");
  return validated(record, found < version ? upgradeRuns(stored, found) : stored);
}

export function formatMergedRuns(shards: readonly StoredRuns[]): string {
  return JSON.stringify({ v: 1, shards });
}

/** Each shard has its own version. Throws FormatError. */
export function readMergedRuns(stored: unknown): readonly StoredRuns[] {
  const merged = v.object({ v: v.literal(1), shards: v.array(anyObject) });
  return validated(merged, stored).shards.map(readRuns);
}

import type { TestInfo } from "../jobs/select.ts";
import { type Fact, Facts } from "./facts.ts";
import { provenSources } from "./proven-sources.ts";
import type { RunFinished, RunResult } from "./run-result.ts";
import { Moments, TimeHistogram } from "./statistics.ts";

/** Failures of one test with one cause. */
export interface CauseCount {
  readonly cause: string;
  count: number;
  /** The number of these failures that started while threads were waiting for a processor. */
  underLoad: number;
  /** Number of runs of the test up to and including its first failure with this cause. */
  readonly firstAt: number;
  shortest: FailedRun;
  /** How many of these failures each subtest of a Go test had. */
  subtests?: Readonly<Record<string, number>>;
  /** For a Go test, the code at the place of the cause, and a hash that survives moves of it. */
  code?: { readonly text: string; readonly anchor: string } | undefined;
  /** The reason of its entry in --accepted, or else the limit of that entry that it exceeds. */
  acceptedFor?: string | undefined;
  acceptedOnly?: string | undefined;
}

/** The shortest failed run with a cause. */
export interface FailedRun
  extends Pick<
    RunResult,
    "job" | "outcome" | "failure" | "external" | "variation" | "violationAt"
  > {
  /** Number of events. 0 for external and lost runs, which cannot be shortened. */
  readonly length: number;
  readonly log: string | undefined;
  /** The text of the lines that experiments have proven, by place. The code may change later. */
  readonly sources?: Readonly<Record<string, string>>;
}

/** The numbers that the lab's tester prints for a run. */
export const labCounts = ["servers", "rpcs", "bytes", "commands"] as const;
export type LabCount = (typeof labCounts)[number];

/** The test's own time, real time and processor time in seconds, and the numbers of the tester. */
export const momentNames = ["seconds", "real", "user", "system", ...labCounts] as const;

/** Numbers that are checked for outliers among the runs of a test. */
export const watchedNumbers = ["seconds", "rpcs", "bytes"] as const;
export type WatchedNumber = (typeof watchedNumbers)[number];

/** The passing run with the largest value of a number. */
interface LargestRun {
  readonly value: number;
  readonly iteration: number;
  readonly seed: string;
  readonly log: string | undefined;
}

/**
 * Totals over the runs of a test. Their size does not depend on the number of runs. The moments of
 * a number include only the runs that report it.
 */
export interface TestTally extends Readonly<Record<(typeof momentNames)[number], Moments>> {
  readonly test: TestInfo;
  /** Runs that passed or failed. */
  total: number;
  failed: number;
  /** Runs in which the test skipped itself. */
  skipped: number;
  /** Passing runs with a failure of progress or speed that is excused by an unfair schedule. */
  excused: number;
  /** Runs that passed only when they were repeated on a faster simulated machine. */
  passedFast: number;
  /** The distribution of the test's own time. */
  readonly histogram: TimeHistogram;
  readonly largest: { [N in WatchedNumber]?: LargestRun };
  readonly causes: Map<string, CauseCount>;
  /** How often each invariant was checked, in the order of the harness's `invariantKeys`. */
  readonly checkCounts: number[];
  /** How often each event of interest occurred, in the order of the harness's `coverageKeys`. */
  readonly coverage: number[];
}

export interface Tally {
  readonly tests: readonly TestTally[];
  readonly facts: Facts;
  passed: number;
  failed: number;
  skipped: number;
  /** Runs of the earlier command that this one continues (--resume). */
  before: number;
  /** The sum of the tests' own time in those runs. */
  secondsBefore: number;
}

/** Causes of a test that are counted separately. Further ones are counted as `otherCauses`. */
const maxCauses = 100;
export const otherCauses = "other causes";

export function emptyTestTally(test: TestInfo): TestTally {
  return {
    test,
    total: 0,
    failed: 0,
    skipped: 0,
    excused: 0,
    passedFast: 0,
    ...momentsOf(() => new Moments()),
    histogram: new TimeHistogram(),
    largest: {},
    causes: new Map(),
    checkCounts: [],
    coverage: [],
  };
}

export function momentsOf<Value>(value: (name: (typeof momentNames)[number]) => Value) {
  return Object.fromEntries(momentNames.map((name) => [name, value(name)])) as Record<
    (typeof momentNames)[number],
    Value
  >;
}

/** Returns counts with what they count. */
export function named(names: readonly string[], counts: readonly number[]): Record<string, number> {
  return Object.fromEntries(names.map((name, i) => [name, counts[i] ?? 0]));
}

export function emptyTally(tests: readonly TestInfo[]): Tally {
  return tallyOf(tests.map(emptyTestTally));
}

/** Returns the tally of tests that have finished runs. */
export function tallyOf(tests: readonly TestTally[], facts: readonly Fact[] = []): Tally {
  const failed = tests.reduce((sum, test) => sum + test.failed, 0);
  const total = tests.reduce((sum, test) => sum + test.total, 0);
  const skipped = tests.reduce((sum, test) => sum + test.skipped, 0);
  const counts = { passed: total - failed, failed, skipped, before: 0, secondsBefore: 0 };
  return { tests, facts: new Facts(facts), ...counts };
}

/**
 * Returns how often each invariant was checked in all runs, in the order of the harness's
 * `invariantKeys`. Empty if no invariants were checked.
 */
export function checkCountsOf(tally: Tally): readonly number[] {
  const sums: number[] = [];
  for (const { checkCounts } of tally.tests) add(sums, checkCounts);
  return sums;
}

export function acceptedOf({ causes }: TestTally): readonly CauseCount[] {
  return [...causes.values()].filter(({ acceptedFor }) => acceptedFor !== undefined);
}

/** Returns the failed runs of a test, less the accepted ones. A run may have several causes. */
export function unacceptedRuns(test: TestTally): number {
  const accepted = acceptedOf(test);
  if (accepted.length === 0) return test.failed;
  const others = [...test.causes.values()].filter((cause) => !accepted.includes(cause));
  return Math.min(
    test.failed,
    others.reduce((sum, { count }) => sum + count, 0),
  );
}

/** Reports whether a run has failed with a cause that is not accepted. */
export function hasFailed({ tests }: Tally): boolean {
  return tests.some((test) => unacceptedRuns(test) > 0);
}

/** Adds a finished run to the tally. */
export function count(tally: Tally, { result, test: index, log }: RunFinished): void {
  const test = tally.tests[index]!;
  const { name } = test.test;
  tally.facts.remove("unfinished", name, `${result.job.iteration}`);
  for (const fact of result.facts ?? []) tally.facts.add({ ...fact, test: name });
  if (ownMsOf(result) >= longRunMs) tally.facts.add({ ...longRunFact(result), test: name });
  if (result.isUnknown) tally.facts.add({ kind: "unknownTest", text: "", test: name });
  if (result.hasSkippedSubtest) tally.facts.add({ kind: "skippedSubtest", text: "", test: name });
  if (result.isSkipped) {
    test.skipped++;
    tally.skipped++;
    return;
  }
  for (const text of new Set(result.lostChecks))
    tally.facts.add({ kind: "lostCheck", text, test: name });
  countRun(test, result, log);
  if (result.outcome === "pass") tally.passed++;
  else tally.failed++;
}

/** Shorter runs are never named as long ones. */
const longRunMs = 2000;

/** A simulated run may have waited for a processor, or for a program that is compiled for it. */
function ownMsOf({ external, realMs, userMs, systemMs = 0 }: RunResult): number {
  return external || userMs === undefined ? realMs : Math.min(realMs, userMs + systemMs);
}

function longRunFact({ job, realMs, seconds, events, outcome, external }: RunResult): Fact {
  const end = outcome === "timeout" ? ", up to its time limit" : "";
  const work = external
    ? `ran in real time${end}`
    : `simulated ${seconds.toFixed(1)} s${events ? ` with ${events} events` : ""}${end}`;
  return { kind: "longRun", key: "", rank: -realMs, text: `seed ${job.seed} ${work}` };
}

function add(sums: number[], values: readonly number[]): void {
  for (const [i, value] of values.entries()) sums[i] = (sums[i] ?? 0) + value;
}

/** Adds a run to the tally of its test. */
function countRun(test: TestTally, result: RunResult, log: string | undefined): void {
  const { job, outcome, failure, external } = result;
  test.total++;
  if (result.excused !== undefined) test.excused++;
  test.seconds.add(result.seconds);
  test.histogram.add(result.seconds);
  test.real.add(result.realMs / 1000);
  if (result.userMs !== undefined) test.user.add(result.userMs / 1000);
  if (result.systemMs !== undefined) test.system.add(result.systemMs / 1000);
  if (result.checkCounts !== undefined) add(test.checkCounts, result.checkCounts);
  if (result.coverage !== undefined) add(test.coverage, result.coverage);
  for (const name of labCounts) if (result[name] !== undefined) test[name].add(result[name]);
  if (outcome === "pass") {
    if (result.onFastMachine) test.passedFast++;
    const { iteration, seed } = job;
    for (const name of watchedNumbers)
      keepLargest(test, name, { value: result[name] ?? 0, iteration, seed, log });
    return;
  }
  test.failed++;
  const run = failedRun(result, log);
  for (const own of [failure, ...(failure?.further ?? [])]) {
    const subtests = own?.subtests?.map((name) => [name, 1]);
    addCause(test, {
      cause: own?.cause ?? outcome,
      count: 1,
      underLoad: external?.underLoad ? 1 : 0,
      firstAt: test.total,
      shortest: run,
      ...(subtests && { subtests: Object.fromEntries(subtests) }),
    });
  }
}

export function failedRun(result: RunResult, log: string | undefined): FailedRun {
  const { job, outcome, failure, external, events = 0, traceHash, variation, violationAt } = result;
  const sources = failure && provenSources(failure);
  return {
    job,
    outcome,
    length: traceHash === "" ? 0 : events,
    log,
    ...(failure && { failure }),
    ...(external && { external }),
    ...(variation && { variation }),
    ...(violationAt && { violationAt }),
    ...(sources && { sources }),
  };
}

function keepLargest(
  { largest }: TestTally,
  name: WatchedNumber,
  run: LargestRun | undefined,
): void {
  if (run && run.value > (largest[name]?.value ?? 0)) largest[name] = run;
}

function addCause({ causes }: TestTally, more: CauseCount): void {
  const cause = causes.has(more.cause) || causes.size < maxCauses ? more.cause : otherCauses;
  const known = causes.get(cause);
  if (!known) {
    causes.set(cause, { ...more, cause });
    return;
  }
  Object.assign(known, sumOf(known, more));
}

/** Subtests of a cause that are counted. Their names may be random. */
const maxSubtests = 100;

/** Returns the failures of both, with the cause of the first. */
export function sumOf(first: CauseCount, second: CauseCount): CauseCount {
  const subtests = new Map(Object.entries(first.subtests ?? {}));
  for (const [name, count] of Object.entries(second.subtests ?? {}))
    if (subtests.has(name) || subtests.size < maxSubtests)
      subtests.set(name, (subtests.get(name) ?? 0) + count);
  return {
    ...first,
    count: first.count + second.count,
    underLoad: first.underLoad + second.underLoad,
    shortest: runToShow(first.shortest, second.shortest),
    ...(subtests.size > 0 && { subtests: Object.fromEntries(subtests) }),
  };
}

/** Returns the run whose failure can be repeated at will, or else the shorter one. */
function runToShow(first: FailedRun, second: FailedRun): FailedRun {
  const rank = ({ failure }: FailedRun) => (failure?.proof?.rate ? 2 : failure?.proof ? 1 : 0);
  return (rank(second) - rank(first) || first.length - second.length) > 0 ? second : first;
}

/** Adds up the totals of several commands that ran the same tests. */
export function mergeTallies(tallies: readonly Tally[]): Tally {
  const { tests } = emptyTally(tallies[0]!.tests.map(({ test }) => test));
  for (const tally of tallies)
    for (const [index, test] of tests.entries()) merge(test, tally.tests[index]!);
  return tallyOf(
    tests,
    tallies.flatMap(({ facts }) => [...facts]),
  );
}

function merge(test: TestTally, more: TestTally): void {
  test.total += more.total;
  test.failed += more.failed;
  test.skipped += more.skipped;
  test.excused += more.excused;
  test.passedFast += more.passedFast;
  for (const name of momentNames) test[name].include(more[name]);
  test.histogram.include(more.histogram.buckets);
  for (const name of watchedNumbers) keepLargest(test, name, more.largest[name]);
  for (const cause of more.causes.values()) addCause(test, cause);
  add(test.checkCounts, more.checkCounts);
  add(test.coverage, more.coverage);
}

/** Failures with one cause, over all tests. */
export interface Cause {
  /** Differs for all causes of a command, which their texts need not. */
  readonly key: string;
  readonly text: string;
  readonly count: number;
  /** The number of these failures that started while threads were waiting for a processor. */
  readonly underLoad: number;
  /** The tests with such failures, the highest failure rate first. */
  readonly tests: readonly { readonly tally: TestTally; readonly found: CauseCount }[];
  readonly shortest: FailedRun;
  /** In a lab, the other lines of its tests that failed with this message. They are counted. */
  readonly otherLines: readonly string[];
}

/** Matches the line of a Go test at the start of a cause. */
const testLine = /^[^\s:]+\.go:\d+(?=: )/;

/** The number of causes that are reduced, and get a block. */
export const explainedCauses = 5;

/**
 * Returns the causes that are not accepted, the most frequent first. Among those that get a block,
 * the shortest failed run is first: it is the easiest to read, and may lead to the others.
 */
export function causesOf({ tests }: Pick<Tally, "tests">): readonly Cause[] {
  // One fault of a Raft makes the same check fail wherever a test calls it. In other packages,
  // equal messages such as "unexpected error" have little in common.
  const isLab = tests.some(({ checkCounts }) => checkCounts.length > 0);
  const groups = new Map<string, Cause["tests"]>();
  for (const tally of tests) {
    for (const found of tally.causes.values()) {
      if (found.acceptedFor !== undefined) continue;
      const text = isLab ? found.cause.replace(testLine, "") : found.cause;
      // Test files of two packages may have one name.
      const key = text.includes("_test.go:") ? `${tally.test.prefix ?? ""}${text}` : text;
      groups.set(key, [...(groups.get(key) ?? []), { tally, found }]);
    }
  }
  // The order in which runs end must not decide which causes get a block.
  const at = (cause: Cause) => tests.indexOf(cause.tests[0]!.tally);
  const causes = [...groups]
    .map(([key, group]) => combined(key, group))
    .toSorted((a, b) => b.count - a.count || at(a) - at(b) || a.key.localeCompare(b.key, "en"));
  const explained = causes.splice(0, explainedCauses);
  return [...explained.toSorted((a, b) => a.shortest.length - b.shortest.length), ...causes];
}

function combined(key: string, all: Cause["tests"]): Cause {
  const of = (text: string) => all.map(({ found }) => found).filter(({ cause }) => cause === text);
  const [main, ...others] = [...new Set(all.map(({ found }) => found.cause))]
    .map((text) => of(text).reduce(sumOf))
    .toSorted((a, b) => b.count - a.count);
  const tests = [...new Set(all.map(({ tally }) => tally))].map((tally) => ({
    tally,
    found: all.flatMap((each) => (each.tally === tally ? [each.found] : [])).reduce(sumOf),
  }));
  const rate = ({ tally, found }: Cause["tests"][number]) => found.count / tally.total;
  const { count, underLoad } = others.reduce(sumOf, main!);
  return {
    key,
    text: main!.cause,
    count,
    underLoad,
    tests: tests.toSorted((a, b) => rate(b) - rate(a)),
    shortest: others.reduce(
      // After `merge`, another line may be the commonest than the one that was investigated.
      (best, { shortest }) => (shortest.failure?.proof && !best.failure?.proof ? shortest : best),
      main!.shortest,
    ),
    otherLines: others.flatMap(({ cause }) => testLine.exec(cause) ?? []),
  };
}

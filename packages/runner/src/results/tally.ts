import { type CommandFact, Facts } from "@raft-stress/results/facts";
import { addTo, groupBy } from "@raft-stress/system/groups";
import type { TestInfo } from "../jobs/select.ts";
import { caseInfo, caseRun, flakyCases, maxCases, otherCases } from "./cases.ts";
import {
  addCause,
  type CauseCount,
  causesOfRun,
  type FailedRun,
  mergeCauseCounts,
  successorsOf,
  withoutSecondary,
} from "./cause-count.ts";
import { byImportance, importanceOf } from "./importance.ts";
import { requiredFact } from "./required-facts.ts";
import type { RunFinished, RunResult } from "./run-result.ts";
import { Moments, TimeHistogram } from "./statistics.ts";

export { type CauseCount, type FailedRun, failedRun } from "./cause-count.ts";

/** The statistics that the lab's tester prints for a run. */
const labCounts = ["servers", "rpcs", "bytes", "commands"] as const;

/**
 * The metrics of a run: the test's own time, real time and CPU time in seconds, and the tester's
 * statistics.
 */
export const momentNames = ["seconds", "real", "user", "system", ...labCounts] as const;

/** The metrics that are checked for outliers among a test's runs. */
export const outlierMetrics = ["seconds", "rpcs", "bytes"] as const;
export type OutlierMetric = (typeof outlierMetrics)[number];

/** The passing run with the largest value of a metric. */
interface LargestRun {
  readonly value: number;
  readonly iteration: number;
  readonly seed: string;
  readonly log?: string | undefined;
}

/** Runs in which a test passed only on a retry. For a command, those with any such test. */
interface FlakyRuns {
  readonly count: number;
  /** The failure reason of one failed attempt, and the log of that run. */
  readonly reason: string;
  readonly log?: string | undefined;
}

/**
 * Totals over a test's runs, in space that does not grow with the number of runs. The moments of a
 * metric include only the runs that report it.
 */
export interface TestTally extends Readonly<Record<(typeof momentNames)[number], Moments>> {
  readonly test: TestInfo;
  /** Runs that passed or failed. */
  total: number;
  failed: number;
  /** Runs in which the test skipped itself. */
  skipped: number;
  /**
   * Passing runs with a liveness or speed failure that was excused because the schedule was unfair.
   */
  excused: number;
  /** Runs that passed only when they were repeated on a faster simulated machine. */
  passedFast: number;
  flaky?: FlakyRuns | undefined;
  /** The distribution of the test's own time. */
  readonly histogram: TimeHistogram;
  readonly largest: { [N in OutlierMetric]?: LargestRun };
  /** Excludes the failures that are counted in `cases`. */
  readonly causes: Map<string, CauseCount>;
  /** For a command of --exec, the tests that its runner has reported, by name. */
  readonly cases: Map<string, TestTally>;
  /**
   * The number of runs in which the runner did not list its passing tests. In those runs, unlisted
   * `cases` count as passed.
   */
  unnamedRuns: number;
  /** How often each invariant was checked, in the order of `invariantKeys`. */
  readonly checkCounts: number[];
  /** How often each event of interest occurred, in the order of `coverageKeys`. */
  readonly coverage: number[];
}

/**
 * All that a command has learned from its runs. Its exit status is derived from the tally alone,
 * and runs.json stores it, so a merged or resumed command concludes the same as a single one.
 *
 * `tests` has one element for each selected test, in their order, and the counts are sums over
 * them. For example, after `TestA TestB -n 50` with one failure, `passed` is 99 and `failed` is 1.
 */
export interface Tally {
  readonly tests: readonly TestTally[];
  readonly facts: Facts;
  passed: number;
  failed: number;
  skipped: number;
  /** The number of runs from the earlier command that --resume continues. */
  before: number;
  /** The sum of the tests' own time in those runs. */
  secondsBefore: number;
  /** The tallies of all commands in its directory, oldest first, if `more:` may have added any. */
  commands?: readonly Tally[];
}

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
    cases: new Map(),
    unnamedRuns: 0,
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

/** Returns the counts as an object, keyed by name. */
export function countsByName(
  names: readonly string[],
  counts: readonly number[],
): Record<string, number> {
  return Object.fromEntries(names.map((name, i) => [name, counts[i] ?? 0]));
}

export function emptyTally(tests: readonly TestInfo[]): Tally {
  return tallyOf(tests.map(emptyTestTally));
}

/** Returns the tally of tests that have finished runs. */
export function tallyOf(tests: readonly TestTally[], facts: readonly CommandFact[] = []): Tally {
  const failed = tests.reduce((sum, test) => sum + test.failed, 0);
  const total = tests.reduce((sum, test) => sum + test.total, 0);
  const skipped = tests.reduce((sum, test) => sum + test.skipped, 0);
  const counts = { passed: total - failed, failed, skipped, before: 0, secondsBefore: 0 };
  return { tests, facts: new Facts(facts), ...counts };
}

/**
 * Returns how often each invariant was checked in all runs, in the order of
 * `invariantKeys`. Empty if no invariants were checked.
 */
export function checkCountsOf(tally: Tally): readonly number[] {
  const sums: number[] = [];
  for (const { checkCounts } of tally.tests) add(sums, checkCounts);
  return sums;
}

/** Returns a command's reported tests sorted by name, because runners report them in any order. */
export function casesOf({ cases }: TestTally): readonly TestTally[] {
  return [...cases.keys()].sort().map((name) => cases.get(name)!);
}

/** Returns the rows of the table: each test, followed by those that its runner has reported. */
export function rowsOf({ tests }: Pick<Tally, "tests">): readonly TestTally[] {
  return tests.flatMap((test) => [test, ...casesOf(test)]);
}

/** Returns the row that counts a test, which is `tally` itself or one of its reported tests. */
export function rowOf(tally: TestTally, { name, command }: TestInfo): TestTally | undefined {
  return command === undefined ? tally : (tally.cases.get(name) ?? tally.cases.get(otherCases));
}

export function acceptedCauses({ causes }: TestTally): readonly CauseCount[] {
  return [...causes.values()].filter(({ acceptedFor }) => acceptedFor !== undefined);
}

/** Returns the causes for which a test fails, as reports and the history list them. */
export function reportedCauses({ causes }: TestTally): readonly CauseCount[] {
  return withoutSecondary([...causes.values()].filter((it) => it.acceptedFor === undefined));
}

/**
 * Returns the number of a test's failed runs that are not accepted. A run may have several causes,
 * and counts for its first. If that is accepted and a later one is not, this is a lower bound.
 */
export function unacceptedRuns(test: TestTally): number {
  const all = [test, ...test.cases.values()].flatMap(({ causes }) => [...causes.values()]);
  const others = all.filter(({ acceptedFor }) => acceptedFor === undefined);
  if (others.length === all.length) return test.failed;
  const asFirst = others.reduce((sum, { count, later = 0 }) => sum + count - later, 0);
  const ofOneCause = others.reduce((most, { count }) => Math.max(most, count), 0);
  return Math.min(test.failed, Math.max(asFirst, ofOneCause));
}

/** Reports whether a run has failed with a cause that is not accepted. */
export function hasFailed({ tests }: Tally): boolean {
  return tests.some((test) => unacceptedRuns(test) > 0);
}

/** Adds a finished run to the tally. */
export function count(tally: Tally, { result, test: index, log }: RunFinished): void {
  const test = tally.tests[index]!;
  const { name } = test.test;
  tally.facts.remove("unfinished", name, result.job.iteration);
  for (const fact of result.facts ?? []) tally.facts.add({ ...fact, test: name });
  for (const { key, text, isReached } of result.goals ?? [])
    tally.facts.add({ kind: "goal", goal: key, text, test: name, count: Number(isReached) });
  for (const { problem, text } of result.unreadable ?? [])
    tally.facts.add({ kind: "unreadable", problem, example: text, test: name });
  if (activeMsOf(result) >= longRunMs) tally.facts.add({ ...longRunFact(result), test: name });
  if (result.isUnknown) tally.facts.add({ kind: "unknownTest", test: name });
  if (result.hasSkippedSubtest) tally.facts.add({ kind: "skippedSubtest", test: name });
  if (result.reported) countCases(test, result, log);
  if (result.isSkipped) {
    test.skipped++;
    tally.skipped++;
    return;
  }
  for (const check of new Set(result.lostChecks))
    tally.facts.add({ kind: "lostCheck", check, test: name });
  const { code = "user", hasEnded = false, checks = [] } = result.evidence ?? {};
  if (hasEnded || result.outcome !== "pass")
    tally.facts.add({ kind: "finished", code, test: name });
  for (const check of checks) tally.facts.add({ kind: "checked", check, test: name });
  countRun(test, result, log);
  if (result.outcome !== "pass") {
    tally.failed++;
    return;
  }
  tally.passed++;
  for (const each of result.required ?? []) tally.facts.add({ ...requiredFact(each), test: name });
}

function countCases(command: TestTally, result: RunResult, log: string | undefined): void {
  const { cases, hasUnnamed } = result.reported!;
  const rows = cases.map((each) => {
    const row = caseRow(command, caseInfo(command.test, each));
    if (each.isSkipped) row.skipped++;
    else countRun(row, caseRun(result, each), log);
    if (each.retried) addFlaky(row, { count: 1, reason: each.retried.reason, log });
    return row;
  });
  const [flaky] = flakyCases(result);
  if (flaky) addFlaky(command, { count: 1, reason: flaky.retried!.reason, log });
  if (hasUnnamed) addUnnamedRuns(command, 1, new Set(rows));
}

function addFlaky(test: TestTally, added: FlakyRuns): void {
  const shown = test.flaky?.log === undefined ? added : test.flaky;
  test.flaky = { ...shown, count: (test.flaky?.count ?? 0) + added.count };
}

function caseRow({ test: command, cases, unnamedRuns }: TestTally, test: TestInfo): TestTally {
  const isWithinLimit = cases.has(test.name) || cases.size < maxCases;
  const rowTest = isWithinLimit ? test : caseInfo(command, { name: otherCases });
  if (!cases.has(rowTest.name))
    cases.set(rowTest.name, { ...emptyTestTally(rowTest), total: unnamedRuns });
  return cases.get(rowTest.name)!;
}

function addUnnamedRuns(command: TestTally, runs: number, counted: ReadonlySet<TestTally>): void {
  command.unnamedRuns += runs;
  for (const row of command.cases.values()) if (!counted.has(row)) row.total += runs;
}

/** Shorter runs are never reported as long. */
const longRunMs = 2000;

/**
 * Returns a run's duration, excluding time spent waiting for a CPU or compiling programs that it
 * spawns.
 */
function activeMsOf({ external, realMs, userMs, systemMs = 0 }: RunResult): number {
  return external || userMs === undefined ? realMs : Math.min(realMs, userMs + systemMs);
}

function longRunFact({ job, realMs, seconds, events, outcome, external }: RunResult): CommandFact {
  const end = outcome === "timeout" ? ", up to its time limit" : "";
  const work = external
    ? `ran in real time${end}`
    : `simulated ${seconds.toFixed(1)} s${events ? ` with ${events} events` : ""}${end}`;
  return { kind: "longRun", realMs, work: `seed ${job.seed} ${work}` };
}

function add(sums: number[], values: readonly number[]): void {
  for (const [i, value] of values.entries()) sums[i] = (sums[i] ?? 0) + value;
}

/** Adds a run to the tally of its test. */
function countRun(test: TestTally, result: RunResult, log: string | undefined): void {
  const { job, outcome } = result;
  test.total++;
  if (result.excused !== undefined) test.excused++;
  if (!Number.isNaN(result.seconds)) {
    test.seconds.add(result.seconds);
    test.histogram.add(result.seconds);
    test.real.add(result.realMs / 1000);
  }
  if (result.userMs !== undefined) test.user.add(result.userMs / 1000);
  if (result.systemMs !== undefined) test.system.add(result.systemMs / 1000);
  if (result.checkCounts !== undefined) add(test.checkCounts, result.checkCounts);
  if (result.coverage !== undefined) add(test.coverage, result.coverage);
  for (const name of labCounts) if (result[name] !== undefined) test[name].add(result[name]);
  if (outcome === "pass") {
    if (result.onFastMachine) test.passedFast++;
    const { iteration, seed } = job;
    for (const name of outlierMetrics)
      keepLargest(test, name, { value: result[name] ?? 0, iteration, seed, log });
    return;
  }
  test.failed++;
  if (result.reported?.explainsFailure) return;
  for (const found of causesOfRun(result, log, test.total)) addCause(test.causes, found);
}

function keepLargest(
  { largest }: TestTally,
  name: OutlierMetric,
  run: LargestRun | undefined,
): void {
  if (run && run.value > (largest[name]?.value ?? 0)) largest[name] = run;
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

function merge(test: TestTally, added: TestTally): void {
  test.total += added.total;
  test.failed += added.failed;
  test.skipped += added.skipped;
  test.excused += added.excused;
  test.passedFast += added.passedFast;
  if (added.flaky) addFlaky(test, added.flaky);
  for (const name of momentNames) test[name].include(added[name]);
  test.histogram.include(added.histogram.buckets);
  for (const name of outlierMetrics) keepLargest(test, name, added.largest[name]);
  for (const cause of added.causes.values()) addCause(test.causes, cause);
  add(test.checkCounts, added.checkCounts);
  add(test.coverage, added.coverage);
  const rows = [...added.cases.values()].map((each) => {
    const row = caseRow(test, each.test);
    merge(row, each);
    return row;
  });
  addUnnamedRuns(test, added.unnamedRuns, new Set(rows));
}

/** Failures with one cause, over all tests. */
export interface Cause {
  /** Unique among the causes of a command, unlike `text`. */
  readonly key: string;
  readonly text: string;
  readonly count: number;
  /** How many of these failed runs started while the machine was overloaded. */
  readonly underLoad: number;
  /** The tests with such failures, the highest failure rate first. */
  readonly tests: readonly { readonly tally: TestTally; readonly found: CauseCount }[];
  readonly shortest: FailedRun;
  /** In a lab, the other test lines that failed with this message. `count` includes their runs. */
  readonly otherLines: readonly string[];
  /** See `CauseCount`. */
  readonly standing: CauseCount["standing"];
}

/** Matches the Go source location at the start of a cause. */
const testLine = /^[^\s:]+\.go:\d+(?=: )/;

export function isLab(tests: readonly TestTally[]): boolean {
  return tests.some(({ checkCounts }) => checkCounts.length > 0);
}

/** Returns the `Cause.key` under which the failures of different tests are reported together. */
export function causeKey(test: TestInfo, cause: string, isInLab: boolean): string {
  // In a lab, one Raft bug makes the same check fail wherever a test calls it. In other packages,
  // identical messages such as "unexpected error" are usually unrelated.
  const text = isInLab ? cause.replace(testLine, "") : cause;
  // Test files in two packages may have the same name.
  return text.includes("_test.go:") ? `${test.prefix ?? ""}${text}` : text;
}

/** The number of causes that are shrunk and explained in full. */
export const explainedCauses = 5;

/**
 * Returns the causes that are not accepted, by importance. Of two equal ones that are explained in
 * full, the one with the shorter run comes first, because it is easier to read.
 */
export function causesOf(totals: Pick<Tally, "tests">): readonly Cause[] {
  const tests = rowsOf(totals);
  const isInLab = isLab(tests);
  const successors = successorsOf(tests.flatMap(({ causes }) => [...causes.values()]));
  const groups = new Map<string, Cause["tests"][number][]>();
  for (const tally of tests) {
    for (const found of reportedCauses(tally)) {
      const cause = successors.get(found.cause) ?? found.cause;
      const key = causeKey(tally.test, cause, isInLab);
      addTo(groups, key, { tally, found });
    }
  }
  // The order in which runs finish must not decide which causes are explained.
  const positions = new Map(tests.map((tally, position) => [tally, position]));
  const testIndex = (cause: Cause) => positions.get(cause.tests[0]!.tally)!;
  const compare = (a: Cause, b: Cause) => byImportance(importanceOf(a), importanceOf(b));
  const causes = [...groups]
    .map(([key, group]) => combineCause(key, group))
    .toSorted(
      (a, b) => compare(a, b) || testIndex(a) - testIndex(b) || a.key.localeCompare(b.key, "en"),
    );
  const explained = causes.splice(0, explainedCauses);
  explained.sort((a, b) => compare(a, b) || a.shortest.length - b.shortest.length);
  return [...explained, ...causes];
}

function combineCause(key: string, all: Cause["tests"]): Cause {
  const merged = (group: Cause["tests"]) =>
    group.map(({ found }) => found).reduce(mergeCauseCounts);
  const [main, ...others] = [...groupBy(all, ({ found }) => found.cause).values()]
    .map(merged)
    .toSorted((a, b) => b.count - a.count);
  const tests = [...groupBy(all, ({ tally }) => tally)].map(([tally, group]) => ({
    tally,
    found: merged(group),
  }));
  const rate = ({ tally, found }: Cause["tests"][number]) => found.count / tally.total;
  const { count, underLoad } = others.reduce(mergeCauseCounts, main!);
  return {
    key,
    text: main!.cause,
    count,
    underLoad,
    standing: all.some(({ found }) => found.standing === "new") ? "new" : all[0]!.found.standing,
    tests: tests.toSorted((a, b) => rate(b) - rate(a)),
    shortest: others.reduce(
      // After `merge`, the most frequent line may not be the one that was investigated.
      (best, { shortest }) => (shortest.failure?.proof && !best.failure?.proof ? shortest : best),
      main!.shortest,
    ),
    otherLines: others.flatMap(({ cause }) => testLine.exec(cause) ?? []),
  };
}

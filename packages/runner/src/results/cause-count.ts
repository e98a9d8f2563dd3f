// Counts the failures of one test by their causes.

import {
  type FailureId,
  type FormerIdentity,
  idVersion,
  type Lead,
  publicKind,
  type RunComparison,
  retiredIdentities,
} from "@raft-stress/results";
import { type Diagnosis, diagnosesOf, mergeDiagnoses } from "./diagnoses.ts";
import type { CheckedCode } from "./fingerprint/anchor.ts";
import { isTrialRun, type RunResult } from "./run-result.ts";
import { type Counts, sumOf } from "./significance.ts";

/** Failures of one test with one cause. */
export interface CauseCount {
  readonly cause: string;
  readonly id?: FailureId | undefined;
  readonly idVersion?: number | undefined;
  /** The retired identities of all these runs. An exception has one for each handler. */
  readonly retired?: readonly FormerIdentity[] | undefined;
  count: number;
  /** How many of these failed runs started while the machine was overloaded. */
  underLoad: number;
  /** How many of them had the Go schedule `stalls`. */
  stalled?: number;
  /** The least injected delay with which an experiment has seen this failure. */
  neededDelayMs?: number | undefined;
  /** In how many of them another cause came first. */
  later?: number;
  /** How many of them had a chosen seed: see `RunResult`. */
  chosen?: number;
  /** The runs that were added to complete its control. The table does not count them. */
  extraRuns?: Counts | undefined;
  /** The known bugs among these runs. Absent if there is none. */
  readonly diagnoses?: readonly Diagnosis[] | undefined;
  /** Whether it was a secondary failure in all these runs: see `Description`. */
  readonly isSecondary?: boolean | undefined;
  /** Number of runs of the test up to and including its first failure with this cause. */
  readonly firstAt: number;
  shortest: FailedRun;
  /** The seeds of some of these runs, which a comparison with passing runs repeats. */
  seeds?: readonly string[] | undefined;
  /** The number of these failures in each subtest of a Go test. */
  subtests?: Readonly<Record<string, number>>;
  code?: CheckedCode | undefined;
  /**
   * The reason from the entry that accepts this failure. If no entry does, `nearMiss` explains why
   * the closest one does not apply.
   */
  acceptedFor?: string | undefined;
  nearMiss?: string | undefined;
  /** The highest rate that the accepting entry allows, as a fraction. */
  acceptedUpTo?: number | undefined;
  /** Whether an earlier nightly run of --history had it. Absent if there is no such run. */
  standing?: "new" | "known" | undefined;
  /** For a violation in a lab's own test, the runs that were repeated without the invariants. */
  continued?: ContinuedRuns | undefined;
  /** Whether the accepting entry would also accept unrelated failures of the test. */
  isAcceptedBroadly?: boolean | undefined;
}

/** What the test itself says about runs that a violation had ended. */
export interface ContinuedRuns {
  readonly runs: number;
  readonly failed: number;
  /** The test's message in one of the failed runs. */
  readonly reason?: string | undefined;
}

export function addContinued(a?: ContinuedRuns, b?: ContinuedRuns): ContinuedRuns {
  return {
    runs: (a?.runs ?? 0) + (b?.runs ?? 0),
    failed: (a?.failed ?? 0) + (b?.failed ?? 0),
    reason: a?.reason ?? b?.reason,
  };
}

/** Reports whether a check of ours has found the cause, and not the test itself. */
export function isViolation({ cause, shortest: { failure } }: CauseCount): boolean {
  const own = failure?.further?.find((each) => each.cause === cause) ?? failure;
  return publicKind(own) === "violation";
}

/**
 * Reports whether all that has detected a cause is known: an invariant, or an assertion of the test
 * itself. That is not so for a crash, a hang, a helper or a script that names no line.
 */
export const isWholeCheck = (found: CauseCount) =>
  isViolation(found) || !!found.code?.check?.isWhole;

/** Reports whether the cause is a violation that came before any verdict of the test. */
export function hasEndedRuns(found: CauseCount): boolean {
  return isViolation(found) && found.shortest.failure?.cause === found.cause;
}

/** The shortest failed run with a cause. */
export interface FailedRun
  extends Pick<
    RunResult,
    "job" | "outcome" | "failure" | "external" | "variation" | "violationAt"
  > {
  /** Number of events. 0 for external and lost runs, which cannot be shortened. */
  readonly length: number;
  readonly log?: string | undefined;
  /** Ranked. Absent if the run has not been explained. */
  readonly leads?: readonly Lead[] | undefined;
  /** If hooks change this run, the one with the same failure that has the events of the leads. */
  readonly recorded?: { readonly log: string } | undefined;
  readonly control?: ControlRun;
  /** How the runs with its cause differ from passing runs. */
  readonly comparison?: RunComparison | undefined;
}

/** A run in real time of a Go test that has failed in every simulated run. */
export interface ControlRun {
  /** `unfinished`: it had no result within its time. */
  readonly outcome: "pass" | "skip" | "fail" | "unfinished";
  /** Repeats the run. Absent if it has not begun. */
  readonly command?: string;
}

/** The maximum number of causes counted separately for a test. The rest count as `otherCauses`. */
const maxCauses = 100;
export const otherCauses = "other causes";

/** The check and cause for a run of --exec whose `{junit}` report is missing or invalid. */
export const unusableReport = { check: "junit-report", cause: "no usable JUnit report" };
/** The check and cause for a test that its runner reports as failed, without a message. */
export const noMessage = { check: "no-message", cause: "the runner gave no message for this test" };

/** The cause or the warning for a run of --exec whose runner has only counted its retries. */
export const unnamedRetry =
  "the runner retried tests without naming them: use {junit} or verbose output";
/** The fact of a run that has failed because of a retry. */
export const failedRetry = {
  kind: "note",
  text: "a test that passes only on a retry counts as failed, unless --no-fail-on-flaky is given",
} as const;

export function failedRun(result: RunResult, log: string | undefined): FailedRun {
  const { job, outcome, failure, external, events = 0, traceHash, variation, violationAt } = result;
  return {
    job,
    outcome,
    length: traceHash === "" ? 0 : events,
    log,
    ...(failure && { failure }),
    ...(external && { external }),
    ...(variation && { variation }),
    ...(violationAt && { violationAt }),
  };
}

export function addCause(causes: Map<string, CauseCount>, added: CauseCount): void {
  // Secondary causes have their own limit, so that they cannot displace the others.
  const hasRoom = () =>
    [...causes.values()].filter((it) => !it.isSecondary === !added.isSecondary).length < maxCauses;
  const cause = causes.has(added.cause) || hasRoom() ? added.cause : otherCauses;
  const existing = causes.get(cause);
  if (!existing) {
    causes.set(
      cause,
      cause === added.cause ? { ...added } : { ...added, cause, id: undefined, retired: undefined },
    );
    return;
  }
  Object.assign(existing, mergeCauseCounts(existing, added));
}

/** The maximum number of subtests counted for a cause. Their names may be random. */
const maxSubtests = 100;
const maxSeeds = 40;

/** Adds two counts, keeping the cause of the first. */
export function mergeCauseCounts(first: CauseCount, second: CauseCount): CauseCount {
  const subtests = new Map(Object.entries(first.subtests ?? {}));
  for (const [name, count] of Object.entries(second.subtests ?? {}))
    if (subtests.has(name) || subtests.size < maxSubtests)
      subtests.set(name, (subtests.get(name) ?? 0) + count);
  // Sorted, so that the order in which runs end makes no difference.
  const seeds = [...new Set([...(first.seeds ?? []), ...(second.seeds ?? [])])].sort();
  const diagnoses = mergeDiagnoses([...(first.diagnoses ?? []), ...(second.diagnoses ?? [])]);
  return {
    ...first,
    ...(diagnoses.length > 0 && { diagnoses }),
    ...(first.id === undefined &&
      first.cause === second.cause && { id: second.id, idVersion: second.idVersion }),
    ...(first.retired && { retired: distinct([...first.retired, ...(second.retired ?? [])]) }),
    ...(first.isSecondary && { isSecondary: second.isSecondary }),
    count: first.count + second.count,
    underLoad: first.underLoad + second.underLoad,
    ...(second.stalled && { stalled: (first.stalled ?? 0) + second.stalled }),
    ...(second.neededDelayMs !== undefined && {
      neededDelayMs: Math.min(second.neededDelayMs, first.neededDelayMs ?? Infinity),
    }),
    ...(second.later && { later: (first.later ?? 0) + second.later }),
    ...(second.chosen && { chosen: (first.chosen ?? 0) + second.chosen }),
    ...(second.extraRuns && { extraRuns: sumOf(second.extraRuns, first.extraRuns) }),
    ...(second.continued && { continued: addContinued(first.continued, second.continued) }),
    ...(second.standing === "new" && { standing: "new" }),
    ...(seeds.length > 0 && { seeds: seeds.slice(0, maxSeeds) }),
    shortest: withoutSecondary([first, second])
      .map(({ shortest }) => shortest)
      .reduce(runToShow),
    ...(subtests.size > 0 && { subtests: Object.fromEntries(subtests) }),
  };
}

/** Leaves out the secondary causes, unless there are no others. */
export function withoutSecondary(all: readonly CauseCount[]): readonly CauseCount[] {
  const primary = all.filter(({ isSecondary }) => !isSecondary);
  return primary.length > 0 ? primary : all;
}

function distinct(identities: readonly FormerIdentity[]): readonly FormerIdentity[] {
  return [...new Map(identities.map((each) => [each.cause, each])).values()].slice(0, maxCauses);
}

/**
 * Maps each retired cause to the one that has replaced it among these counts, so that stored runs
 * are reported with the new ones. A cause with several successors stays
 * separate, because its runs cannot be divided among them.
 */
export function successorsOf(counts: readonly CauseCount[]): ReadonlyMap<string, string> {
  const successors = new Map<string, string>();
  for (const { cause, retired = [] } of counts)
    for (const { cause: former } of retired) {
      const isOnlyOne = (successors.get(former) ?? cause) === cause;
      successors.set(former, isOnlyOne ? cause : former);
    }
  return successors;
}

/** Reports whether other tests, or repetitions of its own, have shared the process of a Go run. */
export function hasOtherTests({ job, variation = {} }: FailedRun): boolean {
  const { testOrder = job.test, repeat = 1 } = variation;
  return (testOrder.includes(",") && !job.test.endsWith(testOrder)) || repeat > 1;
}

/**
 * Prefers a run that fails on demand, then one that is alone in its process, then one with branches
 * or a log, then the shorter one.
 */
function runToShow(first: FailedRun, second: FailedRun): FailedRun {
  const rank = ({ failure }: FailedRun) => (failure?.proof?.rate ? 2 : failure?.proof ? 1 : 0);
  const logs = ({ log }: FailedRun) => Number(log !== undefined);
  const branches = ({ comparison }: FailedRun) => Math.sign(comparison?.branches.length ?? 0);
  // A cause is a known bug only if all of its runs are.
  const own = ({ failure }: FailedRun) => Number(failure?.findings.knownBug === undefined);
  const whole = ({ failure }: FailedRun) => Number(!failure?.context.isStoppedByFor);
  const order =
    own(second) - own(first) ||
    whole(second) - whole(first) ||
    rank(second) - rank(first) ||
    Number(hasOtherTests(first)) - Number(hasOtherTests(second)) ||
    branches(second) - branches(first) ||
    logs(second) - logs(first) ||
    first.length - second.length;
  return order > 0 ? second : first;
}

/**
 * Returns a count of 1 for each cause of a failed run. `firstAt` is the run's number within its
 * test.
 */
export function causesOfRun(result: RunResult, log?: string, firstAt = 0): readonly CauseCount[] {
  const { outcome, failure, external } = result;
  const shortest = failedRun(result, log);
  return [failure, ...(failure?.further ?? [])].map((each, position) => {
    const subtests = each?.subtests?.map((name) => [name, 1]);
    const retired = each ? retiredIdentities(each) : [];
    const diagnoses = diagnosesOf(each);
    return {
      cause: each?.cause ?? outcome,
      id: each?.id,
      idVersion: each?.id && idVersion,
      ...(retired.length > 0 && { retired }),
      ...(diagnoses && { diagnoses }),
      ...(each?.isSecondary && { isSecondary: true }),
      count: 1,
      underLoad: external?.underLoad ? 1 : 0,
      ...(result.schedule === "stalls" && { stalled: 1 }),
      ...(position > 0 && { later: 1 }),
      ...((result.isChosen || isTrialRun(result)) && { chosen: 1 }),
      firstAt,
      shortest,
      ...(external === undefined && { seeds: [result.job.seed] }),
      ...(subtests && { subtests: Object.fromEntries(subtests) }),
    };
  });
}

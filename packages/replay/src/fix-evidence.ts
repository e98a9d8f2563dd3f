// Judges the runs of one row as evidence that one cause is gone.

import { flagOf } from "@raft-stress/options";
import {
  invariantKeys,
  invariantOf,
  invariants,
  isSameMessage,
  type RunFailure,
  storedCauses,
} from "@raft-stress/results";
import type { Suite } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import {
  type CaseResult,
  type Control,
  caseName,
  controlOf,
  failedRetry,
  failureOf,
  flakyCases,
  isRarer,
  isTrialRun,
  noMessage,
  otherCases,
  type RunResult,
  unnamedRetry,
} from "@raft-stress/runner/results";
import { formatNumber } from "@raft-stress/system/text";
import { changeOfCheck, changeOfFiles, type TestChange } from "./fix-changes.ts";
import type { Demand } from "./fix-plan.ts";
import { lostCheck } from "./lost-checks.ts";
import { failuresOf, OtherCauses, withFurther } from "./old-causes.ts";
import { PassedSubtests, unseenPass } from "./seen-passing.ts";

/** How a run has ended, as far as the sought cause is concerned. */
type Ending =
  | { readonly type: "past" }
  | { readonly type: "failing"; readonly reason: string }
  /**
   * `early`: the run may not have reached the cause, or could not have shown it. `suspect`: it may
   * have had the cause without failing with it, for example by skipping its test instead.
   */
  | { readonly type: "early" | "suspect"; readonly what: string };

const otherFailure = { type: "early", what: "failed in another way first" } as const;

/** A fix moves lines, so line numbers are ignored. */
const hasMessage = (failure: RunFailure, cause: string) =>
  storedCauses(failure).some((each) => isSameMessage(cause, each));

const isCounted = ({ facts }: RunResult) => facts?.some(({ kind }) => kind === "runnerTests");

const casesByRun = new WeakMap<RunResult, ReadonlyMap<string, CaseResult>>();

/** Returns the first test with a name that a run has reported. Each cause asks for its own. */
function caseIn(result: RunResult, name: string): CaseResult | undefined {
  if (!casesByRun.has(result)) {
    const cases = (result.reported?.cases ?? []).toReversed();
    casesByRun.set(result, new Map(cases.map((each) => [caseName(each), each])));
  }
  return casesByRun.get(result)!.get(name);
}

/** Reports whether a test has passed only on a retry, or may be the unnamed one that has. */
function hasRetry(result: RunResult, { name, command }: TestInfo): boolean {
  const own = command === undefined ? undefined : caseIn(result, name);
  const texts = [failedRetry.text, unnamedRetry];
  const hasAny = !!result.facts?.some((fact) => "text" in fact && texts.includes(fact.text));
  if (own === undefined) return hasAny || (command === undefined && flakyCases(result).length > 0);
  return own.retried !== undefined || (hasAny && own.failure?.id?.check === noMessage.check);
}

/** Reports whether a cause is at a later line of the same file than another. */
function isBelowInFile(cause: string, other: string): boolean {
  const [a, b] = [cause, other].map((text) => /^(\S+):(\d+): /.exec(text));
  return !!a && !!b && a[1] === b[1] && Number(a[2]) > Number(b[2]);
}

/**
 * What the runs of one row show about one cause. Only a run that got past the cause is evidence: it
 * passed, or it failed in another way after the place of the cause.
 *
 * For example, if 300 new runs have 30 failures at an earlier line, `pastRuns` is 270.
 */
export class FixEvidence {
  readonly demand: Demand;
  /** The finished runs, and those among them that failed with the cause. */
  runs = 0;
  failing = 0;
  /** The message of the first of those. Its values may be others than in the stored runs. */
  newReason: string | undefined;
  /** The runs with new seeds, and those among them that got past the cause. */
  newRuns = 0;
  pastRuns = 0;
  /** The runs in which the test passed only on a retry, or may have. */
  retriedRuns = 0;
  /** How the test differs from the one that failed. */
  change: TestChange | undefined;
  readonly #otherCauses: OtherCauses;
  readonly #passedSubtests = new PassedSubtests();
  readonly #controls: Readonly<Record<"withLoad" | "withoutLoad", Control>>;
  #highestLoad = 0;
  #wasSlowed = false;
  /** Whether the failing line is where it was, so that new line numbers compare with its own. */
  #isInPlace = false;
  /** The number of runs that are no evidence, by what happened to them. */
  readonly #ends = { early: new Map<string, number>(), suspect: new Map<string, number>() };
  #invariantChecks = 0;
  /** The position of the violated invariant in `checkCounts`; -1 for another failure. */
  readonly #invariant: number;
  readonly #failure: RunFailure;

  constructor(demand: Demand) {
    const { failed, samples } = demand;
    this.demand = demand;
    this.#controls = { withLoad: controlOf(samples), withoutLoad: controlOf(samples, false) };
    this.#failure = failureOf(failed.found.shortest, failed.found.cause);
    this.#invariant = invariantKeys.findIndex((key) => invariants[key].name === this.invariant);
    this.#otherCauses = new OtherCauses(demand);
  }

  /** The name of the invariant, if the cause is a violation. */
  get invariant(): string | undefined {
    return invariantOf(this.#failure)?.property;
  }

  /** The load varies a lot, so half of the old one is enough for a comparison. */
  get control(): Control {
    const { load = 0 } = this.demand.failed.found.shortest.external ?? {};
    return this.#controls[this.#highestLoad >= load / 2 ? "withLoad" : "withoutLoad"];
  }

  get hasLostLoad(): boolean {
    return this.control.failed < this.#controls.withLoad.failed;
  }

  compareCode(codeOf: NonNullable<Suite["codeOf"]>): void {
    const { found, tally } = this.demand.failed;
    const now = found.code && codeOf(tally.test, found.id?.location ?? "");
    this.#isInPlace = now !== undefined && now.anchor === found.code!.anchor;
    this.change =
      changeOfCheck(found, (place) => codeOf(tally.test, place)) ?? changeOfFiles(this.demand);
  }

  /** `mayContinue`: the run might get past the cause if another violation did not end it. */
  add(result: RunResult): { readonly mayContinue: boolean } {
    const ending = this.#endingOf(result);
    if (!isTrialRun(result)) this.runs++;
    if (this.#isNew(result)) this.newRuns++;
    this.#highestLoad = Math.max(this.#highestLoad, result.external?.load ?? 0);
    this.#wasSlowed ||= result.facts?.some(({ kind }) => kind === "slowed") ?? false;
    if (ending.type === "failing") {
      this.failing++;
      this.newReason ??= ending.reason;
    }
    if (hasRetry(result, this.demand.failed.tally.test)) this.retriedRuns++;
    this.#count(result, ending);
    this.#passedSubtests.add(result);
    const violated = invariantOf(result.failure)?.property;
    const isUnrelated = ![undefined, this.invariant, invariants.eventStorm.name].includes(violated);
    return { mayContinue: ending === otherFailure && isUnrelated && this.#isNew(result) };
  }

  /**
   * Judges a run again by its repetition without the violated invariant. The cause may then be a
   * consequence of that violation, so it does not show that the old bug remains.
   */
  addContinued(first: RunResult, whole: RunResult): void {
    const ending = this.#endingOf({ ...whole, job: first.job });
    if (ending.type === "early") return;
    this.#ends.early.set(otherFailure.what, this.#ends.early.get(otherFailure.what)! - 1);
    const followed: Ending = { type: "suspect", what: "had it after another violation" };
    this.#count({ ...whole, job: first.job }, ending.type === "failing" ? followed : ending);
  }

  #isNew(result: RunResult): boolean {
    return result.job.iteration >= this.demand.row.seeds.length;
  }

  #count(result: RunResult, ending: Ending): void {
    this.#invariantChecks += result.checkCounts?.[this.#invariant] ?? 0;
    if (ending.type === "past" && this.#isNew(result)) this.pastRuns++;
    if (!("what" in ending)) return;
    const counts = this.#ends[ending.type];
    counts.set(ending.what, (counts.get(ending.what) ?? 0) + 1);
  }

  #endingOf(result: RunResult): Ending {
    const { name, command } = this.demand.failed.tally.test;
    if (command !== undefined && name !== otherCases) return this.#endingOfCase(result, name);
    const { before, failed, results } = this.demand;
    const failures = failuresOf(result);
    const ending = failures.length > 0 ? this.#endingWith(failures, result) : undefined;
    if (ending !== undefined && ending.type !== "past") return ending;
    if (result.isSkipped) return skip("skipped", before.skipped > 0);
    if (result.hasSkippedSubtest && failed.found.subtests) {
      const skips = results.tally.facts.of("skippedSubtest");
      if (!skips.some(({ test }) => test === before.test.name)) return skip("skipped a subtest");
    }
    const absent = result.skippedOtherTests?.find((test) => this.#hasPrecededFailure(test));
    if (absent !== undefined) return skip(`skipped ${absent}, which ran before the failure`);
    const unseen = ending === undefined ? unseenPass(result, this.demand) : undefined;
    if (unseen !== undefined) return { type: "suspect", what: unseen };
    if (result.excused !== undefined)
      return { type: "early", what: "had an excused liveness failure" };
    if (ending === undefined && result.evidence?.hasEnded === false)
      return { type: "suspect", what: "did not reach the end of the test" };
    const lost = lostCheck(result, this.#failure, this.demand);
    return lost === undefined ? { type: "past" } : { type: "early", what: `lacked ${lost}` };
  }

  /** Reports whether another test has run in the failed process, and has never skipped itself. */
  #hasPrecededFailure(other: string): boolean {
    const { failed, results } = this.demand;
    const name = `${failed.tally.test.prefix ?? ""}${other}`;
    const order = failed.found.shortest.variation?.testOrder?.split(",") ?? [];
    const before = results.tally.tests.find(({ test }) => test.name === name);
    return order.includes(other) && before?.skipped === 0;
  }

  #endingOfCase(result: RunResult, name: string): Ending {
    const own = caseIn(result, name);
    if (own?.isSkipped) return skip(`skipped ${name}`, this.demand.failed.tally.skipped > 0);
    if (own !== undefined) {
      const failures = withFurther(own.failure ?? own.retried);
      if (failures.length > 0) return this.#endingWith(failures, result);
      const subtests = Object.keys(this.demand.failed.found.subtests ?? {});
      const unseen = subtests.find((each) => own.passedSubtests?.includes(each) === false);
      return unseen ? { type: "suspect", what: `did not pass ${unseen}` } : { type: "past" };
    }
    if (result.outcome !== "pass") return otherFailure;
    const mayBeUnnamed = result.reported?.hasUnnamed && isCounted(result);
    const unseen = mayBeUnnamed ? unseenPass(result, this.demand) : `did not report ${name}`;
    return unseen === undefined ? { type: "past" } : { type: "suspect", what: unseen };
  }

  #endingWith(failures: readonly RunFailure[], { checkCounts }: RunResult): Ending {
    const { before, failed } = this.demand;
    const { cause } = failed.found;
    const unknown = failures.filter(({ findings }) => findings.knownBug === undefined);
    // The sought line may have moved to where another cause with its message was.
    const isOther = (each: RunFailure) => this.#isInPlace && this.#otherCauses.has(each.cause);
    const same = unknown.find((each) => hasMessage(each, cause) && !isOther(each));
    if (same) return { type: "failing", reason: same.reason };
    // For a violation, a run is evidence if it has tried the invariant as often as an old one.
    const checks = checkCounts?.[this.#invariant] ?? 0;
    if (checks > 0 && checks >= before.checkCounts[this.#invariant]! / before.total)
      return { type: "past" };
    // The old causes have the line numbers of the old code, as the sought one has.
    const linesOf = (each: RunFailure) =>
      this.#isInPlace
        ? [each.cause]
        : storedCauses(each).flatMap((it) => this.#otherCauses.like(it));
    const isBelow = (lines: readonly string[]) =>
      lines.length > 0 && lines.every((line) => isBelowInFile(line, cause));
    // A data race does not end a run.
    const isLater = (each: RunFailure) => each.kind === "race" || isBelow(linesOf(each));
    const isPast = unknown.length === failures.length && unknown.every(isLater);
    return isPast ? { type: "past" } : otherFailure;
  }

  /** A fix may change a slow line. Its runs are then ordinary ones, for which it has no control. */
  get missesSlowLines(): boolean {
    return this.demand.row.request.options.slowLines !== undefined && !this.#wasSlowed;
  }

  /** Returns what no control and no further run can make up for. */
  get obstacle(): string | undefined {
    const { row, newRuns, before, failed } = this.demand;
    if (row.overrides.length > 0)
      return `these runs differ from the failed ones in ${row.overrides.map(flagOf).join(" and ")}`;
    if (this.newRuns < newRuns)
      return (
        `${row.name} needs ${formatNumber(newRuns)} new runs, but ` +
        `${formatNumber(this.newRuns)} finished`
      );
    if (this.runs - this.newRuns < row.seeds.length)
      return `not all failed seeds of ${row.name} were repeated`;
    const wasChecked = (before.checkCounts[this.#invariant] ?? 0) > 0;
    if (wasChecked && this.pastRuns > 0 && this.#invariantChecks === 0)
      return `no run of ${row.name} could check this invariant`;
    const subtest = this.#passedSubtests.missingOf(Object.keys(failed.found.subtests ?? {}));
    return subtest && `no run has passed the failed subtest ${subtest}: restore it and its name`;
  }

  /** Describes the most common way in which runs did not get past the cause. */
  get earlyEnds(): string | undefined {
    return this.#mostCommon([...this.#ends.suspect, ...this.#ends.early]);
  }

  /** Describes the runs that may have had the cause, unless they are rarer than it was. */
  get suspicion(): string | undefined {
    const failed = [...this.#ends.suspect.values()].reduce((sum, count) => sum + count, 0);
    if (failed === 0 || isRarer({ failed, total: failed + this.pastRuns }, this.control))
      return undefined;
    return this.#mostCommon([...this.#ends.suspect]);
  }

  #mostCommon(ends: readonly (readonly [what: string, runs: number])[]): string | undefined {
    const [end] = ends.filter(([, runs]) => runs > 0).toSorted(([, a], [, b]) => b - a);
    const { name } = this.demand.row;
    return end && `${formatNumber(end[1])} of ${formatNumber(this.runs)} runs of ${name} ${end[0]}`;
  }
}

function skip(what: string, isUsual = false): Ending {
  return { type: isUsual ? "early" : "suspect", what };
}

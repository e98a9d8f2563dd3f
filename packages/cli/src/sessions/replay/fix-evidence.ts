// Judges the runs of one row as evidence that one cause is gone.
import { environmentHash, variableHashesOf } from "@raft-stress/engine/run/variables";
import {
  invariantKeys,
  invariants,
  isSameMessage,
  type RunFailure,
  storedCauses,
} from "@raft-stress/results";
import { flagOf } from "../../options/table.ts";
import { failureOf } from "../../reports/shown-cause.ts";
import { caseName, otherCases } from "../../results/cases.ts";
import { type Control, isRarer, noControl } from "../../results/fix-runs.ts";
import { type CaseResult, isTrialRun, type RunResult } from "../../results/run-result.ts";
import { formatNumber } from "../../terminal/text.ts";
import { changedVariables } from "./comparison.ts";
import type { Demand } from "./fix-plan.ts";
import { lostCheck } from "./lost-checks.ts";
import { failuresOf, OtherCauses, withFurther } from "./old-causes.ts";

/** How a run has ended, as far as the sought cause is concerned. */
type Ending =
  | { readonly type: "past" }
  | { readonly type: "failing"; readonly reason: string }
  /**
   * `early`: the run may not have reached the cause, or could not have shown it. `suspect`: the old
   * code never ended so, and it may be the cause in another form.
   */
  | {
      readonly type: "early" | "suspect";
      readonly what: string;
      readonly causes?: readonly string[];
    };

const lackedTests: Ending = { type: "suspect", what: "skipped or lacked a test of the old code" };

/** Why a control has too few failures. `why` says why the old code cannot be run. */
type ControlGap =
  | { readonly type: "noTime" | "unchanged" }
  | { readonly type: "noCode"; readonly why: string };

/** A fix moves lines, so line numbers are ignored. */
const hasMessage = (failure: RunFailure, cause: string) =>
  storedCauses(failure).some((each) => isSameMessage(cause, each));

const casesByRun = new WeakMap<RunResult, ReadonlyMap<string, CaseResult>>();

/** Returns the first test with a name that a run has reported. Each cause asks for its own. */
function caseIn(result: RunResult, name: string): CaseResult | undefined {
  if (!casesByRun.has(result)) {
    const cases = (result.reported?.cases ?? []).toReversed();
    casesByRun.set(result, new Map(cases.map((each) => [caseName(each), each])));
  }
  return casesByRun.get(result)!.get(name);
}

/** Reports whether a cause is at a later line of the same file than another. */
function isBelowInFile(cause: string, other: string): boolean {
  const [a, b] = [cause, other].map((text) => /^(\S+):(\d+): /.exec(text));
  return !!a && !!b && a[1] === b[1] && Number(a[2]) > Number(b[2]);
}

/**
 * What the runs of one row show about one cause. Only a run that got past the cause is evidence: it
 * passed, or failed later with another cause that the old code had too.
 *
 * For example, if 300 new runs have 30 failures at an earlier line, `pastRuns` is 270.
 */
export class FixEvidence {
  readonly demand: Demand;
  control: Control;
  controlGap: ControlGap | undefined;
  readonly otherCauses: OtherCauses;
  /** The finished runs, and those among them that failed with the cause. */
  runs = 0;
  failing = 0;
  /** The message of the first of those. Its values may be others than in the stored runs. */
  newReason: string | undefined;
  /** The runs with new seeds, and those among them that got past the cause. */
  newRuns = 0;
  pastRuns = 0;
  realMs = 0;
  /** Whether the test counted as passed in a run whose runner did not name its passing tests. */
  wasUnnamed = false;
  /**
   * The variables that the failed run may have read, and that now have other values; `*` if their
   * names are unknown. The old code may pass with them too, so the stored runs are no control.
   */
  changedVariables: readonly string[] = [];
  /** Equal for commands in which all those variables are equal. */
  environment = environmentHash();
  #wasSlowed = false;
  /** The number of runs that are no evidence, by what happened to them. */
  readonly #ends = { early: new Map<string, number>(), suspect: new Map<string, number>() };
  /** The causes of each suspect run. The control may show later that the old code had them. */
  readonly #newCauses: (readonly string[])[] = [];
  #invariantChecks = 0;
  /** The position of the violated invariant in `checkCounts`; -1 for another failure. */
  readonly #invariant: number;
  readonly #failure: RunFailure;

  constructor(demand: Demand) {
    const { found } = demand.failed;
    this.demand = demand;
    this.control = demand.control;
    this.#failure = failureOf(found.shortest, found.cause);
    const { property } = this.#failure;
    this.#invariant = invariantKeys.findIndex((key) => invariants[key].name === property);
    this.otherCauses = new OtherCauses(demand);
  }

  /** Reports whether a cause of the old code is the sought one. */
  isSought(cause: string): boolean {
    return isSameMessage(this.demand.failed.found.cause, cause) && !this.otherCauses.has(cause);
  }

  add(result: RunResult): void {
    const ending = this.#endingOf(result);
    const { row } = this.demand;
    if (this.runs === 0) this.#compareEnvironment(result);
    const isNew = !isTrialRun(result) && result.job.iteration >= row.seeds.length;
    this.runs++;
    this.realMs += result.realMs;
    if (isNew) this.newRuns++;
    if (isNew && ending.type === "past") this.pastRuns++;
    this.#wasSlowed ||= result.facts?.some(({ kind }) => kind === "slowed") ?? false;
    this.#invariantChecks += result.checkCounts?.[this.#invariant] ?? 0;
    if (ending.type === "failing") {
      this.failing++;
      this.newReason ??= ending.reason;
    }
    if (!("what" in ending)) return;
    if (ending.causes) this.#newCauses.push(ending.causes);
    const counts = this.#ends[ending.type];
    counts.set(ending.what, (counts.get(ending.what) ?? 0) + 1);
  }

  /** Only a simulated Go run says which variables it has read. */
  #compareEnvironment(result: RunResult): void {
    const { header, environment = this.environment } = this.demand;
    if (result.variableHashes === undefined) {
      this.changedVariables = environment === this.environment ? [] : ["*"];
    } else {
      const read = Object.keys(header.variableHashes);
      this.changedVariables = changedVariables(header, result).filter((it) => read.includes(it));
      this.environment = JSON.stringify(variableHashesOf(read));
    }
    if (this.changedVariables.length > 0) this.control = noControl;
  }

  #endingOf(result: RunResult): Ending {
    const { name, command } = this.demand.failed.tally.test;
    if (command !== undefined && name !== otherCases) return this.#endingOfCase(result, name);
    const { before, failed, results } = this.demand;
    const failures = failuresOf(result);
    const ending = failures.length > 0 ? this.#endingWith(failures) : undefined;
    if (ending !== undefined && ending.type !== "past") return ending;
    if (result.isSkipped) return skip("skipped", before.skipped > 0);
    if (result.hasSkippedSubtest && failed.found.subtests) {
      const skips = results.tally.facts.of("skippedSubtest");
      if (!skips.some(({ test }) => test === before.test.name)) return skip("skipped a subtest");
    }
    if (ending === undefined && this.#lacksTests(result)) return lackedTests;
    if (result.excused !== undefined)
      return { type: "early", what: "had an excused liveness failure" };
    if (ending === undefined && result.evidence?.hasEnded === false)
      return { type: "suspect", what: "did not reach the end of the test" };
    const lost = lostCheck(result, this.#failure, this.demand);
    return lost === undefined ? { type: "past" } : { type: "early", what: `lacked ${lost}` };
  }

  #endingOfCase(result: RunResult, name: string): Ending {
    const { before, failed } = this.demand;
    const { reported } = result;
    const own = caseIn(result, name);
    if (own?.isSkipped) return skip(`skipped ${name}`, failed.tally.skipped > 0);
    if (own !== undefined) {
      const failures = withFurther(own.failure ?? own.retried);
      return failures.length > 0 ? this.#endingWith(failures) : { type: "past" };
    }
    if (result.outcome !== "pass") return this.#endingWith(failuresOf(result), false);
    if (!(reported ? reported.hasUnnamed : before.unnamedRuns > 0))
      return { type: "suspect", what: `did not report ${name}` };
    if (this.#lacksTests(result)) return lackedTests;
    this.wasUnnamed = true;
    return { type: "past" };
  }

  /** Without results per test, only the runner's counts show that the failed one may be missing. */
  #lacksTests({ facts = [] }: RunResult): boolean {
    const { results, before } = this.demand;
    const old = (kind: "runnerTests" | "runnerSkips") =>
      results.tally.facts.of(kind).find(({ test }) => test === before.test.name)?.tests;
    return facts.some(
      (fact) =>
        (fact.kind === "runnerTests" && fact.tests < (old(fact.kind) ?? 0)) ||
        (fact.kind === "runnerSkips" && fact.tests > (old(fact.kind) ?? Infinity)),
    );
  }

  /** `mayBeOwn` is false for the failures of a runner's other tests. */
  #endingWith(failures: readonly RunFailure[], mayBeOwn = true): Ending {
    const { cause } = this.demand.failed.found;
    const what = "failed in another way";
    const unknown = failures.filter(({ knownBug }) => knownBug === undefined);
    const similar = mayBeOwn ? unknown.filter((each) => hasMessage(each, cause)) : [];
    const same = similar.find((each) => !this.otherCauses.has(each.cause));
    if (same) return { type: "failing", reason: same.reason };
    // The old causes have the line numbers of the old code, as the sought one has.
    const formerly = (each: RunFailure) =>
      storedCauses(each).flatMap((it) => this.otherCauses.like(it));
    // A cause may have moved to the line of another one with its message.
    if (similar.length > 0) return { type: "suspect", what };
    const causes = unknown.filter((each) => formerly(each).length === 0).map((it) => it.cause);
    if (causes.length > 0) return { type: "suspect", what, causes };
    // A data race does not end a run.
    const isLater = (each: RunFailure) =>
      each.kind === "race" || formerly(each).every((other) => isBelowInFile(other, cause));
    const isPast = mayBeOwn && unknown.length === failures.length && unknown.every(isLater);
    return isPast ? { type: "past" } : { type: "early", what };
  }

  /** A fix may change a slow line. Its runs are then ordinary ones, for which it has no control. */
  get missesSlowLines(): boolean {
    return this.demand.row.request.options.slowLines !== undefined && !this.#wasSlowed;
  }

  /** Returns what no control and no further run can make up for. */
  get obstacle(): string | undefined {
    const { row, newRuns, before } = this.demand;
    if (row.overrides.length > 0)
      return `these runs differ from the failed ones in ${row.overrides.map(flagOf).join(" and ")}`;
    if (this.newRuns < newRuns)
      return (
        `${row.name} needs ${formatNumber(newRuns)} new runs, but ` +
        `${formatNumber(this.newRuns)} finished`
      );
    if (this.runs - this.newRuns < row.seeds.length)
      return `not all failed seeds of ${row.name} were repeated`;
    if (this.pastRuns === 0) return this.earlyEnds;
    if ((before.checkCounts[this.#invariant] ?? 0) > 0 && this.#invariantChecks === 0)
      return `no run of ${row.name} could check this invariant`;
    return undefined;
  }

  /** Describes the most common way in which runs did not get past the cause. */
  get earlyEnds(): string | undefined {
    return this.#mostCommon([...this.#ends.suspect, ...this.#ends.early]);
  }

  /** Describes the runs that may have the cause in another form, unless they are too rare. */
  get suspicion(): string | undefined {
    const isOld = (cause: string) => this.otherCauses.like(cause).length > 0;
    const cleared = this.#newCauses.filter((causes) => causes.every(isOld)).length;
    const failed = [...this.#ends.suspect.values()].reduce((sum, count) => sum + count, -cleared);
    if (failed === 0 || isRarer({ failed, total: failed + this.pastRuns }, this.control))
      return undefined;
    return `${this.#mostCommon([...this.#ends.suspect])}, which may be the same bug`;
  }

  #mostCommon(ends: readonly (readonly [what: string, runs: number])[]): string | undefined {
    const [end] = ends.toSorted(([, a], [, b]) => b - a);
    const { name } = this.demand.row;
    return end && `${formatNumber(end[1])} of ${formatNumber(this.runs)} runs of ${name} ${end[0]}`;
  }
}

function skip(what: string, isUsual = false): Ending {
  return { type: isUsual ? "early" : "suspect", what };
}

import type { RunFailure } from "@raft-stress/results";
import type { TestInfo } from "../../jobs/select.ts";
import type { Settings } from "../../settings/settings.ts";
import { caseInfo, caseRun, failedParts, flakyCases, fullName } from "../cases.ts";
import { type CauseCount, causesOfRun, otherCauses, withoutSecondary } from "../cause-count.ts";
import type { RunResult } from "../run-result.ts";
import { rowOf, rowsOf, type TestTally } from "../tally.ts";
import { FailureAcceptance } from "./acceptance.ts";
import { testNameOf } from "./matching.ts";

type CodeOf = (test: TestInfo, location: string) => CauseCount["code"];
type Identity = Pick<CauseCount, "cause" | "id">;
type LogLimits = Pick<Settings, "maxLogs" | "archive">;

/** The maximum number of logs kept for a flaky test, or for an accepted cause of a test. */
const maxKnownLogs = 10;

/** Recognises accepted failures during the runs. Their rate limits are checked only at the end. */
export class KnownCauses {
  readonly #tests: readonly TestInfo[];
  readonly #acceptance: FailureAcceptance | undefined;
  readonly #codeOf: CodeOf | undefined;
  readonly #codes = new Map<string, CauseCount["code"]>();
  /** The first cause that matched each pattern entry, per test. */
  readonly #firstCauses = new Map<string, Identity>();

  constructor(tests: readonly TestInfo[], acceptance?: FailureAcceptance, codeOf?: CodeOf) {
    this.#tests = tests;
    this.#acceptance = acceptance;
    this.#codeOf = codeOf;
  }

  #code(test: TestInfo, { id }: Identity): CauseCount["code"] {
    const location = id?.location ?? "";
    const key = JSON.stringify([test.prefix, location]);
    if (!this.#codes.has(key)) this.#codes.set(key, this.#codeOf?.(test, location));
    return this.#codes.get(key);
  }

  #entryOf(test: TestInfo, found: CauseCount) {
    return this.#acceptance?.entryOf(test, { ...found, code: this.#code(test, found) });
  }

  #failures(index: number, run: RunResult) {
    return failedParts(this.#tests[index]!, run).flatMap(({ test, result }) =>
      causesOfRun(result).map((found) => ({ test, found })),
    );
  }

  /**
   * Returns the result to count, in which all failures accepted by the same pattern share one
   * cause. Their messages may all differ, and the number of causes per test is limited.
   */
  groupByPattern(index: number, run: RunResult): RunResult {
    if (run.failure === undefined || this.#acceptance === undefined) return run;
    const test = this.#tests[index]!;
    const { reported } = run;
    const cases = reported?.cases.map((each) => ({
      ...each,
      failure: each.failure && this.#groupedFailure(caseInfo(test, each), caseRun(run, each)),
    }));
    const failure = this.#groupedFailure(test, run);
    return { ...run, failure, ...(cases && { reported: { ...reported!, cases } }) };
  }

  #groupedFailure(test: TestInfo, run: RunResult) {
    const [first, ...others] = causesOfRun(run).map((found): Identity => {
      const entry = this.#entryOf(test, found);
      const identity = { cause: found.cause, id: found.id };
      if (!entry?.pattern) return identity;
      const key = JSON.stringify([fullName(test), entry]);
      if (!this.#firstCauses.has(key)) this.#firstCauses.set(key, identity);
      return this.#firstCauses.get(key)!;
    });
    const causes = [first!, ...others].map(({ cause }) => cause);
    const further = run.failure!.further?.flatMap((each, i) =>
      causes.indexOf(others[i]!.cause) <= i
        ? []
        : ({ ...each, ...others[i]! } satisfies RunFailure),
    );
    return { ...run.failure!, ...first!, further } satisfies RunFailure;
  }

  /**
   * Attaches the source code to the causes of a counted run, because `merge` and `accept` may run
   * without the sources.
   */
  addCode(index: number, result: RunResult, tally: TestTally): void {
    for (const { test, found } of this.#failures(index, result)) {
      const counted = rowOf(tally, test)?.causes.get(found.cause);
      const code = this.#code(test, found);
      if (counted !== undefined) counted.code = code && { ...code, path: undefined };
    }
  }

  /** Returns the failures to report of those in a failed run that no entry accepts. */
  unaccepted(index: number, result: RunResult) {
    const all = this.#failures(index, result).filter((it) => !this.#entryOf(it.test, it.found));
    const reported = withoutSecondary(all.map(({ found }) => found));
    return all.filter(({ found }) => reported.includes(found));
  }

  /** Reports whether all failures of a failed run are accepted. */
  isAccepted(index: number, result: RunResult): boolean {
    return this.unaccepted(index, result).length === 0;
  }

  /** Like `isAccepted`, with other entries, and whichever test of the package they name. */
  isAcceptedForAnyTest(
    { file, entries }: FailureAcceptance,
    index: number,
    result: RunResult,
  ): boolean {
    const test = testNameOf(this.#tests[index]!);
    const renamed = new FailureAcceptance(
      file,
      entries.map((entry) => ({ ...entry, test })),
    );
    return new KnownCauses(this.#tests, renamed, this.#codeOf).isAccepted(index, result);
  }

  /** Reports whether to keep the log of a run that `tally` has not counted yet. */
  needsLog(index: number, result: RunResult, tally: TestTally, limits: LogLimits): boolean {
    const { maxLogs = Number.POSITIVE_INFINITY, archive } = limits;
    if (result.outcome === "pass") {
      const flaky = flakyCases(result).map((each) => rowOf(tally, caseInfo(tally.test, each)));
      const isNew = (row?: TestTally) => (row?.flaky?.count ?? 0) < Math.min(maxLogs, maxKnownLogs);
      return archive || flaky.length === 0 || flaky.some(isNew);
    }
    return this.#failures(index, this.groupByPattern(index, result)).some(({ test, found }) => {
      const causes = rowOf(tally, test)?.causes;
      const earlier = (causes?.get(found.cause) ?? causes?.get(otherCauses))?.count ?? 0;
      if (earlier >= maxLogs) return false;
      return earlier < maxKnownLogs || archive || !this.#entryOf(test, found);
    });
  }

  /** Returns the number of failed runs from earlier commands that no entry accepts. */
  unacceptedBefore(tally: TestTally): number {
    const unaccepted = rowsOf({ tests: [tally] }).flatMap(({ test, causes }) =>
      [...causes.values()].filter((found) => !this.#acceptance?.entryOf(test, found)),
    );
    return Math.min(
      tally.failed,
      unaccepted.reduce((sum, { count }) => sum + count, 0),
    );
  }
}

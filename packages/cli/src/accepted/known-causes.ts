import type { TestInfo } from "../jobs/select.ts";
import type { Options } from "../options/table.ts";
import { caseInfo, caseRun, failedParts, flakyCases, fullName } from "../results/cases.ts";
import { type CauseCount, causesOfRun, otherCauses } from "../results/cause-count.ts";
import type { RunResult } from "../results/run-result.ts";
import { rowOf, rowsOf, type TestTally } from "../results/tally.ts";
import type { Acceptance } from "./acceptance.ts";

type CodeOf = (test: TestInfo, location: string) => CauseCount["code"];
type Identity = Pick<CauseCount, "cause" | "id">;
type LogLimits = Pick<Options, "maxLogs" | "archive">;

/** The number of logs that are kept of a flaky test, or of an accepted cause of a test. */
const maxKnownLogs = 10;

/** Recognises accepted failures while the runs go on. Their rates are known only at the end. */
export class KnownCauses {
  readonly #tests: readonly TestInfo[];
  readonly #acceptance: Acceptance | undefined;
  readonly #codeOf: CodeOf | undefined;
  readonly #codes = new Map<string, CauseCount["code"]>();
  /** For each test and entry with a pattern, the first cause that has matched. */
  readonly #examples = new Map<string, Identity>();

  constructor(tests: readonly TestInfo[], acceptance?: Acceptance, codeOf?: CodeOf) {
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
   * Returns the result to count, in which all failures that one pattern accepts have one cause.
   * Their messages may all differ, and a test counts only so many causes.
   */
  grouped(index: number, run: RunResult): RunResult {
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
      const own = { cause: found.cause, id: found.id };
      if (!entry?.pattern) return own;
      const key = JSON.stringify([fullName(test), entry]);
      if (!this.#examples.has(key)) this.#examples.set(key, own);
      return this.#examples.get(key)!;
    });
    const causes = [first!, ...others].map(({ cause }) => cause);
    const further = run.failure!.further?.flatMap((each, i) =>
      causes.indexOf(others[i]!.cause) <= i ? [] : { ...each, ...others[i]! },
    );
    return { ...run.failure!, ...first!, ...(further && { further }) };
  }

  /** Gives the causes of a counted run their code, which `merge` and `accept` may not have. */
  addCode(index: number, result: RunResult, tally: TestTally): void {
    for (const { test, found } of this.#failures(index, result)) {
      const counted = rowOf(tally, test)?.causes.get(found.cause);
      if (counted !== undefined) counted.code = this.#code(test, found);
    }
  }

  /** Reports whether all failures of a failed run are accepted. */
  isAccepted(index: number, result: RunResult): boolean {
    return this.#failures(index, result).every(({ test, found }) => this.#entryOf(test, found));
  }

  /** Reports whether to keep the log of a run that `tally` has not counted yet. */
  needsLog(index: number, result: RunResult, tally: TestTally, limits: LogLimits): boolean {
    const { maxLogs = Number.POSITIVE_INFINITY, archive } = limits;
    if (result.outcome === "pass") {
      const flaky = flakyCases(result).map((each) => rowOf(tally, caseInfo(tally.test, each)));
      const isNew = (row?: TestTally) => (row?.flaky?.count ?? 0) < Math.min(maxLogs, maxKnownLogs);
      return archive || flaky.length === 0 || flaky.some(isNew);
    }
    return this.#failures(index, this.grouped(index, result)).some(({ test, found }) => {
      const causes = rowOf(tally, test)?.causes;
      const earlier = (causes?.get(found.cause) ?? causes?.get(otherCauses))?.count ?? 0;
      if (earlier >= maxLogs) return false;
      return earlier < maxKnownLogs || archive || !this.#entryOf(test, found);
    });
  }

  /** Returns the number of failed runs of earlier commands that have no entry. */
  unacceptedBefore(tally: TestTally): number {
    const others = rowsOf({ tests: [tally] }).flatMap(({ test, causes }) =>
      [...causes.values()].filter((found) => !this.#acceptance?.entryOf(test, found)),
    );
    return Math.min(
      tally.failed,
      others.reduce((sum, { count }) => sum + count, 0),
    );
  }
}

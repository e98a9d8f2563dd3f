import type { TestInfo } from "../jobs/select.ts";
import type { RunResult } from "../results/run-result.ts";
import type { CauseCount, TestTally } from "../results/tally.ts";
import type { Acceptance } from "./acceptance.ts";

type CodeOf = (test: TestInfo, cause: string) => CauseCount["code"];

function causesOfRun({ failure, outcome }: RunResult): readonly string[] {
  return failure ? [failure, ...(failure.further ?? [])].map(({ cause }) => cause) : [outcome];
}

/** Recognises accepted failures while the runs go on. Their rates are known only at the end. */
export class KnownCauses {
  readonly #tests: readonly TestInfo[];
  readonly #acceptance: Acceptance | undefined;
  readonly #codeOf: CodeOf | undefined;
  readonly #codes = new Map<string, CauseCount["code"]>();

  constructor(tests: readonly TestInfo[], acceptance?: Acceptance, codeOf?: CodeOf) {
    this.#tests = tests;
    this.#acceptance = acceptance;
    this.#codeOf = codeOf;
  }

  #code(test: number, cause: string): CauseCount["code"] {
    const key = `${test} ${cause}`;
    if (!this.#codes.has(key)) this.#codes.set(key, this.#codeOf?.(this.#tests[test]!, cause));
    return this.#codes.get(key);
  }

  /** Gives the cause of a failed run its code, which `merge` and `accept` may not have. */
  addCode(test: number, result: RunResult, { causes }: TestTally): void {
    for (const cause of causesOfRun(result)) {
      const found = causes.get(cause);
      if (found !== undefined) found.code = this.#code(test, cause);
    }
  }

  isAccepted(test: number, result: RunResult): boolean {
    const { failure } = result;
    const failures = failure ? [failure, ...(failure.further ?? [])] : [];
    return causesOfRun(result).every((cause, i) => {
      const subtests = Object.fromEntries(failures[i]?.subtests?.map((name) => [name, 1]) ?? []);
      const found = { cause, code: this.#code(test, cause), subtests };
      return this.#acceptance?.knows(this.#tests[test]!, found);
    });
  }

  /** Returns the number of failures of earlier commands that have no entry. */
  unacceptedBefore({ test, failed, causes }: TestTally): number {
    const accepted = [...causes.values()].filter((found) => this.#acceptance?.knows(test, found));
    return Math.max(0, failed - accepted.reduce((sum, { count }) => sum + count, 0));
  }
}

import { resolve } from "node:path";
import type { StressFailure, StressResult } from "./types.ts";

/** The fields of the JSON lines that are used here; see report/json-lines.ts. */
type Line =
  | { readonly type: "start"; readonly seed: string; readonly raft: string }
  | ({ readonly type: "run"; readonly outcome: "pass" } | FailedRunLine)
  | { readonly type: "run"; readonly outcome: "skip" }
  | SummaryLine;

type FailedRunLine = Omit<StressFailure, "count" | "accepted"> & {
  readonly type: "run";
  readonly accepted?: true;
};

interface SummaryLine extends Partial<Pick<StressResult, "unreached" | "shortfalls">> {
  readonly type: "summary";
  readonly passed: number;
  readonly failed: number;
  readonly qualifications: StressResult["qualifications"];
  readonly unsupported?: readonly string[];
  readonly tests: readonly TestFields[];
}

interface TestFields {
  readonly test: string;
  readonly total: number;
  readonly failed: number;
  readonly skipped?: number;
  readonly flaky?: number;
  /** The individual tests reported by the test runner of --exec. */
  readonly cases?: readonly TestFields[];
}

/** Collects the JSON lines of a command. Memory use does not grow with the number of runs. */
export class ResultReader {
  readonly #directory: string;
  readonly #failures = new Map<string, StressFailure>();
  #start: { readonly seed: string; readonly raft: string } | undefined;
  #summary: SummaryLine | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  add(text: string): void {
    const line = parseLine(text);
    if (line?.type === "start") this.#start = line;
    else if (line?.type === "summary") this.#summary = line;
    else if (line?.type === "run" && line.outcome !== "pass" && line.outcome !== "skip")
      this.#addFailure(line);
  }

  /** Whether the command ran without any code from the user. */
  get isBuiltIn(): boolean {
    return this.#start?.raft === "built-in";
  }

  #addFailure(line: FailedRunLine): void {
    const { test, cause, outcome, reason, seed, replay, accepted = false } = line;
    const log = line.log && resolve(this.#directory, line.log);
    const key = JSON.stringify([test, cause]);
    const first = { test, cause, count: 0, outcome, reason, seed, accepted, log, replay };
    const known = this.#failures.get(key) ?? first;
    this.#failures.set(key, { ...known, count: known.count + 1 });
  }

  /** Returns undefined if the command ended without a summary. */
  result(status: number, report: string): StressResult | undefined {
    if (this.#summary === undefined) return undefined;
    const { passed, failed, tests, qualifications } = this.#summary;
    const { unsupported = [], unreached = [], shortfalls = [] } = this.#summary;
    const rows = tests.flatMap((test) => test.cases ?? test);
    const skipped = rows.filter(({ total, skipped = 0 }) => total === 0 && skipped > 0);
    return {
      status,
      seed: this.#start?.seed ?? "",
      passed,
      failed,
      tests: tests.map(({ test, total, failed }) => ({ name: test, runs: total, failed })),
      failures: [...this.#failures.values()],
      skipped: [...unsupported, ...skipped.map(({ test }) => test)],
      flaky: rows.filter(({ flaky = 0 }) => flaky > 0).map(({ test }) => test),
      unreached,
      qualifications,
      shortfalls,
      report,
    };
  }
}

/** A configuration file may print to stdout too, and a killed command may leave half a line. */
function parseLine(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line;
  } catch {
    return undefined;
  }
}

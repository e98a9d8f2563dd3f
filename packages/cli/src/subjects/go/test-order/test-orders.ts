// Decides which other tests share the process of a plain test's run.
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { RunResult } from "../../../results/run-result.ts";
import { goalOf } from "../../../running/goal.ts";
import type { Session } from "../../../running/request.ts";
import { formatList } from "../shrinking/lines/wording.ts";
import { discard, type JudgedRun, type VirtualRuns } from "../virtual-runs.ts";
import { EarlierTests } from "./earlier-tests.ts";
import { ShuffledRuns } from "./shuffled-runs.ts";

export interface TestOrdersOptions {
  readonly session: Pick<Session, "options" | "seed">;
  /** Returns the selected plain tests that are simulated, in the order of `go test`. */
  tests(): readonly string[];
}

/** Executes a run of the job's test, alone if `testOrder` is undefined. */
type Execute = (job: Job, testOrder: string | undefined) => Promise<JudgedRun>;

export class TestOrders {
  readonly #options: TestOrdersOptions;
  readonly #pending: CommandFact[];
  readonly #earlier: EarlierTests;
  readonly #shuffled: ShuffledRuns | undefined;
  /** The orders of failed runs, by test and seed. */
  readonly #ofFailures = new Map<string, string>();

  constructor(options: TestOrdersOptions, runs: VirtualRuns, pending: CommandFact[]) {
    const { session, tests } = options;
    const { shuffle, testOrder, workers, loop } = session.options;
    this.#options = options;
    this.#pending = pending;
    this.#earlier = new EarlierTests(runs, tests);
    const iterations = loop ? Infinity : goalOf(session.options).iterations;
    const seed = testOrder === undefined ? session.seed : undefined;
    if (shuffle) this.#shuffled = new ShuffledRuns({ runs, tests, seed, workers, iterations });
  }

  /** Reports whether the test's counted runs differ from those that only its name gives. */
  sharesProcess(test: string): boolean {
    const isShuffled = this.#shuffled !== undefined && this.#options.tests().length > 1;
    return isShuffled || this.#earlier.neededBy(test) !== undefined;
  }

  /** Returns the tests after which a test passes, if it always fails alone. */
  neededBy(test: string): Promise<readonly string[] | undefined> {
    return this.#earlier.find(test);
  }

  /** Returns the value of --test-order that a run needs to be repeated. */
  orderOf({ test, seed }: Pick<Job, "test" | "seed">): string | undefined {
    const needed = this.#shuffled ? undefined : this.#earlier.neededBy(test);
    return needed ? [...needed, test].join() : this.#ofFailures.get(`${test} ${seed}`);
  }

  /**
   * Returns the run of a job. If the test has passed in a shared process, and `needsOwnRun` is
   * false, it returns only the result. Returns undefined if the command is ending.
   */
  async run(
    job: Job,
    execute: Execute,
    needsOwnRun: boolean,
  ): Promise<JudgedRun | RunResult | undefined> {
    const shared = await this.#shuffled?.outcomeOf(job);
    if (shared === undefined) return this.#runAfterNeeded(job, execute);
    if (shared.type === "stopped") return undefined;
    if (shared.type === "alone") {
      const { test } = job;
      const text = `${test} has run alone, because a shuffled process with it ${shared.why}`;
      this.#pending.push({ kind: "note", qualifies: "fallbacks", test, topic: test, text });
      return execute(job, this.#options.session.options.testOrder && job.test);
    }
    if (shared.type === "passed" && !needsOwnRun) return shared.result;
    const { seed, testOrder } = shared.run;
    const own = { ...job, seed };
    const known = shared.type === "failed" ? shared.judged : undefined;
    const judged = known ?? (await execute(own, testOrder));
    if (judged.result.failure) this.#ofFailures.set(`${job.test} ${seed}`, testOrder);
    return { ...judged, result: { ...judged.result, job: own } };
  }

  async #runAfterNeeded(job: Job, execute: Execute): Promise<JudgedRun> {
    const { test } = job;
    const order = this.orderOf(job);
    const judged = await execute(job, order);
    const { kind } = judged.result.failure ?? {};
    const { shuffle, testOrder } = this.#options.session.options;
    const isAlone = order === undefined && testOrder === undefined && !shuffle;
    // To examine a hang would take several times its limit.
    if (!isAlone || (kind !== "failed" && kind !== "panic") || judged.run.stopped) return judged;
    const needed = await this.#earlier.find(test);
    if (needed === undefined) return judged;
    discard(judged);
    const after = formatList(needed);
    const text = `${test} always fails alone, so it has run after ${after}, as under go test`;
    this.#pending.push({ kind: "note", qualifies: "limits", test, text });
    return execute(job, this.orderOf(job));
  }
}

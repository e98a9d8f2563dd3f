// --shuffle: the runs of a package's tests that have the same number share one process.
import { failedTestIn, judgeGoPass, secondsOfPassed } from "@raft-stress/go/diagnose";
import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import { hexHash } from "@raft-stress/system/hash";
import type { RunResult } from "../../../results/run-result.ts";
import { isHang } from "../hangs.ts";
import {
  discard,
  hasNoVerdict,
  type JudgedRun,
  outputOf,
  type VirtualRuns,
} from "../virtual-runs.ts";

/** What a shared process has shown about one of its tests. */
export type SharedOutcome =
  | { readonly type: "passed"; readonly result: RunResult; readonly run: OrderedRun }
  /** Without `judged`, the run must be repeated to be judged as one of this test. */
  | { readonly type: "failed"; readonly run: OrderedRun; readonly judged?: JudgedRun }
  /** With the others, the process would need real time. */
  | { readonly type: "alone"; readonly why: string }
  /** The command is ending. */
  | { readonly type: "stopped" };

interface OrderedRun {
  readonly seed: string;
  readonly testOrder: string;
}

interface ShuffleOptions {
  readonly runs: VirtualRuns;
  /** Returns the tests that can share a process. */
  tests(): readonly string[];
  /** The seed of the command. Without it, each job has its own process with its own seed. */
  readonly seed: string | undefined;
  readonly workers: number;
  readonly iterations: number;
}

/** With --sequential, a round that has been dropped is executed again for the next test. */
const maxKeptOutcomes = 100_000;

export class ShuffledRuns {
  readonly #options: ShuffleOptions;
  readonly #rounds = new Map<number, Promise<ReadonlyMap<string, SharedOutcome>>>();

  constructor(options: ShuffleOptions) {
    this.#options = options;
  }

  /** Returns undefined for a test that runs alone. */
  async outcomeOf({ test, iteration, seed }: Job): Promise<SharedOutcome | undefined> {
    const { workers, iterations, tests } = this.#options;
    if (tests().length < 2) return undefined;
    if (this.#options.seed === undefined)
      return (await this.#execute(seed, iteration, test)).get(test);
    const round = this.#round(iteration);
    // All workers wait for the same process, so the next ones are started beside it.
    for (let next = iteration + 1; next < Math.min(iteration + workers, iterations); next++)
      this.#round(next).catch(() => {});
    this.#rounds.delete(iteration - Math.ceil(maxKeptOutcomes / tests().length));
    return (await round).get(test);
  }

  #round(iteration: number) {
    const seed = formatSeed(runSeed(parseSeed(this.#options.seed!)!, "shuffle", iteration));
    const round = this.#rounds.get(iteration) ?? this.#execute(seed, iteration);
    this.#rounds.set(iteration, round);
    return round;
  }

  /** A failure ends the process, so the other tests run again without the one that has failed. */
  async #execute(
    seed: string,
    iteration: number,
    only?: string,
  ): Promise<ReadonlyMap<string, SharedOutcome>> {
    const outcomes = new Map<string, SharedOutcome>();
    let order = shuffled(this.#options.tests(), seed);
    while (order.length > 0 && !outcomes.has(only ?? "")) {
      const found = await this.#outcomesOf(order, { test: "", seed, iteration });
      for (const [test, outcome] of found) outcomes.set(test, outcome);
      order = order.filter((test) => !found.has(test));
    }
    return outcomes;
  }

  /** Returns an outcome for at least one test. */
  async #outcomesOf(order: readonly string[], job: Job): Promise<Map<string, SharedOutcome>> {
    const judged = await this.#run(order, job);
    const { whyRealTime, stopped } = judged.run;
    const output = outputOf(judged);
    const run = { seed: job.seed, testOrder: order.join() };
    if (whyRealTime === undefined && (hasNoVerdict(judged) || isCutShort(judged))) {
      discard(judged);
      // A job without a result is started again, so it must have its own run to say why.
      const type = stopped === "unreadable" ? "failed" : "stopped";
      return new Map(order.map((test) => [test, { type, run }]));
    }
    if (judged.result.outcome === "pass" && stopped === undefined) {
      discard(judged);
      return passesIn(judged.result, output, run);
    }
    const test = failedTestIn(output, order);
    if (test === undefined && order.length > 1) {
      discard(judged);
      return this.#blameByBisection(order, job, judged);
    }
    return new Map([
      [test ?? order[0]!, failureOf(judged, run, withoutFailedExamples(order, test, output))],
    ]);
  }

  /** Finds the test after which the process fails outside its tests, as in a check for leaks. */
  async #blameByBisection(order: readonly string[], job: Job, whole: JudgedRun) {
    let [passing, failing] = [0, order.length];
    while (failing - passing > 1) {
      const middle = Math.floor((passing + failing) / 2);
      const judged = await this.#run(order.slice(0, middle), job);
      discard(judged);
      if (judged.result.outcome === "pass") passing = middle;
      else failing = middle;
    }
    const run = { seed: job.seed, testOrder: order.slice(0, failing).join() };
    const why = whole.run.whyRealTime;
    const outcome: SharedOutcome = why ? { type: "alone", why } : { type: "failed", run };
    return new Map([[order[failing - 1]!, outcome]]);
  }

  #run(order: readonly string[], job: Job): Promise<JudgedRun> {
    const variation = { testOrder: order.join() };
    return this.#options.runs.runWithRetryIfOverloaded({ ...job, test: order[0]! }, { variation });
  }
}

/** As in Go, fuzz tests and examples follow the tests. Removing a test moves no other. */
function shuffled(tests: readonly string[], seed: string): readonly string[] {
  const keyed = tests.flatMap((test) =>
    test.startsWith("Test") ? { test, key: hexHash(`${seed} ${test}`, 16) } : [],
  );
  return [
    ...keyed.toSorted((a, b) => (a.key < b.key ? -1 : 1)).map(({ test }) => test),
    ...tests.filter((test) => !test.startsWith("Test")),
  ];
}

/** When --for ends, a process with many tests is more likely unfinished than hung. */
function isCutShort({ run }: JudgedRun): boolean {
  return run.stopped === "late" && !run.failedBeforeStop;
}

/** -test.failfast does not stop fuzz tests and examples, whose messages would hide the first. */
function withoutFailedExamples(order: readonly string[], failed = "", output: string): string {
  const isNoise = (test: string) =>
    test !== failed && !test.startsWith("Test") && output.includes(`--- FAIL: ${test} (`);
  return order.filter((test) => !isNoise(test)).join();
}

/** If `testOrder` is not that of the run, the run is repeated with it. */
function failureOf(judged: JudgedRun, run: OrderedRun, testOrder: string): SharedOutcome {
  const { whyRealTime: why, failedBeforeStop } = judged.run;
  const needsRealTime = why !== undefined && !failedBeforeStop;
  // The verdict on a hang says where its test waits.
  const isJudged = !isHang(judged.result.failure) && testOrder === run.testOrder;
  if (!needsRealTime && isJudged) return { type: "failed", run, judged };
  discard(judged);
  return needsRealTime ? { type: "alone", why } : { type: "failed", run: { ...run, testOrder } };
}

function passesIn(whole: RunResult, output: string, run: OrderedRun) {
  const order = run.testOrder.split(",");
  const secondsByTest = secondsOfPassed(output);
  const { isSkipped: _, hasSkippedSubtest: __, variation: ___, ...common } = whole;
  const share = (ms = 0) => ms / order.length;
  const outcomeOf = (test: string): SharedOutcome => {
    const seconds = secondsByTest.get(test);
    // A test without a result has not run, or a pattern has named none of its subtests.
    if (seconds === undefined) return { type: "failed", run };
    const verdict = judgeGoPass(output, test, {});
    const result = {
      ...{ ...common, ...verdict, job: { ...whole.job, test }, seconds },
      ...{ realMs: share(whole.realMs), userMs: share(whole.userMs) },
      ...{
        systemMs: share(whole.systemMs),
        evidence: { ...whole.evidence!, hasEnded: !verdict.isSkipped },
      },
    };
    return { type: "passed", result, run };
  };
  return new Map(order.map((test) => [test, outcomeOf(test)]));
}

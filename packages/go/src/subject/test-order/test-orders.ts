// Decides which other tests share the process of a plain test's simulated run.

import { sharingTests } from "@raft-stress/engine/arguments";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { TestOrder } from "@raft-stress/results/variation";
import type { Session } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { hexHash } from "@raft-stress/system/hash";
import type { GoRun } from "../../go-run.ts";
import { SharedOutput } from "../../verdict/several-tests.ts";
import { describeProgress, describeStopPosition } from "../../verdict/stopped.ts";
import { formatList } from "../shrinking/lines/wording.ts";
import {
  discard,
  hasNoVerdict,
  type JudgedRun,
  outputOf,
  type VirtualRuns,
} from "../virtual-runs.ts";
import { EarlierTests } from "./earlier-tests.ts";
import { aloneOrder, orderOf } from "./order-of.ts";
import { isSameFailure, type SharedFailure, type SharedProcess } from "./outcomes.ts";
import { Rounds } from "./rounds.ts";

export interface TestOrdersOptions {
  readonly session: Pick<Session, "options" | "seed" | "request">;
  /** Returns the selected plain tests that are simulated, in the order of `go test`. */
  tests(): readonly string[];
  readonly hasTestMain: boolean;
}

interface SimulatedProcess extends SharedProcess {
  readonly run: GoRun;
  /** If it was stopped, the test that was running. */
  readonly stoppedIn: string | undefined;
}

/** The command has ended before a shared process had a result for the job. */
interface StoppedJob {
  readonly where: string;
}

const inSharedProcess = "in a process of several tests";

/** Executes a run of the job's test. Without an order, it has that of the options. */
type Execute = (job: Job, order?: TestOrder) => Promise<JudgedRun>;

export class TestOrders {
  readonly #options: TestOrdersOptions;
  readonly #runs: VirtualRuns;
  readonly #pending: CommandFact[];
  readonly #earlier: EarlierTests;
  readonly #rounds: Rounds<SimulatedProcess>;
  /** By test and seed, the orders of the failed runs that need one. */
  readonly #ofFailures = new Map<string, Map<string, TestOrder>>();
  readonly #failedAlone = new Set<string>();
  readonly #waiting = new Set<Job>();

  constructor(options: TestOrdersOptions, runs: VirtualRuns, pending: CommandFact[]) {
    this.#options = options;
    this.#runs = runs;
    this.#pending = pending;
    this.#earlier = new EarlierTests(runs, options.tests);
    this.#rounds = new Rounds({
      ...options,
      // The results of subtests, and the limits of runs without the race detector, are their own.
      tests: () => options.tests().filter((test) => !test.includes("/") && runs.canShare(test)),
      shuffled,
      run: (...given) => this.#runShared(...given),
    });
  }

  /** Reports whether runs that only the test's name gives would lack one of its failures. */
  sharesProcess(test: string): boolean {
    const failsOnlyShared = this.#ofFailures.has(test) && !this.#failedAlone.has(test);
    return failsOnlyShared || this.#earlier.neededBy(test) !== undefined;
  }

  /** With --shuffle, returns the tests after which a test passes that always fails alone. */
  async neededBy(test: string): Promise<readonly string[] | undefined> {
    return this.#options.session.options.shuffle ? this.#earlier.find(test) : undefined;
  }

  /** Returns the order that a run needs to be repeated, if that is not the order of the options. */
  orderOf({ test, seed }: Pick<Job, "test" | "seed">): TestOrder | undefined {
    return this.#ofFailures.get(test)?.get(seed) ?? this.#neededOrder(test);
  }

  #neededOrder(test: string): TestOrder | undefined {
    const needed = this.#options.session.options.shuffle ? undefined : this.#earlier.neededBy(test);
    return needed && { testOrder: [...needed, test].join(), repeat: 1 };
  }

  /**
   * Returns the run of a job. If the test has passed in a shared process, it returns only the
   * result, unless `needsOwnRun` asks for a run of its own as well.
   */
  async run(
    job: Job,
    execute: Execute,
    { needsOwnRun, signal }: { needsOwnRun: boolean; signal: AbortSignal | undefined },
  ): Promise<JudgedRun | RunResult | StoppedJob> {
    this.#waiting.add(job);
    const shared = await this.#rounds.outcomeOf(job, signal);
    this.#waiting.delete(job);
    if (shared?.type === "stopped") {
      const { stoppedIn: test, run } = shared.process;
      const position = test && `, in ${test}, ${describeStopPosition(test, run)}`;
      return { where: inSharedProcess + (position ?? "") };
    }
    if (shared?.type === "passed" && !needsOwnRun) return shared.result;
    const judged = await (shared?.type === "failed"
      ? this.#simplestRun(job, shared, execute)
      : this.#runAlone(job, execute));
    return judged.result.failure ? this.#remember(judged) : judged;
  }

  /** Says so if a job waits for a shared process, in which any test may be the slow one. */
  whereIs(job: Job): string | undefined {
    return this.#waiting.has(job) ? inSharedProcess : undefined;
  }

  /** Returns the failures in shared processes that no job has taken. The caller must `discard`. */
  takeFailures(): readonly JudgedRun[] {
    return this.#rounds.takeFailures().map((failure) => this.#remember(this.#runOf(failure)));
  }

  #remember(judged: JudgedRun): JudgedRun {
    const { job, variation } = judged.result;
    const orders = this.#ofFailures.get(job.test) ?? new Map<string, TestOrder>();
    if (!sharingTests(job.test, variation)) this.#failedAlone.add(job.test);
    else this.#ofFailures.set(job.test, orders.set(job.seed, variation!));
    return judged;
  }

  /**
   * Returns the run with the fewest other tests that has a failure of a shared process. The seed of
   * that process gives a test the same run alone, unless another test has interfered.
   */
  async #simplestRun(job: Job, shared: SharedFailure<SimulatedProcess>, execute: Execute) {
    const { test } = job;
    const { failure } = shared.result;
    const own = { ...job, seed: shared.result.job.seed };
    const isFinal = (judged: JudgedRun) =>
      judged.result.onFastMachine ||
      hasNoVerdict(judged) ||
      isSameFailure(failure, judged.result.failure);
    const alone = await this.#runAlone(own, execute);
    const isExcused = shared.lacksEarlierTests && this.#neededOrder(test) !== undefined;
    if (isFinal(alone) || isExcused) return alone;
    discard(alone);
    const { earlier, otherFailed, repetition: repeat } = shared;
    const passed = earlier.filter((each) => !otherFailed.includes(each));
    const orders = [
      ...[[test], passed, earlier].map((tests) => ({ testOrder: tests.join(), repeat })),
      orderOf(shared.result),
    ];
    for (const order of new Map(orders.map((each) => [JSON.stringify(each), each])).values()) {
      if (!sharingTests(test, order)) continue;
      const judged = await execute(own, order);
      // The duration is that of the test, and not of its process.
      const result = { ...judged.result, seconds: shared.result.seconds };
      if (isFinal(judged)) return { ...judged, result };
      discard(judged);
    }
    // A run that starts an external program cannot be repeated exactly.
    const first = this.#runOf(shared);
    return { ...first, result: { ...first.result, job: own } };
  }

  #runOf({ process, result }: SharedFailure<SimulatedProcess>): JudgedRun {
    const verdict = process.verdictOn(result.job.test);
    const ended = { ...process.run, stopped: undefined, whyRealTime: undefined };
    const run = { ...ended, verdict, output: Buffer.from(process.output) };
    return { run, result, outputFile: this.#runs.newOutputFile() };
  }

  async #runShared(job: Job, variation: TestOrder, signal?: AbortSignal) {
    const options = { variation, signal, hasSeveralResults: true };
    return this.#runs.runAndDiscard(job, options, (judged): SimulatedProcess => {
      const { run, result } = judged;
      const output = outputOf(judged);
      const verdictOn = (test: string) => this.#runs.verdictOn(test, variation, run, output);
      const isCutShort = run.stopped === "closed" || run.stopped === "late";
      if (isCutShort && job.iteration === 0) this.#pending.push(unfinishedFact);
      const tests = variation.testOrder!.split(",");
      const test = run.stopped === "late" ? new SharedOutput(output, tests).culprit : undefined;
      if (test !== undefined) {
        const progress = `${describeProgress(test, run, result.realMs)} (seed ${job.seed})`;
        this.#pending.push({ kind: "stopped", test, progress });
      }
      return { end: endOf(run), output, result, run, verdictOn, stoppedIn: test };
    });
  }

  /** Runs a test with no other, except those that --test-order names or that it needs. */
  async #runAlone(job: Job, execute: Execute): Promise<JudgedRun> {
    const { test } = job;
    const { shuffle, testOrder } = this.#options.session.options;
    if (testOrder !== undefined) return execute(job, shuffle ? aloneOrder(test) : undefined);
    const order = this.#neededOrder(test);
    const judged = await execute(job, order);
    const { kind } = judged.result.failure ?? {};
    // To examine a hang would take several times its limit.
    const mayNeedOthers = (kind === "failed" || kind === "panic") && !judged.run.stopped;
    if (order !== undefined || shuffle || !mayNeedOthers) return judged;
    const needed = await this.#earlier.find(test);
    if (needed === undefined) return judged;
    discard(judged);
    const after = formatList(needed);
    const text = `${test} always fails alone, so it has run after ${after}, as under go test`;
    this.#pending.push({ kind: "note", qualifies: "limits", test, text });
    return execute(job, this.#neededOrder(test));
  }
}

function endOf({ stopped, exitCode, needsService }: GoRun): SharedProcess["end"] {
  if (stopped === "closed" || stopped === "unreadable") return "unusable";
  if (stopped === "late") return "late";
  // Any of its tests may have been the one that lacked a service of this machine.
  if (needsService) return "unusable";
  if (stopped === undefined) return exitCode === 0 ? "passed" : "failed";
  return stopped === "spinning" || stopped === "output" ? "failed" : "limited";
}

const unfinishedFact: CommandFact = {
  kind: "note",
  qualifies: "limits",
  text: "There was no time to run all tests in one process, as go test does",
};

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

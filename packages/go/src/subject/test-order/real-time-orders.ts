// Lets Go tests in real time share a process. Their binary is not patched, so they run in the order
// of the sources, or in the one that -test.shuffle chooses.

import { cpSync, writeFileSync } from "node:fs";
import { hasTestMain, sharingTests } from "@raft-stress/engine/arguments";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { TestOrder } from "@raft-stress/results/variation";
import type { Backend, Batch, BatchEnd, Executor, OnResults, Session } from "@raft-stress/runner";
import { filesOf, type Scratch } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { withoutSecrets } from "@raft-stress/runner/results";
import type { OrderedJob } from "../go-target.ts";
import { aloneOrder, unsharedOptions } from "./order-of.ts";
import { isSameFailure, type SharedFailure, type SharedProcess } from "./outcomes.ts";
import { needsOwnRuns, Rounds } from "./rounds.ts";

export interface RealTimeOrdersOptions {
  readonly session: Session;
  /** The selected plain tests, in the order of `go test`. */
  readonly tests: readonly string[];
  /** Whether the other tests are simulated, so that only the first round runs them all. */
  readonly sharesOnce: boolean;
  readonly directory: string;
  readonly scratch: Scratch;
}

export interface OrderedBackend extends Backend {
  /** Returns the order that a failed run needs to be repeated. */
  orderOf?(job: Pick<Job, "test" | "seed">): TestOrder | undefined;
}

/** Returns a backend whose runs are those of `alone`, or parts of a shared process. */
export function withRealTimeOrders(alone: Backend, options: RealTimeOrdersOptions): OrderedBackend {
  const executor = new RealTimeOrders(alone.executor, options);
  const settings = alone.origin.options;
  return {
    ...alone,
    executor,
    orderOf: (job) => executor.orderOf(job),
    replayCommand(test, seed, log) {
      const order = executor.orderOf({ test, seed }) ?? unsharedOptions(settings);
      return options.session.commandLine.repeat({ ...settings, ...order })(test, seed, log);
    },
  };
}

type OnResult = (result: RunResult) => void;

interface RealProcess extends SharedProcess {
  /** A copy of the files that it has left, if it has failed. */
  readonly artifacts?: string | undefined;
}

const notRun: RealProcess = {
  end: "unusable",
  output: "",
  result: undefined,
  verdictOn() {
    throw new Error("no test has failed in a process that has not run");
  },
};

/** Carries the end of a batch that has not run out of a round. */
class BatchEnded extends Error {
  readonly end: BatchEnd;

  constructor(end: BatchEnd) {
    super(end.type);
    this.end = end;
  }
}

class RealTimeOrders implements Executor {
  readonly capacity: number;
  readonly batchSize: Executor["batchSize"];
  readonly #alone: Executor;
  readonly #options: RealTimeOrdersOptions;
  readonly #rounds: Rounds<RealProcess>;
  /** By test and seed, the orders of the failed runs that need one. */
  readonly #ofFailures = new Map<string, TestOrder>();
  #isClosed = false;

  constructor(alone: Executor, options: RealTimeOrdersOptions) {
    const tests = options.tests.filter((test) => !test.includes("/"));
    this.capacity = alone.capacity;
    this.batchSize = alone.batchSize;
    this.#alone = alone;
    this.#options = options;
    this.#rounds = new Rounds({
      ...options,
      hasTestMain: hasTestMain(options.directory),
      tests: () => tests,
      shuffled: (all) => all,
      run: (job, order) => this.#runShared(job, order),
    });
  }

  orderOf({ test, seed }: Pick<Job, "test" | "seed">): TestOrder | undefined {
    return this.#ofFailures.get(`${test} ${seed}`);
  }

  async run({ jobs }: Batch, onResults: OnResults): Promise<BatchEnd> {
    try {
      for (const [position, job] of jobs.entries())
        await this.#runJob(job, (result) => onResults([[position, result]]));
      return { type: "done" };
    } catch (error) {
      if (error instanceof BatchEnded) return error.end;
      throw error;
    }
  }

  async #runJob(job: Job, onResult: OnResult): Promise<void> {
    const { options } = this.#options.session;
    const { testOrder, repeat, shuffle } = options;
    const shared = await this.#rounds.outcomeOf(job);
    if (shared?.type === "passed" && !needsOwnRuns(options)) return onResult(shared.result);
    const order = testOrder === undefined || shuffle ? {} : { testOrder, repeat };
    if (shared?.type !== "failed") return this.#execute(job, { order }, onResult);
    let failsAlone = false;
    await this.#execute(job, {}, (result) => {
      failsAlone = isSameFailure(shared.result.failure, result.failure);
      const variation = testOrder !== undefined && { variation: aloneOrder(job.test) };
      if (failsAlone) onResult({ ...result, ...variation });
    });
    if (!failsAlone) this.#report(shared, onResult);
  }

  async #execute(job: Job, how: Omit<OrderedJob, keyof Job>, onResult: OnResult): Promise<void> {
    if (this.#isClosed) return;
    const ordered: OrderedJob = { ...job, ...how };
    const end = await this.#alone.run({ jobs: [ordered] }, (results) => {
      for (const [, result] of results) onResult({ ...result, job });
    });
    if (end.type !== "done") throw new BatchEnded(end);
  }

  async #runShared(job: Job, order: TestOrder): Promise<RealProcess> {
    let ended: Omit<SharedProcess, "result"> | undefined;
    let process = notRun;
    const onEnd = (given: typeof ended) => {
      ended = given;
    };
    await this.#execute(job, { order, onEnd }, ({ files, ...result }) => {
      // A process that was killed because the command is ending shows nothing.
      if (this.#isClosed) return;
      const left = files?.artifactsDirectory;
      const artifacts = left && this.#options.scratch.newDirectory().artifacts;
      if (left) cpSync(left, artifacts!, { recursive: true, verbatimSymlinks: true });
      process = { ...ended!, result, artifacts };
    });
    return process;
  }

  #report(failure: SharedFailure<RealProcess>, onResult: OnResult): void {
    const { scratch } = this.#options;
    const { result, process, earlier, repetition } = failure;
    const { job } = result;
    const variation = { testOrder: earlier.join(), repeat: repetition };
    if (sharingTests(job.test, variation))
      this.#ofFailures.set(`${job.test} ${job.seed}`, variation);
    const directory = scratch.newDirectory();
    try {
      writeFileSync(directory.output, process.output);
      if (process.artifacts)
        cpSync(process.artifacts, directory.artifacts, { recursive: true, verbatimSymlinks: true });
      const whole = { ...result, variation, files: filesOf(directory) };
      onResult(withoutSecrets(whole, [this.#options.directory]));
    } finally {
      scratch.removeDirectory(directory);
    }
  }

  takeFailures(onResult: OnResult): void {
    for (const failure of this.#rounds.takeFailures()) this.#report(failure, onResult);
  }

  currentRuns() {
    return this.#alone.currentRuns();
  }

  takeFacts(): readonly CommandFact[] {
    return this.#alone.takeFacts?.() ?? [];
  }

  abandonRuns(): Promise<void> {
    return this.close();
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#alone.close();
  }
}

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { BatchEnd, CurrentRun } from "@raft-stress/runner";
import type { ControlRun, RunResult } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import type { OrderedBackend } from "./test-order/real-time-orders.ts";

/** `signal` ends the compiler. */
type Open = (why: string, signal?: AbortSignal) => Promise<OrderedBackend>;

/**
 * The tests of a package that need real time, because they do something that is not simulated. They
 * are detected when they run on the virtual clock.
 */
export class RealTimeTests {
  readonly #open: Open;
  /** Maps a test to the operation that cannot be simulated. */
  readonly #reasons = new Map<string, string>();
  #opening: Promise<OrderedBackend> | undefined;
  #backend: OrderedBackend | undefined;
  readonly #closing = new AbortController();

  /** `open` is called when the first test needs it, with that test's name and reason. */
  constructor(open: Open) {
    this.#open = open;
  }

  has(test: string): boolean {
    return this.#reasonOf(test) !== undefined;
  }

  /** A subtest needs real time if its test does. */
  #reasonOf(test: string): string | undefined {
    return this.#reasons.get(test) ?? this.#reasons.get(test.split("/")[0]!);
  }

  /** `reason` continues the sentence "The test ...". */
  add(test: string, reason: string): void {
    if (!this.has(test)) this.#reasons.set(test, reason);
  }

  /** Compiles the tests, unless that has been done. Throws UserError. */
  open(why: string, signal?: AbortSignal): Promise<OrderedBackend> {
    this.#opening ??= this.#open(why, signal);
    return this.#opening;
  }

  run(job: Job, onResult: (result: RunResult) => void): Promise<BatchEnd> {
    const reason = this.#reasonOf(job.test)!;
    const withReason = (result: RunResult) =>
      onResult({ ...result, facts: [...(result.facts ?? []), { kind: "realTime", reason }] });
    return this.#run(job, `${job.test} ${reason}`, withReason);
  }

  /** Runs a test whose simulated runs lack the race detector. */
  runWithDetector(job: Job, onResult: (result: RunResult) => void): Promise<BatchEnd> {
    const why = `${job.test} has no race detector in the simulation`;
    return this.#run(job, why, onResult);
  }

  async #run(job: Job, why: string, onResult: (result: RunResult) => void) {
    if (this.#closing.signal.aborted) return { type: "done" } as const;
    try {
      this.#backend = await this.open(why);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return {
        type: "notLoaded",
        what: `${job.test} needs real time;`,
        why: error.message,
      } as const;
    }
    return this.#backend.executor.run({ jobs: [job] }, (results) => {
      for (const [, result] of results) onResult(result);
    });
  }

  /**
   * Runs a test once, without counting the run. Stops waiting for it at the signal or after
   * `limitMs`; `close` then ends it, or its compilation.
   */
  async control(job: Job, signal: AbortSignal, limitMs?: number): Promise<ControlRun> {
    let control: ControlRun = { outcome: "unfinished" };
    const run = async () => {
      const { executor, replayCommand } = await this.open(
        `${job.test} fails in every simulated run`,
        this.#closing.signal,
      );
      if (signal.aborted) return;
      const command = replayCommand(job.test, job.seed);
      control = { ...control, command };
      // Only the first run of a test shares its process.
      const ended = executor.run({ jobs: [{ ...job, iteration: 1 }] }, (results) => {
        for (const [, { outcome, isSkipped }] of results)
          control = { outcome: isSkipped ? "skip" : outcome === "pass" ? "pass" : "fail", command };
      });
      const limit = limitMs === undefined ? [] : [sleep(limitMs, undefined, { ref: false })];
      await Promise.race([ended, ...limit]);
    };
    try {
      if (!signal.aborted) await Promise.race([run(), once(signal, "abort")]);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
    return control;
  }

  currentRuns(): readonly CurrentRun[] {
    return this.#backend?.executor.currentRuns() ?? [];
  }

  saved(result: RunResult, directory: string): void {
    if (result.external === undefined || result.outcome === "pass") return;
    // `serve` has not yet compiled the binary that is saved next to the log, so compile it now.
    // `close` waits for this.
    this.open(`${result.job.test} has failed in real time on a worker`)
      .then((backend) => backend.saved?.(result, directory))
      .catch(() => {});
  }

  /** The first run in real time has all tests, and may have failed in one that is simulated. */
  takeFailures(onResult: (result: RunResult) => void): void {
    this.#backend?.executor.takeFailures?.(onResult);
  }

  /** Returns undefined if no test has run in real time. */
  orderOf(job: Pick<Job, "test" | "seed">) {
    return this.#backend?.orderOf?.(job);
  }

  takeFacts(): readonly CommandFact[] {
    return this.#backend?.executor.takeFacts?.() ?? [];
  }

  async close(): Promise<void> {
    this.#closing.abort();
    // If the backend failed to open, that error has already ended the command.
    const backend = await this.#opening?.catch(() => undefined);
    await backend?.executor.close();
  }
}

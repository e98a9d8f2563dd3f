import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Worker } from "node:worker_threads";
import type { Job } from "@raft-stress/results";
import { Secrets } from "@raft-stress/results/secrets";
import type { Batch, BatchEnd, CurrentRun, Executor, Loss, OnResults } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { withoutSecrets } from "@raft-stress/runner/results";
import { builtFile } from "@raft-stress/system/installation";
import { Piscina } from "piscina";
import { describeHotFunctions } from "./hot-functions.ts";
import { loadLimitMs, RunWatch } from "./run-watch.ts";
import {
  directoriesOf,
  type PoolSetup,
  type RestOfBatch,
  type Task,
  type TaskEnd,
  type WorkerSetup,
} from "./task.ts";
import { profileOfThread } from "./thread-profile.ts";
import { batchSizeFor, capacityFor, engineResourceLimits } from "./thread-settings.ts";
import { stackOfThread } from "./thread-stack.ts";

interface ActiveBatch {
  readonly jobs: readonly Job[];
  readonly watch: RunWatch;
  readonly threads: Piscina;
  /** Why the pool stopped the thread; undefined if it did not. */
  stopped: "timeout" | "memory" | undefined;
  /** Resolves when the stopped thread has ended and its memory has been freed. */
  threadEnded: Promise<void> | undefined;
  /** Reports the batch as lost even though its thread is still running. */
  abandon(error: Error): void;
  /** Set when the thread is lost. */
  blame: Loss["blame"] | undefined;
  stack: string | undefined;
}

/** How long to wait for a thread's stack before terminating the thread, in real milliseconds. */
const stackTimeoutMs = 10_000;

/** How long to wait for a terminated thread to exit, in real milliseconds. */
const endTimeoutMs = 1000;

/** The interval between checks, in real milliseconds. A thread can allocate a gigabyte a second. */
const checkIntervalMs = 100;

/** Bytes that all current runs together may use, in addition to what the process used before. */
const sharedBytes = 640 * 2 ** 20;
/** Additional bytes for each thread, mostly for its young generation. */
const bytesPerThread = 256 * 2 ** 20;

/** Runs batches in worker threads. Stops and replaces a thread that exceeds a limit. */
export class Pool implements Executor {
  readonly capacity: number;
  readonly maxCapacity: number | undefined;
  readonly batchSize;
  readonly #setup: PoolSetup;
  readonly #directories: readonly string[];
  readonly #onUnstoppableThread: () => void;
  readonly #threads: Piscina;
  /** A thread for runs that must not share a thread. */
  #dedicatedThread: Piscina | undefined;
  /** Whether that thread has finished a run, and so may hold what the run has left behind. */
  #isDedicatedThreadUsed = false;
  #active = new Set<ActiveBatch>();
  readonly #watchdog: NodeJS.Timeout;
  readonly #firstBytes = process.memoryUsage.rss();
  /**
   * Memory excluded from the limit: the process's initial usage, plus whatever lost threads have
   * leaked.
   */
  #baseBytes = this.#firstBytes;
  /** The stacks of threads that are being stopped. */
  readonly #stacks = new WeakMap<Worker, Promise<string | undefined>>();
  /** The number of unfinished batches that were running when the memory limit was exceeded. */
  #memoryRuns = 0;

  /** `onUnstoppableThread` is called when a thread cannot be stopped: it is in a native call. */
  constructor(poolSetup: PoolSetup, onUnstoppableThread = () => {}) {
    const { setup, workers, maxWorkers, timeoutMs } = poolSetup;
    const { clock } = setup.settings;
    const threads = Math.min(workers, availableParallelism());
    this.#setup = poolSetup;
    this.#directories = directoriesOf(setup);
    this.#onUnstoppableThread = onUnstoppableThread;
    this.capacity = capacityFor(workers, clock);
    this.batchSize = batchSizeFor(setup);
    this.maxCapacity = maxWorkers;
    const counts = { min: threads, max: maxWorkers ?? threads };
    this.#threads = startThreads(counts, Math.ceil(this.capacity / threads), setup);
    const intervalMs = Math.min(checkIntervalMs, Math.max(5, timeoutMs / 10));
    // Adds a fixed interval, so that time during which the machine was suspended does not count.
    this.#watchdog = setInterval(() => this.#watch(intervalMs), intervalMs).unref();
  }

  get #limitBytes(): number {
    const { minThreads, threads } = this.#threads;
    return sharedBytes + (Math.max(minThreads, threads.length) + 1) * bytesPerThread;
  }

  async run(batch: Batch, onResults: OnResults): Promise<BatchEnd> {
    if (batch.profileMs !== undefined) return this.#profile(batch.jobs, batch.profileMs);
    if (batch.alone)
      this.#dedicatedThread ??= startThreads({ min: 1, max: 1 }, 1, this.#setup.setup);
    const threads = batch.alone ? this.#dedicatedThread! : this.#threads;
    let abandon: ActiveBatch["abandon"] = () => {};
    const unstoppable = new Promise<never>((_, reject) => {
      abandon = reject;
    });
    const active: ActiveBatch = {
      jobs: batch.jobs,
      watch: new RunWatch(),
      threads,
      stopped: undefined,
      threadEnded: undefined,
      abandon,
      blame: undefined,
      stack: undefined,
    };
    this.#active.add(active);
    let rest: RestOfBatch | undefined;
    try {
      for (;;) {
        const task: Task = { cells: active.watch.cells, batch, rest };
        const ended: TaskEnd = await Promise.race([threads.run(task), unstoppable]);
        if (batch.alone) this.#isDedicatedThreadUsed = true;
        onResults(ended.results.map(([position, it]) => [position, this.#withoutSecrets(it)]));
        rest = ended.rest;
        if (rest === undefined) return ended.end;
      }
    } catch (error) {
      const loss = this.#loss(active, error instanceof Error ? error.message : String(error));
      const isInFreshThread = batch.alone === true && !this.#isDedicatedThreadUsed;
      if (batch.alone) this.#isDedicatedThreadUsed = false;
      await active.threadEnded;
      // Earlier runs may have used up the memory of the thread, but not the time of this run.
      const isUnconfirmed = loss.blame === "culprit" && loss.why !== "timeout" && !isInFreshThread;
      // The thread may have been lost while it loaded the implementation.
      const position = Math.max(rest?.position ?? 0, active.watch.position);
      return { ...loss, position, blame: isUnconfirmed ? "suspect" : loss.blame };
    } finally {
      this.#active.delete(active);
      if (this.#memoryRuns > 0 && --this.#memoryRuns === 0)
        this.#baseBytes = Math.max(
          this.#firstBytes,
          process.memoryUsage.rss() - this.#limitBytes / 2,
        );
    }
  }

  /** The built-in code reads no variables. */
  #withoutSecrets(result: RunResult): RunResult {
    return this.#directories.length === 0 ? result : withoutSecrets(result, this.#directories);
  }

  async #profile(jobs: readonly Job[], limitMs: number): Promise<BatchEnd> {
    // Load the code first, so that this is not in the profile.
    await this.run({ jobs: [], alone: true }, () => {});
    const [worker] = this.#dedicatedThread!.threads;
    if (worker === undefined) return { type: "done" };
    const settings = { confirmFailures: false, checkDeterminism: false, archive: false };
    const profile = await profileOfThread(worker, () =>
      Promise.race([
        this.run({ jobs, alone: true, settings }, () => {}),
        sleep(limitMs, undefined, { ref: false }),
      ]),
    );
    return { type: "done", hotFunctions: profile && describeHotFunctions(profile) };
  }

  #loss(active: ActiveBatch, message: string): Omit<Loss, "position"> {
    const { watch } = active;
    this.#assignBlame(active);
    return {
      type: "lost",
      what: "thread",
      why: active.stopped ?? "crash",
      blame: active.blame!,
      message: new Secrets({ directories: this.#directories }).hide(message),
      event: watch.event,
      virtualMs: watch.virtualMs,
      inEventMs: watch.inEventMs,
      stack: active.stack,
    };
  }

  /**
   * Finds the batch that caused the loss of a thread. On the real clock, batches share threads. The
   * culprit is the one whose code was running.
   */
  #assignBlame(active: ActiveBatch): void {
    if (active.blame !== undefined) return;
    const { thread } = active.watch;
    const sameThread = [...this.#active].filter(
      (other) => other === active || (thread !== 0 && other.watch.thread === thread),
    );
    const running =
      sameThread.length === 1 ? sameThread : sameThread.filter((each) => each.watch.hasTurn);
    const culprit = running.length === 1 ? running[0] : undefined;
    for (const each of sameThread)
      each.blame ??= culprit === undefined ? "suspect" : each === culprit ? "culprit" : "bystander";
  }

  #watch(elapsedMs: number): void {
    for (const active of this.#active) {
      const { watch, stopped } = active;
      watch.advance(elapsedMs);
      const { timeoutMs } = this.#setup;
      const limitMs = watch.position < 0 ? loadLimitMs(timeoutMs) : timeoutMs;
      if (stopped === undefined && watch.runMs >= limitMs) this.#stop(active, "timeout");
    }
    this.#checkMemory();
  }

  #stop(active: ActiveBatch, why: "timeout" | "memory"): void {
    const worker = active.threads.threads.find(({ threadId }) => threadId === active.watch.thread);
    // The batch may still be waiting for a thread.
    if (!worker) return;
    active.stopped = why;
    active.threadEnded = this.#terminate(worker, active);
  }

  async #terminate(worker: Worker, active: ActiveBatch): Promise<void> {
    // Runs that share a thread share its stack.
    const stack = this.#stacks.get(worker) ?? stackOfThread(worker, stackTimeoutMs);
    this.#stacks.set(worker, stack);
    active.stack = await stack;
    const timeout = sleep(endTimeoutMs, true, { ref: false });
    if ((await Promise.race([worker.terminate(), timeout])) !== true) return;
    this.#onUnstoppableThread();
    active.abandon(new Error("the thread cannot be stopped"));
  }

  /**
   * Stops all runs if the process exceeds its memory limit. They are repeated one by one. V8's own
   * limit for a thread is not enough: it does not include buffers, and V8 ends the process if a
   * single allocation exceeds it.
   */
  #checkMemory(): void {
    const usedBytes = process.memoryUsage.rss() - this.#baseBytes;
    if (this.#memoryRuns > 0 || usedBytes <= this.#limitBytes) return;
    const running = [...this.#active].filter(({ stopped }) => stopped === undefined);
    this.#memoryRuns = this.#active.size;
    for (const active of running) {
      if (running.length > 1) active.blame = "suspect";
      this.#stop(active, "memory");
    }
  }

  currentRuns(): readonly CurrentRun[] {
    return [...this.#active].flatMap(({ jobs, watch }) => {
      const job = jobs[watch.position];
      return job ? [{ job, runMs: watch.runMs }] : [];
    });
  }

  async close(): Promise<void> {
    clearInterval(this.#watchdog);
    await Promise.all([this.#threads.destroy(), this.#dedicatedThread?.destroy()]);
  }
}

const workerFile = fileURLToPath(builtFile("cli", "worker.cjs"));

/** Threads beyond `min` start when a task has to wait. */
function startThreads(
  threads: { readonly min: number; readonly max: number },
  runsPerThread: number,
  setup: WorkerSetup,
): Piscina {
  const pool = new Piscina({
    filename: workerFile,
    minThreads: threads.min,
    maxThreads: threads.max,
    idleTimeout: Infinity,
    concurrentTasksPerWorker: runsPerThread,
    // While a thread waits for its next task in Atomics.wait, no timers fire. Runs on the real
    // clock need timers.
    atomics: setup.settings.clock === "real" ? "disabled" : "sync",
    workerData: setup,
    resourceLimits: engineResourceLimits,
    recordTiming: false,
  });
  // A thread that crashes between two tasks is replaced. A crash during a task rejects the task.
  pool.on("error", () => {});
  return pool;
}

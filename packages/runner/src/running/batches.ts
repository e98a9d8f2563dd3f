import type { OrderedRun, RunSource } from "../jobs/order.ts";
import type { BatchSize, Executor } from "./executor.ts";

/**
 * The default, for worker threads. Batches are long enough to make the cost of messages between
 * threads negligible, and short enough for -x, --for and Ctrl-C to take effect at once.
 */
const threadBatches: BatchSize = { targetMs: 30, maxRuns: 500 };
/** Weight of the newest run in the moving average. */
const newestWeight = 0.3;

/** Splits the sequence of runs into batches of roughly equal duration. */
export class Batches {
  #order: RunSource;
  /** The average real milliseconds of a run, for each test that has finished one. */
  #costMs = new Map<number, number>();
  #executor: Pick<Executor, "capacity" | "maxCapacity" | "batchSize">;
  #size: BatchSize;
  /** Runs that were returned without a result. */
  #returned: OrderedRun[] = [];

  constructor(
    order: RunSource,
    executor: Pick<Executor, "capacity" | "maxCapacity" | "batchSize">,
  ) {
    this.#order = order;
    this.#executor = executor;
    this.#size = executor.batchSize ?? threadBatches;
  }

  /** Updates the cost estimate of a test. */
  recordCost(test: number, realMs: number): void {
    const before = this.#costMs.get(test) ?? realMs;
    this.#costMs.set(test, before * (1 - newestWeight) + realMs * newestWeight);
  }

  requeue(run: OrderedRun): void {
    this.#returned.push(run);
  }

  /** The number of runs of this round that have not been started. */
  get remaining(): number {
    return this.#order.remaining + this.#returned.length;
  }

  /** Returns the next batch; empty at the end of the round. */
  take(): readonly OrderedRun[] {
    const runs: OrderedRun[] = [];
    // Batches get smaller towards the end of a round, to keep all threads busy until it ends.
    const { targetMs, maxRuns } = this.#size;
    const { capacity, maxCapacity = capacity } = this.#executor;
    const share = Math.ceil(this.remaining / (2 * maxCapacity));
    const limit = Math.min(maxRuns, Math.max(1, share));
    for (let costMs = 0; runs.length < limit && costMs < targetMs; ) {
      const run = this.#returned.shift() ?? this.#order.next();
      if (!run) break;
      if (this.#order.isDropped(run.test)) continue;
      runs.push(run);
      costMs += this.#costMs.get(run.test) ?? targetMs;
    }
    return runs;
  }
}

import type { Executor } from "./executor.ts";
import { processorShare } from "./machine-load.ts";

/** The first runs are much slower than later ones, so no estimate is made before this much work. */
const firstEstimateMs = 1000;
/** A new worker loads and optimises all code again. It needs this much work to make up for that. */
const workPerWorkerMs = 1500;

/** How often to ask for the capacity while no run ends, in real milliseconds. */
export const growthIntervalMs = 250;

/**
 * The number of batches to run in parallel. It starts at the executor's `capacity`, and grows
 * towards its `maxCapacity` only as far as the remaining runs keep more workers busy. It never
 * shrinks.
 *
 * If 50 runs have taken 1 s and 250 remain, they will take another 5 s, so 3 workers share them.
 */
export class GrowingCapacity {
  readonly #executor: Pick<Executor, "capacity" | "maxCapacity">;
  readonly #share: () => number;
  #workers = 1;
  #finishedRuns = 0;
  /** The milliseconds on a processor that all workers together have had. */
  #workedMs = 0;
  #elapsedMs = 0;

  /** On a busy machine, real time would make a short command look long. */
  constructor(executor: Pick<Executor, "capacity" | "maxCapacity">, share = processorShare()) {
    this.#share = share;
    this.#executor = executor;
  }

  runFinished(): void {
    this.#finishedRuns++;
  }

  /** `elapsedMs` is the real time since the first run began. */
  at(elapsedMs: number, remainingRuns: number): number {
    const { capacity, maxCapacity } = this.#executor;
    if (maxCapacity === undefined) return capacity;
    this.#workedMs += this.#workers * (elapsedMs - this.#elapsedMs) * this.#share();
    this.#elapsedMs = elapsedMs;
    if (this.#workedMs < firstEstimateMs) return capacity;
    const runMs = this.#workedMs / Math.max(1, this.#finishedRuns);
    // Long runs that are in progress occupy their workers, so they count as remaining.
    const useful = Math.floor(((remainingRuns + this.#workers) * runMs) / workPerWorkerMs);
    this.#workers = Math.max(capacity, this.#workers, Math.min(useful, maxCapacity));
    return this.#workers;
  }
}

import { availableParallelism } from "node:os";
import { setFlagsFromString } from "node:v8";
import type { ClockKind } from "@raft-stress/results";
import { type BatchSize, oneRun } from "@raft-stress/runner";
import type { WorkerSetup } from "./task.ts";

/**
 * Tunes V8 for many short runs whose objects are all freed at their end. Must be called after a
 * thread has loaded its modules, because V8 rejects cached code if the flags differ.
 */
export function tuneEngine(): void {
  // Otherwise V8 allocates some objects in the old generation, where only a full collection frees
  // them.
  setFlagsFromString("--no-allocation-site-pretenuring");
}

/**
 * Reduces V8's optimisation effort in all threads. A third of a short command is compilation: with
 * this, 1,050 runs of the lab take 8% less CPU time, but 8,400 runs take 12% more.
 */
export function tuneForFewRuns(): void {
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=200 --no-turbo-loop-peeling");
}

/**
 * Most runs end before a young generation of this size is full, so that V8 copies no objects. The
 * limit of the old generation should not be reached, because V8 then may end the whole process. The
 * pool stops a thread earlier.
 */
export const engineResourceLimits = { maxYoungGenerationSizeMb: 96, maxOldGenerationSizeMb: 4096 };

/**
 * Returns the number of batches that run at the same time. A run on the virtual clock keeps a
 * processor busy. Runs on the real clock mostly wait, so they share threads.
 */
export function capacityFor(workers: number, clock: ClockKind): number {
  return clock === "real" ? workers : Math.min(workers, availableParallelism());
}

export function batchSizeFor({ settings, coverage }: WorkerSetup): BatchSize | undefined {
  if (settings.clock === "real") return oneRun;
  // Use larger batches with coverage, because reading it from V8 takes milliseconds per batch.
  return coverage ? { targetMs: 500, maxRuns: 500 } : undefined;
}

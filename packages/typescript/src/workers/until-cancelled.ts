import type { BatchEnd, Executor } from "@raft-stress/runner";

export type RunExecutor = Pick<Executor, "capacity" | "run">;

/** Returns an executor whose runs end without a result when the signal is aborted. */
export function untilCancelled(executor: RunExecutor, signal: AbortSignal): RunExecutor {
  const cancelled = new Promise<BatchEnd>((resolve) => {
    if (signal.aborted) resolve({ type: "done" });
    signal.addEventListener("abort", () => resolve({ type: "done" }));
  });
  return {
    capacity: executor.capacity,
    run: (batch, onResults) =>
      signal.aborted ? cancelled : Promise.race([cancelled, executor.run(batch, onResults)]),
  };
}

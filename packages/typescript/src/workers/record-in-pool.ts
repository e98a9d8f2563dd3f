import type { RunResult } from "@raft-stress/runner/results";
import type { Scope, Timeline } from "@raft-stress/timeline";
import { type DebuggedRun, runDebugged } from "./debugged-run.ts";
import { type RunExecutor, untilCancelled } from "./until-cancelled.ts";

/** Records a timeline in a worker thread, where V8 has already optimised the simulator. */
export async function recordInPool(
  executor: RunExecutor,
  run: DebuggedRun & { readonly scope: Scope; readonly signal: AbortSignal },
): Promise<Pick<RunResult, "traceHash" | "failure"> & { timeline: Timeline | undefined }> {
  const { job, scope, signal } = run;
  signal.throwIfAborted();
  let recorded: RunResult | undefined;
  await untilCancelled(executor, signal).run({ jobs: [job], scope }, (results) => {
    for (const [, result] of results) recorded = result;
  });
  signal.throwIfAborted();
  if (recorded?.timelineJson !== undefined)
    return { ...recorded, timeline: JSON.parse(recorded.timelineJson) };
  // A recording may exceed the pool's limits on time and memory, which are meant for plain runs. A
  // process of its own has none, and says why if the code cannot be recorded at all.
  const { result, timeline } = await runDebugged(run);
  return { ...result, timeline };
}

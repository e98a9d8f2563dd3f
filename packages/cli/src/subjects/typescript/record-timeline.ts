// Repeats a TypeScript run in a separate process to record its timeline.
import type { Job } from "@raft-stress/harness";
import type { Scope } from "@raft-stress/harness/timeline";
import { runDebugged } from "./workers/debugged-run.ts";
import type { WorkerSetup } from "./workers/task.ts";

export async function recordScript(
  setup: WorkerSetup,
  job: Job,
  scope: Scope,
  signal?: AbortSignal,
) {
  const { result, timeline } = await runDebugged({ setup, job, scope, signal }, undefined);
  return { result, timeline: timeline! };
}

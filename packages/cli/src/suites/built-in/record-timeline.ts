// Repeats a TypeScript run in a separate process to record its timeline.
import type { Job, WriteSite } from "@raft-stress/harness";
import type { Scope } from "@raft-stress/harness/timeline";
import { instrument, placesOfLines, recorderName } from "../../user-raft/instrument.ts";
import { runDebugged } from "../../workers/debugged-run.ts";
import { bundlesOf, type WorkerSetup } from "../../workers/task.ts";

export async function recordScript(
  setup: WorkerSetup,
  job: Job,
  scope: Scope,
  signal?: AbortSignal,
) {
  const sites: WriteSite[] = [];
  const [raft, kv] = [setup.raft, setup.kv].map((bundle) => bundle && instrument(bundle, sites));
  const places = Object.fromEntries(
    bundlesOf(setup).map((it) => [it.scriptName, placesOfLines(it)]),
  );
  const recorder = { name: recorderName, scope, sites, places };
  const { result, timeline } = await runDebugged(
    { setup: { ...setup, raft, kv }, job, recorder, signal },
    undefined,
  );
  return { result, timeline: timeline! };
}

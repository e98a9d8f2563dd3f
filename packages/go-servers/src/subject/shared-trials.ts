// `replay DIR` opens a package once for each log. One trial run serves all with the same settings.

import type { Facts } from "@raft-stress/results/facts";
import type { OpenRequest } from "@raft-stress/runner";
import { chosenWorkloads } from "./select-cluster.ts";
import type { ClusterTrial } from "./trial.ts";

/** A command's facts identify it. The next one, as with --watch, may test other code. */
const byCommand = new WeakMap<Facts, Map<string, Promise<ClusterTrial>>>();

/** Calls `run` unless this command has had that trial. `file` declares RaftStressCluster. */
export function sharedTrial(
  { facts, options, commandLine }: OpenRequest,
  file: string,
  run: () => Promise<ClusterTrial>,
): Promise<ClusterTrial> {
  if (!byCommand.has(facts)) byCommand.set(facts, new Map());
  const trials = byCommand.get(facts)!;
  // A trial has its own plan and schedule.
  const settings = commandLine.recorded({ ...options, plan: undefined, schedules: undefined });
  const key = JSON.stringify({ file, settings, workloads: chosenWorkloads(options) });
  if (!trials.has(key)) trials.set(key, run());
  return trials.get(key)!;
}

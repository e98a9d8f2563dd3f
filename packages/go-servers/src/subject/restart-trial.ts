// Decides whether plans may end with a restart of all servers. A system with stores in memory never
// promised to survive that, and must still pass the tests that kill no server.

import { discard, outputOf } from "@raft-stress/go/runs";
import type { RunFailure } from "@raft-stress/results";
import { trialPlanWith } from "../steps.ts";
import type { ServerRun } from "./server-run.ts";
import { runCounted, runTrial, type TrialContext } from "./trial.ts";

/** Returns a warning if plans must leave the restart out. Any other failure is counted. */
export async function restartWarning(
  context: TrialContext,
  servers: number,
): Promise<string | undefined> {
  const judged = await runTrial(context, `cluster:${servers} finalRestart`);
  const { run, result, variation } = judged;
  const { failure } = result;
  const evidence = failure && (await evidenceOfMemory(context, failure));
  const warning = evidence && `no plan ends with a restart of all servers, because ${evidence}`;
  if (!failure || !warning || !mayFollowFromRestart(failure, run)) {
    context.failures.add(judged, variation);
    return warning;
  }
  const where = context.save({ ...result, variation }, outputOf(judged));
  discard(judged);
  const text = failure.headline ?? failure.cause;
  return `${warning}; a run with only that restart fails: ${text}${where}`;
}

async function evidenceOfMemory(context: TrialContext, { id }: RunFailure) {
  // The library's own stores count even if the servers write other files.
  if (/ \*raft\.Inmem\w*Store\b/.test(id?.component ?? "")) return "they have a store in memory";
  const { cluster } = await runCounted(context, trialPlanWith({ workloads: [], triesDisks: true }));
  return cluster?.hasUnstoredWrite ? "they keep acknowledged writes only in memory" : undefined;
}

/** Servers that have forgotten their votes and logs can fail any later check but that for races. */
function mayFollowFromRestart(failure: RunFailure, { cluster }: ServerRun): boolean {
  const { starts = [], recoveredMs = Infinity } = cluster!;
  const restart = starts.find(({ atMs }) => atMs > recoveredMs);
  if (restart === undefined) return false;
  const all: readonly RunFailure[] = [failure, ...(failure.further ?? [])];
  return all.every(
    ({ kind, context: { atMs = Infinity } }) => kind !== "race" && atMs >= restart.atMs,
  );
}

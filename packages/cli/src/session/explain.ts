import type { Investigation, Investigations, Reduction } from "../reduce/reduction.ts";
import { startSearchProgress } from "../report/search-progress.ts";
import {
  type Cause,
  causesOf,
  explainedCauses,
  type FailedRun,
  failedRun,
  type Tally,
} from "../results/tally.ts";
import type { Command } from "../suites/suite.ts";

/**
 * Reduces the failures of the causes that get a block. The reduced runs replace those in the tally,
 * so that `merge` can show them. `onReduced` is called after each cause.
 */
export async function explain(
  { session: { options, output }, tally, backend, saveLog }: Command,
  cancelSignal: AbortSignal,
  onReduced: () => void,
): Promise<Investigations> {
  const found = new Map<string, Investigation>();
  for (const [i, cause] of causesOf(tally).slice(0, explainedCauses).entries()) {
    if (cancelSignal.aborted) break;
    const reduction = await backend.reduce!({
      cause: cause.text,
      run: cause.shortest,
      cancelSignal,
      startProgress: (ms) => startSearchProgress(cause.shortest.job.test, ms, options, output),
      saveLog: (result) => saveLog(result, i === 0 ? "shortest" : `shortest-${i + 1}`),
    });
    if (reduction.type === "recorded") found.set(cause.key, reduction);
    replaceShortest(tally, cause, runAfter(reduction, cause.shortest));
    onReduced();
  }
  return found;
}

function runAfter(reduction: Reduction, run: FailedRun): FailedRun {
  if (reduction.type === "recorded") return failedRun(reduction.failing[0]!, reduction.log);
  const { failure } = run;
  if (failure === undefined) return run;
  if (reduction.type === "unrecorded")
    return reduction.proof ? { ...run, failure: { ...failure, proof: reduction.proof } } : run;
  const note = "its seed no longer fails in this way: the code or raft-stress has changed";
  return { ...run, failure: { ...failure, notes: [...new Set([...(failure.notes ?? []), note])] } };
}

/** A run with several data races is the shortest of several causes. Only this one gets another. */
function replaceShortest({ tests }: Tally, { text, shortest: former }: Cause, shortest: FailedRun) {
  for (const { causes } of tests) {
    const cause = causes.get(text);
    if (cause?.shortest === former) cause.shortest = shortest;
  }
}

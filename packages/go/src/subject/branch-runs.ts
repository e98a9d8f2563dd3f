// Runs a plain Go test with the hooks that record its code, which then note only its branches.

import type { BranchRuns, TracedJob } from "@raft-stress/runner";
import type { Settings } from "@raft-stress/runner/settings";
import type { Hangs } from "./hangs.ts";
import type { GoRuns } from "./record-timeline.ts";
import { hasNoVerdict } from "./virtual-runs.ts";

/** The last byte of a seed chooses the kind of delays and the order of goroutines. */
export function seedLike(fresh: string, model: string): string {
  return fresh.slice(0, -2) + model.slice(-2);
}

export function goBranchRuns(goRuns: GoRuns, test: string, options: Settings, hangs: Hangs) {
  const { runner } = goRuns;
  if (!runner.canNoteBranches(test)) return undefined;
  const runs = goRuns.newRuns();
  // Most tests allocate too little to have charged turns, and then one plain replay is enough.
  let isCharged: boolean | undefined;
  async function chargedTurnsOf(traced: TracedJob, signal: AbortSignal) {
    const { job, variation = {}, isRepetition, hangsAfterMs } = traced;
    if (!isRepetition || variation.codeHooks || options.codeHooks) return undefined;
    if (isCharged === false) return undefined;
    const how = { variation, signal, isTrial: true, hangsAfterMs };
    const turns = await runs.runAndDiscard(job, how, ({ run }) => run.chargedTurns);
    isCharged ??= turns !== undefined && turns.length > 0;
    return turns;
  }
  return {
    isExplained: options.slowLines !== undefined && options.explainBudget === undefined,
    recordsTests: true,
    seedLike,
    async run(traced, signal) {
      const chargedTurns = await chargedTurnsOf(traced, signal);
      const variation = { ...traced.variation, codeHooks: true };
      const how = { variation, signal, isTrial: true, tracesBranches: true, chargedTurns };
      const execute = (hangsAfterMs: number | undefined) =>
        runs.runAndDiscard(traced.job, { ...how, hangsAfterMs }, (judged) => {
          const trace = judged.run.branches;
          return trace && !hasNoVerdict(judged) ? { result: judged.result, trace } : undefined;
        });
      return hangs.run(execute, traced.hangsAfterMs ?? Infinity);
    },
  } satisfies BranchRuns;
}

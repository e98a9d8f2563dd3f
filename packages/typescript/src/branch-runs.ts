import type { BranchRuns, TracedRun } from "@raft-stress/runner";
import { type RunExecutor, untilCancelled } from "./workers/until-cancelled.ts";

/** Has the worker threads execute runs that note the branches of the user's code. */
export function scriptBranchRuns(executor: RunExecutor, isExplained: boolean): BranchRuns {
  return {
    isExplained,
    recordsTests: false,
    async run({ job }, signal) {
      if (signal.aborted) return undefined;
      let traced: TracedRun | undefined;
      const batch = { jobs: [job], tracesBranches: true };
      const end = await untilCancelled(executor, signal).run(batch, (results) => {
        for (const [, result] of results) traced = { result, trace: result.branches! };
      });
      if (end.type === "fault") throw new Error(end.stack.split("\n")[0]);
      if (end.type === "notLoaded") throw new Error(end.why);
      return traced;
    },
  };
}

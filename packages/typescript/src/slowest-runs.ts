import { setTimeout as sleep } from "node:timers/promises";
import type { Backend } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { type RunExecutor, untilCancelled } from "./workers/until-cancelled.ts";

/** The real time for which a run is profiled. */
const profileMs = 2000;
/** The real time for that and for starting a thread. A thread in a native call never answers. */
const totalMs = 5000;

/** Remembers the slowest run of each test, in order to repeat it with V8's profiler. */
export function slowestRunProfiler(
  executor: RunExecutor,
): Required<Pick<Backend, "onRun" | "profileSlowest">> {
  const slowest = new Map<string, Pick<RunResult, "job" | "realMs">>();
  return {
    onRun({ job, realMs }) {
      if (realMs > (slowest.get(job.test)?.realMs ?? 0)) slowest.set(job.test, { job, realMs });
    },
    async profileSlowest(test, signal) {
      const run = slowest.get(test);
      if (run === undefined) return undefined;
      const end = await Promise.race([
        untilCancelled(executor, signal).run({ jobs: [run.job], profileMs }, () => {}),
        sleep(totalMs, undefined, { ref: false }),
      ]);
      return end?.type === "done" ? end.hotFunctions : undefined;
    },
  };
}

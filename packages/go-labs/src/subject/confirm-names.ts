// Confirms what was inferred about the fields of a lab's messages, before any other run.
import { rmSync } from "node:fs";
import type { GoJob, GoRun } from "@raft-stress/go";
import type { ListedPackage } from "@raft-stress/go/plugin";
import type { LabFindings } from "../findings.ts";
import { confirmed } from "../recognition/confirm.ts";
import { layoutOf } from "../recognition/layout.ts";
import type { Recognition } from "../recognition/recognise.ts";

/** Runs some tests, if there are inferences. Returns what is confirmed, and the failed jobs. */
export async function confirmNames(
  { runner, declared, trialRuns }: ListedPackage,
  inferred: Recognition,
) {
  const outputFile = trialRuns([]).newOutputFile();
  const failedJobs: Pick<GoJob, "test" | "seed" | "variation">[] = [];
  runner.learn({ messageLayout: layoutOf(inferred.rpcs) });
  const rpcs = await confirmed(inferred.rpcs, declared, async (job) => {
    const run: GoRun & LabFindings = await runner.runOnce({ ...job, outputFile });
    rmSync(outputFile, { force: true });
    // A correct test may need more than the time limit of these runs.
    const { failure } = run.verdict;
    if (failure && failure.kind !== "timeout") failedJobs.push(job);
    return run.calls ?? [];
  });
  runner.learn({ messageLayout: layoutOf(rpcs) });
  const recognition: Recognition = { ...inferred, rpcs };
  return { recognition, failedJobs };
}

import { rmSync } from "node:fs";
import { join } from "node:path";
import type { GoRunner } from "@raft-stress/go";
import type { Scratch } from "../../process/run-directory.ts";

/**
 * Returns a warning if the cluster does not survive a restart even without other faults. A system
 * with in-memory stores never promised that, and must still pass the tests that kill no server.
 */
export async function restartWarning(
  runner: GoRunner,
  scratch: Scratch,
  test: string,
  servers: number,
): Promise<string | undefined> {
  const outputFile = join(scratch.path, "output-of-restart-trial");
  const plan = `cluster:${servers} finalRestart`;
  const { verdict } = await runner.run({
    test,
    seed: "1".repeat(16),
    isHarsh: false,
    isTrial: true,
    outputFile,
    variation: { plan, schedules: "in-turn", stopsLivelockEarly: true },
    timeoutMs: 3_600_000,
  });
  rmSync(outputFile, { force: true });
  const { failure } = verdict;
  if (failure === undefined || failure.kind === "race") return undefined;
  return (
    `no plan ends with a restart of all servers, because even --plan '${plan}' fails: ` +
    (failure.headline ?? failure.cause)
  );
}

import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory, start } from "../../support/command.ts";
import { writeLabWithPlanFaults } from "../../support/plan-faults.ts";

it.runIf(has("go"))("says that part X has seen no snapshot of a lab", { tags: "ci" }, async () => {
  const lab = writeLabWithPlanFaults(newDirectory());
  const tests = ["TestSnapshotCrashes2X", "TestSnapshotTransfers2X", "TestCrashesAtSaves2X"];
  const args = ["--go", lab, ...tests, "-n", "3", "--seed", "1", "-p", "1", "--strict"];
  const run = (BUG: string) => start(args, { env: { BUG }, cwd: newDirectory() });
  expect((await run("")).exitCode).toBe(0);
  const { exitCode, stdout } = await run("takes-no-snapshots");
  expect(stdout.match(/^.* passed without testing .*$/gm)).toEqual([
    "TestSnapshotCrashes2X passed without testing its fault: no server restarted from a snapshot",
    "TestSnapshotTransfers2X passed without testing its fault: no follower installed a snapshot",
  ]);
  expect(exitCode).toBe(5);
});

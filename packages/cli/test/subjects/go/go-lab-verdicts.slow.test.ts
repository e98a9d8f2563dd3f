// What a lab's pass has not tested, and a failure that is not the lab's.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { labWithOwnTests } from "../../support/plan-own-tests.ts";

describe.runIf(has("go"))("a lab", () => {
  let lab = "";
  beforeAll(() => {
    lab = labWithOwnTests();
  });
  const run = (BUG: string, args: readonly string[], cwd = newDirectory()) =>
    execute(["--go", lab, ...args, "--seed", "1", "-p", "1"], { env: { BUG }, cwd });

  it("skips the tests of part X that have seen none of their snapshots", async () => {
    const tests = ["TestSnapshotCrashes2X", "TestSnapshotTransfers2X", "TestCrashesAtSaves2X"];
    const args = [...tests, "-n", "3"];
    expect((await run("", [...args, "--strict"])).exitCode).toBe(0);
    const { exitCode, stdout } = await run("takes-no-snapshots", args);
    expect(stdout.match(/(?<=^Skipped, because its fault never happened: ).*$/gm)).toEqual([
      "TestSnapshotCrashes2X (no server restarted from a snapshot)",
      "TestSnapshotTransfers2X (no follower installed a snapshot)",
    ]);
    expect(exitCode).toBe(5);
  });

  it("has its long output once in the log of a violation, which runs twice", async () => {
    const cwd = newDirectory();
    const args = ["--go", lab, "TestEqualHalves2X", "-n", "20", "--bail", "--seed", "1", "-p", "1"];
    const env = { BUG: "half-is-a-majority", LONG_OUTPUT: "1" };
    const { stdout } = await execute([...args, "-o", "logs", "--no-report"], { env, cwd });
    const log = /logs\/TestEqualHalves2X_\d+\.log/.exec(stdout)![0];
    expect(readFileSync(join(cwd, log), "utf8").match(/the first line/g)).toHaveLength(1);
  });

  it("has its tester's race counted apart, but fails if it applies out of order", async () => {
    const args = ["TestBounce2C", "-n", "3", "--no-report"];
    const raced = await run("", [...args, "--strict"]);
    expect(raced.stdout).toMatch(/Not counted: \d+ runs? ended by a race in the course's tester/);
    expect(raced.stdout).toMatch(/\n3 passed, 0 failed$/);
    expect(raced.exitCode).toBe(0);
    const faulty = await run("skips-first-command-after-restart", args);
    expect(faulty.stdout).toMatch(/apply out of order: index 2 after 0[\s\S]*fixed:/);
    expect(faulty.exitCode).toBe(1);
  });

  it.runIf(has("cc", "linux"))(
    "has its own data race reported beside its tester's race",
    async () => {
      const args = ["TestBounceWithRace2C", "-r", "-n", "3", "--no-report"];
      const { stdout, exitCode } = await run("", args);
      expect(stdout).toMatch(/data race in .*\n.*\[3 runs; go test -race reports it too\]/);
      expect(stdout).not.toContain("Not counted");
      expect(exitCode).toBe(1);
    },
  );
});

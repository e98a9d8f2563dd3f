// Short plans of part X, for every day. go-plans.test.ts searches and shrinks.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, start } from "../support/command.ts";
import { writeLabWithPlanFaults } from "../support/plan-faults.ts";

const timeoutMs = 600_000;

describe.runIf(has("go"))("a short plan", { timeout: timeoutMs }, () => {
  let lab = "";
  beforeAll(() => {
    lab = writeLabWithPlanFaults(newDirectory());
  });
  const run = async (plan: string, BUG = "", ...more: string[]) => {
    const cwd = newDirectory();
    const args = ["--go", lab, "TestRandomWeather2X", "--plan", plan, "-n", "1", "--seed", "1"];
    const options = ["-p", "1", "-o", "logs", "--explain-budget", "1ms", ...more];
    const ended = await start([...args, ...options], { env: { BUG }, cwd, timeoutMs });
    const log = () => readFileSync(join(cwd, "logs", "TestRandomWeather2X_0.log"), "utf8");
    return { ...ended, log };
  };

  it("fails with its steps, its winner and its note, and passes after the fix", async () => {
    const plan = "servers:3 snapshots:1 elect:all wait:200 restartBeforeSave:F:3 submit:1 wait:400";
    const { stdout, exitCode, log } = await run(plan, "saves-snapshot-in-two-steps");
    expect(stdout).toContain("a server applies commands out of order");
    expect(stdout).toMatch(/\d s {2}wait for a leader \(S\d\)/);
    expect(stdout).toMatch(/just before save 3 of a follower \(S\d\)/);
    expect(stdout).toMatch(/note: +at its last start, S\d had no snapshot in its Persister/);
    expect(log()).toMatch(/^=== PLAN 0\.000 s: step 3, elect:all$/m);
    expect(exitCode).toBe(1);
    expect((await run(plan)).exitCode).toBe(0);
  });
});

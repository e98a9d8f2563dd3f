// What the runtime of a native Go program reports, through a real one.

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { compileTests, GoRunner } from "@raft-stress/go";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { testKinds } from "../../../src/go-workers/test-kinds.ts";
import { execute } from "../../support/in-process.ts";

const directory = join(import.meta.dirname, "../../fixtures/go-reports");
const tags = "simulated";

describe.runIf(has("linux", "go"))("a native Go program", () => {
  let runner: GoRunner;
  const run = (test: string) =>
    runner.run({
      test,
      seed: "5e1f09a7c3d2b481",
      isHarsh: false,
      outputFile: join(newDirectory(), "output"),
    });

  beforeAll(async () => {
    const tests = await compileTests({ kinds: testKinds, directory, tags });
    runner = new GoRunner({
      kinds: testKinds,
      tests,
      directory,
      tags,
      workers: 4,
      timeoutMs: 600_000,
    });
  });
  afterAll(() => runner?.close());

  it("keeps its reports whole when it is stopped in the middle of one", async () => {
    // A run that is stopped before its runtime has started reports nothing, and does not count.
    for (let stopped = 0, waitMs = 300; stopped < 12; waitMs *= 1.2) {
      const runs = Promise.all(Array.from({ length: 4 }, () => run("TestFloods")));
      await sleep(waitMs);
      runner.stopLate();
      const started = (await runs).filter(({ output }) => output.includes("TestFloods("));
      for (const each of await runs) expect(each.corruption).toBeUndefined();
      // The virtual time is in the last report.
      for (const each of started) expect(each.virtualMs).toBeDefined();
      stopped += started.length;
    }
  });

  it("costs only that run if its reports are damaged", async () => {
    const tests = ["TestDamagesItsReports", "TestPasses"];
    const command = (...more: string[]) =>
      execute(["--go", ".", "--tags", tags, ...tests, ...more, "-n", "2", "-o", newDirectory()], {
        cwd: directory,
      });
    const { stdout, exitCode } = await command();
    expect(stdout).toMatch(/TestDamagesItsReports +│ +0 │ +0 │/);
    expect(stdout).toContain(
      "A run of TestDamagesItsReports is not counted, because a bug in raft-stress made",
    );
    expect(stdout).toMatch(/\n2 passed, 0 failed, but no pass: status 5$/m);
    expect(exitCode).toBe(5);
    const withFailure = await command("TestFails");
    expect(withFailure.stdout).toMatch(/\n2 passed, 2 failed$/m);
    expect(withFailure.exitCode).toBe(1);
  });

  it.each([
    "TestSendsAfterClose",
    "TestSendsDuringClose",
    "TestSelectsDuringClose",
    "TestClosesTwice",
  ])("names the line that has closed the channel in %s", async (test) => {
    const { sites, cause } = (await run(test)).verdict.failure!;
    expect(cause).toMatch(/^panic: (send on|close of) closed channel in /);
    expect(sites?.[1]).toMatchObject({
      role: "closed",
      place: expect.stringMatching(/_test.go:21$/),
    });
  });

  it("names the loop with the most rounds", async () => {
    const { hottestLoop } = await run("TestLoops");
    expect(hottestLoop).toEqual({ line: "reports_test.go:15", rounds: 2_880_000 });
  });
});

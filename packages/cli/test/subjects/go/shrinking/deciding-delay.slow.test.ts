import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { engines } from "../../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";

const cwd = fileURLToPath(new URL("../../../../../go/test/fixtures/delays", import.meta.url));

async function answerToNext(report: string): Promise<string> {
  const question = /next: .*? (logs .*)/.exec(report)![1]!.replaceAll('"', "");
  return (await execute(question.split(" "), { cwd })).stdout;
}

describe.runIf(has("go", "linux")).each(engines)("the deciding delay on %s", (engine) => {
  async function report(budget: string, ...args: readonly string[]) {
    const runs = ["--engine", engine, "--seed", "1", "-n", "100", "--bail", "-p", "1"];
    const output = ["--explain-budget", budget, "-o", join(newDirectory(), "logs")];
    return (await execute(["--go", ".", ...args, ...runs, ...output], { cwd })).stdout;
  }

  it("is marked without a budget, and next: opens it instead of later stalls", async () => {
    const stdout = await report("0", "TestLease", "--report", "--schedules", "stalls");
    expect(stdout).toMatch(/lead 1: node.go:18 .*\n +the failure needs the stall/);
    expect(await answerToNext(stdout)).toMatch(/n\.mu\.Lock\(\) +SLOW/);
  });

  it("leads to what a goroutine did after its late start", async () => {
    const slowStart = ["--slow-lines", "start:node_test.go:25=30ms"];
    const stdout = await report("0", "TestTick", "--report", ...slowStart);
    expect(stdout).toMatch(/--code "?\d+@node.go:27,/);
    expect(await answerToNext(stdout)).toContain("case <-n.stop:");
  });

  it.each([
    ["TestPolledAlarm", /wrote a.armed = 0 \(was 2\) .* slice_test.go:12\n/],
    ["TestTakenToken", /--code \S*\d+@slice_test.go:44/],
    ["TestCleanUp", /: always\n(?! +#)/],
    ["TestLaterGate", /: still open.*\n(?! +#)/],
    ["TestEarlyRead", /had already used count at +slice_test.go:54\n +slice_test.go:56/],
  ])("is not needed to go backwards from the check of %s", async (test, step) => {
    expect(await report("0", test, "--report", "--schedules", "in-turn")).toMatch(step);
  });

  it("shows no step in another subtest's variables or timers", async () => {
    const stdout = await report("0", "TestParallelCounters", "--report", "--schedules", "in-turn");
    expect(stdout).toMatch(/wrote count = 1, .* slice_test.go:84\n/);
    expect(stdout.match(/^ +#\d+ /gm)).toHaveLength(1);
  });

  it("is found for a hang with runs that end early, and keeps its cause", async () => {
    const stdout = await report("1h", "TestRestart", "--schedules", "stalls");
    const text = stdout.replace(/\s+/g, " ");
    expect(text).toContain("still running after 10m");
    expect(text).toContain("in 0 of 20 otherwise; runs counted as hanging after 2s");
    expect(text).toContain("node.go:38 n.isUp.Load() is false");
  });
});

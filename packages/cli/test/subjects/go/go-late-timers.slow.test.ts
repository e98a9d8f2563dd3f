import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const cwd = standalone("packages/go/test/fixtures/late-timers");
const lines = readFileSync(join(cwd, "late_test.go"), "utf8").split("\n");
const tests = ["Sleep", "Timer", "Ticker", "Callback", "Context", "Deadline"].map(
  (kind) => `Test${kind}`,
);
const placeOf = (test: string) =>
  `late_test.go:${lines.findIndex((line) => line.endsWith(`// sets ${test}`)) + 1}`;

describe.runIf(has("go")).each(engines)("a late timer on %s", (engine) => {
  const run = (...args: string[]) =>
    execute(["--go", ".", "--engine", engine, "-p", "1", "-o", newDirectory(), ...args], { cwd });
  const outcomes = async (...args: string[]) =>
    runLines((await run(...args, "--json", "-")).stdout).map(({ outcome }) => outcome);

  it("can be of any kind, and belongs to the line that sets it", async () => {
    const lateBy = (delay: string) => {
      const slow = tests.map((test) => `timer:${placeOf(test)}=${delay}`).join();
      return outcomes(...tests, "-n", "1", "--slow-lines", slow);
    };
    expect(await lateBy("1ms")).toEqual(tests.map(() => "pass"));
    expect(await lateBy("3ms")).toEqual(tests.map(() => "fail"));
  });

  it("is found by default, proven, and counted in the delay that orders the causes", async () => {
    const search = ["-n", "30", "--explain-budget", "1h", "--json", "-"];
    const { stdout } = await run("TestSleep", "TestWithoutMargin", ...search);
    const [overtaken, late] = JSON.parse(stdout.split("\n").at(-1)!).causes;
    expect(overtaken).toMatchObject({
      headline: expect.stringContaining("overtaken"),
      neededDelayMs: 0,
    });
    expect(overtaken.report).not.toContain("delay in total");
    expect(late.neededDelayMs).toBeGreaterThanOrEqual(1.9);
    expect(late.neededDelayMs).toBeLessThanOrEqual(5);
    const report = late.report.replaceAll(/\s+/g, " ");
    expect(report).toContain("delay in total");
    expect(report).toMatch(
      new RegExp(`20 of 20 runs if the timer set at ${placeOf("TestSleep")} is \\d+ ms late`),
    );
  });

  it("is never early without delays", async () => {
    expect(await outcomes("TestNotEarly", "-n", "1", "--schedules", "in-turn")).toEqual(["pass"]);
  });

  it("keeps Go's guarantees, and its run repeats", async () => {
    const args = ["Rule", "-n", `${scaled(10)}`, "--schedules", "stalls", "--check-determinism"];
    expect(await outcomes(...args)).toEqual(Array(3 * scaled(10)).fill("pass"));
  });

  // The package has asynctimerchan=0.
  it.each([{}, { GODEBUG: "asynctimerchan=1" }])("fires before a later one: %j", async (env) => {
    const args = ["--go", ".", "TestEarlierFiresFirst", "--engine", engine, "-n", "20"];
    const { stdout } = await execute([...args, "--schedules", "stalls"], { cwd, env });
    expect(stdout).toContain("20 passed, 0 failed");
  });

  it("can lose against a goroutine that is ready when it is due", async () => {
    const source = readFileSync(join(cwd, "budget_test.go"), "utf8").split("\n");
    const line = source.findIndex((text) => text.includes("time.After(")) + 1;
    const once = ["TestCloseFinish", "-n", "1", "--schedules", "in-turn"];
    expect(await outcomes(...once)).toEqual(["pass"]);
    const late = `timer:budget_test.go:${line}=0`;
    expect(await outcomes(...once, "--slow-lines", late)).toEqual(["fail"]);
  });

  it("stays within --max-stall together with all other delays", async () => {
    expect(await outcomes("TestMarginOf55ms", "-n", "40")).toEqual(Array(40).fill("pass"));
    expect(await outcomes("TestMarginOf15ms", "-n", "20")).toContain("fail");
    const lower = ["TestMarginOf15ms", "-n", "20", "--max-stall", "10ms"];
    expect(await outcomes(...lower)).toEqual(Array(20).fill("pass"));
  });

  it("does not exist with --max-stall 0, which still finds races", async () => {
    const none = ["-n", "20", "--max-stall", "0", "--schedules", "stalls"];
    expect(await outcomes("TestSleep", ...none)).toEqual(Array(20).fill("pass"));
    expect(await outcomes("TestWithoutMargin", ...none)).toContain("fail");
  });
});

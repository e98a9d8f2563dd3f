import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { enginesOfTier } from "../../../../../scripts/tiers.mjs";
import { newDirectory, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = fileOf("packages/go/test/fixtures/test-order");
const squeezed = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("go")).each(enginesOfTier)("on %s", (engine) => {
  const run = (args: string[], cwd = fixture) =>
    execute(["--go", ".", "--engine", engine, "-o", newDirectory(), ...args], { cwd });
  const runsOf = async (...args: string[]) =>
    runLines((await run([...args, "--json", "-"])).stdout);
  const failedTests = async (...args: string[]) => {
    const failed = (await runsOf(...args)).filter(({ outcome }) => /fail|crash/.test(outcome));
    return [...new Set(failed.map(({ test }) => test))].sort();
  };

  describe("-shuffle=on", () => {
    it("gives each test its own result, also beside tests that end the process", async () => {
      const tests = ["TestIdle", "TestSkipped", "TestBroken", "TestLeak", "TestAdd"];
      const runs = await runsOf(...tests, "-shuffle=on", "-n", "4");
      const results = runs.map(({ test, outcome, seconds }) =>
        outcome === "pass" ? `${test} ${Math.round(seconds)} s` : `${test} ${outcome}`,
      );
      expect(results).toHaveLength(20);
      expect([...new Set(results)].sort()).toEqual([
        ...["TestAdd 0 s", "TestBroken crash", "TestIdle 2 s", "TestLeak fail", "TestSkipped skip"],
      ]);
    });

    it("lets parallel tests overlap", async () => {
      expect(await failedTests("TestPort", "-n", "2")).toEqual([]);
      expect(await failedTests("TestPort", "-n", "2", "-shuffle=on")).not.toEqual([]);
    });

    it("names the test that interferes, replays the pair, and checks its fix", async () => {
      const [cwd, logs] = [newDirectory(), newDirectory()];
      cpSync(fixture, cwd, { recursive: true });
      const tests = ["TestQuorum", "TestAdd", "TestIdle", "TestGrow"];
      const options = ["-shuffle=on", "-n", "10", "--explain-budget", "1h", "-o", logs];
      const report = squeezed((await run([...tests, ...options], cwd)).stdout);
      expect(report).toContain("20 of 20 runs if TestGrow starts before it, and in 0 of 20 alone");
      expect(report).toContain("wrote servers = 5");
      const replayed = await execute(["replay", join(logs, "TestQuorum_shortest.log")], { cwd });
      expect(replayed.stdout).toContain("wrong quorum");

      const check = () => execute(["replay", "--check-fix", logs], { cwd });
      const file = join(cwd, "order_test.go");
      const edit = (to: string) =>
        writeFileSync(file, readFileSync(file, "utf8").replace(/\{ servers = \d/, to));
      edit("{ servers = 7");
      expect((await check()).exitCode).toBe(1);
      edit("{ servers = 3");
      expect((await check()).stdout).toContain("Gone");
    });

    it("does not call a failure gone while a second test causes it", async () => {
      const [cwd, logs] = [newDirectory(), newDirectory()];
      cpSync(fixture, cwd, { recursive: true });
      const options = ["-shuffle=on", "-n", "10", "--explain-budget", "1h", "-o", logs];
      const { stdout } = await run(["TestQuorum", "TestGrow", "TestShrink", ...options], cwd);
      const named = /if (Test\w+) starts before it/.exec(stdout)![1];
      const file = join(cwd, "order_test.go");
      const body = new RegExp(`(?<=${named}\\(.*\\{ servers = )\\d`);
      writeFileSync(file, readFileSync(file, "utf8").replace(body, "3"));
      const checked = await execute(["replay", "--check-fix", logs], { cwd });
      expect(checked.stdout).toContain("Still fails");
    });

    it("names the earlier test that a failing one needs", async () => {
      const args = ["TestAdd", "TestFind", "-shuffle=on", "-n", "6", "--explain-budget", "1h"];
      expect(squeezed((await run(args)).stdout)).toContain("runs alone, and passes after TestAdd");
    });

    it("is suggested after a pass of several tests", async () => {
      const { stdout } = await run(["TestQuorum", "TestGrow", "-n", "2"]);
      expect(stdout).toMatch(/Try the tests together.* --shuffle/);
    });
  });

  it("each of several packages has its own orders", async () => {
    const cwd = newDirectory();
    cpSync(fixture, cwd, { recursive: true });
    cpSync(join(fixture, "order_test.go"), join(cwd, "other/order_test.go"));
    const failedWith = async (...args: string[]) => {
      const tests = ["-run", "Quorum|Add|Grow|Find", "-n", "6", "--json", "-"];
      const runs = runLines((await run(["./other", ...tests, ...args], cwd)).stdout);
      expect(runs).toHaveLength(48);
      return new Set(runs.filter(({ outcome }) => outcome === "fail").map(({ test }) => test));
    };
    expect(await failedWith()).toEqual(new Set());
    const failed = [...(await failedWith("-shuffle=on"))];
    expect(failed.filter((test) => test.endsWith(".TestQuorum"))).toHaveLength(2);
  });

  it("--test-order runs tests in another order than that of the sources", async () => {
    const order = ["TestQuorum", "-n", "1", "--test-order"];
    expect(await failedTests(...order, "TestQuorum,TestGrow")).toEqual([]);
    expect(await failedTests(...order, "TestGrow")).toEqual(["TestQuorum"]);
    expect((await run([...order, "TestGone"])).stderr).toContain("has no test 'TestGone'");
  });

  describe("a test that always fails alone", () => {
    it("runs after the earlier tests that it needs, even if another of them fails", async () => {
      const { stdout } = await run(["TestAdd", "TestIdle", "TestBroken", "TestFind", "-n", "2"]);
      expect(squeezed(stdout)).toContain(
        "TestFind always fails alone, so it has run after TestAdd,",
      );
      expect(stdout).toContain("6 passed, 2 failed");
    });

    it("never gets a test that was not selected", async () => {
      expect(await failedTests("TestIdle", "TestFind", "-n", "1")).toEqual(["TestFind"]);
    });
  });
});

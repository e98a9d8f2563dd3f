import { appendFileSync, cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { beforeEach, describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../../scripts/test-parameters.mjs";
import { copyToEdit } from "../../../../go/test/support/go-directories.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = fileOf("packages/go/test/fixtures/test-order");
const squeezed = (text: string) => text.replaceAll(/\s+/g, " ");

describe.runIf(has("go")).each(engines)("on %s", (engine) => {
  let cwd: string;
  beforeEach(() => {
    cwd = copyToEdit(fixture);
  });
  const run = (args: string[]) =>
    execute(["--go", ".", "--engine", engine, "-p", "1", "-o", newDirectory(), ...args], { cwd });
  const runsOf = async (...args: string[]) =>
    runLines((await run([...args, "--json", "-"])).stdout);
  const failedTests = async (...args: string[]) => {
    const failed = (await runsOf(...args)).filter(({ outcome }) => /fail|crash/.test(outcome));
    return [...new Set(failed.map(({ test }) => test))].sort();
  };

  describe("by default", () => {
    it("the first run and every fourth share a process, in the order of the sources", async () => {
      const tests = ["TestGrow", "TestQuorum", "TestIdle", "Example_servers", "TestSpoil"];
      const failed = (await runsOf(...tests, "-n", "5", "-T", "3s")).filter((run) => run.cause);
      expect(failed.map(({ test, iteration }) => `${test} ${iteration}`).sort()).toEqual([
        ...["Example_servers 0", "Example_servers 4"],
        ...[0, 1, 2, 3, 4].map((iteration) => `TestSpoils ${iteration}`),
        ...["TestSpoilt 0", "TestSpoilt 4"],
      ]);
      const orders = failed.map(
        ({ test, replay }) => `${test} ${/order (\S+)/.exec(replay!)?.[1]}`,
      );
      expect([...new Set(orders)].sort()).toEqual([
        "Example_servers TestQuorum,TestIdle,TestGrow,Example_servers",
        "TestSpoils undefined",
        "TestSpoilt TestQuorum,TestIdle,TestGrow,TestSpoils,TestSpoilt",
      ]);
    });

    it("a test has the same run beside others as alone, so no failure needs an order", async () => {
      const tests = ["TestIdle", "TestDice", "TestOvertaken", "TestAdd"];
      const runs = await runsOf(...tests, "-shuffle=on", "-n", `${scaled(12)}`, "--seed", "1");
      const failed = runs.filter(({ outcome }) => outcome === "fail");
      expect(new Set(failed.map(({ test }) => test))).toEqual(new Set(tests.slice(1, 3)));
      expect(failed.filter(({ replay }) => /--test-order|--shuffle/.test(replay!))).toEqual([]);
    });

    it("-count repeats a test within a process, and -n does not", async () => {
      expect(await failedTests("TestRegister", "-n", "2")).toEqual([]);
      const failed = (await runsOf("TestRegister", "-count=3")).filter((run) => run.cause);
      expect(failed).toHaveLength(1);
      expect(failed[0]!.replay).toContain("--test-order TestRegister --repeat 2");
    });

    it("-shuffle=N has the order that go test has with that seed", async () => {
      const binary = join(newDirectory(), "order.test");
      await execa("go", ["test", "-c", "-vet=off", "-o", binary], { cwd });
      for (const seed of [1, 2, 3]) {
        const flags = (prefix: string) => [`${prefix}run=Quorum|Grow`, `${prefix}shuffle=${seed}`];
        const { failed } = await execa(binary, flags("-test."), { reject: false });
        expect(await failedTests(...flags("-"), "-n", "1")).toEqual(failed ? ["TestQuorum"] : []);
      }
    });

    it("does not call a failure gone while a second test causes it", async () => {
      const logs = newDirectory();
      const options = ["-n", "1", "--explain-budget", "1h", "-o", logs];
      const { stdout } = await run(["Example_servers", "TestShrink", "TestGrow", ...options]);
      const named = /if (Test\w+) starts before it/.exec(stdout)![1];
      const file = join(cwd, "order_test.go");
      const body = new RegExp(`(?<=${named}\\(.*\\{ )servers = \\d`);
      writeFileSync(file, readFileSync(file, "utf8").replace(body, ""));
      expect((await execute(["replay", "--check-fix", logs], { cwd })).exitCode).toBe(1);
    });
  });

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
      expect(await failedTests("TestPort", "-n", "2", "-shuffle=on")).not.toEqual([]);
    });

    it("names the test that interferes, replays the pair, and checks its fix", async () => {
      const logs = newDirectory();
      const tests = ["TestQuorum", "TestAdd", "TestIdle", "TestGrow"];
      const options = ["-shuffle=on", "-n", "10", "--explain-budget", "1h", "-o", logs];
      const report = squeezed((await run([...tests, ...options])).stdout);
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
      edit("{ t.Skip(); servers = 5");
      const skipped = await check();
      expect(squeezed(skipped.stdout)).toContain("skipped TestGrow, which ran before the failure");
      expect(skipped.exitCode).toBe(5);
    });

    it("names the earlier test that a failing one needs", async () => {
      const args = ["TestAdd", "TestFind", "-shuffle=on", "-n", "6", "--explain-budget", "1h"];
      expect(squeezed((await run(args)).stdout)).toContain("runs alone, and passes after TestAdd");
    });

    it("is suggested after a pass of several tests", async () => {
      const { stdout } = await run(["TestQuorum", "TestGrow", "-n", "2"]);
      expect(stdout).toMatch(/Try the tests in random orders.* --shuffle/);
    });
  });

  it("each of several packages has its own orders", async () => {
    cpSync(join(fixture, "order_test.go"), join(cwd, "other/order_test.go"));
    const failedWith = async (...args: string[]) => {
      const tests = ["-run", "Quorum|Add|Grow|Find", "-n", "6", "--json", "-"];
      const runs = runLines((await run(["./other", ...tests, ...args])).stdout);
      expect(runs).toHaveLength(48);
      for (const { replay } of runs.filter(({ cause }) => cause?.includes("wrong quorum")))
        expect(replay).toMatch(/--test-order \S*TestGrow\S*,TestQuorum /);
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

describe.runIf(has("go"))("in real time", () => {
  it("tests share a process too, in a copy of the files", async () => {
    const cwd = newDirectory();
    cpSync(fixture, cwd, { recursive: true });
    const removes = 'func TestRemoves(t *testing.T) { os.Remove(".env") }\n';
    appendFileSync(join(cwd, "order_test.go"), removes);
    writeFileSync(join(cwd, ".env"), "");
    const args = ["--go", ".", "-run=Add|Spoil|Removes", "--clock", "real", "-n", "1"];
    const runs = runLines((await execute([...args, "--json", "-"], { cwd })).stdout);
    const results = runs.map(({ test, outcome, replay }) => [
      `${test} ${outcome}`,
      /--test-order (\S+)/.exec(replay ?? "")?.[1],
    ]);
    expect(results.sort()).toEqual([
      ["TestAdd pass", undefined],
      ["TestRemoves pass", undefined],
      ["TestSpoils fail", undefined],
      ["TestSpoilt fail", "TestAdd,TestSpoils,TestSpoilt"],
    ]);
    expect(existsSync(join(cwd, ".env"))).toBe(true);
  });
});

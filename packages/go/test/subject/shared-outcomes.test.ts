import { describe, expect, it } from "vitest";
import { defaultOptions } from "../../../options/src/scopes.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { outcomesOf, type SharedProcess } from "../../src/subject/test-order/outcomes.ts";
import { Rounds } from "../../src/subject/test-order/rounds.ts";

const ran = (test: string, result = "PASS") =>
  `=== RUN   ${test}\n--- ${result}: ${test} (0.10s)\n`;

function processOf(end: SharedProcess["end"], output: string, iteration = 0): SharedProcess {
  const job = { test: "", seed: "1", iteration };
  return {
    end,
    output,
    result: { job, outcome: "pass", seconds: 0, realMs: 0 },
    verdictOn: (test) => ({ outcome: "fail", failure: failureWith({ cause: test }) }),
  };
}

/** `behave` gives the end and the output of a process with some tests. */
async function outcomes(tests: string[], behave: (tests: readonly string[]) => SharedProcess) {
  const processes: string[] = [];
  const found = await outcomesOf(tests, { repeat: 1, hasTestMain: false }, async (order) => {
    processes.push(order.join());
    return behave(order);
  });
  return { processes, types: tests.map((test) => found.get(test)?.type ?? "alone") };
}

describe("the outcomes of a shared process", () => {
  const tests = ["TestA", "TestB", "TestC", "TestD"];
  const passing = (order: readonly string[]) =>
    processOf("passed", order.map((test) => ran(test)).join(""));

  it("a failed test restarts no other", async () => {
    const output = tests.map((test) => ran(test, test === "TestB" ? "FAIL" : "PASS")).join("");
    expect(await outcomes(tests, () => processOf("failed", output))).toEqual({
      processes: [tests.join()],
      types: ["passed", "failed", "passed", "passed"],
    });
  });

  it.each([
    ["failed", "failed"],
    ["limited", "alone"],
  ] as const)("the later tests continue after a test whose process has %s", async (end, type) => {
    const behave = (order: readonly string[]) =>
      order[0] === "TestA" ? processOf(end, `${ran("TestA")}=== RUN   TestB\n`) : passing(order);
    expect(await outcomes(tests, behave)).toEqual({
      processes: [tests.join(), "TestC,TestD"],
      types: ["passed", type, "passed", "passed"],
    });
  });

  it("a failure outside the tests belongs to the first after which it occurs", async () => {
    const behave = (order: readonly string[]) => ({
      ...passing(order),
      ...(order.includes("TestC") && { end: "failed" as const }),
    });
    expect((await outcomes(tests, behave)).types).toEqual(["passed", "passed", "failed", "passed"]);
  });

  it("no test starts after the end of the command, and a failure before it counts", async () => {
    const late = processOf("late", `${ran("TestA")}${ran("TestB", "FAIL")}=== RUN   TestC\n`);
    expect(await outcomes(tests, () => late)).toEqual({
      processes: [tests.join()],
      types: ["passed", "failed", "stopped", "stopped"],
    });
  });

  it("a failure that TestMain hides is no pass", async () => {
    const hidden = processOf("passed", ran("TestA", "FAIL") + ran("TestB"));
    expect((await outcomes(["TestA", "TestB"], () => hidden)).types).toEqual(["alone", "passed"]);
  });

  it("a data race fails the test in its stacks, and not those beside it", async () => {
    const parallel = (test: string) => `=== RUN   ${test}\n=== PAUSE ${test}\n`;
    const detected = (test: string) =>
      `=== NAME  ${test}\n    testing.go:1: race detected during execution of test\n` +
      `--- FAIL: ${test} (0.00s)\n`;
    const bar = `${"=".repeat(18)}\n`;
    const race = `${bar}WARNING: DATA RACE\n  m.TestA.func1()\n${bar}`;
    const begun = `${parallel("TestA")}${parallel("TestB")}=== CONT  TestA\n=== CONT  TestB\n`;
    const raced = processOf("failed", begun + race + detected("TestB") + detected("TestA"));
    expect((await outcomes(["TestA", "TestB"], () => raced)).types).toEqual(["failed", "alone"]);
  });

  it("a hang of parallel tests belongs to one that does not wait for its turn", async () => {
    const output =
      "=== RUN   TestA\n=== PAUSE TestA\n=== RUN   TestB\n=== PAUSE TestB\n=== CONT  TestB\n" +
      "panic: test timed out after 1s\n\ngoroutine 6:\ntesting.(*T).Parallel(0x1)\nm.TestA(0x1)\n" +
      "\ngoroutine 7:\nm.TestB(0x1)\n";
    const { types } = await outcomes(["TestA", "TestB"], () => processOf("failed", output));
    expect(types).toEqual(["alone", "failed"]);
  });
});

describe("rounds", () => {
  function roundsWith(options: object) {
    const started: number[] = [];
    const session = { options: { ...defaultOptions, ...options }, seed: "1", request: {} };
    const rounds = new Rounds({
      session: session as never,
      tests: () => ["TestA", "TestB"],
      hasTestMain: false,
      shuffled: (tests) => tests,
      async run({ iteration }) {
        started.push(iteration);
        return processOf("failed", ran("TestA") + ran("TestB", "FAIL"), iteration);
      },
    });
    const outcomeOf = (test: string, iteration: number) =>
      rounds.outcomeOf({ test, iteration, seed: "1" });
    return { rounds, started, outcomeOf };
  }

  it("a worker that would wait starts a later round, unless that is beyond -n", async () => {
    const { started, outcomeOf } = roundsWith({ iter: 5 });
    await Promise.all(["TestA", "TestB", "TestB"].map((test) => outcomeOf(test, 0)));
    expect(started).toEqual([0, 4]);
  });

  it("a failure is not lost if its test gets no job", async () => {
    const { rounds, outcomeOf } = roundsWith({});
    await outcomeOf("TestA", 0);
    expect(rounds.takeFailures().map(({ result }) => result.job.test)).toEqual(["TestB"]);
    expect(rounds.takeFailures()).toEqual([]);
  });

  it("a failure that a job has taken is not reported again", async () => {
    const { rounds, outcomeOf } = roundsWith({});
    await outcomeOf("TestB", 0);
    await outcomeOf("TestA", 4);
    expect(rounds.takeFailures()).toEqual([]);
  });
});

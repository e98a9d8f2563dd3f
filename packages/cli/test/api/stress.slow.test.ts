import { existsSync } from "node:fs";
import { describe, expect, expectTypeOf, it, vi } from "vitest";
import type { OptionName } from "../../../options/src/table.ts";
import { project } from "../../../system/test/support/project.ts";
import { commandLineOf, type reservedOptions } from "../../src/api/arguments.ts";
import { ResultReader } from "../../src/api/results.ts";
import type { CommandOptions } from "../../src/api/types.ts";
import { fixtures, start } from "../support/command.ts";
import { StressError, stress } from "../support/stress.ts";
import { imports } from "../support/user-tests.ts";

describe("the options of stress()", () => {
  it("are those of the command", () => {
    type Reserved = (typeof reservedOptions)[number];
    expectTypeOf<keyof CommandOptions | Reserved>().toEqualTypeOf<OptionName>();
    const options = { select: ["-x", "2A"], iter: 5, tests: ["a", "b"], race: true, go: undefined };
    expect(commandLineOf({ ...options, failFast: false, verbose: 2, quiet: false })).toEqual({
      args: "--json=- --progress=none --iter=5 --tests=a,b --race -- -x 2A".split(" "),
      variables: {
        RAFT_STRESS_WATCH: "false",
        RAFT_STRESS_QUIET: "false",
        RAFT_STRESS_FAIL_FAST: "false",
        RAFT_STRESS_VERBOSE: "2",
      },
    });
  });

  it("can be empty lists", () => {
    const { args } = commandLineOf({ skipInvariants: [], tags: [], workloads: [] });
    expect(args.slice(2)).toEqual(["--quiet", "--workloads=none"]);
  });

  it.for([
    ["2A", "needs an object of options"],
    [{ select: [] }, "an empty list for select"],
    [{ tests: [] }, "an empty list for tests"],
    [{ reprot: false }, "has no option reprot; nearest: repeat, report"],
    [{ output: false }, "needs the path of a directory as output, got false"],
    [{ raft: null }, "as raft, got null"],
    [{ watch: true }, "has no option watch"],
  ])("cannot be %j", ([options, message]) => {
    expect(() => commandLineOf(options as object)).toThrow(message as string);
  });
});

it("the result names the skipped and the flaky tests of a runner", () => {
  const reader = new ResultReader(".");
  const cases = [
    { test: "a", total: 2, failed: 0, flaky: 1 },
    { test: "b", total: 0, failed: 0, skipped: 2 },
  ];
  const tests = [{ test: "npm", total: 2, failed: 0, flaky: 1, cases }];
  reader.add("a line of the configuration file");
  reader.add(JSON.stringify({ type: "summary", passed: 2, failed: 0, tests }));
  expect(reader.result(0, "")).toMatchObject({ flaky: ["a"], skipped: ["b"] });
});

it("the result has all causes of a run, and those of the runs before a resume", () => {
  const reader = new ResultReader(".");
  const run = { type: "run", test: "t", outcome: "fail", cause: "t_test.go:1: a" };
  const causes = ["a", "b", "c"].map((cause) => ({ cause, tests: [{ test: "t", failed: 1 }] }));
  reader.add(JSON.stringify({ ...run, further: [{ cause: "b" }] }));
  reader.add(JSON.stringify({ type: "summary", causes, tests: [] }));
  expect(reader.result(1, "")!.failures.map(({ cause }) => cause)).toEqual([run.cause, "b", "c"]);
});

describe("stress()", () => {
  it("rejects with the report and the failures", async () => {
    const options = { select: "TestInitialElection2A", raft: fixtures.neverElects, iter: 2 };
    const error = await stress(options).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(StressError);
    expect(error.message).toMatch(/^2 of 2 runs failed; TestInitial.*\n {2}replay: .* --seed /s);
    expect(error.result).toMatchObject({
      status: 1,
      seed: "0000000000000001",
      tests: [{ name: "TestInitialElection2A", runs: 2, failed: 2 }],
      failures: [{ count: 2, outcome: "fail", replay: expect.stringContaining(" -n 1 --raft ") }],
    });
    expect(existsSync(error.result.failures[0].log)).toBe(true);
  });

  it("resolves if all runs pass, and warns of what they missed", async () => {
    const cwd = project({ "t.ts": `${imports} test("t", async (c) => c.sometimes("x", false));` });
    const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const result = await stress({ cwd, tests: "t.ts", iter: 3 });
    const warnings = warn.mock.calls.map(([text]) => text);
    warn.mockRestore();
    expect(result).toMatchObject({ status: 0, passed: 3, failed: 0, failures: [] });
    expect(warnings).toEqual(['Not reached in any run of t: "x" at t.ts:1 was never true']);
  });

  it("returns each failed test of a runner, accepted or not", async () => {
    const failed = (name: string) =>
      `<testcase name="${name}"><failure message="no ${name}"/></testcase>`;
    const cwd = project({
      "a.xml": `<testsuite>${failed("a")}</testsuite>`,
      "ab.xml": `<testsuite>${failed("a")}${failed("b")}</testsuite>`,
      "run.cjs": 'require("fs").copyFileSync(process.env.XML, process.argv[2]); process.exit(1);',
    });
    const run = (XML: string) =>
      stress({
        cwd,
        exec: "node run.cjs {junit}",
        env: { XML },
        iter: 2,
        output: `out-${XML}`,
      }).catch(({ result }) => result);
    await run("a.xml");
    await start(["accept", "out-a.xml", "--reason", "known"], { cwd });
    expect((await run("ab.xml")).failures).toMatchObject([
      { case: "a", id: { message: "no a" }, count: 2, accepted: true },
      { case: "b", id: { message: "no b" }, count: 2, accepted: false },
    ]);
  });

  it("never passes without a run", async () => {
    const cwd = project({ "raft-stress.config.json": '{ "dryRun": true }' });
    await expect(stress({ cwd })).rejects.toThrow(/^no test has run/);
    await expect(stress({ iter: 0 })).rejects.toThrow("--iter must be a whole number");
    await expect(stress({ select: "TestNone" })).rejects.toMatchObject({ status: 4 });
    await expect(stress({ itr: 5 } as object)).rejects.toThrow("no option itr; nearest: iter");
    await expect(stress({ cwd: "no such directory" })).rejects.toThrow("needs a directory");
  });
});

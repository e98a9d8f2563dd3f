// The fixtures are small projects, and the output of Cargo 1.95, pytest 9.2 and gotestsum 1.13.
import { cpSync, readFileSync, truncateSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { verdict } from "@raft-stress/results";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { failuresIn, failuresOfProcess } from "../../../../../exec/src/failures/failures.ts";
import { judgeRun } from "../../../../../exec/src/judge-run.ts";
import { junitReader } from "../../../../../exec/src/junit/xml.ts";
import { vitest as vitestRunner } from "../../../../../exec/src/runners/vitest.ts";
import { caseName } from "../../../../../runner/src/results/cases.ts";
import { Project } from "../../../../../runner/src/results/fingerprint/project.ts";
import type { CaseResult } from "../../../../../runner/src/results/run-result.ts";
import { newDirectory, project } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";
import { exitWith } from "../../../support/portable.ts";
import { fileOf } from "../../../support/rafts.ts";
import { recordingsOf } from "./recordings.ts";

const root = newDirectory();
for (const name of ["runners", "gotestsum"])
  cpSync(new URL(`../../../fixtures/${name}`, import.meta.url), root, { recursive: true });
const ledger = new Project(root);
const readJunit = await junitReader();
const recorded = (name: string) => readFileSync(join(root, name), "utf8");
const parsed = (xml: string) => readJunit(project({ "report.xml": xml }));

const asFailed = () => verdict("failed", { id: {}, cause: "it failed" });

const script = { command: "./test.sh", runner: undefined, isFiltered: false };

function judged(output: string, exitCode = 1, junit?: ReturnType<typeof readJunit>) {
  const whole = exitCode === 0 ? ({ outcome: "pass" } as const) : asFailed();
  return judgeRun({ ...script, whole, asFailed, output, exitCode, timedOut: false, junit }, ledger);
}

/** Returns "passed", "skipped" or the causes of each test. */
function outcomes(cases: readonly CaseResult[]) {
  return Object.fromEntries(
    cases.map(({ failure, isSkipped, ...named }) => {
      const causes = failure && [failure, ...(failure.further ?? [])].map(({ cause }) => cause);
      return [caseName(named), causes?.join(" | ") ?? (isSkipped ? "skipped" : "passed")];
    }),
  );
}

const rows = (name: string) => outcomes(judged(recorded(name)).reported!.cases);

describe("cargo test", () => {
  const lost = "panic: assertion `left == right` failed: entry lost in src/lib.rs:18";

  it("has a result for each test of each binary", () => {
    expect(rows("cargo.txt")).toEqual({
      "cluster::tests::elects": "panic: two leaders in term # in tests/cluster.rs:4",
      "ledger::src/lib.rs - quorum": "passed",
      "ledger::tests::elects": "passed",
      "ledger::tests::keeps_entries": lost,
      "ledger::tests::persists": 'Error: "disk is gone"',
      "ledger::tests::refuses_old_terms": "test did not panic as expected in src/lib.rs:28",
      "ledger::tests::snapshots": "skipped",
    });
    expect(judged(recorded("cargo.txt")).lostChecks).toBeUndefined();
  });

  it("has the same cause with -q and --nocapture", () => {
    expect(rows("cargo-quiet.txt")["tests::keeps_entries"]).toBe(lost);
    expect(rows("cargo-nocapture.txt")["ledger::tests::keeps_entries"]).toBe(lost);
    expect(judged(recorded("cargo-quiet.txt"))).toMatchObject({
      reported: { hasUnnamed: true, explainsFailure: true },
      lostChecks: [expect.stringContaining("stopped")],
    });
  });
});

describe("pytest", () => {
  const file = "tests/test_raft.py";
  const failed = {
    [`${file}::TestLog::test_keeps_entries`]: `AssertionError: entry lost in ${file}:17`,
    [`${file}::test_partition[a - b]`]: `AssertionError: assert 'a - b' == 'b.c' in ${file}:22`,
    [`${file}::test_persists`]:
      `ValueError: bad record in ${file}:26 | ` + `OSError: disk is gone in ${file}:7`,
  };

  it("has the same names and causes in its output and in its report", () => {
    const all = {
      ...failed,
      [`${file}::test_elects`]: "passed",
      [`${file}::test_partition[b.c]`]: "passed",
      [`${file}::test_snapshots`]: "skipped",
      [`${file}::test_membership`]: "skipped",
    };
    expect(rows("pytest.txt")).toEqual(failed);
    expect(rows("pytest-named.txt")).toEqual(all);
    expect(outcomes(judged("", 1, parsed(recorded("pytest.xml"))).reported!.cases)).toEqual(all);
  });

  it("reports an aborted session, although its report has only ordinary failures", () => {
    const abort = "!!!! _pytest.outcomes.Exit: database is gone !!!!\n";
    const output = recorded("pytest.txt").replace(/^=+ 3 failed/m, `${abort}$&`);
    for (const junit of [undefined, parsed(recorded("pytest.xml"))])
      expect(judged(output, 2, junit)).toMatchObject({
        failure: { cause: expect.stringMatching(/^pytest was aborted: .*database is gone/) },
        reported: { explainsFailure: false },
      });
  });

  it.each([
    [
      `= FAILURES =\n${root}/${file}:17: AssertionError: entry lost`,
      `AssertionError: entry lost in ${file}:17`,
    ],
    ["", "the runner gave no message for this test"],
  ])("does not identify a failure by the shortened summary (%#)", (failures, cause) => {
    const summary = `= short test summary info =\nFAILED ${file}::test_a - Assert...`;
    const { reported } = judged(`${failures}\n${summary}\n= 1 failed in 0.10s =`);
    expect(reported!.cases[0]!.failure!.cause).toBe(cause);
  });

  it("tells the callers of a helper apart", () => {
    const text = `${file}:11: in a\n${file}:7: in wait\n/lib/queue.py:9: in get\nE   Empty`;
    expect(failuresIn(text, ledger)[0]!.cause).toBe(`Empty in ${file}:7 from ${file}:11`);
  });

  it("tells the lines of a test apart at which the tested code raises one error", () => {
    const frames = [`${file}:11`, "log.py:4", "log.py:3", "log.py:2"];
    const cwd = project({ [file]: "", "log.py": "" });
    const text = `${frames.map((frame) => `${frame}: in f\n`).join("")}E   KeyError`;
    expect(failuresIn(text, new Project(cwd))).toMatchObject([
      {
        cause: `KeyError in log.py:2 from ${file}:11`,
        formerly: expect.arrayContaining([{ cause: "KeyError in log.py:2", isBroad: true }]),
        sites: [{}, {}, { place: expect.stringMatching(/test_raft.py:11$/) }],
      },
    ]);
  });

  it("shows where a test hangs", () => {
    const output = [
      "Current thread 0x00007f (most recent call first):",
      '  File "/usr/lib/threading.py", line 327 in wait',
      `  File "${root}/${file}", line 11 in test_elects`,
    ].join("\n");
    const whole = verdict("timeout", { id: { check: "timeout" }, cause: "still running" });
    const { failure } = judgeRun(
      { ...script, whole, asFailed, output, exitCode: undefined, timedOut: true },
      ledger,
    );
    expect(failure!.cause).toBe(`still running in test_elects (${file}:11)`);
  });
});

describe("a Go test", () => {
  it("fails with its first error, or else with that of a subtest or its parent's panic", () => {
    const [term, panic] = [
      "table_test.go:16: wrong term",
      "panic: no log in ledger.TestPanics.func1 (table_test.go:26)",
    ];
    expect(outcomes(judged("", 1, parsed(recorded("gotestsum.xml"))).reported!.cases)).toEqual({
      "ledger > TestTearsDown": "table_test.go:8: entry lost | table_test.go:9: no leader yet",
      "ledger > TestTable": term,
      "ledger > TestTable/outer": term,
      "ledger > TestTable/outer/fails": term,
      "ledger > TestTable/passes": "passed",
      "ledger > TestBoth": "table_test.go:22: not closed",
      "ledger > TestBoth/fails": "table_test.go:21: wrong index",
      "ledger > TestPanics": panic,
      "ledger > TestPanics/inner": panic,
    });
  });

  it("is not identified by a line of t.Log without a report either", async () => {
    const lines = ["table_test.go:8: entry lost", "table_test.go:6: tearing down"];
    const output = `--- FAIL: TestTearsDown (0.00s)\n${lines.map((it) => `    ${it}\n`).join("")}`;
    const cwd = project({
      "table_test.go": recorded("table_test.go"),
      "go.cjs": `console.log(${JSON.stringify(output)}); process.exitCode = 1;`,
    });
    const { stdout } = await execute(["--exec", "node go.cjs", "-n", "1", "--json", "-"], { cwd });
    expect(JSON.parse(stdout.split("\n")[1]!).cause).toBe(lines[0]);
  });
});

describe.each([
  ["cargo-quiet.txt", "test result:"],
  ["pytest-named.txt", "3 failed"],
])("the failed tests in %s", (name, summary) => {
  const output = recorded(name);

  it("explain the run only if the runner ended normally", () => {
    const explains = (text: string, status = 1) => judged(text, status).reported?.explainsFailure;
    expect([explains(output), explains(output, 139)]).toEqual([true, false]);
    expect(explains(output.replace("3 failed", "4 failed"))).toBe(false);
    const cut = fc.nat(output.indexOf(summary));
    fc.assert(
      fc.property(cut, (end) => !explains(output.slice(0, end))),
      { seed: 1 },
    );
  });

  it("fail the run in the same way if the command exits with 0", () => {
    const { outcome, reported } = judged(output);
    const facts = [{ kind: "note" }, { kind: "runnerTests" }, { kind: "runnerSkips" }];
    expect(judged(output, 0)).toMatchObject({ outcome, reported, facts });
  });
});

describe("a JUnit report", () => {
  it.each([
    ["", "it is empty"],
    ["<html/>", "its root is <html>"],
    ["<testsuites/>", "it has no test"],
    ['<testsuite errors="1"><testcase name="a"/></testsuite>', "none of its tests has one"],
    [
      '<!DOCTYPE a [<!ENTITY b "c">]><testsuite><testcase name="&b;"/></testsuite>',
      "not valid XML",
    ],
  ])("%j fails the run", (xml, why) => {
    expect(judged("", 0, parsed(xml)).failure!.reason).toContain(why);
  });

  it("is refused if it is cut off anywhere, or too large", () => {
    const xml = recorded("pytest.xml").trim();
    const isRefused = (end: number) => typeof parsed(xml.slice(0, end)) === "string";
    fc.assert(fc.property(fc.nat(xml.length - 1), isRefused), { seed: 1, numRuns: 40 });
    const file = join(project({ large: "" }), "large");
    truncateSync(file, 33 * 1024 ** 2);
    expect(readJunit(file)).toContain("more than 32 MB");
  });

  it("fails a command that does not write it", async () => {
    const { stdout, exitCode } = await execute(["--exec", `${exitWith(0)} {junit}`, "-n", "1"]);
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining("wrote nothing to {junit}")]);
  });

  it("neither overrides a failed command nor is overridden by status 0", () => {
    expect(judged("", 1, parsed('<testsuite><testcase name="a"/></testsuite>'))).toMatchObject({
      outcome: "fail",
      reported: { explainsFailure: false },
    });
    expect(judged("", 0, parsed(recorded("pytest.xml"))).outcome).toBe("fail");
    const skipped = '<testsuite><testcase name="a"><skipped/></testcase></testsuite>';
    expect(judged("", 0, parsed(skipped)).isSkipped).toBe(true);
  });
});

describe("an error that wraps others", () => {
  const causes = (text: string) => failuresIn(text, ledger).map(({ cause }) => cause);

  it("has the root cause in Python and JavaScript", () => {
    const python = [
      "x.py:2: in work\nE   KeyError: 'term'\n",
      "The above exception was the direct cause of the following exception:",
      "x.py:5: in test_a\nE   RuntimeError: worker failed",
    ];
    expect(causes(python.join("\n"))).toEqual([
      "RuntimeError: worker failed, caused by KeyError: 'term' in x.py:5",
    ]);
    const node = [
      "Error: worker failed\n    at Object.<anonymous> (/x.cjs:2:39)",
      "  [cause]: Error: disk is full\n      at work (/x.cjs:1:25)\n}",
    ];
    expect(causes(node.join("\n"))).toEqual([
      "Error: worker failed, caused by Error: disk is full in x.cjs:2",
    ]);
  });

  it("has each failure of JUnit's assertAll", () => {
    const error = "org.opentest4j.AssertionFailedError";
    const text = [
      "org.opentest4j.MultipleFailuresError: Multiple Failures (2 failures)",
      `\t${error}: term\n\t${error}: entry lost\n\tat T.main(T.java:2)`,
      `\tSuppressed: ${error}: term\n\t\tat T.lambda$main$0(T.java:3)`,
      `\tSuppressed: ${error}: entry lost\n\t\tat T.lambda$main$1(T.java:4)`,
    ];
    expect(causes(text.join("\n"))).toEqual([
      `${error}: term in T.java:3`,
      `${error}: entry lost in T.java:4`,
    ]);
  });
});

it("finds the source of a JavaScript frame whose path has spaces, or is a URL", () => {
  const directory = join(
    project({ "my tests (2)/a b.test.js": "", "x y/c.js": "" }),
    "my tests (2)",
  );
  const file = join(directory, "a b.test.js");
  const frames = [file, `async ${file}`, `f (${file}`, `${pathToFileURL(file)}`];
  for (const frame of frames) {
    const text = `Error: lost\n    at ${frame}:1:5${frame.startsWith("f (") ? ")" : ""}`;
    expect(failuresIn(text, new Project(directory))[0]!.sites, frame).toHaveLength(1);
  }
  const relative = failuresIn(
    "Error: lost\n    at f (x y/c.js:1:5)",
    new Project(dirname(directory)),
  );
  expect(relative[0]!.id).toEqual({ message: "Error: lost", location: "x y/c.js:1" });
});

it("finds the assertion that aborts a C program, and ignores progress before a timeout", () => {
  const output = "step 3\na: a.c:2: main: Assertion `lost == 0' failed.\n";
  expect(failuresOfProcess(output, "Subprocess aborted", ledger)[0]!.id).toEqual({
    check: "ended/Subprocess aborted",
    location: "a.c:2",
    message: "Assertion `lost == #' failed.",
  });
  expect(failuresOfProcess("step 3", "Timeout", ledger)[0]!.id).toEqual({ check: "ended/Timeout" });
});

it.each([
  ["a crashed JVM", recordingsOf("surefire").outputOf("crash"), "a JVM exited with status 3"],
  ["a file that jest cannot load", recordingsOf("jest").outputOf("load"), "failed to run"],
])("a failed test does not explain %s that the report leaves out", (_, output, cause) => {
  expect(judged(output, 1, parsed(recorded("pytest.xml")))).toMatchObject({
    failure: { cause: expect.stringContaining(cause) },
    reported: { explainsFailure: false },
  });
});

it("has a row for each failed test of jest without a report", () => {
  const jest = recordingsOf("jest");
  const { reported } = judged(jest.outputOf("lost"));
  expect(Object.entries(outcomes(reported!.cases))).toEqual([
    ["./jest.test.cjs > ledger › replicates", "assert(received) in faults.cjs:19"],
  ]);
  expect(reported!.explainsFailure).toBe(true);
});

it("names a test of jest by its path in the project, however jest prints it", () => {
  const output = recordingsOf("jest").outputOf("lost");
  const run = { ...script, whole: asFailed(), asFailed, output, exitCode: 1, timedOut: false };
  const { reported } = judgeRun(run, new Project(project({ "jest.test.cjs": "" })));
  expect(reported!.cases.map(({ name }) => name)).toEqual(["jest.test.cjs > ledger › replicates"]);
});

it("does not count the tests of a child binary that prints to the same output", () => {
  const child =
    "\nrunning 1 test\ntest child ... FAILED\n\ntest result: FAILED. 0 passed; 1 failed\n";
  const output = `running 1 test\n${child}test parent ... ok\n\ntest result: ok. 1 passed\n`;
  expect(outcomes(judged(output, 0).reported!.cases)).toEqual({ parent: "passed" });
});

describe("the command", () => {
  it("refuses to accept a failure without a message, and warns about such an entry", async () => {
    const cwd = newDirectory();
    const silent = ["--exec", 'node -e "process.exit(1)"', "-n", "2"];
    await execute([...silent, "-o", "night"], { cwd });
    const refused = await execute(["accept", "night"], { cwd });
    expect(refused.stdout).toMatch(
      /^not accepted: node: exit status 1 \(it has no message or source line of its own/,
    );
    expect([refused.exitCode, refused.stderr]).toEqual([2, expect.stringContaining("none of the")]);
    await execute(["--exec", 'node -e "process.exit(1)" {junit}', "-n", "1", "-o", "bare"], {
      cwd,
    });
    const { stdout: lines, exitCode: status } = await execute(["accept", "bare"], { cwd });
    expect([status, lines]).toEqual([2, expect.stringMatching(/^not accepted: .*JUnit/)]);
    const failures = [{ test: "node", cause: "exit status 1", reason: "known" }];
    const old = project({ "raft-stress.accepted.json": JSON.stringify({ version: 1, failures }) });
    const { stdout, exitCode } = await execute(silent, { cwd: old });
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("also accept unrelated")]);
  });

  it("fails a flaky test, or with --no-fail-on-flaky shows it everywhere", async () => {
    const [xml] = Object.values(recordingsOf("surefire").runs.retried!.reports);
    const cwd = project({ "report.xml": xml!.join("\n") });
    const copy = `node -e "fs.copyFileSync('report.xml', process.argv[1])" {junit}`;
    const lenient = ["--exec", copy, "--no-fail-on-flaky"];
    const command = [...lenient, "-n", "2", "-o", "logs"];
    const { stdout, exitCode } = await execute([...command, "--junit=out.xml", "--json=out"], {
      cwd,
    });
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/replicates +│ +0 │ +2 │.*│ +2 │/);
    expect(stdout).toMatch(/replicates, 2 of 2 runs: [\s\S]*entry lost[\s\S]*logs.node_0.log/);
    expect(stdout).not.toContain("failure rate below");
    expect(readFileSync(join(cwd, "out.xml"), "utf8")).toMatch(/<flakyFailure.*type="retried"/);
    const lines = readFileSync(join(cwd, "out"), "utf8").trim().split("\n");
    expect(JSON.parse(lines[1]!).flakyCases[0].id.message).toContain("entry lost");
    expect(JSON.parse(lines.at(-1)!).tests[0]).toMatchObject({ failed: 0, flaky: 2 });
    const resumed = await execute([...lenient, "-n", "3", "--resume", "logs"], { cwd });
    expect(resumed.stdout).toContain("3 of 3 runs");

    expect(readFileSync(join(cwd, "logs", "node_0.log"), "utf8")).toContain("--no-fail-on-flaky");

    const strict = await execute(["--exec", copy, "-n", "1"], { cwd });
    expect([strict.exitCode, strict.stdout]).toEqual([1, expect.stringContaining("entry lost")]);
  });
});

it("shows the errors of node --test without the error that wraps them", async () => {
  const source = `const test = require("node:test");
test("elects", () => { throw new RangeError("two leaders"); });
test("keeps", () => require("node:assert").fail("entry lost"));
test("commits", () => require("node:assert").ok(false));`;
  const cwd = project({ "a.test.cjs": source });
  const command = "node --test --test-reporter=junit --test-reporter-destination={junit}";
  const { stdout } = await execute(["--exec", command, "-n", "1"], { cwd });
  expect(stdout).toMatch(/^two leaders in a.test.cjs:2$/m);
  expect(stdout).toMatch(/^entry lost in a.test.cjs:3$/m);
  expect(stdout).not.toMatch(/ERR_TEST_FAILURE|failureType/);
});

describe("vitest", () => {
  const vitest = `node '${fileOf("node_modules/vitest/vitest.mjs")}' run --globals --pool=threads`;

  it("is accepted test by test, also through {junit} and after its lines have moved", async () => {
    const source = `test("elects", () => expect(2, "two leaders").toBe(1));
describe("log", () => { test("grows", () => { /* more */ }); });
test.skip("snapshots", () => {});`;
    const cwd = project({ "a.test.js": source });
    const first = await execute(
      ["--exec", vitest, "-n", "1", "-o", "first", "--reporter", "github"],
      { cwd, env: { GITHUB_WORKSPACE: cwd, GITHUB_STEP_SUMMARY: "" } },
    );
    expect(first.stdout).toContain("::error file=a.test.js,line=1,");
    expect(first.stdout).toMatch(/│ {3}a.test.js > log > grows +│ +0 │ +1 │/);
    expect(first.stdout).toMatch(/^AssertionError: two leaders.* in a.test.js:1$/m);
    expect(first.stdout).toContain("reported 3 tests in 1 run: 1 passed, 1 failed, 1 skipped");
    await execute(["accept", "first", "--accepted", "known"], { cwd });

    const edited = `\n${source.replace("/* more */", 'Promise.reject(new Error("late"))')}`;
    const command = `${vitest} --reporter=default --reporter=junit --outputFile={junit}`;
    const second = await execute(
      ["--exec", command, "-n", "1", "--accepted", join(cwd, "known"), "--json", "-"],
      { cwd: project({ "a.test.js": edited }) },
    );
    const [, run, summary] = second.stdout.split("\n").map((line) => JSON.parse(line));
    expect(run.cause).toBe("Error: late in a.test.js:3");
    expect(summary).toMatchObject({ status: 1, accepted: [{ case: "a.test.js > elects" }] });
  });

  it("keeps the reporters that the user has chosen", () => {
    const configured = project({ "vitest.config.ts": 'reporters: ["dot"]' });
    const named = vitestRunner.withTestNames!;
    expect(named("npx vitest ", root)).toBe("npx vitest --reporter=verbose ");
    expect(named("npx vitest", configured)).toBe("npx vitest");
    expect(named("vitest --reporter=dot", root)).toBe("vitest --reporter=dot");
  });
});

it.runIf(has("sh"))("skips a file on the PATH that is not executable", async () => {
  const env = { PATH: `${project({ sh: "" })}:${process.env.PATH}` };
  expect((await execute(["--exec", "sh -c :", "-n", "1"], { env })).exitCode).toBe(0);
});

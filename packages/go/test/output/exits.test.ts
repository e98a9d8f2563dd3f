// The verdicts of test binaries that have ended by themselves.
import { expect, it } from "vitest";
import { anyCause } from "../../../go-output/src/any-cause.ts";
import { goSeconds, judgeFailure } from "../../../go-output/src/outcome.ts";
import type { SubtestSelection } from "../../../go-output/src/passed.ts";
import { type FinishedRun, judge } from "../../src/verdict/checker.ts";
import { checkRace, endCheckers } from "../../src/verdict/checkers.ts";

const context = { test: "TestA", limit: "1s", isGo: true, causeIn: anyCause };
const ended = (run: object, output: string, more = {}) =>
  ({ run, output, context: { ...context, ...more } }) as FinishedRun;

const pass = (name: string) => `--- PASS: ${name} (0.25s)\n`;
const skip = (name: string) => `--- SKIP: ${name} (0.00s)\n`;
const end = "PASS\n";
const none = "testing: warning: no tests to run\nPASS\n";
const top = pass("TestA");
const filtered = { selectsSubtests: true, selectedLevel: 2 };
const fail = "    a_test.go:5: wrong\n--- FAIL: TestA (0.00s)\nFAIL\n";
const race = "WARNING: DATA RACE\nWrite at 0x1 by goroutine 7:\n  a.tick()\n      /a/a.go:3 +0x1\n";
const stack = "\n\ngoroutine 6 [sleep]:\na.TestA(0x1)\n\t/a/a_test.go:9 +0x1\n";
const timeout = `panic: test timed out after 1s${stack}`;

it.each<[string, string, string, SubtestSelection?]>([
  ["pass", "TestA", top + end],
  ["pass", "TestA", end],
  ["pass", "TestA", skip("TestB") + end],
  ["pass", "TestA", skip("TestA") + none + top + end],
  ["pass", "TestA", none + end],
  ["pass", "TestA", timeout + top + end],
  ["pass", "TestA", `    a_test.go:5: ${none}`],
  ["pass", "TestA", top + end, filtered],
  ["pass", "TestA", top + pass("TestA/b") + end, filtered],
  ["pass", "TestA/b c", top + pass("TestA/b_c") + end],
  ["pass", "TestA/b", end],
  ["pass", "FuzzA", pass("FuzzA") + end],
  ["pass", "FuzzA", pass("FuzzA") + pass("FuzzA/seed#0") + end, filtered],
  ["pass hasSkippedSubtest", "TestA", top + skip("TestA/b") + end],
  ["pass hasSkippedSubtest", "TestA", skip("TestA/b") + top + end],
  ["pass hasSkippedSubtest", "TestA", top + skip("TestA/b") + pass("TestA/c") + end, filtered],
  ["pass isSkipped", "TestA", skip("TestA") + end],
  ["pass isSkipped", "TestA/b", top + skip("TestA/b") + end],
  ["pass isSkipped", "TestA/b/c", top + skip("TestA/b") + end],
  ["pass isSkipped", "TestA", top + skip("TestA/b") + end, filtered],
  [
    "pass isSkipped",
    "TestA",
    top + pass("TestA/b") + skip("TestA/b/c") + end,
    { selectedLevel: 3 },
  ],
  ["pass isSkipped", "TestA", top + none, filtered],
  ["pass isSkipped", "FuzzA", pass("FuzzA") + end, filtered],
  ["pass isSkipped isUnknown", "TestA/b", none],
  ["pass isSkipped isUnknown", "TestA/b", top + end],
  ["no-test", "TestA", none],
  ["early-exit", "TestA", "=== RUN   TestA\n"],
  ["early-exit", "TestA", pass("TestB") + end + top],
])("status 0 means '%s' for %s after %j", (expected, test, output, selection = {}) => {
  const finished = ended({ exitCode: 0 }, output, { test, ...selection });
  const { outcome, failure, passedSubtests: _, ...flags } = judge(endCheckers, finished);
  const set = Object.entries(flags).flatMap(([name, isSet]) => (isSet ? name : []));
  expect([failure?.id?.check ?? outcome, ...set].join(" ")).toBe(expected);
  expect(outcome === "pass").toBe(failure === undefined);
});

it("lists the subtests of the test that have passed", () => {
  const output = top + pass("TestA/b") + skip("TestA/c") + pass("TestB/d") + end;
  expect(judge(endCheckers, ended({ exitCode: 0 }, output)).passedSubtests).toEqual(["TestA/b"]);
});

const crash = `\n--- CRASH: process 2: server\npanic: bad${stack}`;

it.each<[object, string, string, RegExp]>([
  [{ exitCode: 1 }, fail, "failed", /wrong$/],
  [{ exitCode: 1 }, "error: no disk\n", "failed", /no disk \(exit status 1\)$/],
  [{ exitCode: 1 }, top + end, "failed", /exit status 1/],
  [{ exitCode: 2 }, `panic: bad${stack}`, "panic", /^panic: bad(?!.*exit status)/],
  [{ exitCode: 2 }, `fatal error: runtime: out of memory${stack}`, "memory", /memory/],
  [{ exitCode: 66 }, race + top + end, "race", /data race/],
  [{ exitCode: 2 }, `${race}\npanic: bad${stack}`, "race", /data race/],
  [{ exitCode: 1 }, crash + fail, "panic", /bad.*, in server/],
  [{ exitCode: 2 }, crash + timeout, "panic", /bad.*, in server/],
  [{ exitCode: 2 }, race + crash, "race", /data race/],
  [{ exitCode: 2 }, timeout, "timeout", /still running after 1s/],
  [{ exitCode: 2 }, fail + timeout, "failed", /wrong$/],
  [{ signal: "SIGKILL" }, "", "signal", /^killed by SIGKILL$/],
  [{ signal: "SIGKILL" }, fail, "signal", /SIGKILL.*wrong/],
  [{ signal: "SIGQUIT" }, fail, "signal", /^killed by SIGQUIT$/],
])("the end %j after %j is of the kind %s", (run, output, kind, reason) => {
  const { failure } = judge(endCheckers, ended(run, output));
  expect(failure).toMatchObject({ kind, reason: expect.stringMatching(reason) });
  expect(checkRace(ended(run, output))?.failure).toEqual(kind === "race" ? failure : undefined);
});

it("identifies a silent failure by its status, unless that is 1", () => {
  const checks = [1, 3].map((status) => judgeFailure(status, "", context).failure?.id?.check);
  expect(checks).toEqual([undefined, "exit-status/3"]);
});

it("keeps the status of a command that is no Go test", () => {
  expect(judgeFailure(3, fail, { ...context, isGo: false }).failure?.context.exitStatus).toBe(3);
});

it("tells a timeout in real time from a long wait for a lock", () => {
  const waiting =
    "[sync.Mutex.Lock, 2 minutes]:\nsync.(*Mutex).Lock(0x2)\n\t/go/src/sync/a.go:4 +0x7\n" +
    "a.(*Node).Get(0x2)\n\t/a/a.go:4 +0x7";
  const outputs = [timeout, timeout.replace("[sleep]:", waiting)];
  const kinds = outputs.map((output) => judgeFailure(2, output, context).failure?.kind);
  expect(kinds).toEqual(["timeout", "deadlock"]);
});

it("reads a test's time", () => {
  expect([goSeconds(top), goSeconds(end)]).toEqual([0.25, undefined]);
});

// A Go test goes on after t.Error, so one run can have several errors.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runFailure } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { judgeEnded } from "../../../../exec/test/judged.ts";
import { anyCause } from "../../../../go-output/src/any-cause.ts";
import { logCallsIn } from "../../../../go-output/src/log-calls.ts";
import { FailureAcceptance } from "../../../../runner/src/results/accepted/acceptance.ts";
import { withFailuresOf } from "../../../../runner/src/results/accepted/add-entries.ts";
import { Project } from "../../../../runner/src/results/fingerprint/project.ts";
import { causesOf, count, emptyTally, rowsOf } from "../../../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../../../runner/test/support/tests.ts";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";

const calls = {
  slow: 't.Error("slow")',
  lost: 't.Errorf("lost", rf.Log())',
  unequal: "checkLogs(t, a, b)",
  logged: 't.Logf("logged")',
  traced: 'c.debugf("traced")',
  late: 't.Log("late")\nt.Fail()',
};
const source = Object.values(calls).join("\n");
const directory = project({ "a_test.go": source });
const test = { ...testInfo("TestA", "", "go"), package: "." };

type Call = keyof typeof calls;
const causeOf = (call: Call) => `a_test.go:${Object.keys(calls).indexOf(call) + 1}: ${call}`;
const outputOf = (...made: Call[]) =>
  `--- FAIL: TestA (0.00s)\n${made.map((call) => `    ${causeOf(call)}\n`).join("")}`;

function tallyOf(outputs: readonly string[], entries: readonly AcceptedFailure[] = []) {
  const tally = emptyTally([test]);
  for (const output of outputs) {
    const failure = runFailure({ kind: "failed", ...anyCause(output, logCallsIn(directory))! });
    const result = { ...finished({}).result, outcome: "fail", failure } as const;
    count(tally, { test: 0, result, log: undefined });
  }
  new FailureAcceptance("file", entries).mark(tally);
  return tally;
}

const accept = (output: string) => withFailuresOf([], rowsOf(tallyOf([output])), "x", () => {});
const reported = (...given: Parameters<typeof tallyOf>) =>
  causesOf(tallyOf(...given)).map(({ text }) => text);

it("reports the later errors of a run once the first is accepted, but no log messages", () => {
  const output = outputOf("slow", "logged", "lost", "traced", "unequal", "late");
  expect(reported([output])).toEqual([causeOf("slow")]);
  expect(reported([output], accept(outputOf("slow")))).toEqual(
    (["lost", "unequal", "late"] as const).map(causeOf),
  );
  expect(reported([output], accept(output))).toEqual([]);
});

it("reports an error that comes first in any run", () => {
  const outputs = [outputOf("slow", "lost"), outputOf("lost"), outputOf("slow", "lost")];
  expect(reported(outputs)).toEqual([causeOf("lost"), causeOf("slow")]);
});

it("does not let an accepted panic hide an error", () => {
  const panic = "panic: no log\n\ngoroutine 1 [running]:\na.f()\n\t/a/a.go:3 +0x1\n";
  expect(reported([outputOf("lost") + panic], accept(outputOf() + panic))).toEqual([
    causeOf("lost"),
  ]);
});

it("takes a helper for a logger if it has logged before the first failing call", () => {
  const call = "raft-stress: TestA calls t.Error (messages so far: 2):\n";
  const output = call + outputOf("unequal", "slow", "unequal");
  expect(reported([output], accept(outputOf("slow")))).toEqual([]);
});

it("finds the later errors in the output of --exec", () => {
  const run = { exitCode: 2, timedOut: false, output: outputOf("slow", "lost") };
  expect(
    judgeEnded(run, new Project(directory)).reported!.cases[0]!.failure!.further,
  ).toMatchObject([{ cause: causeOf("lost"), isSecondary: true }]);
});

it.runIf(has("go"))("fails a command for an error after an accepted one", async () => {
  const cwd = project({
    "go.mod": "module store\n\ngo 1.22\n",
    "a_test.go": `package store
import ("os"; "testing")
func TestRestart(t *testing.T) {
  t.Error("the restart was slow")
  if _, err := os.Stat("new-bug"); err == nil {
    t.Error("an entry was lost")
  }
}`,
  });
  const run = (output: string) =>
    execute(["--go", ".", "-n", "2", "--explain-budget", "0", "--no-report", "-o", output], {
      cwd,
    });
  await run("first");
  await execute(["accept", "first"], { cwd });
  writeFileSync(join(cwd, "new-bug"), "");
  const { exitCode, stdout } = await run("second");
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining("an entry was lost")]);
});

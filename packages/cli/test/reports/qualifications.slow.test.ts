import { readFileSync } from "node:fs";
import { join } from "node:path";
import { coverageKeys } from "@raft-stress/results";
import type { CommandFact, QualificationKind } from "@raft-stress/results/facts";
import { describe, expect, it } from "vitest";
import { type ReportParts, reportData } from "../../../report/src/outputs/html.ts";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { remarks } from "../../../report/src/outputs/remarks.ts";
import { reportOf } from "../../../report/src/outputs/report.ts";
import {
  closingLines,
  junitReport,
  markdownSummary,
  reportToGithub,
  summaryLine,
} from "../../../report/test/support/outputs.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { qualificationsOf } from "../../../runner/src/results/qualifications/list.ts";
import type { RunResult } from "../../../runner/src/results/run-result.ts";
import {
  readEarlierRuns,
  testRecord,
  writeRecord,
} from "../../../runner/src/results/runs-record.ts";
import { count, emptyTally, mergeTallies, type Tally } from "../../../runner/src/results/tally.ts";
import { exitStatus, unmetRequirements } from "../../../runner/src/running/conclusion.ts";
import { warningLines } from "../../../runner/src/running/warnings.ts";
import { ending, finished, someTests } from "../../../runner/test/support/tests.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { ResultReader } from "../../src/api/results.ts";
import { start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

const fact = (given: CommandFact) => ({ facts: [given] });
const retried = failureWith({ cause: "late" });

/** For each kind: a run that has it, a part of its text, and the status with --strict. */
const examples: Record<QualificationKind, [Partial<RunResult>, string, number]> = {
  checksOff: [{ lostChecks: ["assertions"] }, "1 run lacked assertions", 5],
  skippedInvariants: [{}, "--skip-invariants: Commit Rule", 0],
  noEffect: [
    fact({ kind: "required", event: "steps", text: "drop had no effect", count: 0 }),
    "drop had no effect",
    5,
  ],
  goalsNotReached: [
    { goals: [{ key: "a", text: "a split vote", isReached: false }] },
    "a split vote",
    5,
  ],
  notExercised: [
    fact({ kind: "operations", workload: "bank", outcome: "completed", count: 1 }),
    "bank completed no operation",
    0,
  ],
  limits: [
    fact({ kind: "warning", text: "kept unsynced data", qualifies: "limits" }),
    "unsynced data",
    0,
  ],
  skippedTests: [{ hasSkippedSubtest: true }, "Passed with skipped subtests", 5],
  unsupportedTests: [
    fact({ kind: "unsupported", name: "TestReads" }),
    "lacks a feature: TestReads",
    0,
  ],
  flakyTests: [
    { reported: { cases: [{ name: "a", retried }], hasUnnamed: false, explainsFailure: false } },
    "1 flaky test passed",
    5,
  ],
  excusedRuns: [{ onFastMachine: true }, "a faster simulated machine", 0],
  fallbacks: [
    fact({ kind: "realTime", reason: "opens a plugin" }),
    "because the test opens a plugin",
    5,
  ],
  leakedProcesses: [fact({ kind: "leak", example: "" }), "left processes running", 5],
  uncertainAcceptance: [
    fact({ kind: "note", text: "may omit", qualifies: "uncertainAcceptance" }),
    "may omit",
    5,
  ],
  stoppedRuns: [fact({ kind: "stopped", progress: "after 3 s" }), "--for stopped a run", 0],
  lostWorkers: [
    fact({ kind: "warning", text: "w1 is lost", qualifies: "lostWorkers" }),
    "w1 is lost",
    0,
  ],
  warnings: [fact({ kind: "warning", text: "a file changed" }), "a file changed", 0],
};

const tests = someTests.slice(0, 1);

function storedAndMerged(tally: Tally): Tally {
  const directory = newDirectory();
  const records = tally.tests.map((test) => testRecord(test, { next: 1, missing: [] }));
  writeRecord(directory, { subject: "s", seed: "1", tests: records, facts: [...tally.facts] });
  return mergeTallies([emptyTally(tests), readEarlierRuns(directory, "s", tests).tally]);
}

function outputsOf(tally: Tally, skipInvariants: readonly string[] | undefined) {
  const options = { ...ending, skippedInvariants: skipInvariants };
  const annotations: string[] = [];
  reportToGithub(tally, options, (line) => void annotations.push(line), {});
  const reader = new ResultReader(".");
  reader.add(summaryLine(tally, options));
  return {
    terminal: [
      ...warningLines(tally, "afterRuns"),
      ...closingLines(tally, options, createPaints(false)),
    ],
    markdown: markdownSummary(tally, options),
    junit: junitReport(tally, options),
    json: JSON.parse(summaryLine(tally, options)).qualifications,
    annotations,
    html: reportData({ tally, report: reportOf(tally, options), session: {} } as ReportParts),
    stress: reader.result(0, "")!.qualifications,
  };
}

it.each([
  { realRuns: 0, text: "; simulated failure rate below" },
  { realRuns: 1, text: "; failure rate below" },
  { realRuns: 30, text: "; failure rate below" },
])("with $realRuns of 30 runs in real time, the summary has $text", ({ realRuns, text }) => {
  const tally = emptyTally(tests);
  const run = finished({});
  for (let i = 0; i < 30; i++) {
    const lostChecks = i < realRuns ? ["the virtual clock"] : [];
    count(tally, { ...run, result: { ...run.result, lostChecks } });
  }
  expect(closingLines(tally, ending, createPaints(false)).join(" ")).toContain(text);
});

describe.each(Object.entries(examples))("the qualification %s", (kind, [fields, text, status]) => {
  const skipInvariants = kind === "skippedInvariants" ? ["Commit Rule"] : undefined;
  const [tally, run] = [emptyTally(tests), finished({})];
  count(tally, { ...run, result: { ...run.result, ...fields } });

  it("is in every output, also after resuming and merging", () => {
    for (const each of [tally, storedAndMerged(tally)]) {
      const outputs = outputsOf(each, skipInvariants);
      expect(outputs.json).toMatchObject([{ kind, strict: status === 5 }]);
      for (const [name, output] of Object.entries(outputs))
        expect(JSON.stringify(output), name).toContain(text);
    }
  });

  it("is in a part of the JUnit report that GitLab keeps", () => {
    const skipped = outputsOf(tally, skipInvariants).junit.match(/>[^<]*<\/skipped>/g);
    expect(skipped).toEqual([expect.stringContaining(text.replace(": TestReads", ""))]);
  });

  it(`gives status ${status} with --strict, and 0 without`, () => {
    const statusWith = (strict: boolean) =>
      exitStatus(tally, unmetRequirements(tally, { strict, skipInvariants }));
    expect([statusWith(true), statusWith(false)]).toEqual([status, 0]);
  });
});

it.each([
  ["uncomparedIndices", ["checksOff"]],
  ["unreadableMessages", ["checksOff"]],
  ["ambiguousReplies", ["checksOff"]],
  ["repliesAsRequests", ["checksOff"]],
  ["ignoredSnapshots", ["checksOff"]],
  ["opaqueStorage", []],
  ["simulatedFiles", []],
])("the gap %s gives the qualifications %j", (counter, kinds) => {
  const [tally, run] = [emptyTally(tests), finished({})];
  const coverage = coverageKeys.map((key) => Number(key === counter));
  count(tally, { ...run, result: { ...run.result, coverage } });
  expect(qualificationsOf(tally).map(({ kind }) => kind)).toEqual(kinds);
  expect(remarks(tally)).toHaveLength(1 - kinds.length);
});

it("JUnit says why a test has no result", () => {
  const [tally, run] = [emptyTally(someTests.slice(0, 2)), finished({})];
  count(tally, { ...run, result: { ...run.result, isSkipped: true } });
  expect(junitReport(tally, ending).match(/[^>]+(?=<\/skipped>)/g)).toEqual([
    "Skipped in every run",
    "No finished run when the command ended",
  ]);
});

it("--strict leaves a shard's goals to merge", async () => {
  const cwd = project({
    "t.ts": `import { test } from "raft-stress/test";
    test("t", async (c) => c.sometimes("x", false));`,
  });
  const shard = await start(
    ["--tests", "t.ts", "-n", "2", "--seed", "1", "--shard", "1/1", "--strict", "-o", "a"],
    { cwd },
  );
  const merged = await start(["merge", "a"], { cwd });
  expect([shard.exitCode, merged.exitCode]).toEqual([0, 5]);
  expect(merged.stdout).toContain("--strict does not allow: goals not reached");
});

describe("a Raft without storage", () => {
  function run(commitIndex: string) {
    const read = (name: string) => readFileSync(join(fileOf("examples/existing"), name), "utf8");
    const cwd = project({
      "raft.ts": read("raft.ts"),
      "messages.ts": read("messages.ts"),
      "node.ts": read("node.ts").replace("matches.length >> 1", commitIndex),
      "store.ts": read("store.ts").replace("node:fs/promises", "./no-disk.ts"),
      "no-disk.ts": ["appendFile", "mkdir", "readFile", "rename", "writeFile"]
        .map((name) => `export async function ${name}() {}`)
        .join("\n"),
    });
    return start(["--raft", "raft.ts", "TestBasicAgree2B", "-n", "3", "--seed", "1", "--strict"], {
      cwd,
    });
  }

  it("does not count Write-Ahead Rule as checked", async () => {
    const { stdout, exitCode } = await run("matches.length >> 1");
    expect(stdout).toContain("so Write-Ahead Rule was off");
    expect(exitCode).toBe(5);
  });

  it("must still commit on a majority", async () => {
    expect((await run("0")).stdout).toMatch(/Durable Quorum is violated.*in memory on 1/s);
  });
});

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeRaft as builtInRaft } from "@raft-stress/raft";
import type { MakeRaft } from "@raft-stress/raft/api";
import { isThrown } from "@raft-stress/results";
import { afterAll, expect, it, vi } from "vitest";
import { atOnce, importRaft, jobOf, writeRaft } from "../../../../mutants/index.mjs";
import { explainByExperiments } from "../../../checks/src/explain/explain.ts";
import { TraceHistory } from "../../../checks/src/explain/history.ts";
import { impliedLogs } from "../../../checks/src/explain/implied-logs.ts";
import * as harness from "../../src/index.ts";
import { expectShort } from "../support/sentences.ts";

const directory = mkdtempSync(join(tmpdir(), "raft-causes-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const settings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
} as const;

function withoutInspect(make: MakeRaft): MakeRaft {
  return (env) => Object.assign(make(env), { inspect: undefined });
}

/** Runs a test on a Raft with a one-line fault until it fails, and records that run. */
async function failureOf(name: string, test: string, wrap = (make: MakeRaft) => make) {
  const fault = atOnce.mutants.find((mutant) => mutant.name === name)!;
  const makeRaft = wrap(await importRaft(writeRaft(atOnce, join(directory, name), fault)));
  for (let run = 1; run <= 60; run++) {
    const job = jobOf(harness, test, run);
    const quick = { ...settings, confirmFailures: false };
    const { failure } = await harness.runIteration(job, makeRaft, quick);
    if (failure === undefined) continue;
    const recorded = await harness.runIteration(job, makeRaft, { ...settings, record: true });
    assert(isThrown(recorded.failure));
    return { fault, failure: recorded.failure, entries: recorded.entries! };
  }
  throw new Error(`${name} was not found by ${test}`);
}

/** Faults of each kind, with a test that finds them in a short run. */
const faults = [
  ["counts-refusals", "TestManyElections2A"],
  ["counts-votes-over-terms", "TestReElection2A"],
  ["majority-one-too-small", "TestInitialElection2A"],
  ["keeps-role-in-higher-term", "TestReElection2A"],
  ["equal-term-counts-as-newer", "TestInitialElection2A"],
  ["candidate-keeps-its-term", "TestReElection2A"],
  ["follower-claims-to-lead", "TestBasicAgree2B"],
  ["leader-counts-itself-twice", "TestFailNoAgree2B"],
  ["leader-saves-no-entries", "TestBasicAgree2B"],
  ["leaderCommit-is-lastIndex", "TestFailNoAgree2B"],
  ["new-leader-commits-its-log", "TestFigure82C"],
  ["new-leader-drops-uncommitted", "TestPersist12C"],
  ["follower-commits-when-refusing", "TestRejoin2B"],
  ["commits-leaderCommit-unbounded", "TestRejoin2B"],
  ["no-truncation-on-conflict", "TestFailNoAgree2B"],
  ["prevLogTerm-unchecked", "TestRejoin2B"],
  ["no-consistency-check", "TestFailAgree2B"],
  ["sends-entries-with-its-own-term", "TestFailAgree2B"],
  ["truncates-after-every-request", "TestBackup2B"],
  ["prevLogTerm-of-last-entry", "TestBasicAgree2B"],
  ["installed-snapshot-not-delivered", "TestSnapshotBasic2D"],
  ["applies-from-1-after-restart", "TestSnapshotInstallCrash2D"],
  ["snapshot-forgets-votedFor", "TestSnapshotInstallCrash2D"],
  ["sends-whole-log", "TestRPCBytes2B"],
] as const;

it("the first sentences name the faults", async () => {
  const blocks: string[] = [];
  for (const [name, test] of faults) {
    const { fault, failure } = await failureOf(name, test);
    const { sentence, facts, steps } = failure!.findings.explanation!;
    const cause = steps.find(({ isCause }) => isCause);
    expectShort(sentence);
    expect(steps.length).toBeLessThanOrEqual(12);
    expect(steps).toEqual(steps.toSorted((a, b) => a.event - b.event));
    blocks.push(
      `${name}: ${fault.fault}\n${failure.cause}\n  ${sentence}`,
      ...facts.slice(0, 3).map((fact) => `  - ${fact}`),
      ...(cause === undefined ? [] : [`  ${cause.text}  <- needed`]),
      "",
    );
  }
  await expect(blocks.join("\n")).toMatchFileSnapshot("first-sentences.txt");
});

it("without inspect(), the messages show the faults", async () => {
  const blocks: string[] = [];
  for (const [name, test] of [
    ["counts-votes-over-terms", "TestReElection2A"],
    ["up-to-date-by-index-only", "TestRejoin2B"],
    ["prevLogTerm-unchecked", "TestRejoin2B"],
    ["commits-leaderCommit-unbounded", "TestRejoin2B"],
    ["follower-commits-when-refusing", "TestRejoin2B"],
    ["leader-counts-itself-twice", "TestFailNoAgree2B"],
    ["leader-saves-no-entries", "TestPersist32C"],
    ["new-leader-commits-its-log", "TestFigure82C"],
    ["never-stops-probing", "TestFailAgree2B"],
  ] as const) {
    const { fault, failure } = await failureOf(name, test, withoutInspect);
    const { sentence, facts } = failure!.findings.explanation!;
    const first = facts.slice(0, 3).map((fact) => `\n  - ${fact}`);
    blocks.push(`${name}: ${fault.fault}\n${failure.cause}\n  ${sentence}${first.join("")}\n`);
  }
  await expect(blocks.join("\n")).toMatchFileSnapshot("without-inspect.txt");
});

it.each(["TestSingleConflicts2X", "TestSnapshotRaces2X", "TestCrashesAtSaves2X"])(
  "the messages of a correct Raft show no mistake in %s",
  async (test) => {
    const [job, makeRaft] = [jobOf(harness, test, 1), withoutInspect(builtInRaft)];
    const { entries } = await harness.runIteration(job, makeRaft, { ...settings, record: true });
    expect(impliedLogs(new TraceHistory(entries!))?.anomalies).toEqual([]);
  },
);

it.each([
  ["a replay without the suspect passes", false, true],
  ["it fails too", true, false],
  ["there is no time for it", undefined, false],
])("marks a cause only after a replay that passes: %s", async (_, stillFails, isMarked) => {
  const { failure, entries } = await failureOf("counts-votes-over-terms", "TestReElection2A");
  const experiment = vi.fn(async () => stillFails);
  const { sentence, steps } = (await explainByExperiments(failure, entries, experiment))!;
  expect(experiment).toHaveBeenCalled();
  expect(failure.reason).toContain(sentence.slice(0, -1));
  expect(steps.some(({ isCause }) => isCause)).toBe(isMarked);
});

it("makes no experiment that omits the failing event", async () => {
  const { failure, entries } = await failureOf("commits-leaderCommit-unbounded", "TestRejoin2B");
  const experiment = vi.fn(async () => false);
  const { facts } = (await explainByExperiments(failure, entries, experiment))!;
  expect(experiment).not.toHaveBeenCalled();
  expect(facts[0]).toMatch(/^S\d set commitIndex to 3 when it accepted .* prevLogIndex 2/);
});

// Tests the explanations of faults in a Go lab and its service. The expected texts are in
// ./explanations. To write them again:
//
//     npx vitest run packages/cli/test/subjects/go/go-explanations -u

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { withStorySteps } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { sample } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { flat, type PublicFailure } from "../../../../results/test/flat-failure.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { reportsIn } from "../../reports/truth/recording.ts";
import { untrueIn } from "../../reports/truth/reports.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";

/** Returns what a block shows of a failure. A seed always gives the same servers and numbers. */
function textOf({ cause, explanation, story, place }: PublicFailure): string {
  const { sentence = cause, facts = [], steps = [] } = explanation ?? {};
  const lines = [
    ...(sentence === cause ? [] : [sentence]),
    ...facts.map((fact) => `- ${fact}`),
    ...(story ? [story.sentence] : []),
    ...withStorySteps(steps, story).map(
      ({ text, place }) => `  ${text}${place ? ` (${basename(place)})` : ""}`,
    ),
    ...(place ? [`at: ${place}`] : []),
  ];
  const text = [cause, ...lines.map((line) => `  ${line}`), ""].join("\n");
  // Of a storm, so many notes are kept as fit into some megabytes, and notes contain paths.
  return text.replace(
    /(?<=repeated .*)[\d.]+ s or more: at least \d{4}/,
    "# s or more: at least #",
  );
}

async function failures(BUG: string, command: string, output = newDirectory()) {
  const args = ["--go", ...command.split(" "), "-q", "--json", "-", "-o", output];
  const { stdout } = await execute(args, { cwd: faultyLab(), env: { BUG } });
  const runs = runLines(stdout);
  // The notes of the repetition must not change the run.
  expect(runs.map(({ outcome }) => outcome)).not.toContain("nondeterministic");
  expect(runs).not.toEqual([]);
  return runs.filter(({ outcome }) => outcome !== "pass") as unknown as readonly PublicFailure[];
}

/** A seed gives another run with another Go or processor. There, only the causes are compared. */
const isRecordedHere = () =>
  / go1\.26\S* linux\/amd64/.test(execFileSync("go", ["version"], { encoding: "utf8" }));

/** The first run that fails with the recorded Go, and a time limit. */
type Fault = [name: string, directory: "kv" | "raft", test: string, run: number, seconds?: number];

const faults: readonly Fault[] = [
  ["printed-fatal", "kv", "TestPrintedFatal", 0],
  ["error-then-hang", "kv", "TestErrorThenHang", 0, 5],
  ["append-lost", "kv", "TestLostAppend", 0],
  ["append-ignored", "kv", "TestHistory", 0],
  ["snapshot-not-read", "kv", "TestStateAfterRestart", 0],
  ["blocked-applier", "kv", "TestLateApply", 0, 15],
  ["endless-retry", "kv", "TestHistory", 0, 6],
  ["unsaved-entries", "kv", "TestTwoGroups", 0],
  ["blocked-ticker", "raft", "TestInitialElection2A", 0],
  ["log-panic", "raft", "TestSnapshotInstallUnCrash2D", 0],
  ["old-term-commit", "raft", "TestFigure82C", 0],
  ["no-back-up", "raft", "TestFailAgree2B", 0],
  ["two-votes", "raft", "TestManyElections2A", 0],
  ["unsaved-term", "raft", "TestCandidateRestarts2C", 0],
  ["no-commit", "raft", "TestBasicAgree2B", 0],
  ["snapshot-erased", "raft", "TestSnapshotInit2D", 0],
  ["buffered-fatal", "kv", "TestBufferedFatal", 0],
  ["append-twice", "kv", "TestSnapshotRestarts", 0],
  ["numbered-attempts", "kv", "TestUnreliable", 0],
  ["empty-error", "kv", "TestUnreliable", 0, 8],
  ["retries-at-once", "kv", "TestHistory", 0],
  ["numbered-retries", "kv", "TestHistory", 0],
  ["slow-start", "kv", "TestSpeed", 0],
  ["success-without-entries", "kv", "TestSnapshotRestarts", 0],
  ["keeps-conflict", "kv", "TestLostAppend", 0],
  ["sleeps-with-lock", "raft", "TestBasicAgree2B", 0],
  ["heartbeat-waits", "raft", "TestLeaderFailure2B", 0],
  ["late-entries", "raft", "TestRejoin2B", 0],
  ["panic-after-kill", "raft", "TestPersist12C", 0],
  ["log-fatal", "raft", "TestSnapshotInstallUnCrash2D", 0],
  ["unsaved-vote", "raft", "TestManyElections2A", 0],
  ["longer-log", "raft", "TestRejoin2B", 0],
  ["wrong-last-term", "raft", "TestLeaderFailure2B", 0],
  ["no-op-entry", "raft", "TestBasicAgree2B", 0],
  ["locked-apply", "raft", "TestSnapshotBasic2D", 0, 30],
  ["snapshot-keeps-log", "raft", "TestSnapshotInstall2D", 0],
];

describe.runIf(has("linux", "go"))("explanations for Go", () => {
  const packages = {
    kv: openedPackage(() => join(faultyLab(), "kv")),
    raft: openedPackage(() => join(faultyLab(), "raft")),
  };

  async function firstFailure(...[name, directory, test, iteration, seconds]: Fault) {
    const each = { test, iteration, timeoutMs: seconds && 1000 * seconds };
    const { outcome, failure, result } = await packages[directory].search(name, each, 60);
    // The notes of the repetition must not change the run.
    expect(outcome).not.toMatch(/pass|nondeterministic/);
    return { failure: failure!, seed: result.job.seed };
  }

  it.each(faults)("explains %s", async (...fault) => {
    const text = textOf(flat((await firstFailure(...fault)).failure));
    const file = join(import.meta.dirname, "explanations", `${fault[0]}.txt`);
    if (isRecordedHere()) await expect(text).toMatchFileSnapshot(file);
    else expect(text).toContain(readFileSync(file, "utf8").split("\n")[0]);
  });

  it.each(sample(faults, 3))("stores an explanation of %s that is true", async (...fault) => {
    const [BUG, directory, test, , seconds] = fault;
    const { failure, seed } = await firstFailure(...fault);
    const output = newDirectory();
    const command = `${directory} ${test} --seed ${seed} -n 1${seconds ? ` -T ${seconds}s` : ""}`;
    const found = await failures(BUG, command, output);
    expect(found).toMatchObject([{ cause: failure.cause }]);
    // Only stored explanations are compared with their recordings.
    expect(!!reportsIn(output)[0]!.failure?.findings.explanation).toBe(!!found[0]!.explanation);
    expect(await untrueIn(output, { cwd: faultyLab(), env: { BUG } })).toEqual([]);
  });

  it("explains with lines as WebAssembly, too", async () => {
    const [failure] = await failures("no-back-up", "raft TestFailAgree2B -n 1 --engine wasm");
    expect(textOf(failure!)).toMatch(
      /`args.PrevLogIndex > rf.log.last\(\)` true .*\(replication.go:122\)/,
    );
  });

  it("finds no fault in the service without one", async () => {
    const command =
      "kv TestLostAppend TestLateApply TestHistory TestSpeed -n 1 --check-determinism";
    expect(await failures("", command)).toEqual([]);
  });
});

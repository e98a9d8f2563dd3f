// Tests the explanations of faults in a Go lab and its service. The expected texts are in
// ./explanations. To write them again:
//
//     TEST_TIER=nightly npx vitest run packages/cli/test/subjects/go/go-explanations -u

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { findingOf, withStorySteps } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { atNight, includesTier } from "../../../../../scripts/tiers.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import type { PublicFailure } from "../../../../results/test/findings.ts";
import { reportsIn } from "../../reports/truth/recording.ts";
import { untrueIn } from "../../reports/truth/reports.ts";
import { newDirectory, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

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

describe.runIf(has("linux", "go"))("explanations for Go", () => {
  it.each([
    ["printed-fatal", "kv TestPrintedFatal -n 1"],
    ["error-then-hang", "kv TestErrorThenHang -n 1 -T 5s"],
    ["append-lost", "kv TestLostAppend -n 2"],
    ["append-ignored", "kv TestHistory -n 1"],
    ["snapshot-not-read", "kv TestStateAfterRestart -n 1"],
    ["blocked-applier", "kv TestLateApply -n 2 -T 15s"],
    ["endless-retry", "kv TestHistory -n 1 -T 6s"],
    ["unsaved-entries", "kv TestTwoGroups -n 2"],
    ["blocked-ticker", "raft TestInitialElection2A -n 1"],
    ["log-panic", "raft TestSnapshotInstall2D TestSnapshotInstallUnCrash2D -n 30 --bail"],
    ["old-term-commit", "raft TestFigure82C -n 5 -x"],
    ["no-back-up", "raft TestFailAgree2B -n 1"],
    ["two-votes", "raft TestManyElections2A -n 30 -x"],
    ["unsaved-term", "raft TestCandidateRestarts2C -n 1"],
    ["no-commit", "raft TestBasicAgree2B -n 1"],
    ["snapshot-erased", "raft TestSnapshotInit2D -n 3 -x"],
    ...atNight(
      ["buffered-fatal", "kv TestBufferedFatal -n 1"],
      ["append-twice", "kv TestSnapshotRestarts -n 2"],
      ["numbered-attempts", "kv TestUnreliable -n 2"],
      ["empty-error", "kv TestUnreliable -n 1 -T 8s"],
      ["retries-at-once", "kv TestHistory -n 1"],
      ["numbered-retries", "kv TestHistory -n 1"],
      ["slow-start", "kv TestSpeed -n 1"],
      ["success-without-entries", "kv TestSnapshotRestarts -n 10 -x"],
      ["keeps-conflict", "kv TestLostAppend -n 1"],
      ["sleeps-with-lock", "raft TestBasicAgree2B -n 60 -x"],
      ["heartbeat-waits", "raft TestLeaderFailure2B -n 4 -x"],
      ["late-entries", "raft TestRejoin2B -n 20 -x"],
      ["panic-after-kill", "raft TestPersist12C -n 1"],
      ["log-fatal", "raft TestSnapshotInstall2D TestSnapshotInstallUnCrash2D -n 30 --bail"],
      ["unsaved-vote", "raft TestManyElections2A -n 30 -x"],
      ["longer-log", "raft TestRejoin2B -n 4 -x"],
      ["wrong-last-term", "raft TestLeaderFailure2B -n 1"],
      ["no-op-entry", "raft TestBasicAgree2B -n 1"],
      ["locked-apply", "raft TestSnapshotBasic2D -n 2 -x -T 30s"],
      ["snapshot-keeps-log", "raft TestSnapshotInstall2D -n 3 -x"],
    ),
  ])("explains %s", async (fault, command) => {
    const output = newDirectory();
    const found = await failures(fault, command, output);
    const texts = found.map(textOf);
    expect(texts).not.toEqual([]);
    const file = join(import.meta.dirname, "explanations", `${fault}.txt`);
    if (isRecordedHere()) await expect(texts.join("\n")).toMatchFileSnapshot(file);
    else expect(texts.join("\n")).toContain(readFileSync(file, "utf8").split("\n")[0]);
    // The whole recording of a storm takes as long as those of many other faults together.
    if (found[0]!.property === "No Event Storm" && !includesTier("nightly")) return;
    // Only stored explanations are compared with their recordings.
    expect(!!findingOf(reportsIn(output)[0]!.failure, "explanation")).toBe(!!found[0]!.explanation);
    expect(await untrueIn(output, { cwd: faultyLab(), env: { BUG: fault } })).toEqual([]);
  });

  it("explains with lines as WebAssembly, too", async () => {
    const [failure] = await failures("no-back-up", "raft TestFailAgree2B -n 1 --engine wasm");
    expect(textOf(failure!)).toMatch(
      /`args.PrevLogIndex > rf.log.last\(\)` true .*\(replication.go:122\)/,
    );
  });

  it("finds no fault in the service without one", async () => {
    const command =
      "kv TestLostAppend TestLateApply TestHistory TestSpeed -n 2 --check-determinism";
    expect(await failures("", command)).toEqual([]);
  });
});

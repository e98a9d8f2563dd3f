// Tests the explanations of faults in a Go lab and its service. The expected texts are in
// ./explanations. To write them again:
//
//     npx vitest run packages/cli/test/suites/go-explanations -u

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import type { RunFailure } from "../../src/results/run-result.ts";
import { newDirectory, runLines, start } from "../support/command.ts";
import { writeFaultyLab } from "../support/faulty-lab.ts";

const timeoutMs = 400_000;

/** Returns what a block shows of a failure, without the values that depend on the seed. */
function generalText({ cause, explanation, place }: RunFailure): string {
  const { sentence = cause, facts = [], steps = [] } = explanation ?? {};
  const lines = [
    ...(sentence === cause ? [] : [sentence]),
    ...facts.map((fact) => `- ${fact}`),
    ...steps.map(({ text, place }) => `  ${text}${place ? ` (${place})` : ""}`),
    ...(place ? [`at: ${place}`] : []),
  ];
  const general = (line: string) =>
    line
      .replace(/\{(?!Err:"\w+"\})[^}]*\}/g, "{...}")
      .replace(/(?<!\.go:\d*)\d+(?:\.\d+)?/g, "#")
      .replace(/index (?:#, )+# and/, "index # and");
  return [cause, ...lines.map((line) => `  ${general(line)}`), ""].join("\n");
}

describe.runIf(has("go") && process.platform === "linux")("explanations for Go", () => {
  const cwd = newDirectory();
  beforeAll(() => writeFaultyLab(cwd));

  async function failures(BUG: string, command: string) {
    const args = ["--go", ...command.split(" "), "--seed", "1", "--json", "-", "-q"];
    const { stdout } = await start(args, { cwd, env: { BUG }, timeoutMs });
    const failed = runLines(stdout).filter(({ outcome }) => outcome !== "pass");
    // The notes of the repetition must not change the run.
    expect(failed.filter(({ outcome }) => outcome === "nondeterministic")).toEqual([]);
    return failed as unknown as readonly RunFailure[];
  }

  it.each([
    ["printed-fatal", "kv TestPrintedFatal -n 1"],
    ["buffered-fatal", "kv TestBufferedFatal -n 1"],
    ["error-then-hang", "kv TestErrorThenHang -n 1 -T 5s"],
    ["append-twice", "kv TestSnapshotRestarts -n 3"],
    ["append-lost", "kv TestLostAppend -n 2"],
    ["append-ignored", "kv TestHistory -n 1"],
    ["blocked-ticker", "raft TestInitialElection2A -n 1"],
    ["blocked-applier", "kv TestLateApply -n 2 -T 15s"],
    ["endless-retry", "kv TestHistory -n 1 -T 6s"],
    ["log-panic", "raft TestSnapshotInstall2D TestSnapshotInstallUnCrash2D -n 30 --bail"],
    ["log-fatal", "raft TestSnapshotInstall2D TestSnapshotInstallUnCrash2D -n 30 --bail"],
    ["old-term-commit", "raft TestFigure82C -n 5"],
    ["no-back-up", "raft TestFailAgree2B -n 1"],
    ["unsaved-vote", "raft TestManyElections2A -n 30 --bail"],
    ["keeps-conflict", "raft TestRejoin2B -n 2"],
    ["wrong-last-term", "raft TestLeaderFailure2B -n 1"],
    ["no-op-entry", "raft TestBasicAgree2B -n 1"],
    ["no-commit", "raft TestBasicAgree2B -n 1"],
    ["snapshot-erased", "raft TestSnapshotInit2D -n 3"],
    ["snapshot-keeps-log", "raft TestSnapshotInstall2D -n 3"],
    ["slow-start", "kv TestSpeed -n 1"],
  ])("explains %s", { timeout: timeoutMs }, async (fault, command) => {
    const texts = (await failures(fault, command)).map(generalText);
    expect(texts).not.toEqual([]);
    const file = join(import.meta.dirname, "explanations", `${fault}.txt`);
    // Some seeds take another way to the failure.
    const expected = existsSync(file) ? readFileSync(file, "utf8") : undefined;
    const countOf = (text: string) => texts.filter((each) => each === text).length;
    const [commonest] = texts.toSorted((a, b) => countOf(b) - countOf(a));
    await expect(texts.find((text) => text === expected) ?? commonest).toMatchFileSnapshot(file);
  });

  it("finds no fault in the service without one", { timeout: timeoutMs }, async () => {
    const command =
      "kv TestLostAppend TestLateApply TestHistory TestSpeed -n 2 --check-determinism";
    expect(await failures("", command)).toEqual([]);
  });
});

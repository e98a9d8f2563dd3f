// Common mistakes in Go Rafts. The delays of schedules expose each of them within some runs.

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { explain } from "@raft-stress/harness/explain";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { History } from "../../harness/src/explain/history.ts";
import { compileTests, GoRunner } from "../dist/index.js";
import { faultyLab, writeOldLab } from "./support/faulty-lab.ts";

const maxRuns = 200;
const compileMs = 240_000;

/** Faults, a test that can expose each, and the first run that does. If not, others are tried. */
const bugs = [
  { name: "late-arguments", test: "TestRejoin2B", run: 4 },
  { name: "stale-votes", test: "TestManyElections2A", run: 39 },
  { name: "locked-apply", test: "TestSnapshotBasic2D", run: 1 },
  { name: "early-index", test: "TestConcurrentStarts2B", run: 1 },
  { name: "old-replies", test: "TestSnapshotInstallUnreliable2D", run: 22 },
  { name: "late-refusals", test: "TestSnapshotInstallUnreliable2D", run: 71 },
  { name: "no-back-up", test: "TestFailAgree2B", run: 1 },
  { name: "unsaved-term", test: "TestCandidateRestarts2C", run: 1 },
  { name: "longer-log", test: "TestRejoin2B", run: 1 },
  { name: "two-votes", test: "TestManyElections2A", run: 1 },
];

describe.runIf(has("go"))("a Go lab with a mistake", { timeout: compileMs }, () => {
  const scratch = mkdtempSync(join(tmpdir(), "go-bugs-"));
  let runner: GoRunner;

  beforeAll(async () => {
    const directory = join(faultyLab(), "raft");
    const tests = await compileTests({ directory, tags: undefined });
    // In virtual time: the longest test takes 67 s, and a deadlock lasts until the timeout.
    runner = new GoRunner({ tests, directory, workers: 1, timeoutMs: 90_000 });
  }, compileMs);
  afterAll(async () => {
    await runner?.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  async function fails(test: string, bug: string, run: number): Promise<boolean> {
    process.env.BUG = bug;
    const seed = run.toString(16).padStart(16, "5eed");
    const outputFile = join(scratch, "output");
    // Uses the four gentle and the four harsh schedules in turn.
    const { exitCode } = await runner.run({ test, seed, isHarsh: run % 8 >= 4, outputFile });
    return exitCode !== 0;
  }

  it.each(bugs)("$name is found by $test", async ({ name, test, run }) => {
    let isFound = await fails(test, name, run);
    for (let other = 1; !isFound && other <= maxRuns; other++)
      isFound = await fails(test, name, other);
    expect(isFound).toBe(true);
  });

  it("is explained by the votes that a leader has received", async () => {
    process.env.BUG = "stale-votes";
    const outputFile = join(scratch, "output");
    for (let run = 0; run < maxRuns; run++) {
      const seed = run.toString(16).padStart(16, "5eed");
      const job = {
        test: "TestManyElections2A",
        seed,
        isHarsh: true,
        isRecorded: true,
        outputFile,
      };
      const { violation, entries } = await runner.run(job);
      if (violation === undefined) continue;
      const { event, atMs } = entries!.at(-1)!;
      const failure = { ...violation, reason: violation.sentence, event, atMs };
      expect(explain(failure, entries!)?.facts).toContainEqual(
        expect.stringMatching(/^S\d, in term \d+, received the vote of S\d for term \d+$/),
      );
      return;
    }
    throw new Error("no run has a violation");
  });

  it("has no contradictions without a mistake, although goroutines are late", async () => {
    process.env.BUG = "none";
    const outputFile = join(scratch, "output");
    for (const test of ["TestPersist12C", "TestSnapshotBasic2D"])
      for (const seed of ["5eed000000000001", "5eed000000000002"]) {
        const run = await runner.run({ test, seed, isHarsh: false, outputFile, isRecorded: true });
        expect(new History(run.entries!).implied?.mistakes).toEqual([]);
      }
  });

  it("is not blamed for what the tester saves", async () => {
    expect(await fails("TestInitialElection2A", "no-saves", 1)).toBe(false);
  });

  it("passes the same runs without the mistake", async () => {
    for (const { test, run } of bugs)
      expect(`${test} ${await fails(test, "none", run)}`).toBe(`${test} false`);
  });
});

it.runIf(has("go"))(
  "checks a lab without go.mod, with other names than the paper's",
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), "go-old-"));
    const directory = writeOldLab(scratch);
    const tests = await compileTests({ directory, tags: undefined });
    const runner = new GoRunner({ tests, directory, workers: 1, timeoutMs: 90_000 });
    try {
      process.env.BUG = "two-votes";
      const job = { test: "TestManyElections2A", seed: "5eed000000000000", isHarsh: false };
      const outputFile = join(scratch, "output");
      let found = await runner.run({ ...job, outputFile });
      // Two servers must be candidates at the same time.
      for (let run = 1; found.violation === undefined && run <= maxRuns; run++)
        found = await runner.run({
          ...job,
          seed: run.toString(16).padStart(16, "5eed"),
          outputFile,
        });
      expect(found.violation?.property).toBe("One Vote per Term");
      expect(found.unreadable).toEqual([]);
      process.env.BUG = "invalid-votes";
      const invalid = await runner.run({ ...job, outputFile: join(scratch, "output") });
      expect(invalid.violation?.property).toBe("Election Quorum");
      process.env.BUG = "none";
      const passed = await runner.run({
        ...job,
        test: "TestBackup2B",
        outputFile: join(scratch, "output"),
      });
      expect(passed.exitCode).toBe(0);
    } finally {
      await runner.close();
      rmSync(scratch, { recursive: true, force: true });
    }
  },
  compileMs,
);

// Common mistakes in Go Rafts. The delays of schedules expose each of them within some runs.

import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { explain } from "@raft-stress/checks/explain";
import { violatedInvariant } from "@raft-stress/checks/invariants";
import { failureAt, type ViolatedInvariant } from "@raft-stress/results";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { TraceHistory } from "../../checks/src/explain/history.ts";
import { impliedLogs } from "../../checks/src/explain/implied-logs.ts";
import { compileTests, GoRunner } from "../../go/dist/index.js";
import { faultyLab, writeOldLab } from "../../go/test/support/faulty-lab.ts";
import { labKind } from "../src/kind.ts";

const maxRuns = 200;
const noAgreement = /one\(\d+\) failed to reach agreement/;

/**
 * Faults, a test that can expose each, and the first run that does. If not, others are tried.
 * go-explanations.slow.test.ts in packages/cli has more.
 */
const bugs = [
  { name: "late-arguments", test: "TestRejoin2B", run: 10, failure: /^Election Safety$/ },
  { name: "stale-votes", test: "TestManyElections2A", run: 15, failure: /^Election Quorum$/ },
  {
    name: "early-index",
    test: "TestConcurrentStarts2B",
    run: 1,
    failure: /command .* is missing among .*/,
  },
  { name: "old-replies", test: "TestSnapshotInstallUnreliable2D", run: 6, failure: noAgreement },
  { name: "late-refusals", test: "TestSnapshotInstallUnreliable2D", run: 14, failure: noAgreement },
];

/** Compiles a package. `with` returns its runner for a fault: each reads the variables once. */
async function runnersOf(directory: string) {
  const tests = await compileTests({ kinds: [labKind], directory, tags: undefined });
  const runners = new Map<string, GoRunner>();
  return {
    with(bug: string): GoRunner {
      process.env.BUG = bug;
      // In virtual time: the longest test takes 67 s, and a deadlock lasts until the timeout.
      if (!runners.has(bug))
        runners.set(
          bug,
          new GoRunner({ kinds: [labKind], tests, directory, workers: 1, timeoutMs: 90_000 }),
        );
      return runners.get(bug)!;
    },
    close: () => Promise.all([...runners.values()].map((runner) => runner.close())),
  };
}

describe.runIf(has("go"))("a Go lab with a mistake", () => {
  const scratch = mkdtempSync(join(tmpdir(), "go-bugs-"));
  let runners: Awaited<ReturnType<typeof runnersOf>>;

  beforeAll(async () => {
    runners = await runnersOf(join(faultyLab(), "raft"));
  });
  afterAll(async () => {
    await runners?.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  /** Returns the violated invariant or the output of a failed run; undefined if it passes. */
  async function failureOf(test: string, bug: string, run: number): Promise<string | undefined> {
    const seed = run.toString(16).padStart(16, "5eed");
    const outputFile = join(mkdtempSync(join(scratch, "run-")), "output");
    // Uses the four gentle and the four harsh schedules in turn.
    const ended = await runners.with(bug).run({ test, seed, isHarsh: run % 8 >= 4, outputFile });
    if (ended.exitCode === 0) return undefined;
    const beginning = existsSync(outputFile) ? readFileSync(outputFile, "utf8") : "";
    return ended.violation?.property ?? beginning + ended.output;
  }

  it.each(bugs)("$name is found by $test", async ({ name, test, run, failure }) => {
    let failing = run;
    let found = await failureOf(test, name, failing);
    for (let other = 1; !failure.test(found ?? "") && other <= maxRuns; other++) {
      failing = other;
      found = (await failureOf(test, name, other)) ?? found;
    }
    expect(found).toMatch(failure);
    expect(await failureOf(test, "none", failing), "without the mistake").toBeUndefined();
  });

  it("is explained by the votes that a leader has received", async () => {
    const runner = runners.with("stale-votes");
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
      const failure = failureAt<ViolatedInvariant>(
        violatedInvariant(violation, violation.sentence, "go"),
        { event, atMs, server: violation.server },
      );
      expect(explain(failure, entries!)?.facts).toContainEqual(
        expect.stringMatching(/^S\d received S\d's vote of term \d+$/),
      );
      return;
    }
    throw new Error("no run has a violation");
  });

  it("has no contradictions without a mistake, although goroutines are late", async () => {
    const runner = runners.with("none");
    const outputFile = join(scratch, "output");
    for (const test of ["TestPersist12C", "TestSnapshotBasic2D"])
      for (const seed of ["5eed000000000001", "5eed000000000002"]) {
        const run = await runner.run({ test, seed, isHarsh: false, outputFile, isRecorded: true });
        expect(impliedLogs(new TraceHistory(run.entries!))?.anomalies).toEqual([]);
      }
  });

  it("is not blamed for what the tester saves", async () => {
    expect(await failureOf("TestInitialElection2A", "no-saves", 1)).toBeUndefined();
  });
});

it.runIf(has("go"))("checks a lab without go.mod, with other names than the paper's", async () => {
  const scratch = mkdtempSync(join(tmpdir(), "go-old-"));
  const runners = await runnersOf(writeOldLab(scratch));
  try {
    let runner = runners.with("two-votes");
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
    expect(found).toHaveProperty("unreadable", []);
    runner = runners.with("invalid-votes");
    const invalid = await runner.run({ ...job, outputFile: join(scratch, "output") });
    expect(invalid.violation?.property).toBe("Election Quorum");
    runner = runners.with("none");
    const passed = await runner.run({
      ...job,
      test: "TestBackup2B",
      outputFile: join(scratch, "output"),
    });
    expect(passed.exitCode).toBe(0);
  } finally {
    await runners.close();
    rmSync(scratch, { recursive: true, force: true });
  }
});

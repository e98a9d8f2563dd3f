// Remarks that help to read the failures and the slow runs of a lab.

import type { Proof } from "@raft-stress/results";
import { Facts } from "@raft-stress/results/facts";
import { describe, expect, it } from "vitest";
import { type GoRun, plainKind } from "../../../go/src/index.ts";
import { busyLoopFacts } from "../../../go/src/subject/run-facts.ts";
import { labKind } from "../../../go-labs/src/kind.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { longRunLimit, longRunLines } from "../../../runner/src/results/long-runs.ts";
import { count, emptyTally, type Tally } from "../../../runner/src/results/tally.ts";
import { reportSlowRuns } from "../../../runner/src/running/slow-runs.ts";
import { warningLines } from "../../../runner/src/running/warnings.ts";
import { finished, someTests } from "../../../runner/test/support/tests.ts";
import type { ClosingOptions } from "../../src/outputs/closing-options.ts";
import { remarks } from "../../src/outputs/remarks.ts";
import { firstBlock } from "../support/outputs.ts";

/** Each list has the lines that the explanation of one failed run names. The first is shortest. */
function tallyOf(runs: readonly (readonly string[])[], passes = 0, proof?: Proof): Tally {
  const tally = emptyTally(someTests.slice(0, 1));
  const run = finished({ test: 0 });
  for (const [i, places] of runs.entries()) {
    const steps = places.map((place, event) => ({ event, atMs: 0, text: `at ${place}`, place }));
    const explanation = { sentence: "no leader", facts: [], steps };
    const failure = failureWith({ cause: "no leader", explanation, proof });
    const result = { ...run.result, outcome: "fail", events: 100 + i } as const;
    count(tally, { ...run, result: { ...result, failure }, log: `out/${i}.log` });
  }
  for (let i = 0; i < passes; i++) count(tally, run);
  return tally;
}

const options = {
  width: 100,
  goal: {},
  wallSeconds: 1,
  replayCommand: () => "again",
} as unknown as ClosingOptions;
const blockOf = (tally: Tally) => firstBlock(tally, options).join("\n");

describe("an unfinished search for slow lines", () => {
  const proof = {
    type: "unproven",
    sentence: "no slow line has been found yet",
    command: "again",
    isUnfinished: true,
    goOn: "longer",
  } as const;
  const needed = { ...proof, needsPreemption: true };
  const line = ["raft.go:10"];

  it.each([
    ["a rare failure that needs a preemption", tallyOf([line], 9, needed), true],
    ["a rare failure without an explanation", tallyOf([[]], 9, proof), true],
    ["a failure of most runs", tallyOf([line, line, line], 1, needed), false],
    ["an explained failure that may need no preemption", tallyOf([line], 9, proof), false],
  ])("is offered or not for %s", (_, tally, isOffered) => {
    expect(blockOf(tally).includes("resume: longer")).toBe(isOffered);
    expect(blockOf(tally).includes("no slow line")).toBe(isOffered);
  });
});

describe("slow runs", () => {
  const hottestLoop = { line: "raft.go:197", rounds: 90e6 };
  const busy = { hottestLoop, cpuMs: 6800, virtualMs: 300 } as unknown as GoRun;

  it("are blamed on a busy loop", () => {
    const tally = emptyTally(someTests.slice(0, 1));
    for (const fact of busyLoopFacts("TestX", labKind, busy)) tally.facts.add(fact);
    expect(remarks(tally)[0]).toBe(
      "A busy loop at raft.go:197 makes runs slow: 6.8 s of CPU time for 0.3 s of virtual time",
    );
  });

  it.each([
    ["is faster than real time", { virtualMs: 60_000 }],
    ["spends its time elsewhere", { hottestLoop: { ...hottestLoop, rounds: 320_000 } }],
  ])("are not blamed on a loop if the run %s", (_, change) => {
    expect(busyLoopFacts("TestX", labKind, { ...busy, ...change } as GoRun)).toEqual([]);
  });

  it("are not blamed on a loop in a plain test", () => {
    expect(busyLoopFacts("TestX", plainKind, busy)).toEqual([]);
  });

  it("that --for has stopped are described in lines of normal width", () => {
    const text = "after 3.0 s, the test waits in raft.(*cluster).one (cluster_test.go:169) ";
    const [warning] = warningLines(
      { ...emptyTally([]), facts: new Facts([{ kind: "stopped", progress: text.repeat(3) }]) },
      "afterRuns",
    );
    const widths = `raft-stress: ${warning}`.split("\n").map(({ length }) => length);
    expect(Math.max(...widths)).toBeLessThanOrEqual(100);
  });

  it("are not still running while their failure is explained", () => {
    const lines: string[] = [];
    const run = { job: { test: "TestX", iteration: 3, seed: "0f" }, runMs: 1100, hasFailed: true };
    reportSlowRuns([run], 1000, new Map(), (line) => lines.push(line));
    expect(lines).toEqual(["explaining a failure after 1.1 s: TestX, iteration 3, seed 0f"]);
  });

  it("are not compared with most tests if there are only two", () => {
    const tally = emptyTally(someTests.slice(0, 3));
    for (const [test, realMs] of [50, 2750].entries()) {
      const run = finished({ test });
      count(tally, { ...run, result: { ...run.result, realMs } });
    }
    expect(longRunLines(tally)).toEqual([]);
    expect(longRunLimit(tally, someTests[2]!.name)?.why).toMatch(/^while finished tests take /);
  });
});

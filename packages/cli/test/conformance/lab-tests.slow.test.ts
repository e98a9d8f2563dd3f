import { labTests } from "@raft-stress/harness";
import { beforeAll, describe, expect, it } from "vitest";
import { sample } from "../../../../scripts/test-parameters.mjs";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import { flat } from "../../../results/test/flat-failure.ts";
import type { BundledRaft } from "../../../typescript/src/loading/load.ts";
import { bundle } from "../../testing/raft-thread.mjs";
import { failures, fileOf, identity, jobsOf, jobsOfAllTests, runAll } from "../support/rafts.ts";

/** Rafts in different styles. */
const rafts = [
  "examples/lab-style/raft.ts",
  "examples/callbacks/raft.cjs",
  "examples/event-loop/raft.ts",
  "examples/reducer/raft.ts",
];

/** Returns the same Raft with a separate module for each server. */
function isolated(raft: BundledRaft): BundledRaft {
  return { ...raft, isStateless: false };
}

it("the built-in Raft makes the same runs when it is loaded from a file", async () => {
  const jobs = sample(jobsOfAllTests([1]), 7);
  const ofUser = await bundle(fileOf("packages/raft/dist/index.js"));
  const [own, given] = await Promise.all([runAll(undefined, jobs), runAll(ofUser, jobs)]);
  expect(failures(own)).toEqual([]);
  expect(given.map(identity)).toEqual(own.map(identity));
});

describe.each(rafts)("%s", (path) => {
  let raft: BundledRaft;
  let results: readonly IterationResult[];

  beforeAll(async () => {
    raft = await bundle(fileOf(path));
    results = await runAll(raft, jobsOfAllTests([1]));
  });

  it("passes all lab tests", () => {
    expect(failures(results)).toEqual([]);
    expect(new Set(results.map(({ traceHash }) => traceHash)).size).toBe(labTests.length);
  });

  it("makes the same runs in the opposite order, with a new module for each server", async () => {
    const tests = [
      "TestSnapshotInstallUnCrash2D",
      "TestPersist22C",
      "TestCount2B",
      "TestManyElections2A",
    ];
    // A CommonJS module is always evaluated separately for each server.
    expect(raft.isStateless).toBe(!path.endsWith(".cjs"));
    const again = await runAll(
      isolated(raft),
      tests.flatMap((test) => jobsOf(test, [1])),
    );
    for (const run of again.map(identity)) expect(results.map(identity)).toContainEqual(run);
  });

  it("passes lab tests with adversarial scheduling, in repeatable runs", async () => {
    const short = ["TestManyElections2A", "TestPersist32C", "TestSnapshotInit2D"];
    // Each test runs with at least one of the Rafts.
    const others = jobsOfAllTests([1]).filter(({ test }) => !short.includes(test));
    const first = rafts.indexOf(path) % 3;
    const rotated = [...others.slice(first), ...others.slice(0, first)];
    const jobs = short.flatMap((test) => jobsOf(test, [1]));
    const sampled = sample(rotated, Math.ceil(others.length / 3));
    const checked = await runAll(raft, [...sampled, ...jobs], { checks: "race" });
    const repeated = await runAll(raft, jobs, { checks: "race", checkDeterminism: true });
    expect(failures(checked)).toEqual([]);
    expect(new Set(checked.map(({ schedule }) => schedule)).size).toBeGreaterThan(
      checked.length / 2,
    );
    for (const run of repeated.map(identity)) expect(checked.map(identity)).toContainEqual(run);
  });
});

// If runs change intentionally, find a new seed with `raft-stress --raft
// examples/lab-style-buggy/raft.ts TestFigure8Unreliable2C --seed 1 -n 20`.
it("the fault of lab-style-buggy is found in the run that the docs describe", async () => {
  const raft = await bundle(fileOf("examples/lab-style-buggy/raft.ts"));
  const found = { test: "TestFigure8Unreliable2C", iteration: 0, seed: "f1de82285ab611df" };
  const [figure8, ...others] = await runAll(raft, [found, ...jobsOfAllTests([1])]);
  expect(figure8).toMatchObject({ outcome: "fail", failure: { property: "Election Quorum" } });
  const { reason, evidence } = flat(figure8!.failure!);
  expect(reason).toBe(
    "Election Quorum: S4 leads term 40 with the votes of 2 of 5 servers (S1, S4)",
  );
  expect(evidence!.map(({ text }) => text)).toEqual([
    "S4 requested votes in term 40",
    "S1 granted its vote to S4 in term 40",
    "S4 leads term 40",
  ]);
  expect(evidence![0]!.disk).toBe("term 40, votedFor S4, log 1..110 (last term 6)");
  expect(failures(others)).toEqual([]);
});

it("without invariants, only the effects of the fault of lab-style-buggy are found", async () => {
  const raft = await bundle(fileOf("examples/lab-style-buggy/raft.ts"));
  const found = { test: "TestFigure8Unreliable2C", iteration: 0, seed: "2cb3b7f9d2adea7c" };
  const [figure8] = await runAll(raft, [found], { checks: "off" });
  expect(figure8).toMatchObject({
    outcome: "fail",
    failure: { cause: "servers applied different commands at one index" },
  });
});

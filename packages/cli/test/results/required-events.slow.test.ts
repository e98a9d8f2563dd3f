import { beyondTests, kvTests, paperTests } from "@raft-stress/harness";
import { scenarios } from "@raft-stress/plans";
import type { RequiredCount } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import type { EventCoverage } from "../../../go-servers/src/coverage.ts";
import {
  eventsOfClusterTests,
  requiredOfClusterRun,
  requiredVerbsOf,
} from "../../../go-servers/src/requirements.ts";
import { clusterScenarios } from "../../../go-servers/src/scenarios.ts";
import { withSkippedFaultTests } from "../../../runner/src/results/fault-tests.ts";
import { qualificationsOf } from "../../../runner/src/results/qualifications/list.ts";
import { count, emptyTally, mergeTallies } from "../../../runner/src/results/tally.ts";
import { finished, someTests } from "../../../runner/test/support/tests.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { execute } from "../support/in-process.ts";
import { fileOf } from "../support/rafts.ts";

describe("the tests of faults", () => {
  const typescript = [
    ...beyondTests,
    ...paperTests,
    ...kvTests.filter(({ part }) => part === "3X"),
  ];
  const clusterTests = Object.keys(clusterScenarios);

  it("each require something", () => {
    const without = [
      ...typescript.filter(({ requires }) => !requires?.length).map(({ name }) => name),
      ...Object.keys(scenarios).filter((name) => scenarios[name]!.requires.length === 0),
      ...clusterTests.filter((name) => requiredVerbsOf(name).length === 0),
    ];
    expect(without).toEqual([]);
    expect(clusterTests).toEqual(expect.arrayContaining(Object.keys(eventsOfClusterTests)));
  });
});

describe("the summary", () => {
  const saved = (count: number): RequiredCount => ({ event: "snapshotsSaved", count });
  function tallyOf(...runs: readonly (RequiredCount & { readonly fails?: true })[]) {
    const tally = emptyTally(someTests.slice(0, 1));
    for (const { fails, ...required } of runs) {
      const run = finished({ outcome: fails ? "fail" : "pass" });
      count(tally, { ...run, result: { ...run.result, required: [required] } });
    }
    return tally;
  }
  const linesOf = (tally: ReturnType<typeof tallyOf>) =>
    qualificationsOf(withSkippedFaultTests(tally, false)).map(
      ({ kind, text }) => `${kind}: ${text}`,
    );
  const missed =
    "noEffect: TestInitialElection2A passed without testing its fault: no snapshot was saved";

  it("names an event that no passing run had, and after few runs suggests more", () => {
    expect(linesOf(tallyOf(saved(0), saved(0), saved(0)))).toEqual([
      "noEffect: Skipped, because its fault never happened: TestInitialElection2A (no snapshot " +
        "was saved)",
    ]);
    expect(linesOf(tallyOf(saved(0), { ...saved(1), fails: true }))).toEqual([
      `${missed}; try more runs`,
    ]);
    expect(linesOf(tallyOf({ ...saved(0), fails: true }))).toEqual([]);
  });

  it("is content with one run of any shard", () => {
    expect(linesOf(mergeTallies([tallyOf(saved(0)), tallyOf(saved(2))]))).toEqual([]);
  });

  it("says what no run could observe", () => {
    const blind = { ...saved(0), whyUnobserved: "it is dark" };
    expect(linesOf(tallyOf(blind))).toEqual([
      "limits: For TestInitialElection2A, it is unknown whether a snapshot was saved, because it " +
        "is dark",
    ]);
    expect(linesOf(tallyOf(blind, saved(1)))).toEqual([]);
  });
});

it("tells real servers without snapshots from those whose snapshots cannot be seen", () => {
  const required = (covered: readonly EventCoverage[]) =>
    requiredOfClusterRun("TestClusterSnapshotCrashes", "cluster:3", { covered });
  const none = { event: "snapshotsReceived", count: 0 };
  const advice = "lower the threshold";
  expect(required([{ event: "snapshotsInstalled", count: 0, advice }])).toEqual([
    { ...none, advice },
  ]);
  expect(required([])).toEqual([{ ...none, whyUnobserved: expect.any(String) }]);
});

describe("a Raft that takes no snapshots", () => {
  const raft = `import { makeRaft } from ${JSON.stringify(fileOf("examples/lab-style/raft.ts"))};
    export default (env) => Object.assign(makeRaft(env), { snapshot() {} });`;

  it("fails --strict in the tests of snapshots, also when shards are merged", async () => {
    const cwd = project({ "raft.mjs": raft });
    const tests = ["TestSnapshotCrashes2X", "TestSnapshotTransfers2X", "TestPartitions2X"];
    const args = ["--raft", "raft.mjs", ...tests, "-n", "2", "--seed", "1", "-p", "1", "--strict"];
    const directories = [newDirectory(), newDirectory()];
    for (const [i, directory] of directories.entries()) {
      const shard = await execute([...args, "--shard", `${i + 1}/2`, "-o", directory], { cwd });
      expect(shard.exitCode, shard.stderr).toBe(0);
    }
    const { exitCode, stdout } = await execute(["merge", ...directories], { cwd });
    expect(stdout.match(/^.* passed without testing .*$/gm)).toEqual([
      "TestSnapshotCrashes2X passed without testing its fault: no server restarted from a " +
        "snapshot; try more runs",
      "TestSnapshotTransfers2X passed without testing its fault: no follower installed a " +
        "snapshot; try more runs",
    ]);
    expect(exitCode).toBe(5);
  });
});

it.each([[[]], [["--plan", "servers:3 elect:0 restart:L"]]])(
  "does not pass one run that needs restarts, if the Raft persists nothing: %j",
  async (plan) => {
    const builtIn = JSON.stringify(fileOf("packages/raft/src/index.ts"));
    const cwd = project({
      "raft.ts": `import { makeRaft as builtIn } from ${builtIn};
        const methods = { save: { value() {} }, saveValue: { value() {} } };
        export const makeRaft = (env) =>
          builtIn({ ...env, persister: Object.create(env.persister, methods) });`,
    });
    const args = ["--raft", "raft.ts", "TestClusterCrashes2X", "-n", "1", "--seed", "1", ...plan];
    const { stdout, exitCode } = await execute(args, { cwd });
    expect(stdout).toContain("Skipped, because its fault never happened");
    expect(exitCode).not.toBe(0);
  },
);

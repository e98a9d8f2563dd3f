import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as harness from "@raft-stress/harness";
import { afterAll, describe, expect, it } from "vitest";
import {
  type Fault,
  type Finding,
  hunt,
  jobOf,
  labStyle,
  writeRaft,
} from "../../../../mutants/index.mjs";
import { sample } from "../../../../scripts/test-parameters.mjs";
import { bundle } from "../../testing/raft-thread.mjs";
import { failures, runAll } from "../support/rafts.ts";

// Like packages/harness/test/mutants, but for the lab-style Raft, loaded as the command does.

/** Number of runs in which each of these tests must fail at least once. The seeds are fixed. */
const runs = 100;

/** Without invariants: the tests themselves must find the faults. */
const testsAlone = { checks: "off" } as const;

const { mutants } = labStyle;
const directory = mkdtempSync(join(tmpdir(), "raft-mutants-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function load(name: string, fault?: Fault) {
  return bundle(writeRaft(labStyle, join(directory, name), fault));
}

const caught: Finding[] = [];

const titled = mutants
  .filter(({ caughtBy }) => caughtBy.length > 0)
  .map((mutant) => ({
    ...mutant,
    caughtBy: sample(mutant.caughtBy, 1),
  }))
  .map((mutant) => [mutant.name, mutant.caughtBy.join(", "), mutant] as const);

describe("the mutant of the lab-style Raft", () => {
  it.each(titled)("%s is caught by %s", async (name, _tests, mutant) => {
    const raft = await load(name, mutant);
    const settings = { traceLevel: "none", confirmFailures: false, ...testsAlone } as const;
    const runJob = async (job: harness.Job) => (await runAll(raft, [job], settings))[0]!;
    const { findings } = await hunt({ harness, runJob, tests: mutant.caughtBy, runs });
    expect(findings.map(({ test }) => test).toSorted()).toEqual(mutant.caughtBy.toSorted());
    caught.push(...findings);
  });
});

it("the lab-style Raft without a fault passes every run in which a mutant failed", async () => {
  expect(caught.length).toBeGreaterThan(mutants.length / 2);
  const jobs = caught.map(({ test, run }) => jobOf(harness, test, run));
  const unequal = [...new Map(jobs.map((job) => [`${job.test} ${job.seed}`, job])).values()];
  expect(failures(await runAll(await load("unmutated"), unequal))).toEqual([]);
});

it("the mutants that no test catches can also be loaded", async () => {
  const jobs = [jobOf(harness, "TestInitialElection2A", 1)];
  for (const mutant of mutants.filter(({ caughtBy }) => caughtBy.length === 0)) {
    expect(
      failures(await runAll(await load(mutant.name, mutant), jobs, testsAlone)),
      mutant.name,
    ).toEqual([]);
  }
});

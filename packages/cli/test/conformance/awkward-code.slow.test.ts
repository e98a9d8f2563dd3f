import { readdirSync } from "node:fs";
import { beforeAll, describe, expect, it } from "vitest";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import type { BundledRaft } from "../../../typescript/src/loading/load.ts";
import { bundle } from "../../testing/raft-thread.mjs";
import { runLines, start } from "../support/command.ts";
import { failures, fileOf, identity, jobsOf, runAll } from "../support/rafts.ts";

/**
 * Each file runs a program on the servers of the lab-style Raft. It repeats exactly only if the
 * simulation controls everything that the program uses. The program sends what it observes, so that
 * the trace hash covers it.
 */
const directory = "packages/cli/test/fixtures/awkward";

const names = readdirSync(fileOf(directory))
  .filter((name) => name !== "with-program.ts")
  .map((name) => name.replace(/\.ts$/, ""));

const jobs = ["TestReElection2A", "TestPersist32C"].flatMap((test) => jobsOf(test, [1]));

const facts = (result: IterationResult) => ({ ...identity(result), log: result.log });

describe("runs are the same on two threads that run files and tests in opposite orders", () => {
  const forwards = new Map<string, readonly IterationResult[]>();
  const backwards = new Map<string, readonly IterationResult[]>();
  const settings = { archive: true };
  beforeAll(async () => {
    const rafts = new Map<string, BundledRaft>();
    for (const name of names) rafts.set(name, await bundle(fileOf(`${directory}/${name}.ts`)));
    await Promise.all([
      (async () => {
        for (const [name, raft] of rafts) forwards.set(name, await runAll(raft, jobs, settings));
      })(),
      (async () => {
        for (const [name, raft] of [...rafts].toReversed())
          backwards.set(name, await runAll(raft, jobs.toReversed(), settings, "backwards"));
      })(),
    ]);
  });

  it.each(names)("%s", (name) => {
    expect(failures(forwards.get(name)!)).toEqual([]);
    const expected = forwards.get(name)!.map(facts);
    expect(backwards.get(name)!.toReversed().map(facts)).toEqual(expected);
    expect(new Set(expected.map(({ traceHash }) => traceHash)).size).toBe(jobs.length);
    for (const { log } of expected) expect(log).toContain(" reported ");
  });

  it("differ from file to file, so that the trace hash covers the program", () => {
    const hashes = names.map((name) => forwards.get(name)![0]!.traceHash);
    expect(new Set(hashes).size).toBe(names.length);
  });
});

it("runs are the same on machines with other languages and time zones", async () => {
  const dates = fileOf(`${directory}/dates.ts`);
  const args = ["TestReElection2A", "-n", "1", "--seed", "1", "--raft", dates, "--json", "-"];
  const machines = [
    { TZ: "Asia/Tokyo", LC_ALL: "de_DE.UTF-8" },
    { TZ: "America/New_York", LC_ALL: "C" },
  ];
  const [one, other] = await Promise.all(
    machines.map(async (env) => runLines((await start(args, { env })).stdout)),
  );
  expect(one).toMatchObject([{ outcome: "pass", traceHash: other![0]!.traceHash }]);
});

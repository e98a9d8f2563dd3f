import { beforeAll, describe, expect, it } from "vitest";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { makeRaft } from "../../../../raft/src/index.ts";
import {
  type CoverageCounter,
  coverageKeys,
} from "../../../../results/src/failure/coverage-counters.ts";
import type { IterationResult } from "../../../../results/src/run/simulated-run.ts";
import { beyondTests } from "../../../src/scenarios/beyond/index.ts";
import { identity, run } from "../../support/runs.ts";

const mostSeeds = 20;
const seeds = Array.from({ length: scaled(5) }, (_, i) => i + 1);
const names = beyondTests.map(({ name }) => name);
const results = new Map<string, IterationResult[]>();

beforeAll(async () => {
  for (const name of names) {
    const runs: IterationResult[] = [];
    for (const seed of seeds) runs.push(await run(name, makeRaft, { seed }));
    results.set(name, runs);
  }
});

describe("the built-in Raft", () => {
  it.each(names)("passes %s with several seeds, whose runs all differ", (name) => {
    const runs = results.get(name)!;
    const outcomes = runs.map(({ outcome, failure, job }) =>
      outcome === "pass" ? "pass" : `seed ${job.seed}: ${failure?.reason}`,
    );
    expect(outcomes).toEqual(seeds.map(() => "pass"));
    expect(new Set(runs.map(({ traceHash }) => traceHash)).size).toBe(seeds.length);
  });

  it.each(names)("repeats a run of %s event by event", async (name) => {
    const again = await run(name, makeRaft, {
      seed: seeds[2]!,
      checkDeterminism: true,
      traceLevel: "trace",
    });
    expect(identity(again)).toEqual(identity(results.get(name)![2]!));
  });
});

describe("a scenario", () => {
  it.each(beyondTests.map(({ name, reaches }) => [name, reaches!] as const))(
    "%s provokes its events: %j",
    async (name, reaches) => {
      const runs = [...results.get(name)!];
      const runsWith = (counter: CoverageCounter) =>
        runs.filter(({ coverage }) => coverage![coverageKeys.indexOf(counter)]! > 0).length;
      const rare = () => reaches.filter((counter) => runsWith(counter) < 2);
      while (rare().length > 0 && runs.length < mostSeeds)
        runs.push(await run(name, makeRaft, { seed: runs.length + 1 }));
      expect(rare()).toEqual([]);
    },
  );

  it.each(names)("%s lets the cluster commit commands while there are faults", (name) => {
    const commands = results.get(name)!.map((result) => result.commands);
    // The check at the end of each plan commits one.
    expect(commands.filter((count) => count > 1).length).toBeGreaterThan(seeds.length / 2);
  });
});

describe("a run", () => {
  it("reports its number of servers", async () => {
    for (const { name, servers } of beyondTests) {
      const possible = typeof servers === "number" ? [servers] : servers;
      for (const result of results.get(name)!) expect(possible).toContain(result.servers);
      const { servers: drawn, log } = await run(name, makeRaft, { seed: seeds[0]!, archive: true });
      expect(log).toMatch(new RegExp(`Passed -- +[\\d.]+ +${drawn} `));
    }
  });

  it("has a log with the lab's first and last line, the faults and the final checks", async () => {
    const { log } = await run("TestRandomWeather2X", makeRaft, { seed: seeds[0]!, archive: true });
    expect(log).toMatch(/^Test \(2X\): a random mix of faults \.\.\.\n/);
    expect(log).toMatch(/^.*\n {2}\.\.\. Passed -- +[\d.]+ +\d +\d+ +\d+ +\d+\n/);
    expect(log).toMatch(/ TEST #\d+ wait for a leader\n/);
    expect(log).toMatch(/ TEST #\d+ heal all faults: all servers must agree\n/);
  });
});

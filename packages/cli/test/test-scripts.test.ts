// Tests the scripts that divide the tests among jobs and tiers.
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import { describe, expect, it } from "vitest";
import { areas, filesForChange, nightlyFiles } from "../../../scripts/test-areas.mjs";
import { budgetLines, measureUnitMs } from "../../../scripts/test-budget.mjs";
import { splitFiles } from "../../../scripts/test-shards.mjs";
import { fileOf } from "./support/rafts.ts";

it.each(["abcde", "edcba"])("gives each of the test files %s to one balanced shard", (names) => {
  expect(splitFiles([...names], 2, { a: 10, b: 30, c: 20, deleted: 99 })).toEqual([
    { names: ["b", "d"], seconds: 32 },
    { names: ["c", "a", "e"], seconds: 32 },
  ]);
});

describe("the budget", () => {
  const linesFor = (tier: string, slowdown: number, shards = 1) =>
    budgetLines({
      tier,
      shards,
      files: Array.from({ length: 10 }, (_, i) => ({ name: `f${i}`, cpuMs: 20_000 * slowdown })),
      unitSamplesMs: [900, 50 * slowdown, 1],
    });

  it("counts the same units on a machine that is twice as slow", () => {
    expect(linesFor("ci", 1)).toEqual([expect.stringMatching(/^budget: 4000 of .* 50\.0 ms/)]);
    expect(linesFor("ci", 2)).toEqual([expect.stringMatching(/^budget: 4000 of .* 100\.0 ms/)]);
  });

  it("warns about a shard above its share, and about each file above a minute", () => {
    expect(linesFor("ci", 1, 100)[1]).toContain("the ci tier is above its budget");
    expect(linesFor("ci", 4).slice(1)).toHaveLength(10);
    expect(linesFor("ci", 4)[1]).toBe("warning: above a minute of CPU time: f0 (80 s)");
  });

  it("does not apply at night, or without CPU times", () => {
    expect([...linesFor("nightly", 4), ...linesFor("ci", 0)]).toEqual([]);
  });

  it("has a unit that can be measured", () => {
    expect(measureUnitMs()).toBeGreaterThan(0);
  });
});

describe("the nightly files of a change", () => {
  const files = nightlyFiles();
  const namesFor = (...changed: string[]) =>
    filesForChange(changed, files).map((file) => basename(file, ".test.ts"));

  it("are those of its directories, and the changed ones", () => {
    expect(namesFor("packages/go/runtime/cluster/faults.go")).toContain("go-server-faults");
    expect(namesFor("packages/go/runtime/cluster/faults.go")).not.toContain("go-plans");
    expect(namesFor("packages/cli/test/released.test.ts")).toEqual(["released"]);
    expect(namesFor("CHANGELOG.md")).toEqual([]);
  });

  it("include each nightly file for some directory", () => {
    const everything = areas.flatMap(({ code }) => code);
    expect(filesForChange(everything, files)).toEqual(files);
  });

  it("come from a table whose paths exist", () => {
    const exists = (beginning: string) =>
      existsSync(fileOf(beginning)) ||
      readdirSync(fileOf(dirname(beginning))).some((name) => name.startsWith(basename(beginning)));
    const paths = areas.flatMap(({ code, tests }) => [...code, ...tests]);
    expect(paths.filter((path) => !exists(path))).toEqual([]);
  });
});

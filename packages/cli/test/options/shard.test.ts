import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseShard, rangesOf } from "../../src/options/shard.ts";
import { Plan } from "../../src/plan/plan.ts";

describe("shards", () => {
  it("are parsed from M/N", () => {
    expect(parseShard("2/8")).toEqual({ index: 2, count: 8 });
    for (const text of ["0/8", "9/8", "2", "2/", "-1/2"]) expect(parseShard(text)).toBeUndefined();
  });

  it("make every run once, and differ by at most one run", () => {
    const shapes = fc.record({
      count: fc.integer({ min: 1, max: 9 }),
      tests: fc.integer({ min: 1, max: 7 }),
      iterations: fc.integer({ min: 1, max: 15 }),
      sequential: fc.boolean(),
    });
    fc.assert(
      fc.property(shapes, ({ count, tests, iterations, sequential }) => {
        const shards = Array.from({ length: count }, (_, i) => {
          const ranges = rangesOf({ index: i + 1, count }, tests, iterations);
          const before = ranges.map(({ start }) => ({ next: start, missing: [] }));
          const plan = new Plan({ tests, iterations, sequential, growth: 1, before, ranges });
          const runs: string[] = [];
          const expected = plan.remaining;
          for (let run = plan.next(); run; run = plan.next())
            runs.push(`${run.test}.${run.iteration}`);
          expect(runs).toHaveLength(expected);
          return runs;
        });
        const sizes = shards.map(({ length }) => length);
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
        const all = Array.from({ length: tests }, (_, test) =>
          Array.from({ length: iterations }, (_, iteration) => `${test}.${iteration}`),
        );
        expect(shards.flat().toSorted()).toEqual(all.flat().toSorted());
      }),
    );
  });
});

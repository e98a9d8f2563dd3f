import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RunOrder } from "../../src/jobs/order.ts";
import { parseShard, rangesOf } from "../../src/settings/shard.ts";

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
          const order = new RunOrder({ tests, iterations, sequential, growth: 1, before, ranges });
          const runs: string[] = [];
          const expected = order.remaining;
          for (let run = order.next(); run; run = order.next())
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

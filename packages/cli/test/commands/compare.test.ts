import { expect, it } from "vitest";
import type { TestRuns } from "../../src/bisect/measure.ts";
import { pValueOf } from "../../src/commands/compare.ts";

const paired = (total: number, failed: readonly number[]): TestRuns => ({
  total,
  failed: failed.length,
  failures: new Map(failed.map((run) => [run, []])),
});

it("ignores pairs of runs that both failed", () => {
  const always = Array.from({ length: 20 }, (_, i) => i);
  expect(pValueOf(paired(20, always), paired(20, always))).toBe(1);
  expect(pValueOf(paired(20, []), paired(20, always))).toBeCloseTo(2 ** -19);
  expect(pValueOf(paired(20, always.slice(1)), paired(20, always))).toBe(1);
});

import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { binomialTail, pValueOfDifference, pValueOfRise } from "../../src/results/significance.ts";

function choose(n: number, k: number): bigint {
  let result = 1n;
  for (let i = 0; i < k; i++) result = (result * BigInt(n - i)) / BigInt(i + 1);
  return result;
}

const precision = 10n ** 15n;
const ratio = (part: bigint, whole: bigint) => Number((part * precision) / whole) / 1e15;
const sumFrom = (from: number, to: number, term: (k: number) => bigint) =>
  Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => term(from + i)).reduce(
    (sum, next) => sum + next,
    0n,
  );
const counts = fc
  .integer({ min: 1, max: 60 })
  .chain((total) => fc.record({ total: fc.constant(total), failed: fc.nat(total) }));

describe("exact tests", () => {
  it("agree with a calculation in whole numbers", () => {
    fc.assert(
      fc.property(counts, counts, (before, now) => {
        const failures = before.failed + now.failed;
        const passes = before.total + now.total - failures;
        const ways = (k: number) => choose(failures, k) * choose(passes, now.total - k);
        const rise = ratio(
          sumFrom(now.failed, Math.min(failures, now.total), ways),
          choose(failures + passes, now.total),
        );
        expect(pValueOfRise(before, now)).toBeCloseTo(rise, 10);
        const heads = sumFrom(now.failed, now.total, (k) => choose(now.total, k));
        expect(binomialTail(now, 0.5)).toBeCloseTo(ratio(heads, 2n ** BigInt(now.total)), 10);
      }),
    );
  });

  it("ignore pairs with equal results", () => {
    expect(pValueOfDifference(0, 0)).toBe(1);
    expect(pValueOfDifference(5, 5)).toBe(1);
    expect(pValueOfDifference(0, 10)).toBeCloseTo(2 / 1024, 12);
  });

  it("accept billions of runs", () => {
    const before = { failed: 14_000, total: 14e9 };
    expect(pValueOfRise(before, { failed: 1000, total: 1e9 })).toBeCloseTo(0.5, 1);
    expect(pValueOfRise(before, { failed: 1200, total: 1e9 })).toBeLessThan(1e-8);
  });
});

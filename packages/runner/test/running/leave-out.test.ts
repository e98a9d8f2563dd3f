import fc from "fast-check";
import { expect, it } from "vitest";
import { leaveOut } from "../../src/running/leave-out.ts";

function reduce(
  items: readonly number[],
  isEnough: (kept: readonly number[]) => boolean,
  width: number,
  maxTried = Number.POSITIVE_INFINITY,
) {
  let tried = 0;
  return leaveOut(items, {
    width,
    isOver: () => tried >= maxTried,
    isEnough: async (candidates) => {
      tried += candidates.length;
      return candidates.map(isEnough);
    },
  });
}

const items = fc.uniqueArray(fc.integer(), { maxLength: 60 });
const width = fc.integer({ min: 1, max: 6 });

it("keeps just the items that are needed, in their order", async () => {
  await fc.assert(
    fc.asyncProperty(items, fc.func(fc.boolean()), width, async (all, isNeeded, wide) => {
      const needed = all.filter((item) => isNeeded(item));
      const isEnough = (kept: readonly number[]) => needed.every((item) => kept.includes(item));
      expect(await reduce(all, isEnough, wide)).toEqual({ kept: needed, isMinimal: true });
    }),
  );
});

it("keeps no item that can be left out, for any condition", async () => {
  const isOddSum = (kept: readonly number[]) =>
    kept.length > 2 && Math.abs(kept.reduce((sum, item) => sum + item, 0)) % 3 !== 0;
  await fc.assert(
    fc.asyncProperty(items, width, async (all, wide) => {
      fc.pre(isOddSum(all));
      const { kept, isMinimal } = await reduce(all, isOddSum, wide);
      expect(isMinimal && isOddSum(kept)).toBe(true);
      for (const item of kept) expect(isOddSum(kept.filter((other) => other !== item))).toBe(false);
    }),
  );
});

it("returns a result that is not minimal when time runs out", async () => {
  const all = Array.from({ length: 100 }, (_, i) => i);
  const isEnough = (kept: readonly number[]) => kept.includes(17) && kept.includes(71);
  const { kept, isMinimal } = await reduce(all, isEnough, 2, 6);
  expect(isEnough(kept) && kept.length < 100 && !isMinimal).toBe(true);
});

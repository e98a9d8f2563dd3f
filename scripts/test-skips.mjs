// @ts-check
// The lines at the end of `npm test` that say what was skipped, and why.
import { installAdvice, nameOf } from "./programs.mjs";

/** @typedef {import("./programs.mjs").Need} Need */

/**
 * @param {string} records The lines that `recordSkip` has written.
 * @param {number} skipped The number of tests that Vitest has skipped.
 */
export function skipLines(records, skipped) {
  const all = (records.match(/.+/g) ?? []).map((line) => {
    const [kind, need] = line.split(" ");
    return { kind, need: /** @type {Need} */ (need) };
  });
  /** @param {string} wanted */
  const needsOf = (wanted) => all.filter(({ kind }) => kind === wanted).map(({ need }) => need);
  const tests = needsOf("test");
  const reasons = [...new Set(tests)]
    .map((need) => ({
      count: tests.filter((each) => each === need).length,
      why: `need ${nameOf(need)}`,
    }))
    .sort((a, b) => b.count - a.count);
  if (skipped > tests.length)
    reasons.push({
      count: skipped - tests.length,
      why: "were not selected, or skipped themselves",
    });
  const checks = [...new Set(needsOf("check"))].map(nameOf);
  const advice = installAdvice([...new Set(all.map(({ need }) => need))]);
  return [
    ...(skipped > 0 ? [`left out ${skipped} tests:`] : []),
    ...reasons.map(({ count, why }) => `${String(count).padStart(6)} ${why}`),
    ...(checks.length > 0 ? [`left out the checks that need ${checks.join(" or ")}`] : []),
    ...(advice === undefined ? [] : [advice]),
  ];
}

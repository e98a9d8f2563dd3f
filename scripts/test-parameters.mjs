// @ts-check
// The two parameters of the test suite. They repeat its tests, and never add another one.

/** The Go engines for a test that does not depend on the engine: TEST_ENGINES=native,wasm. */
export const engines = (process.env.TEST_ENGINES || "native").split(",");
if (engines.some((name) => name !== "native" && name !== "wasm"))
  throw new Error(`TEST_ENGINES must list native or wasm, got '${process.env.TEST_ENGINES}'`);

const scale = Number(process.env.TEST_SCALE || 1);
if (!Number.isInteger(scale) || scale < 1)
  throw new Error(`TEST_SCALE must be a whole number from 1, got '${process.env.TEST_SCALE}'`);

/**
 * Multiplies a number of seeds or random cases by TEST_SCALE.
 * @param {number} count
 */
export function scaled(count) {
  return count * scale;
}

/**
 * Returns `scaled(count)` cases that are spread evenly over a sweep, or all if there are no more.
 * @template T
 * @param {readonly T[]} cases
 * @param {number} count
 */
export function sample(cases, count) {
  const step = Math.max(1, cases.length / scaled(count));
  return cases.filter((_, i) => Math.floor(i / step) !== Math.floor((i - 1) / step));
}

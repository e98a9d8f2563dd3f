/** Exact tests of the difference between two failure rates. */

/** A number of runs, and how many of them failed. */
export interface Counts {
  readonly failed: number;
  readonly total: number;
}

export function sumOf(first: Counts, second: Counts = { failed: 0, total: 0 }): Counts {
  return { failed: first.failed + second.failed, total: first.total + second.total };
}

/**
 * Returns the p-value of Fisher's exact test, one-sided: the probability of at least `now.failed`
 * failures in `now.total` runs if the failure rate has not changed.
 */
export function pValueOfRise(before: Counts, now: Counts): number {
  const failures = before.failed + now.failed;
  const passes = before.total + now.total - failures;
  const max = Math.min(failures, now.total);
  const min = Math.max(0, now.total - passes);
  const logProbability = (k: number) =>
    logChoose(failures, k) +
    logChoose(passes, now.total - k) -
    logChoose(failures + passes, now.total);
  return upperTail(now.failed, { min, max, logProbability });
}

/** Returns the probability of at least `failed` failures in `total` runs at a failure rate. */
export function binomialTail({ failed, total }: Counts, rate: number): number {
  if (rate === 0) return failed === 0 ? 1 : 0;
  const logProbability = (k: number) =>
    logChoose(total, k) + k * Math.log(rate) + (total - k) * Math.log1p(-rate);
  return upperTail(failed, { min: 0, max: total, logProbability });
}

/**
 * Returns the p-value of McNemar's exact test, two-sided. Each pair is a run of two implementations
 * with the same seed. `onlyFirst` and `onlySecond` are the numbers of pairs in which only the first
 * or only the second one failed.
 */
export function pValueOfDifference(onlyFirst: number, onlySecond: number): number {
  const total = onlyFirst + onlySecond;
  return Math.min(1, 2 * binomialTail({ failed: Math.max(onlyFirst, onlySecond), total }, 0.5));
}

/** A unimodal distribution over the integers from `min` to `max`. */
interface Distribution {
  readonly min: number;
  readonly max: number;
  logProbability(k: number): number;
}

/** Summation stops at a term smaller than this fraction of the sum. */
const negligible = 1e-17;

/** Returns the probability of `from` or more. Sums the side on which the terms decrease. */
function upperTail(from: number, distribution: Distribution): number {
  const { min, max, logProbability } = distribution;
  if (from <= min) return 1;
  if (from > max) return 0;
  const isDecreasing = from === max || logProbability(from + 1) < logProbability(from);
  const step = isDecreasing ? 1 : -1;
  let sum = 0;
  for (let k = isDecreasing ? from : from - 1; k >= min && k <= max; k += step) {
    const term = Math.exp(logProbability(k));
    sum += term;
    if (term <= sum * negligible) break;
  }
  return isDecreasing ? Math.min(1, sum) : Math.max(0, 1 - sum);
}

/** Returns the logarithm of the number of ways to choose k of n. */
function logChoose(n: number, k: number): number {
  return logFactorial(n) - logFactorial(k) - logFactorial(n - k);
}

/** Returns ln n! by Stirling's series. Its error is below 1e-12 for n >= 10. */
function logFactorial(n: number): number {
  if (n < 10) return Math.log(smallFactorials[n]!);
  const square = n * n;
  const series = (1 / 12 - (1 / 360 - (1 / 1260 - 1 / (1680 * square)) / square) / square) / n;
  return n * Math.log(n) - n + Math.log(2 * Math.PI * n) / 2 + series;
}

const smallFactorials = [1, 1, 2, 6, 24, 120, 720, 5040, 40_320, 362_880];

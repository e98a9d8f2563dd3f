/** The confidence of all printed intervals and bounds. */
export const confidence = 0.95;
/** The two-sided quantile of the standard normal distribution for `confidence`. */
const z95 = 1.959963984540054;

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** Returns the two-sided 95% Wilson score interval of the rate `failed / total`. */
export function wilsonInterval(failed: number, total: number): Interval {
  const rate = failed / total;
  const z2 = z95 * z95;
  const centre = (rate + z2 / (2 * total)) / (1 + z2 / total);
  const halfWidth =
    (z95 / (1 + z2 / total)) * Math.sqrt((rate * (1 - rate)) / total + z2 / (4 * total * total));
  return { low: Math.max(0, centre - halfWidth), high: Math.min(1, centre + halfWidth) };
}

/** Returns the exact one-sided upper bound of the failure rate after `total` clean runs. */
export function rateBoundAfterCleanRuns(total: number): number {
  return -Math.expm1(Math.log1p(-confidence) / total);
}

/** Returns the number of clean runs needed to show that the failure rate is below `rate`. */
export function runsNeeded(rate: number, atConfidence = confidence): number {
  const exact = Math.log1p(-atConfidence) / Math.log1p(-rate);
  // Without the margin, a rounding error could turn 59 into 60.
  return Math.ceil(exact - 1e-9);
}

/**
 * Returns the smallest n >= `min` for which `suffices` is true. The predicate must be monotonic.
 */
export function smallestSufficient(min: number, suffices: (count: number) => boolean): number {
  let high = min;
  while (!suffices(high)) high *= 2;
  let low = Math.floor(high / 2);
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (suffices(middle)) high = middle;
    else low = middle;
  }
  return high;
}

/** Formats a rate in percent without the sign: `5.8`, `0.99`. Only a rate of zero becomes `0`. */
export function percentDigits(rate: number): string {
  const percent = rate * 100;
  if (percent === 0) return "0";
  const decimals = percent >= 1 ? 1 : Math.min(20, 1 - Math.floor(Math.log10(percent)));
  return percent.toFixed(decimals).replace(/\.?0+$/, "");
}

export function formatPercent(rate: number): string {
  return `${percentDigits(rate)}%`;
}

/** Formats an interval of rates: `2.1 to 16.2%`. */
export function formatInterval({ low, high }: Interval): string {
  return `${percentDigits(low)} to ${formatPercent(high)}`;
}

/** Formats a failure rate with its interval; without failures, its upper bound: `< 5.8%`. */
export function formatRate(failed: number, total: number): string {
  if (failed === 0) return `< ${formatPercent(rateBoundAfterCleanRuns(total))}`;
  return `${formatPercent(failed / total)} (${formatInterval(wilsonInterval(failed, total))})`;
}

/**
 * Running mean and population standard deviation (Welford's algorithm) of values that are not
 * negative. The public fields are the whole state, so that it can be stored as JSON.
 */
export class Moments {
  count = 0;
  mean = 0;
  max = 0;
  sum = 0;
  /** Sum of the squared differences from the mean. */
  squares = 0;

  add(value: number): void {
    this.include({ count: 1, mean: value, max: value, sum: value, squares: 0 });
  }

  /** Merges another set of moments into this one (Chan's formula). */
  include({ count, mean, max, sum, squares }: MomentsState): void {
    if (count === 0) return;
    const all = this.count + count;
    const delta = mean - this.mean;
    this.squares += squares + (delta * delta * this.count * count) / all;
    this.mean += (delta * count) / all;
    this.count = all;
    this.sum += sum;
    this.max = Math.max(this.max, max);
  }

  get deviation(): number {
    return this.count === 0 ? 0 : Math.sqrt(this.squares / this.count);
  }

  /** Returns the mean and the deviation of all values except one. */
  without(value: number): { readonly mean: number; readonly deviation: number } {
    const rest = this.count - 1;
    const mean = this.mean + (this.mean - value) / rest;
    const squares = Math.max(0, this.squares - (value - this.mean) * (value - mean));
    return { mean, deviation: Math.sqrt(squares / rest) };
  }
}

export type MomentsState = Pick<Moments, "count" | "mean" | "max" | "sum" | "squares">;

const bucketsPerSecond = 100;

/** The number of runs in each bucket of 10 ms. */
export type Buckets = Iterable<readonly [bucket: number, count: number]>;

/** Percentiles of run times with a resolution of 10 ms. */
export class TimeHistogram {
  readonly buckets = new Map<number, number>();

  add(seconds: number): void {
    this.include([[Math.round(seconds * bucketsPerSecond), 1]]);
  }

  include(buckets: Buckets): void {
    for (const [bucket, count] of buckets)
      this.buckets.set(bucket, (this.buckets.get(bucket) ?? 0) + count);
  }

  /** Returns the percentile by nearest rank; undefined without runs. */
  percentile(fraction: number): number | undefined {
    const sorted = [...this.buckets].toSorted(([a], [b]) => a - b);
    const total = sorted.reduce((sum, [, count]) => sum + count, 0);
    const rank = Math.max(1, Math.ceil(fraction * total));
    let seen = 0;
    for (const [bucket, count] of sorted) {
      seen += count;
      if (seen >= rank) return bucket / bucketsPerSecond;
    }
    return undefined;
  }
}

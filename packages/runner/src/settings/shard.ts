/** One machine's share of the runs: `--shard 2/8` is { index: 2, count: 8 }. */
export interface Shard {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
}

export function parseShard(text: string): Shard | undefined {
  const [, index, count] = /^(\d{1,6})\/(\d{1,6})$/.exec(text)?.map(Number) ?? [];
  if (index === undefined || count === undefined || index < 1 || index > count) return undefined;
  return { index, count };
}

export function formatShard({ index, count }: Shard): string {
  return `${index}/${count}`;
}

/** Iterations `start` to `end - 1` of a test. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/**
 * Returns each test's iterations in a shard. All runs are listed round-robin by test, and a shard
 * is a contiguous range of that list. Shard sizes differ by at most one run.
 */
export function rangesOf(
  { index, count }: Shard,
  tests: number,
  iterations: number,
): readonly Range[] {
  const total = tests * iterations;
  const from = Math.floor(((index - 1) * total) / count);
  const to = Math.floor((index * total) / count);
  const iterationsBefore = (position: number, test: number) => Math.ceil((position - test) / tests);
  return Array.from({ length: tests }, (_, test) => ({
    start: Math.max(0, iterationsBefore(from, test)),
    end: Math.max(0, iterationsBefore(to, test)),
  }));
}

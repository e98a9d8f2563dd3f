import type { Tally } from "@raft-stress/runner/results";

/** The live data of progress displays. */
export interface ProgressView {
  readonly tally: Tally;
  /** Returns how many runs a test will have completed by the end of this round. */
  expected(test: number): number;
  /** Returns the real milliseconds since the start of the runs. */
  elapsedMs(): number;
  /** The real milliseconds after which no further run starts (`--for`). */
  readonly forMs?: number | undefined;
  /** See `Backend`. */
  readonly workerLines?: (() => readonly string[]) | undefined;
}

export function totalDone({ tally }: ProgressView): number {
  return tally.passed + tally.failed + tally.skipped;
}

export function totalExpected(view: ProgressView): number {
  let total = 0;
  for (const index of view.tally.tests.keys()) total += view.expected(index);
  return total;
}

/** Estimates the real milliseconds to the end of the round. Undefined before the first result. */
export function remainingMs(view: ProgressView): number | undefined {
  const done = totalDone(view);
  if (done === 0) return undefined;
  const { forMs = Number.POSITIVE_INFINITY } = view;
  const elapsedMs = view.elapsedMs();
  const allRunsMs = (elapsedMs / done) * (totalExpected(view) - done);
  return Math.min(allRunsMs, Math.max(0, forMs - elapsedMs));
}

import type { NightReport } from "../history/changes.ts";
import { runTimeoutMs } from "../options/settings.ts";
import type { Evidence, Options } from "../options/table.ts";
import { runsNeeded } from "../results/statistics.ts";
import type { Tally, TestTally } from "../results/tally.ts";
import { exitCodes } from "../terminal/exit-codes.ts";

/** How many runs a command makes, and what they should show. */
export interface Goal {
  /** Runs of each test; with --loop, in the first round. */
  readonly iterations: number;
  /** Failures after which a test is stopped. */
  readonly maxFailures: number | undefined;
  /** The claim that the runs should show to be true. */
  readonly evidence: Evidence | undefined;
  /** Time limit for one run, see `runTimeoutMs`. */
  readonly timeoutMs: number;
}

export function goalOf(options: Options): Goal {
  const { until, require, failFast, maxFailures, iter } = options;
  return {
    // The exact number of clean runs that show the claim.
    iterations: until ? runsNeeded(until.rate, until.confidence) : iter,
    maxFailures: until || failFast ? 1 : maxFailures,
    evidence: require ?? until,
    timeoutMs: runTimeoutMs(options),
  };
}

/** Reports whether the runs of every test show the claim. */
export function isShown({ tests }: Tally, { rate, confidence }: Evidence): boolean {
  const needed = runsNeeded(rate, confidence);
  return tests.every(({ failed, total }) => failed === 0 && total >= needed);
}

/** Reports whether a test was stopped by its failures, so that its failure rate is biased. */
export function stoppedByFailures(
  { failed }: Pick<TestTally, "failed">,
  maxFailures: number | undefined,
): boolean {
  return maxFailures !== undefined && failed >= maxFailures;
}

/** Returns the exit status of a command that made all its runs. */
export function exitCode(tally: Tally, { evidence }: Goal, night?: NightReport): number {
  if (night && night.changes.length > 0) return exitCodes.changed;
  if (tally.failed > 0) return exitCodes.failed;
  return evidence && !isShown(tally, evidence) ? exitCodes.noEvidence : exitCodes.passed;
}

import { runsNeeded } from "../results/statistics.ts";
import type { Tally, TestTally } from "../results/tally.ts";
import { runTimeoutMs } from "../settings/run-settings.ts";
import type { RateClaim, Settings } from "../settings/settings.ts";
import type { SubjectType } from "../settings/subject-type.ts";

/** How many runs a command executes, and what claim they should establish. */
export interface CommandGoal {
  /** Runs of each test; with --loop, in the first round. */
  readonly iterations: number;
  /** Failures after which a test is stopped. */
  readonly maxFailures: number | undefined;
  /** The failure-rate claim that the runs should establish. */
  readonly evidence: RateClaim | undefined;
  /** Time limit for one run, see `runTimeoutMs`. */
  readonly timeoutMs: number;
}

/** With --until, exactly as many clean runs as are needed to establish the claim. */
export function iterationsOf({ until, iter }: Settings): number {
  return until ? runsNeeded(until.rate, until.confidence) : iter;
}

export function goalOf(options: Settings, type: SubjectType): CommandGoal {
  const { until, require, failFast, maxFailures } = options;
  return {
    iterations: iterationsOf(options),
    maxFailures: until || failFast ? 1 : maxFailures,
    evidence: require ?? until,
    timeoutMs: runTimeoutMs(options, type),
  };
}

/** Reports whether a test skipped itself in all its runs. Claims do not apply to such a test. */
export function isSkipped({ skipped, total }: TestTally): boolean {
  return skipped > 0 && total === 0;
}

/**
 * Returns the number of a test's runs since the code last changed. Returns 0 if the code changed
 * during the runs, because it is then unknown which runs tested which version.
 */
export function runsOnCurrentCode({ facts }: Tally, { test, total }: TestTally): number {
  return facts.of("edited").length > 0 ? 0 : total - facts.runsWith("outdated", test.name);
}

/** Returns the tests whose runs do not establish the claim. */
export function testsLackingEvidence(tally: Tally, { rate, confidence }: RateClaim) {
  const needed = runsNeeded(rate, confidence);
  return tally.tests.filter(
    (test) => !isSkipped(test) && (test.failed > 0 || runsOnCurrentCode(tally, test) < needed),
  );
}

/** Reports whether the runs of every test establish the claim. False if all tests were skipped. */
export function isClaimShown(tally: Tally, evidence: RateClaim): boolean {
  return tally.passed > 0 && testsLackingEvidence(tally, evidence).length === 0;
}

/** Reports whether a test was stopped at its failure limit, which biases its failure rate. */
export function stoppedByFailures(
  { failed }: Pick<TestTally, "failed">,
  maxFailures: number | undefined,
): boolean {
  return maxFailures !== undefined && failed >= maxFailures;
}

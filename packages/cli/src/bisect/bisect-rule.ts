import {
  binomialTail,
  type Counts,
  runsNeeded,
  smallestSufficient,
  wilsonInterval,
} from "@raft-stress/runner/results";

/** The rule for classifying a commit: it is bad if `failures` runs fail within `runs` runs. */
export interface BisectRule {
  readonly runs: number;
  readonly failures: number;
}

/** The confidence that a commit is marked correctly. */
export const commitConfidence = 0.99;

/** If a rule needed more failures than this, distinguishing the two rates would take too long. */
const maxFailures = 1000;

/** Returns how many runs of GOOD are enough to tell its failure rate from BAD's. */
export function runsAtGood({ failed, total }: Counts): number {
  return Math.max(total, runsNeeded(wilsonInterval(failed, total).low, commitConfidence));
}

/**
 * Returns the rule with the fewest runs that distinguishes BAD's failure rate from GOOD's, or
 * undefined if GOOD fails about as often. BAD's measured rate may be too high, so the lower bound
 * of its confidence interval is used.
 */
export function bisectRule(good: Counts, bad: Counts): BisectRule | undefined {
  const badRate = wilsonInterval(bad.failed, bad.total).low;
  // Add one failure and one pass, because a few clean runs do not show that GOOD never fails.
  const goodRate = (good.failed + 1) / (good.total + 2);
  if (goodRate >= badRate) return undefined;
  const error = 1 - commitConfidence;
  for (let failures = 1; failures <= maxFailures; failures++) {
    const showsBad = (total: number) =>
      binomialTail({ failed: failures, total }, badRate) >= commitConfidence;
    const runs = smallestSufficient(failures, showsBad);
    if (binomialTail({ failed: failures, total: runs }, goodRate) <= error)
      return { runs, failures };
  }
  return undefined;
}

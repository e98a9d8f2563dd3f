// A test of a fault has tested nothing if that fault has never happened.
import { coverageKeys } from "@raft-stress/results";
import { missedRequirements } from "./qualifications/required.ts";
import { type Tally, tallyOf } from "./tally.ts";

/** A correct Raft may lack an event in one or two runs by chance. */
const minRuns = 3;

/**
 * Returns the results as they are concluded and reported: the runs of a test that has never had its
 * fault count as skipped. runs.json keeps them as passed, because a later run may have the fault,
 * and so may another shard.
 */
export function withSkippedFaultTests(tally: Tally, isShard: boolean): Tally {
  const missed = missedRequirements(tally);
  if (missed.size === 0 || isShard) return tally;
  const tests = tally.tests.map((each) => {
    const { test, total, failed, skipped } = each;
    // No number of runs restarts a Raft that persists nothing.
    const isCertain = total >= minRuns || !!each.coverage[coverageKeys.indexOf("skippedCrashes")];
    const isSkipped = missed.has(test.name) && failed === 0 && isCertain;
    return isSkipped ? { ...each, total: 0, skipped: skipped + total } : each;
  });
  const { passed, skipped } = tallyOf(tests);
  return { ...tally, tests, passed, skipped };
}

// Decides how many new runs must pass to show that a cause is gone.
import { diagnosedRuns } from "./diagnoses.ts";
import { cleanRunsToShowFix, runsForPartialFix } from "./statistics.ts";
import { type Cause, isLab } from "./tally.ts";

type FailedTest = Cause["tests"][number];

/** Returns the failures that a change of the user's code can prevent, unlike a known bug. */
export function ownFailures({ found }: FailedTest): number {
  return found.count - diagnosedRuns(found.diagnoses ?? []);
}

export function isFixable({ tests }: Cause): boolean {
  return tests.some((test) => ownFailures(test) > 0);
}

/**
 * Returns the number of new runs for each test of a cause. After 4 failures in 20 runs it is 21:
 * without a fix, so many runs pass in a row in less than 5% of the cases.
 *
 * The tests of a Raft exercise the same code, so the test that fails most often decides. The others
 * get a short series, in case they reach the same message through another bug.
 */
export function newRunsByTest({ tests }: Cause): ReadonlyMap<FailedTest, number> {
  const fixable = tests.filter((test) => ownFailures(test) > 0);
  const fewest = Math.min(...fixable.map(runsByRate));
  const sharesCode = isLab(tests.map(({ tally }) => tally));
  return new Map(
    fixable.map((test) => {
      // A partial fix only lowers the rate, so never make fewer runs than a short command had.
      const atLeast = Math.min(test.tally.total, runsForPartialFix);
      return [test, Math.max(atLeast, sharesCode ? fewest : runsByRate(test))];
    }),
  );
}

function runsByRate(test: FailedTest): number {
  const { total, skipped } = test.tally;
  return cleanRunsToShowFix(ownFailures(test), total + skipped);
}

/** Describes the real time of runs, such as `about 12 min`. Undefined if it is below a minute. */
export function longDurationText(seconds: number): string | undefined {
  if (seconds < 60) return undefined;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `about ${minutes} min` : `about ${Math.round(minutes / 60)} hours`;
}

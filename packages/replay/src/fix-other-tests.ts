// Chooses the Go tests that share the process of a failed test when its fix is checked.

import type { Subject } from "@raft-stress/runner";
import type { FailedTest, LogHeader } from "@raft-stress/runner/results";
import { hasOtherTests } from "@raft-stress/runner/results";
import type { StoredResults } from "./stored-results.ts";

/**
 * The check selects only the failed test, so the others that can run before or beside it must be
 * named. It needs all of those, because a second test may interfere in the same way.
 */
export function otherTestsOf(
  results: StoredResults,
  failed: FailedTest,
  header: LogHeader,
  { testsAfter }: Subject,
): readonly string[] | undefined {
  const { shuffle, testOrder } = results.record.options ?? {};
  const { shortest } = failed.found;
  if (testOrder !== undefined || !(shuffle || hasOtherTests(shortest))) return undefined;
  const { prefix = "" } = failed.tally.test;
  const tests = results.tally.tests
    .filter(({ test }) => (test.prefix ?? "") === prefix)
    .map(({ test }) => test.name.slice(prefix.length));
  if (shuffle || (shortest.variation?.repeat ?? 1) > 1) return tests;
  const later = testsAfter?.(header);
  return tests.filter((test) => !later?.has(test));
}

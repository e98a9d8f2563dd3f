// An accepted failure has a limit on its rate. A few runs cannot show that it is exceeded, even if
// all of them fail, as they do when the code is broken.
import { type CauseCount, rowsOf, type Tally, type TestTally } from "../tally.ts";
import { significanceLevel } from "./matching.ts";

/**
 * Returns the rows that have only accepted failures, although their limits promise passes. `runs`
 * is how many more failures would show that the limits are exceeded.
 */
export function neverPassing(
  tally: Pick<Tally, "tests">,
  limitOf = (_row: TestTally, found: CauseCount) => found.acceptedUpTo,
) {
  return rowsOf(tally).flatMap((row) => {
    const causes = [...row.causes.values()].filter(({ count, later = 0 }) => count > later);
    if (row.failed < row.total || causes.length === 0) return [];
    const limit = causes.reduce((sum, found) => sum + (limitOf(row, found) ?? 1), 0);
    if (limit >= 1) return [];
    const needed = Math.floor(Math.log(significanceLevel) / Math.log(limit)) + 1;
    return { row, needed, runs: needed - row.total };
  });
}

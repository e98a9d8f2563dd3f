// Decides which other failures the check of a fix may have, and still pass.
import { MessageIndex } from "@raft-stress/results";
import { hasRisen } from "@raft-stress/runner/accepted";
import type { Counts } from "@raft-stress/runner/results";
import {
  type Cause,
  type CauseCount,
  noMessage,
  rowsOf,
  type Tally,
  type TestTally,
  unnamedRetry,
} from "@raft-stress/runner/results";
import type { FixEvidence } from "./fix-evidence.ts";
import type { StoredResults } from "./stored-results.ts";

/**
 * The check of a log passes beside the other causes of its results, but not beside a new one or one
 * that has become more frequent. Sets `acceptedFor` in the `tally` of the check.
 */
export function acceptRemaining(
  tally: Tally,
  all: readonly StoredResults[],
  evidence: readonly FixEvidence[],
): void {
  const known = new MessageIndex<{ cause: Cause; results: StoredResults }>();
  for (const results of all)
    for (const cause of [...results.causes, ...results.otherCauses])
      for (const { found } of cause.tests) known.add(found.cause, { cause, results });
  for (const row of rowsOf(tally)) {
    const own = evidence.filter((it) => it.demand.row.name === (row.test.command ?? row.test.name));
    for (const found of row.causes.values()) {
      const matches = known.get(found.cause);
      // An accepted failure that is checked has not been fixed, whatever its rate in these runs.
      if (matches.some(({ cause, results }) => results.causes.includes(cause)))
        found.acceptedFor = undefined;
      else if (own.some((each) => isRetryOf(each, row, found)))
        found.acceptedFor ??= "it passed on a retry";
      else if (matches.length > 0 && found.acceptedFor === undefined) {
        // Slow lines and plans make failures frequent on purpose.
        const ordinary = own.find(({ demand }) => demand.kind === "ordinary" && demand.hasFailed);
        const causes = new Set(matches.map(({ cause }) => cause));
        const before = ordinary && countsBefore(ordinary, row, causes);
        if (before && hasRisen(before, { failed: found.count, total: row.total }))
          found.nearMiss = `it is more frequent: the old code had it in ${countsText(before)}`;
        else found.acceptedFor = "the old code had it too, and it is not the cause of the log";
      }
    }
  }
}

const countsText = ({ failed, total }: Counts) => `${failed} of ${total} runs`;

/** A retry of the checked test has a verdict of its own. */
function isRetryOf({ retriedRuns, demand }: FixEvidence, row: TestTally, found: CauseCount) {
  const isOwn = row.test.name === demand.failed.tally.test.name;
  const isRetry = found.cause === unnamedRetry || (isOwn && found.id?.check === noMessage.check);
  return retriedRuns > 0 && isRetry;
}

/** Leaves out the runs that the fixed cause has ended, because it may have hidden these causes. */
function countsBefore({ demand }: FixEvidence, now: TestTally, causes: ReadonlySet<Cause>): Counts {
  const old = rowsOf({ tests: [demand.before] }).find(({ test }) =>
    now.test.command === undefined ? test.command === undefined : test.name === now.test.name,
  );
  const countOf = (all: readonly Cause[]) =>
    all
      .flatMap(({ tests }) => tests.filter(({ tally }) => tally === old))
      .reduce((sum, { found }) => sum + found.count, 0);
  const [failed, fixed] = [countOf([...causes]), countOf(demand.results.causes)];
  return { failed, total: Math.max(failed, (old?.total ?? 0) - fixed) };
}

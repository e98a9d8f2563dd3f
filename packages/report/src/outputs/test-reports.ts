// Decides what a report says about each test.

import { coverageKeys } from "@raft-stress/results";
import { Facts } from "@raft-stress/results/facts";
import { isSkipped, stoppedByFailures } from "@raft-stress/runner";
import {
  acceptedCauses,
  casesOf,
  countsByName,
  formatRate,
  lostCheckCounts,
  type Moments,
  momentsOf,
  stateSummary,
  type Tally,
  type TestTally,
  unacceptedRuns,
} from "@raft-stress/runner/results";
import { groupBy } from "@raft-stress/system/groups";
import type { Figure, Row, TestReport } from "../report.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { headlineOf } from "./shown-cause.ts";
import { shownRows } from "./shown-rows.ts";

type TableContext = Pick<ClosingOptions, "goal" | "stats" | "timing">;

/** If times or statistics were asked for, every test has a row. */
export function tableRows(tally: Tally, { goal, stats, timing }: TableContext): readonly Row[] {
  return shownRows(tally, stats || timing).map((row) => rowOf(row, goal.maxFailures));
}

export function testReports(tally: Tally, { goal }: TableContext): readonly TestReport[] {
  const factsByTest = groupBy([...tally.facts], ({ test }) => test);
  const reportOf = (row: TestTally): TestReport => {
    const { name, suite, command, part } = row.test;
    // A command may have thousands of tests, and each question scans all facts.
    const own = { ...tally, facts: new Facts(factsByTest.get(name) ?? []) };
    return {
      ...rowOf(row, goal.maxFailures),
      suite: [suite, command ?? part].filter((each) => each !== "").join("."),
      accepted: acceptedCauses(row).map((found) => ({
        cause: found.cause,
        headline: headlineOf(found),
        failed: found.count,
        reason: found.acceptedFor!,
      })),
      keptLogs: own.facts.of("keptLog").map(({ text }) => text),
      lostChecks: lostCheckCounts(own),
      stateChecks: stateSummary(own, name),
      reached: row.coverage.length > 0 ? countsByName(coverageKeys, row.coverage) : undefined,
      cases: casesOf(row).map(reportOf),
    };
  };
  return tally.tests.map(reportOf);
}

function rowOf(row: TestTally, maxFailures: number | undefined): Row {
  const { test, failed, total, skipped, flaky, histogram } = row;
  const hasRate = total > 0 && !stoppedByFailures(row, maxFailures);
  return {
    ...{ test: test.name, command: test.command, failed, total, skipped },
    unaccepted: unacceptedRuns(row),
    flaky: flaky && { count: flaky.count, reason: flaky.reason },
    rate: hasRate ? formatRate(failed, total) : isSkipped(row) ? "skipped" : "-",
    figures: momentsOf((name) => figureOf(row[name])),
    percentiles: { p50: histogram.percentile(0.5), p95: histogram.percentile(0.95) },
  };
}

function figureOf({ count, mean, deviation, max, sum }: Moments): Figure | undefined {
  return count === 0 ? undefined : { mean, deviation, max, sum };
}

// Tells a student what the course's own `go test` would say about the lab.

import { pluralise, type RunFailure } from "@raft-stress/results";
import { stoppedByFailures } from "@raft-stress/runner";
import type { Cause, Tally, TestTally } from "@raft-stress/runner/results";
import {
  addContinued,
  type CauseCount,
  failureOf,
  formatInterval,
  formatPercent,
  hasEndedRuns,
  isViolation,
  wilsonInterval,
} from "@raft-stress/runner/results";

export interface Course {
  /** Says in a few words whether `go test` would report a cause. */
  verdictOn(cause: Cause): string | undefined;
  /** Estimates the chance that one run of each selected test of the course passes. */
  chanceText(maxFailures: number | undefined): string | undefined;
}

/** Returns undefined unless the runs are those of a Go lab. */
export function courseOf(tally: Tally): Course | undefined {
  const names = new Set(tally.facts.of("courseTest").map(({ test }) => test));
  const tests = tally.tests.filter(({ test, total }) => names.has(test.name) && total > 0);
  if (tests.length === 0 && !tally.tests.some(isPartX)) return undefined;
  const hasDetector = tally.facts.of("checked").some(({ check }) => check === "raceDetector");
  return {
    verdictOn: (cause) => verdictOn(cause, names),
    chanceText(maxFailures) {
      if (tally.facts.of("vetFindings").length > 0)
        return "go test fails before it runs a test, because of the findings of go vet";
      // A single run says nothing new, and runs that stop at a failure overstate its rate.
      const isBiased = (it: TestTally) => it.total < 2 || stoppedByFailures(it, maxFailures);
      if (tests.length === 0 || tests.some(isBiased)) return undefined;
      return chanceText(tests, hasDetector ? "go test -race" : "go test");
    },
  };
}

const isPartX = ({ test }: TestTally) => test.suite === "go" && test.part.endsWith("X");

/** The other kinds are limits of the simulation, which `go test` does not have. */
const ownVerdicts: Partial<Record<RunFailure["kind"], string>> = {
  failed: "go test reports it too",
  panic: "go test reports it too",
  race: "go test -race reports it too",
  deadlock: "go test would hang",
};

function verdictOn(cause: Cause, courseTests: ReadonlySet<string | undefined>): string | undefined {
  if (cause.tests.every(({ tally }) => isPartX(tally))) return "found only by part X";
  const counts = cause.tests.flatMap(({ tally, found }) =>
    courseTests.has(tally.test.name) ? found : [],
  );
  if (counts.length === 0) return undefined;
  if (!counts.every(isViolation)) return ownVerdicts[failureOf(cause.shortest, cause.text).kind];
  const { runs, failed } = continuedIn(counts);
  if (runs === 0) return "found by an invariant";
  if (failed === 0) return `go test passes ${runs === 1 ? "such a run" : `${runs} such runs`}`;
  return `go test fails ${runs === 1 ? "such a run" : `${failed} of ${runs} such runs`}`;
}

function continuedIn(counts: readonly CauseCount[]) {
  return counts.reduce((sum, { continued }) => addContinued(sum, continued), addContinued());
}

/** The chance that a test passes is between `low` and `high`, as judged from `runs` runs. */
interface Estimate {
  readonly low: number;
  readonly high: number;
  readonly runs: number;
}

/** A violation ends a run before the test's own verdict, which only continued runs reveal. */
function estimateOf({ causes, failed, total }: TestTally): Estimate {
  const violations = [...causes.values()].filter(hasEndedRuns);
  const stopped = Math.min(
    failed,
    violations.reduce((sum, { count }) => sum + count, 0),
  );
  const passed = total - failed;
  const continued = continuedIn(violations);
  if (continued.runs === 0)
    return { low: passed / total, high: (passed + stopped) / total, runs: total };
  const chance = (passed + stopped * (1 - continued.failed / continued.runs)) / total;
  return { low: chance, high: chance, runs: total * Math.min(1, continued.runs / stopped) };
}

/**
 * The chance is the product of those of the tests. Its interval is that of Lindstrom and Madden:
 * the product is treated as one rate, measured in as many runs as the test with the fewest has.
 */
function chanceText(tests: readonly TestTally[], command: string): string | undefined {
  const estimates = tests.map(estimateOf);
  const productOf = (end: "low" | "high") => estimates.reduce((all, each) => all * each[end], 1);
  const [low, high] = [productOf("low"), productOf("high")];
  const runs = Math.min(...estimates.map((each) => each.runs));
  const inPercent = (rate: number, round: (value: number) => number) =>
    round(Number((100 * rate).toFixed(6))) / 100;
  const interval = {
    low: inPercent(wilsonInterval(low * runs, runs).low, Math.floor),
    high: inPercent(wilsonInterval(high * runs, runs).high, Math.ceil),
  };
  if (interval.low === 0 && interval.high === 1) return undefined;
  const isInside = low === high && low >= 0.01 && low <= 0.99;
  const about = `about ${formatPercent(inPercent(low, Math.round))}`;
  const range = formatInterval(interval);
  const chance = isInside ? `${about} (95% interval ${range})` : `${range} (95% interval)`;
  const selected = tests.length === 1 ? "this test" : `these ${pluralise(tests.length, "test")}`;
  return `Simulated chance that ${command} passes ${selected}: ${chance}`;
}

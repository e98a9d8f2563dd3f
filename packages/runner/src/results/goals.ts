// Goals that no run reached, and tests that could not run. Neither makes a run fail.
import { coverageKeys } from "@raft-stress/results";
import type { Tally, TestTally } from "./tally.ts";

export interface UnreachedGoal {
  readonly test: string;
  readonly text: string;
}

/**
 * Returns the goals that no run reached. Tests whose runs all failed are ignored, because the
 * failures explain the missed goals.
 */
export function unreachedGoals({ tests, facts }: Tally): readonly UnreachedGoal[] {
  const passing = tests.filter(({ total, failed }) => total > failed).map(({ test }) => test.name);
  return facts
    .of("goal")
    .filter(({ count, test }) => count === 0 && passing.includes(test!))
    .map(({ test, text }) => ({ test: test!, text }));
}

/** The number of passing runs after which a test should have triggered all its intended events. */
const minRuns = 100;

/** Returns the events that a test is meant to trigger, but that occurred in none of its runs. */
export function unreachedEvents({ test, total, failed, coverage }: TestTally) {
  // Failed runs end early.
  if (total - failed < minRuns || coverage.length === 0) return [];
  return (test.reaches ?? []).filter(
    (counter) => (coverage[coverageKeys.indexOf(counter)] ?? 0) === 0,
  );
}

/** Returns the selected tests that were skipped, because the Raft lacks a feature. */
export const unsupportedTests = (tally: Tally) => leftOut(tally, "unsupported");

/** Returns the selected tests that are declared with `test.skip`. */
export const declaredSkips = (tally: Tally) => leftOut(tally, "skipped");

function leftOut({ tests, facts }: Tally, kind: "unsupported" | "skipped"): readonly string[] {
  // After --resume, the test may have run after all.
  const names = facts.of(kind).map(({ name }) => name);
  return names.filter((name) => !tests.some(({ test }) => test.name === name));
}

import type { RunFailure } from "@raft-stress/results";
import type { CaseResult } from "@raft-stress/runner/results";

/** What the output or the JUnit report of a test runner says about one run. */
export interface RunnerReport {
  readonly cases: readonly CaseResult[];
  /** Whether the runner finished, and its own failure count matches the failures in `cases`. */
  readonly isComplete: boolean;
  /** Whether the runner is unknown, so that its report may omit a failure without a sign. */
  readonly mayOmitFailures?: boolean;
  /** Whether the runner counted passing tests without listing them. */
  readonly hasUnnamed?: boolean;
  /** Whether the runner stopped at a failure, so that later tests did not run. */
  readonly hasStopped?: boolean;
  /** Failures that belong to no test, such as an unhandled rejection. */
  readonly errors?: readonly RunFailure[];
  /** Set if a test process crashed, leaving its tests without results. */
  readonly crash?: RunFailure | undefined;
}

/** Merges the reports of several runners or test binaries; undefined if there are none. */
export function joinReports(all: readonly (RunnerReport | undefined)[]): RunnerReport | undefined {
  const reports = all.filter((report) => report !== undefined);
  if (reports.length === 0) return undefined;
  return {
    cases: reports.flatMap(({ cases }) => cases),
    isComplete: reports.every(({ isComplete }) => isComplete),
    hasUnnamed: reports.some(({ hasUnnamed }) => hasUnnamed),
    hasStopped: reports.some(({ hasStopped }) => hasStopped),
    errors: reports.flatMap(({ errors = [] }) => errors),
    crash: reports.find(({ crash }) => crash !== undefined)?.crash,
  };
}

/**
 * Splits text at each match of `heading`, which must have the `g` flag. A section's title is the
 * first capture group.
 */
export function sections(text: string, heading: RegExp) {
  return [...text.matchAll(heading)].map((found, i, all) => ({
    heading: found[0],
    title: found[1] ?? "",
    body: text.slice(found.index + found[0].length, all[i + 1]?.index),
  }));
}

import { pluralise } from "@raft-stress/results";
import { distinct, runsOf } from "@raft-stress/results/facts";
import type { Tally } from "../tally.ts";

/**
 * The maximum number of tests that are named, since a whole package may lack a check. JSON and
 * JUnit reports have the counts for all tests.
 */
const maxNamedTests = 8;

/** The name under which results count the runs of --exec whose runner gave up at a failure. */
export const laterTests = "any tests after the failure that stopped the runner";

/** Says what happened to the runs without a check: `lacked the race detector`. */
export function lostCheckText(check: string): string {
  return check === laterTests
    ? "stopped at a failed test, and left out the rest"
    : `lacked ${check}`;
}

/** Explains why a check was not performed, for checks that have no warning of their own. */
const reasons: Readonly<Record<string, string>> = {
  [laterTests]:
    ". To run them all, tell the runner to keep going, or run each on its own with {test}",
};

/** Returns how many runs lacked each check, in one test or in all; undefined if none did. */
export function lostCheckCounts({ facts }: Tally, test?: string) {
  const lost = facts.of("lostCheck").filter((fact) => test === undefined || fact.test === test);
  if (lost.length === 0) return undefined;
  const runsWithout = (check: string) => runsOf(lost.filter((fact) => fact.check === check));
  return Object.fromEntries(distinct(lost).map(({ check }) => [check, runsWithout(check)]));
}

/** Returns a sentence for each check: `3 runs lacked the race detector: TestBackup 3/10`. */
export function lostCheckLines(tally: Tally): readonly string[] {
  const totals = new Map(tally.tests.map(({ test, total }) => [test.name, total]));
  return Object.entries(lostCheckCounts(tally) ?? {}).map(([check, runs]) => {
    const tests = tally.facts
      .of("lostCheck")
      .filter((fact) => fact.check === check)
      .map(({ test, runs }) => `${test} ${runs}/${totals.get(test!)}`);
    const others = tests.splice(maxNamedTests);
    const suffix = others.length > 0 ? ` and ${pluralise(others.length, "more test")}` : "";
    const why = reasons[check] ?? "";
    return `${pluralise(runs, "run")} ${lostCheckText(check)}: ${tests.join(", ")}${suffix}${why}`;
  });
}

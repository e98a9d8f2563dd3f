// Judges a run without a failed test, whose runner has still reported less than a pass.

import type { Judgement } from "@raft-stress/processes";
import { unspecificCause, verdict } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { failedRetry, flakyCases, unnamedRetry } from "@raft-stress/runner/results";
import type { Printed } from "./run-report.ts";
import type { Summary } from "./runners/runner.ts";

export function withFact(judged: Judgement, fact: CommandFact): Judgement {
  return { ...judged, facts: [...(judged.facts ?? []), fact] };
}

/**
 * Judges a passing run. What a runner reports always counts. What is missing counts only if nothing
 * else can have been the test, and the output is whole.
 */
export function withSummary(
  judged: Judgement,
  { summary, cacheAdvice, isAlone }: Printed,
  run: { readonly junit?: unknown; readonly isCut?: boolean; readonly isFiltered: boolean },
): Judgement {
  if (cacheAdvice.length > 0) {
    const text = `Not counted: the runner took results from its cache. ${cacheAdvice[0]}`;
    return { outcome: "pass", isSkipped: true, facts: [{ kind: "missing", text }] };
  }
  // A JUnit report has already shown that tests have run.
  if (summary === undefined) return run.junit ? judged : withOnlyStatus(judged, "");
  const isWhole = !run.isCut && !run.isFiltered;
  if (summary.unfinished > 0) {
    if (!isAlone || !isWhole) return withOnlyStatus(judged, "a test runner did not finish");
    const cause = "exit status 0, but the test runner did not finish";
    const reason = `${cause}: a test has ended the process`;
    return { ...judged, ...verdict("no-test", { id: { check: "early-exit" }, cause, reason }) };
  }
  if (run.junit) return judged;
  const isUncounted = summary.packages > 0 && summary.packages === summary.passed && !run.isCut;
  if (isUncounted) return withFact(judged, uncountedTests);
  if (summary.passed > 0) return judged;
  if (!isWhole) return withOnlyStatus(judged, "the output is incomplete");
  if (summary.skipped > 0) return { ...judged, isSkipped: true };
  if (!isAlone) return withOnlyStatus(judged, "a test runner found no test");
  return verdict("no-test", {
    id: { check: "no-test" },
    cause: "the command found no test to run",
  });
}

const uncountedTests = {
  kind: "note",
  text: "the output does not show whether Go has skipped its tests; go test -v would",
} as const;

const withOnlyStatus = (judged: Judgement, why: string) =>
  withFact(judged, { kind: "onlyExitStatus", why });

/** With `failOnFlaky`, a flaky test gets the failure of its earlier attempts. */
export function withRetries(
  judged: Judgement,
  { failOnFlaky }: { readonly failOnFlaky?: boolean },
  summary: Summary | undefined,
): Judgement {
  const { outcome, reported } = judged;
  const [flaky] = flakyCases(judged);
  if (flaky === undefined) {
    if (outcome !== "pass" || !summary?.retried) return judged;
    if (!failOnFlaky)
      return withFact(judged, { kind: "warning", qualifies: "flakyTests", text: unnamedRetry });
    return withFact(
      { ...judged, ...verdict("failed", unspecificCause(unnamedRetry)) },
      failedRetry,
    );
  }
  if (!failOnFlaky) return judged;
  const cases = reported!.cases.map(({ retried, ...each }) =>
    retried ? { ...each, failure: retried } : each,
  );
  const failed: Judgement =
    outcome === "pass"
      ? {
          outcome: "fail",
          failure: flaky.retried!,
          reported: { ...reported!, cases, explainsFailure: true },
        }
      : { ...judged, reported: { ...reported!, cases } };
  return withFact(failed, failedRetry);
}

import type { RunReader } from "@raft-stress/engine/run/reader";
import { isViolation, type RunFailure, type Verdict } from "@raft-stress/results";
import { AssertionReports, isAssertionReport, withAssertions } from "../assertions/reports.ts";
import { withOwnFailures } from "./state.ts";
import type { KindFindings, ReadRequest, TestKind } from "./test-kind.ts";

/** The values of --assertions. */
export type AssertionMode = "auto" | "on" | "off";

/** Returns a test kind's reader for a binary whose assertions are instrumented. */
export function readerWithAssertions<Known>(
  kind: TestKind<Known>,
  mode: AssertionMode,
  request: ReadRequest,
  known: Known,
): RunReader<KindFindings> {
  const isEnabled = mode === "on" || (mode === "auto" && kind.judgesAssertions);
  const assertions = isEnabled ? new AssertionReports() : undefined;
  const inner = kind.reader({ ...request, assertions }, known);
  return {
    ...inner,
    take(report, virtualMs, event) {
      if (!isAssertionReport(report)) return inner.take(report, virtualMs, event);
      assertions?.take(report, virtualMs);
      return false;
    },
    isVolatile: (report) => isAssertionReport(report) || inner.isVolatile?.(report) === true,
    hasSourcePaths: (report) =>
      isAssertionReport(report) || inner.hasSourcePaths?.(report) === true,
    finish(end, output) {
      const findings = inner.finish(end, output);
      if (assertions === undefined) return findings;
      const verdict = kind.judgesAssertions
        ? findings.verdict
        : verdictWith(findings, assertions.failures());
      return { ...findings, verdict, assertions: assertions.seen };
    },
  };
}

function verdictWith(
  { verdict, stateCheck }: KindFindings,
  failed: readonly RunFailure[],
): Verdict {
  const { failure } = verdict;
  if (failure?.kind === "race") return verdict;
  if (!isViolation(failure)) return withAssertions(verdict, failed);
  const isInState = stateCheck?.type === "checked" && stateCheck.violation?.cause === failure.cause;
  return isInState ? { ...verdict, failure: withOwnFailures(failure, failed) } : verdict;
}

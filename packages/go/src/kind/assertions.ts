import type { RunReader } from "@raft-stress/engine/run/reader";
import { AssertionReports, isAssertionReport, withAssertions } from "../assertions/reports.ts";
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
      const { verdict } = findings;
      const isFinal =
        kind.judgesAssertions || /^(?:race|violation)$/.test(`${verdict.failure?.kind}`);
      return {
        ...findings,
        verdict: isFinal ? verdict : withAssertions(verdict, assertions.failures()),
        assertions: assertions.seen,
      };
    },
  };
}

import { shownPath } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { AssertionFacts } from "../assertions/instrumentation.ts";
import type { GoRun } from "../go-run.ts";

/** Returns the assertions that a run has satisfied, and all that are known from the sources. */
export function assertionFacts(
  { assertions: seen }: Pick<GoRun, "assertions">,
  binaries: readonly AssertionFacts[],
): readonly CommandFact[] {
  if (seen === undefined) return [];
  const declared = binaries.flatMap(({ assertions = [] }) => assertions);
  const reasons = binaries.flatMap(({ whyNoAssertions }) => whyNoAssertions || []);
  return [
    ...[...declared.map((each) => ({ ...each, isSatisfied: false })), ...seen].map(
      ({ type, message, file, line, isSatisfied }, at): CommandFact => ({
        kind: "assertion",
        type,
        message,
        place: `${shownPath(file)}:${line}`,
        isDeclared: at < declared.length,
        count: Number(isSatisfied),
      }),
    ),
    ...reasons.map(
      (why): CommandFact => ({
        kind: "warning",
        qualifies: "checksOff",
        text: `assertions are not checked, because ${why}`,
      }),
    ),
  ];
}

/**
 * Reports whether a run should have checked assertions, but one of its binaries was built without
 * the hooks for them.
 */
export function lacksAssertions(
  { assertions }: Pick<GoRun, "assertions">,
  binaries: readonly AssertionFacts[],
): boolean {
  return assertions !== undefined && binaries.some(({ whyNoAssertions }) => whyNoAssertions);
}

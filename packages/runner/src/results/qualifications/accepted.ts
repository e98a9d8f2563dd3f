// The ways in which an accepted failure may hide another one.
import type { QualificationText } from "@raft-stress/results/facts";
import {
  acceptedCauses,
  type CauseCount,
  rowsOf,
  type Tally,
  type TestTally,
  unacceptedRuns,
} from "../tally.ts";
import { testList } from "./tests.ts";

function namesWhere(tally: Tally, applies: (row: TestTally) => boolean): readonly string[] {
  return rowsOf(tally)
    .filter(applies)
    .map(({ test }) => test.name);
}

function broadEntries(tally: Tally, applies: (found: CauseCount) => boolean) {
  return testList(
    "Warning: the entries of these tests also accept unrelated failures. Run accept on these " +
      "results to narrow them",
    namesWhere(tally, (row) =>
      acceptedCauses(row).some((it) => it.isAcceptedBroadly && applies(it)),
    ),
  );
}

/** These entries passed --strict in the release that wrote them, so they get only a warning. */
export function retiredEntries(tally: Tally): readonly QualificationText[] {
  return broadEntries(tally, ({ retired }) => retired !== undefined);
}

export function uncertainAcceptance(tally: Tally): readonly QualificationText[] {
  const unknown = tally.facts.of("unknownRunner").map(({ test }) => test);
  return [
    ...testList(
      "All reported failures are accepted, but an unknown test runner may omit others, such as " +
        "a file that does not load or an error after the last test. Read the logs of",
      namesWhere(tally, (row) => unknown.includes(row.test.name) && unacceptedRuns(row) === 0),
    ),
    ...broadEntries(tally, ({ retired }) => retired === undefined),
    ...testList(
      "No run passed, so an accepted failure may hide later ones in",
      namesWhere(tally, (row) => row.failed === row.total && acceptedCauses(row).length > 0),
    ),
    ...testList(
      "The runner failed in every run, so the accepted failures may hide a check of its own, " +
        "such as a coverage threshold. Read the logs of",
      namesWhere(
        tally,
        (row) =>
          row.cases.size > 0 && row.failed > 0 && row.failed === row.total && !unacceptedRuns(row),
      ).filter((name) => !unknown.includes(name)),
    ),
  ];
}

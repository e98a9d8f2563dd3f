import { pluralise } from "@raft-stress/results";
import type { UnusedEntries } from "@raft-stress/runner/accepted";
import { failureTextOf } from "@raft-stress/runner/accepted";
import { acceptedCauses, hasFailed, rowsOf, type Tally } from "@raft-stress/runner/results";
import { headlineOf } from "./shown-cause.ts";

export interface AcceptedReport {
  readonly file: string;
  readonly unused: UnusedEntries;
}

/** Returns lists of the entries that occurred and of those that did not, each with a heading. */
export function acceptedLists(tally: Tally, report: AcceptedReport | undefined) {
  const occurred = rowsOf(tally).flatMap((test) =>
    acceptedCauses(test).map(
      (found) =>
        `${test.test.name}, ${found.count} of ${pluralise(test.total, "run")}: ` +
        `${headlineOf(found)} (${found.acceptedFor})`,
    ),
  );
  const unused = (report?.unused ?? []).map(({ entry, runs }) => {
    const { test, code } = entry;
    const detail = runs === undefined ? "which no longer exists" : `in ${pluralise(runs, "run")}`;
    return `${test}, ${detail}: ${failureTextOf(entry)}${code ? ` (at ${code})` : ""}`;
  });
  const subject = hasFailed(tally) ? "These failures" : "All failures";
  return [
    { heading: `${subject} are accepted${report ? ` by ${report.file}` : ""}:`, items: occurred },
    {
      heading:
        "Accepted failures that did not occur (after a long run, accept --prune removes them):",
      items: unused,
    },
  ].filter(({ items }) => items.length > 0);
}

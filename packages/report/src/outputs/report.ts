// Decides what a command reports. All outputs lay out this one value.

import { pluralise } from "@raft-stress/results";
import { qualificationKinds } from "@raft-stress/results/facts";
import { historyLines } from "@raft-stress/runner/history";
import { causesOf, qualificationsOf, rowsOf, type Tally } from "@raft-stress/runner/results";
import type { CauseReport, Report } from "../report.ts";
import { acceptedLists } from "./accepted-lines.ts";
import { groupCauses } from "./cause-groups.ts";
import { causeReport } from "./cause-report.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { courseOf } from "./course.ts";
import { fixOf } from "./fix-command.ts";
import { remarks } from "./remarks.ts";
import { resultOf } from "./result.ts";
import { statsLines } from "./stats-lines.ts";
import { summaryOf } from "./summary.ts";
import { tableRows, testReports } from "./test-reports.ts";
import { totalsOf } from "./totals.ts";

export function reportOf(tally: Tally, ending: ClosingOptions): Report {
  const causes = causesOf(tally);
  const course = courseOf(tally);
  const reports = groupCauses(causes, ending).flatMap(({ root, symptoms, link }): CauseReport[] => [
    { ...causeReport(root, course, ending), ...(link && { symptoms: link }) },
    ...symptoms.map((each) => ({ ...causeReport(each, course, ending), root: root.cause.key })),
  ]);
  const counts = rowsOf(tally).flatMap(({ causes }) => [...causes.values()]);
  const accepted = runsOf(counts.filter(({ acceptedFor }) => acceptedFor !== undefined));
  const hasSeveral = causes.length > (accepted > 0 ? 0 : 1);
  const hasOverlap = runsOf(causes) + accepted > tally.failed;
  const fixed = fixOf(tally, causes, ending);
  return {
    title: titleOf(tally, hasOverlap || causes.length === 0 ? 0 : accepted),
    result: resultOf(tally, ending),
    rows: tableRows(tally, ending),
    tests: testReports(tally, ending),
    causes: reports,
    overlap:
      hasOverlap && hasSeveral ? "a run with several causes counts for each of them" : undefined,
    fixed,
    accepted: acceptedLists(tally, ending.accepted),
    chance: ending.isReplay ? undefined : course?.chanceText(ending.goal.maxFailures),
    qualifications: qualificationsOf(tally, ending.skippedInvariants).map((each) => ({
      ...each,
      title: qualificationKinds[each.kind].title,
    })),
    summary: summaryOf(tally, ending),
    statistics: ending.stats ? statsLines(tally, ending.skippedInvariants) : [],
    remarks: remarks(tally),
    briefRemarks: remarks(tally, false),
    changes: ending.historyReport ? historyLines(ending.historyReport) : [],
    totals: totalsOf(tally, causes, { causes: reports, fixed }, ending.skippedInvariants),
  };
}

const runsOf = (causes: readonly { readonly count: number }[]) =>
  causes.reduce((sum, { count }) => sum + count, 0);

function titleOf({ passed, failed, skipped }: Tally, accepted: number): string {
  if (failed === 0)
    return `${pluralise(passed, "run")} passed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
  const ofThem = accepted > 0 ? `, ${accepted} of them accepted` : "";
  return `${failed} of ${pluralise(passed + failed, "run")} failed${ofThem}`;
}

// The outputs of a tally. Each function decides the report, and lays it out as the command does.

import * as block from "../../src/reports/cause-block.ts";
import * as causes from "../../src/reports/cause-lines.ts";
import * as closing from "../../src/reports/closing.ts";
import type { ClosingOptions } from "../../src/reports/closing-options.ts";
import * as github from "../../src/reports/github.ts";
import * as json from "../../src/reports/json-lines.ts";
import * as junit from "../../src/reports/junit.ts";
import * as markdown from "../../src/reports/markdown.ts";
import type { Paints } from "../../src/reports/paints.ts";
import { reportOf } from "../../src/reports/report.ts";
import * as table from "../../src/reports/table.ts";
import { tableRows } from "../../src/reports/test-reports.ts";
import type { Tally } from "../../src/results/tally.ts";

export type TableOptions = table.TableOptions & { maxFailures?: number | undefined };
type Report = ReturnType<typeof reportOf>;

function ofTally<Rest extends unknown[], Output>(
  layOut: (report: Report, ending: ClosingOptions, ...rest: Rest) => Output,
) {
  return (tally: Tally, ending: ClosingOptions, ...rest: Rest) =>
    layOut(reportOf(tally, ending), ending, ...rest);
}

export function renderTable(
  tally: Tally,
  { maxFailures, ...options }: TableOptions,
  paint: Paints,
) {
  const goal = { iterations: 1, timeoutMs: 1, evidence: undefined, maxFailures };
  return table.renderTable(tableRows(tally, { ...options, goal }), options, paint);
}

export const closingLines = ofTally(closing.closingLines);
export const junitReport = ofTally(junit.junitReport);
export const markdownSummary = ofTally((report, _, maxBytes?: number) =>
  markdown.markdownSummary(report, maxBytes),
);
export const reportToGithub = ofTally(
  (report, ending, print: (line: string) => void, environment?: NodeJS.ProcessEnv) =>
    github.reportToGithub(report, ending, print, environment),
);
export const summaryLine = ofTally(json.summaryLine);
export const causeLines = ofTally((report, ending, paint: Paints) =>
  causes.causeLines(report, ending, paint),
);

/** Returns the report of the first cause. */
export const firstBlock = ofTally((report, { width }, isBrief: boolean = false) => [
  ...block.causeBlock(report.causes[0]!, { width, isBrief }),
  ...block.fixedLines(report),
]);

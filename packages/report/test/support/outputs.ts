// The outputs of a tally. Each function decides the report, and lays it out as the command does.

import type { Tally } from "../../../runner/src/results/tally.ts";
import * as block from "../../src/outputs/cause-block.ts";
import * as causes from "../../src/outputs/cause-lines.ts";
import * as closing from "../../src/outputs/closing.ts";
import type { ClosingOptions } from "../../src/outputs/closing-options.ts";
import * as github from "../../src/outputs/github.ts";
import * as json from "../../src/outputs/json-lines.ts";
import * as junit from "../../src/outputs/junit.ts";
import * as markdown from "../../src/outputs/markdown.ts";
import type { Paints } from "../../src/outputs/paints.ts";
import { reportOf } from "../../src/outputs/report.ts";
import * as table from "../../src/outputs/table.ts";
import { tableRows } from "../../src/outputs/test-reports.ts";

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

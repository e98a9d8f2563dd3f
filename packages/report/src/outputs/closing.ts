import { pluralise, shownPath } from "@raft-stress/results";
import type { UnreachedCode } from "@raft-stress/runner/results";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { wrap } from "@raft-stress/system/text";
import type { Report, Result } from "../report.ts";
import { maxBlockWidth } from "./cause-block.ts";
import { causeLines } from "./cause-lines.ts";
import { type ClosingOptions, isWhole } from "./closing-options.ts";
import { recapLines } from "./last-screen.ts";
import type { Paints } from "./paints.ts";
import { summarySentence } from "./remarks.ts";
import type { SuggestedCommand } from "./suggestions.ts";

/**
 * Returns the lines below the table: a block for each cause of failures, the statistics of --stats,
 * and a summary.
 */
export function closingLines(
  report: Report,
  options: ClosingOptions,
  paint: Paints,
): readonly string[] {
  const { width } = options;
  const wrapped = (line: string) => wrap(line, width);
  const accepted = report.accepted.flatMap(({ heading, items }) => [
    "",
    ...[heading, ...items.map((item) => `  ${item}`)].flatMap(wrapped),
  ]);
  const blocks = [...causeLines(report, options, paint), ...accepted];
  const statistics = report.statistics.flatMap(wrapped);
  const unreached = unreachedLines(options.unreachedCode, width);
  // Errors in the test selection go to stderr instead.
  const unmet = options.unmet?.filter(({ status }) => status !== exitCodes.noTest);
  const summary = [
    ...(statistics.length > 0 ? ["", ...statistics] : []),
    ...(unreached.length > 0 ? ["", ...unreached] : []),
    ...(blocks.length + statistics.length + unreached.length > 0 ? [""] : []),
    ...(options.page === undefined ? [] : [`Report: ${options.page}`]),
    ...report.summary.flatMap(wrapped),
    ...(report.chance === undefined ? [] : wrapped(report.chance)),
    ...(isWhole(options) ? report.remarks : report.briefRemarks).flatMap(wrapped),
    ...report.qualifications.flatMap(({ text, warned }) =>
      warned ? [] : text.split("\n").flatMap(wrapped),
    ),
    ...(unmet ?? []).flatMap((each) =>
      wrap(summarySentence(each), each.isLong ? Math.min(width, maxBlockWidth) : width),
    ),
    ...fixLines(report, options),
    ...historySection(report, options, paint),
    ...(options.forGap && !options.isReplay && !report.result.hasFailed
      ? suggestionLines(options.forGap, width)
      : []),
    ...(options.isReplay ? [] : adviceLines(report.result, options)),
  ];
  const last = lastLine(report.result, paint);
  const { screen } = options;
  // The first of the blocks' lines is empty.
  const recap = screen
    ? recapLines(report, [...blocks.slice(1), ...summary, last], screen, paint)
    : [];
  return [...(options.hasPrintedCauses ? accepted : blocks), ...summary, ...recap, last];
}

const maxSuggestions = 3;

/** Follows the verdicts of a check with its new failure, and with the commands that decide more. */
function fixLines({ causes: [cause] }: Report, { fixVerdicts, width }: ClosingOptions) {
  const isNew = cause && fixVerdicts?.every(({ outcome }) => outcome !== "failing");
  const commands = [...new Set(fixVerdicts?.flatMap(({ next }) => next ?? []))];
  return [
    ...(isNew ? wrap(`Another failure: ${cause.headline}`, width) : []),
    ...commands
      .slice(0, maxSuggestions)
      .flatMap((command) => suggestionLines({ why: "more runs", command }, width)),
  ];
}

/** Begins with `N passed, N failed`, and adds the result if these counts would suggest another. */
function lastLine({ passed, failed, skipped, status, suffix }: Result, paint: Paints): string {
  const counts = `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
  const line = counts + suffix;
  return status === exitCodes.passed ? paint.green(line) : paint.red(line);
}

function historySection(
  { changes }: Report,
  { historyReport, width }: ClosingOptions,
  paint: Paints,
): readonly string[] {
  if (!historyReport) return [];
  const lines = changes.flatMap((line) => wrap(line, width));
  return historyReport.changes.length > 0 ? lines.map(paint.red) : lines;
}

/** After clean runs, suggests the next command. */
function adviceLines({ passed, failed }: Result, options: ClosingOptions): readonly string[] {
  const { next, width, unmet = [] } = options;
  if (failed > 0 || passed === 0 || unmet.length > 0) return [];
  return [next, next?.also].flatMap((each) => (each ? suggestionLines(each, width) : []));
}

function suggestionLines(next: SuggestedCommand, width: number): readonly string[] {
  const line = `Try ${next.why}: ${next.command}`;
  return line.length <= width ? [line] : [...wrap(`Try ${next.why}:`, width), `  ${next.command}`];
}

const maxShown = 20;

/** Returns the lines of --coverage: two for each piece of code that no run has executed. */
export function unreachedLines(
  code: readonly UnreachedCode[] | undefined,
  width: number,
): readonly string[] {
  if (code === undefined) return [];
  if (code.length === 0) return ["The runs executed all of your code"];
  const hidden = code.length - maxShown;
  return [
    "Code that no run executed, starting with missed branches:",
    ...code.slice(0, maxShown).flatMap((each) => linesOf(each, width)),
    ...(hidden > 0 ? [`  and ${pluralise(hidden, "more place")}`] : []),
  ];
}

function linesOf(code: UnreachedCode, width: number): readonly string[] {
  const { file, line, lastLine, functionName, isBranch, text, reachedBy } = code;
  const lines = lastLine > line ? `${line}-${lastLine}` : `${line}`;
  const where = functionName === "" ? "" : isBranch ? `, in ${functionName}` : ", never called";
  const reachedByText = reachedBy === undefined ? "" : `; ${reachedBy} executes it`;
  return [`  ${shownPath(file)}:${lines}${where}${reachedByText}`, `    ${text}`.slice(0, width)];
}

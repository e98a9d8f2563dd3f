import type { Report, Result } from "@raft-stress/report";
import { pluralise, shownPath } from "@raft-stress/results";
import type { RateClaim } from "../options/spec.ts";
import { invariantUsage } from "../results/qualifications/invariants.ts";
import { lostCheckCounts } from "../results/qualifications/lost-checks.ts";
import { confidence, formatPercent, rateBoundAfterCleanRuns } from "../results/statistics.ts";
import { hasFailed, type Tally } from "../results/tally.ts";
import type { UnreachedCode } from "../results/unreached-code.ts";
import { isClaimShown, isSkipped, runsOnCurrentCode } from "../running/goal.ts";
import type { Suggestion } from "../running/subject.ts";
import { exitCodes } from "../terminal/exit-codes.ts";
import type { Paints } from "../terminal/output.ts";
import { formatNumber, wrap } from "../terminal/text.ts";
import { maxBlockWidth } from "./cause-block.ts";
import { causeLines } from "./cause-lines.ts";
import { type ClosingOptions, isWhole } from "./closing-options.ts";
import { recapLines } from "./last-screen.ts";
import { remarks, summarySentence } from "./remarks.ts";
import { statsLines } from "./stats-lines.ts";

/**
 * Returns the lines below the table: a block for each cause of failures, the statistics of --stats,
 * and a summary.
 */
export function closingLines(
  report: Report,
  tally: Tally,
  options: ClosingOptions,
  paint: Paints,
): readonly string[] {
  const { goal, width, stats, skippedInvariants } = options;
  const wrapped = (line: string) => wrap(line, width);
  const accepted = report.accepted.flatMap(({ heading, items }) => [
    "",
    ...[heading, ...items.map((item) => `  ${item}`)].flatMap(wrapped),
  ]);
  const blocks = [...causeLines(report, options, paint), ...accepted];
  const statistics = stats ? statsLines(tally, skippedInvariants).flatMap(wrapped) : [];
  const unreached = unreachedLines(options.unreachedCode, width);
  const lacksRuns = options.unmet?.some(({ status }) => status === exitCodes.noEvidence);
  const claim = goal.evidence && !lacksRuns ? evidenceLine(tally, goal.evidence, options) : [];
  // Errors in the test selection go to stderr instead.
  const unmet = options.unmet?.filter(({ status }) => status !== exitCodes.noTest);
  const summary = [
    ...(statistics.length > 0 ? ["", ...statistics] : []),
    ...(unreached.length > 0 ? ["", ...unreached] : []),
    ...(blocks.length + statistics.length + unreached.length > 0 ? [""] : []),
    ...(options.page === undefined ? [] : [`Report: ${options.page}`]),
    ...wrapped(summaryLine(tally, options)),
    ...claim.flatMap(wrapped),
    ...(report.chance === undefined ? [] : wrapped(report.chance)),
    ...remarks(tally, isWhole(options)).flatMap(wrapped),
    ...report.qualifications.flatMap(({ text, warned }) =>
      warned ? [] : text.split("\n").flatMap(wrapped),
    ),
    ...(unmet ?? []).flatMap((each) =>
      wrap(summarySentence(each), each.isLong ? Math.min(width, maxBlockWidth) : width),
    ),
    ...fixLines(report, options),
    ...historySection(report, options, paint),
    ...(options.forGap && !options.isReplay && !hasFailed(tally)
      ? suggestionLines(options.forGap, width)
      : []),
    ...(options.isReplay ? [] : adviceLines(tally, options)),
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

/** Rates are labelled as simulated, because a real machine has other schedules and frequencies. */
const isSimulated = (tally: Tally, { clock }: ClosingOptions) =>
  clock === "virtual" &&
  !tally.tests.some(({ test }) => test.isRealTime) &&
  !lostCheckCounts(tally)?.["the virtual clock"];

/** A bound on the failure rate above this is too weak to be worth printing. */
const maxRateBound = 0.3;

/** Returns an upper bound on the failure rate of each test, if no run has failed. */
function rateBoundText(tally: Tally, options: ClosingOptions): readonly string[] {
  const tests = tally.tests.filter(({ total }) => total > 0);
  if (options.unmet?.length || options.goal.evidence) return [];
  if (tests.some(({ failed, flaky }) => failed > 0 || flaky)) return [];
  const minRuns = Math.min(...tests.map((test) => runsOnCurrentCode(tally, test)));
  // Pool the runs of part X: each has a different plan, and a bug rarely affects only one of these
  // tests.
  const isPartX = tests.every(({ test }) => test.suite === "go" && test.isBeyond);
  const bound = rateBoundAfterCleanRuns(isPartX ? minRuns * tests.length : minRuns);
  if (tests.length === 0 || minRuns <= 1 || bound > maxRateBound) return [];
  const rate = `${isSimulated(tally, options) ? "simulated " : ""}failure rate`;
  const subject = tests.length === 1 ? rate : isPartX ? `combined ${rate}` : `each ${rate}`;
  return [`${subject} below ${formatPercent(bound)} (${confidence * 100}% confidence)`];
}

/**
 * Returns a line stating that the claim of --until or --require holds. Otherwise the claim is
 * reported as an unmet requirement.
 */
function evidenceLine(
  tally: Tally,
  evidence: RateClaim,
  options: ClosingOptions,
): readonly string[] {
  if (!isClaimShown(tally, evidence)) return [];
  const scope = isSimulated(tally, options) ? " on simulated schedules" : "";
  const [rate, confidence] = evidence.text.split("@");
  const subjectText = tally.tests.some(isSkipped) ? "every test that ran" : "every test";
  return [
    `Shown: the failure rate of ${subjectText} is below ${rate} (${confidence} confidence)${scope}`,
  ];
}

/** Says how many runs there were, what was checked in them, and what that shows. */
function summaryLine(tally: Tally, options: ClosingOptions): string {
  const invariants = invariantsTexts(tally, options.skippedInvariants);
  return [speedLine(tally, options), ...invariants, ...rateBoundText(tally, options)].join("; ");
}

function invariantsTexts(tally: Tally, skipped?: readonly string[]): readonly string[] {
  const checked = invariantUsage(tally, skipped)?.checked ?? [];
  if (checked.length === 0) return [];
  const unchecked = new Set(tally.facts.of("unchecked").map(({ invariant }) => invariant));
  const partly = checked.filter(({ invariant }) => unchecked.has(invariant.name)).length;
  return [
    `${pluralise(checked.length - partly, "invariant")} checked` +
      (partly === 0 ? "" : `, ${partly} more only in some runs`),
  ];
}

function speedLine(tally: Tally, options: ClosingOptions): string {
  const { clock, wallSeconds, reason, shards, stats } = options;
  const runs = tally.passed + tally.failed + tally.skipped - tally.before;
  const ended =
    reason === "interrupted" ? " (interrupted)" : reason === "deadline" ? " (ended by --for)" : "";
  if (shards !== undefined)
    return `${pluralise(runs, "run")} in ${pluralise(shards, "shard")}${ended}`;
  const seconds =
    tally.tests.reduce((sum, test) => sum + test.seconds.sum, 0) - tally.secondsBefore;
  const earlier = tally.before > 0 ? ` after ${tally.before} earlier ones` : "";
  const speed = wallSeconds > 0 ? seconds / wallSeconds : 0;
  const speedText =
    clock === "real"
      ? `, ${speed.toFixed(1)} at a time`
      : speed < 1
        ? ""
        : `, ${formatNumber(speed)} times as fast as real time`;
  const time = `${pluralise(runs, "run")} in ${wallSeconds.toFixed(2)} s${earlier}${ended}`;
  return stats ? time + speedText : time;
}

/** After clean runs, suggests the next command. */
function adviceLines(tally: Tally, options: ClosingOptions): readonly string[] {
  const { next, width, unmet = [] } = options;
  if (tally.failed > 0 || tally.passed === 0 || unmet.length > 0) return [];
  return [next, next?.also].flatMap((each) => (each ? suggestionLines(each, width) : []));
}

function suggestionLines(next: Suggestion, width: number): readonly string[] {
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

import type { ClockKind } from "@raft-stress/harness";
import { shownPath } from "@raft-stress/harness/results";
import type { UnreachedCode } from "../code-coverage/coverage.ts";
import { type NightReport, nightLines } from "../history/changes.ts";
import type { Evidence } from "../options/spec.ts";
import type { Investigations } from "../reduce/reduction.ts";
import type { EndReason } from "../results/run-result.ts";
import { cleanBound, confidence, formatPercent } from "../results/statistics.ts";
import { causesOf, explainedCauses, hasFailed, type Tally } from "../results/tally.ts";
import { type Goal, isShown, isSkipped, runsOfThisCode } from "../runner/goal.ts";
import { exitCodes } from "../terminal/exit-codes.ts";
import type { Paints } from "../terminal/output.ts";
import { counted, grouped, wrap } from "../terminal/text.ts";
import { type AcceptedReport, acceptedLists } from "./accepted-lines.ts";
import { assertionLines } from "./assertions.ts";
import { blockWidth, causeBlock } from "./cause-block.ts";
import { coveredLines } from "./covered.ts";
import { type Gaps, reservations, sentenceOf } from "./reservations.ts";
import { fitted } from "./rows.ts";
import { shownCause } from "./shown-cause.ts";
import { invariantUse, statsLines, unreachedEvents } from "./stats-lines.ts";
import { uncheckedLines } from "./unchecked-lines.ts";

/** The end of a command, for all kinds of reports. */
export interface ClosingOptions extends Gaps {
  /** Number of columns. Commands and paths are not wrapped, so that they can be copied. */
  readonly width: number;
  /** Returns the command line that repeats one run. `log`: the path of its log, if it was saved. */
  replayCommand(test: string, seed: string, log?: string): string;
  readonly explained?: Investigations | undefined;
  /** Only if there is a file of accepted failures. */
  readonly accepted?: AcceptedReport | undefined;
  /** Only with --history. */
  readonly night?: NightReport | undefined;
  readonly clock: ClockKind;
  readonly reason: EndReason;
  /** The exit status; undefined while experiments may still follow. */
  readonly status?: number;
  readonly wallSeconds: number;
  readonly goal: Goal;
  readonly isReplay?: boolean;
  readonly stats?: boolean;
  /** Number of merged shards. Their speed is not known. */
  readonly shards?: number;
  /** The command to try after clean runs. */
  readonly next?: Suggestion | undefined;
  /** The path of the report, if one was written. */
  readonly report?: string | undefined;
  /** The directory of the tested Go package. */
  readonly packageDirectory?: string | undefined;
  /** Only with --coverage. */
  readonly unreachedCode?: readonly UnreachedCode[] | undefined;
}

export interface Suggestion {
  /** What the command adds, such as `adversarial scheduling`. */
  readonly why: string;
  readonly command: string;
}

/**
 * Returns the lines below the table: a block for each cause of failures, the statistics of --stats,
 * and a summary. The last line is always `N passed, N failed`, and
 * `, N skipped` if a test skipped itself.
 */
export function closing(tally: Tally, options: ClosingOptions, paint: Paints): readonly string[] {
  const { goal, width, stats, skippedInvariants } = options;
  const wrapped = (line: string) => wrap(line, width);
  const accepted = acceptedLists(tally, options.accepted).flatMap(({ heading, items }) => [
    "",
    ...[heading, ...items.map((item) => `  ${item}`)].flatMap(wrapped),
  ]);
  const blocks = [...causeLines(tally, options, paint), ...accepted];
  const numbers = stats ? statsLines(tally, skippedInvariants).flatMap(wrapped) : [];
  const unreached = unreachedLines(options.unreachedCode, width);
  // A real machine has schedules that the simulation does not make, and at other rates.
  const scope = options.clock === "virtual" ? " on simulated schedules" : "";
  const lacksRuns = options.shortfalls?.some(({ status }) => status === exitCodes.noEvidence);
  const shown = goal.evidence && (lacksRuns ? [] : evidenceLine(tally, goal.evidence, scope));
  const proof = shown ?? proofLine(tally, scope);
  // Like other errors of the selection, these are on stderr.
  const shortfalls = options.shortfalls?.filter(({ status }) => status !== exitCodes.noTest);
  const skipped = tally.skipped > 0 ? `, ${tally.skipped} skipped` : "";
  const count = `${tally.passed} passed, ${tally.failed} failed${skipped}`;
  return [
    ...blocks,
    ...(options.report === undefined ? [] : ["", `Report: ${options.report}`]),
    ...(numbers.length > 0 ? ["", ...numbers] : []),
    ...(unreached.length > 0 ? ["", ...unreached] : []),
    ...(blocks.length + numbers.length + unreached.length > 0 ? [""] : []),
    ...proof.flatMap(wrapped),
    ...skippedLine(tally).flatMap(wrapped),
    ...invariantsLine(tally, skippedInvariants).flatMap(wrapped),
    ...coveredLines(tally).flatMap(wrapped),
    ...assertionLines(tally).flatMap(wrapped),
    ...reservations(tally, { skippedInvariants }).flatMap(wrapped),
    ...(shortfalls ?? []).flatMap((each) =>
      wrap(sentenceOf(each), each.isLong ? blockWidth(options) : width),
    ),
    ...nightPart(options, paint),
    ...wrapped(speedLine(tally, options)),
    ...(options.isReplay ? [] : adviceLines(tally, options)),
    hasFailed(tally) || options.shortfalls?.length ? paint.red(count) : paint.green(count),
  ];
}

function nightPart({ night, width }: ClosingOptions, paint: Paints): readonly string[] {
  if (!night) return [];
  const lines = nightLines(night).flatMap((line) => wrap(line, width));
  return night.changes.length > 0 ? lines.map(paint.red) : lines;
}

function causeLines(tally: Tally, options: ClosingOptions, paint: Paints): readonly string[] {
  const width = blockWidth(options);
  const causes = causesOf(tally);
  const blocks = causes.slice(0, explainedCauses).flatMap((cause) => {
    const [title, ...lines] = causeBlock(cause, options);
    return ["", ...fitted(title!, width, "    ").map(paint.red), ...lines];
  });
  const others = causes.slice(explainedCauses).flatMap((cause) => {
    const { log, job, failure } = cause.shortest;
    const where = log ?? options.replayCommand(job.test, job.seed);
    const { headline } = shownCause(cause, options);
    const { sentence, command } = failure?.proof ?? {};
    return [
      ...fitted(`  ${headline}: ${counted(cause.count, "run")}`, width),
      `    ${where}`,
      ...(command ? [...fitted(`    ${sentence}`, width), `    replay: ${command}`] : []),
    ];
  });
  if (others.length === 0) return blocks;
  return [...blocks, "", `${counted(causes.length - explainedCauses, "more cause")}:`, ...others];
}

/**
 * Returns the upper bound of the failure rate of the tests without a failure. The test with the
 * fewest runs determines it. There is none for a single run, which shows little.
 */
function proofLine(tally: Tally, scope: string): readonly string[] {
  const { tests } = tally;
  const clean = tests.filter((test) => test.failed === 0 && !test.flaky && test.total > 0);
  const totals = clean.map((test) => runsOfThisCode(tally, test));
  const least = Math.min(...totals);
  if (clean.length === 0 || least <= 1) return [];
  const others = clean.length < tests.length ? "The other" : "All";
  const subject = clean.length === 1 ? clean[0]!.test.name : `${others} ${clean.length} tests`;
  const runs = `${least}${totals.some((total) => total > least) ? " or more" : ""} runs`;
  // Each run of part X has another plan, and a fault seldom shows in one of its tests only.
  const isPartX =
    clean.length > 1 && clean.every(({ test }) => test.suite === "go" && test.isBeyond);
  const bound = formatPercent(cleanBound(isPartX ? least * clean.length : least));
  const rate = isPartX ? "their combined failure rate is" : "failure rate";
  const claim = `${rate} below ${bound} (${confidence * 100}% confidence)${scope}`;
  return [`${subject} passed ${runs}${clean.length === 1 ? "" : " each"}: ${claim}`];
}

/** Returns the names of tests that were skipped in all runs: nothing is known of them. */
function skippedLine({ tests }: Tally): readonly string[] {
  const names = tests.filter(isSkipped).map(({ test }) => test.name);
  return names.length === 0 ? [] : [`Skipped in every run: ${names.join(", ")}`];
}

/** Says that the claim of --until or --require was shown. If it was not, that is a shortfall. */
function evidenceLine(tally: Tally, evidence: Evidence, scope: string): readonly string[] {
  if (!isShown(tally, evidence)) return [];
  const [rate, confidence] = evidence.text.split("@");
  const which = tally.tests.some(isSkipped) ? "every test that ran" : "every test";
  return [
    `Shown: the failure rate of ${which} is below ${rate} (${confidence} confidence)${scope}`,
  ];
}

function invariantsLine(tally: Tally, skipped?: readonly string[]): readonly string[] {
  const use = invariantUse(tally, skipped);
  if (!use || use.checked.length === 0) return [];
  const { checked, notVisible, missing } = use;
  const excused = tally.tests.reduce((sum, test) => sum + test.excused, 0);
  const causes = tally.tests.flatMap(({ causes }) => [...causes.values()]);
  const violated = new Set(causes.flatMap(({ shortest }) => shortest.failure?.property ?? []));
  const unchecked = new Set(tally.facts.of("unchecked").map(({ text }) => text));
  const partly = checked.filter(({ invariant }) => unchecked.has(invariant.name)).length;
  const none = tally.failed === 0 ? "none violated" : "but no failure is due to a violation";
  return [
    [
      `${counted(checked.length - partly, "invariant")} checked at every event, ` +
        (partly === 0 ? "" : `${partly} more only in some runs, `) +
        (violated.size === 0 ? none : `${violated.size} violated`),
      ...(notVisible.length > 0
        ? [`${notVisible.length} not checked, because they need ${missing.join(" and ")}`]
        : []),
      ...(excused > 0
        ? [`${counted(excused, "liveness failure")} excused, because messages were lost or late`]
        : []),
    ].join("; "),
    ...uncheckedLines(tally, notVisible),
  ];
}

function speedLine(tally: Tally, { clock, wallSeconds, reason, shards }: ClosingOptions): string {
  const runs = tally.passed + tally.failed + tally.skipped - tally.before;
  const ended =
    reason === "interrupted" ? " (interrupted)" : reason === "deadline" ? " (ended by --for)" : "";
  if (shards !== undefined) return `${counted(runs, "run")} in ${counted(shards, "shard")}${ended}`;
  const seconds =
    tally.tests.reduce((sum, test) => sum + test.seconds.sum, 0) - tally.secondsBefore;
  const earlier = tally.before > 0 ? ` after ${tally.before} earlier ones` : "";
  const speed = wallSeconds > 0 ? seconds / wallSeconds : 0;
  const pace =
    clock === "real"
      ? `, ${speed.toFixed(1)} at a time`
      : speed < 1
        ? ""
        : `, ${grouped(speed)} times as fast as real time`;
  return `${counted(runs, "run")} in ${wallSeconds.toFixed(2)} s${earlier}${ended}${pace}`;
}

/** After clean runs, returns the number of tests that missed their purpose, or the next command. */
function adviceLines(tally: Tally, options: ClosingOptions): readonly string[] {
  const { next, width, stats, shortfalls = [] } = options;
  if (tally.failed > 0 || tally.passed === 0 || shortfalls.length > 0) return [];
  const idle = tally.tests.filter((test) => unreachedEvents(test).length > 0).length;
  if (idle > 0 && !stats) {
    const which = idle === 1 ? "it is" : "they are";
    const line =
      `${counted(idle, "test")} did not trigger the events that ${which} meant to trigger: ` +
      "--stats lists them";
    return wrap(line, width);
  }
  if (!next) return [];
  const line = `Try ${next.why}: ${next.command}`;
  return line.length <= width ? [line] : [...wrap(`Try ${next.why}:`, width), `  ${next.command}`];
}

const mostShown = 20;

/** Returns the lines of --coverage: two for each piece of code that no run has executed. */
export function unreachedLines(
  code: readonly UnreachedCode[] | undefined,
  width: number,
): readonly string[] {
  if (code === undefined) return [];
  if (code.length === 0) return ["The runs executed all of your code"];
  const hidden = code.length - mostShown;
  return [
    "Code that no run executed, starting with missed branches:",
    ...code.slice(0, mostShown).flatMap((each) => linesOf(each, width)),
    ...(hidden > 0 ? [`  and ${counted(hidden, "more place")}`] : []),
  ];
}

function linesOf(code: UnreachedCode, width: number): readonly string[] {
  const { file, line, lastLine, functionName, isBranch, text, reachedBy } = code;
  const lines = lastLine > line ? `${line}-${lastLine}` : `${line}`;
  const where = functionName === "" ? "" : isBranch ? `, in ${functionName}` : ", never called";
  const how = reachedBy === undefined ? "" : `; ${reachedBy} executes it`;
  return [`  ${shownPath(file)}:${lines}${where}${how}`, `    ${text}`.slice(0, width)];
}

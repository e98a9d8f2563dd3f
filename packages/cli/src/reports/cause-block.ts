// Lays out the report of a cause. Every subject has the same parts in the same order.
import { existsSync } from "node:fs";
import { replayOfLog } from "../options/invocation.ts";
import { userShell } from "../options/shell.ts";
import { runsToConfirm } from "../results/statistics.ts";
import type { Cause } from "../results/tally.ts";
import { commitCopy } from "../terminal/commit-copy.ts";
import type { CauseGroup } from "./cause-groups.ts";
import { allRemarks, frequency, mainRemarks } from "./cause-notes.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { fixLines } from "./fix-command.ts";
import { acceptCommands } from "./known-bug.ts";
import { leadLines } from "./lead-lines.ts";
import { abbreviatePlan } from "./plan-steps.ts";
import { hardWrap, labelledLines, stepLines, truncate } from "./rows.ts";
import { type ShownCause, shownCause } from "./shown-cause.ts";
import { briefEvents } from "./shown-events.ts";
import { simulationRemark } from "./simulation-remark.ts";
import { siteLines } from "./site-lines.ts";

/**
 * The width of a cause's block, even in a file or a pipe. Only commands and paths may be longer.
 */
export const blockWidth = ({ width }: Pick<ClosingOptions, "width">) => Math.min(width, 100);

interface Block {
  readonly cause: Cause;
  readonly shown: ShownCause;
  readonly options: ClosingOptions;
  readonly width: number;
  readonly isBrief: boolean;
}

/** Returns the report of one cause by itself. See `groupBlock`. */
export function causeBlock(
  cause: Cause,
  options: ClosingOptions,
  isBrief = false,
): readonly string[] {
  return groupBlock({ root: cause, symptoms: [] }, options, isBrief);
}

/**
 * Returns the report of a group's root, with a line for each symptom. The first line is the
 * headline, which is not wrapped. A block that `isBrief` leaves the rest to report.html and
 * `replay`. CI reports are never brief, because their readers may have neither.
 */
export function groupBlock(
  group: CauseGroup,
  options: ClosingOptions,
  isBrief = false,
): readonly string[] {
  const cause = group.root;
  const shown = shownCause(cause, options);
  const width = blockWidth(options);
  const block = { cause, shown, options, width, isBrief };
  const hasCount = isBrief && cause.count > 1;
  return [
    hasCount ? `${shown.headline} [${cause.count}\u00a0runs]` : shown.headline,
    ...whatHappened(block),
    ...experimentLines(block),
    ...planLines(block),
    ...eventLines(block),
    ...siteLines(shown, width),
    ...symptomLines(group, width),
    ...remarkLines(block),
    ...commandLines(group, block),
  ];
}

function whatHappened({ cause, shown, options, width, isBrief }: Block): readonly string[] {
  const { explanation, story, excerpt = [], timeline = [] } = shown.failure;
  const diagram = explanation ? [] : timeline.map((line) => `    ${line}`);
  // The diagram of the operations illustrates the sentence of the check, and not their story.
  const storyAt = diagram.length > 0 && story ? shown.sentences.indexOf(story.sentence) : Infinity;
  const paragraph = (text: string) => hardWrap(`  ${text}`, width);
  const remark = simulationRemark(cause, shown);
  return [
    ...(remark ? paragraph(remark.sentence) : []),
    ...(remark?.command ? [`  real:   ${remark.command}`] : []),
    ...excerpt.map((line) => `    ${truncate(line, width - 4)}`),
    ...(isBrief ? [] : paragraph(frequency(cause, options.goal.maxFailures))),
    ...joinedIfShort(shown.sentences.slice(0, storyAt), width - 2).flatMap(paragraph),
    ...diagram,
    ...shown.sentences.slice(storyAt).flatMap(paragraph),
    ...(isBrief ? [] : shown.details.flatMap((text) => paragraph(`- ${text}`))),
  ];
}

/** A short finding, such as `its log ends at 19`, continues the sentence of the check. */
function joinedIfShort(sentences: readonly string[], width: number): readonly string[] {
  const [check, finding, ...others] = sentences;
  if (check === undefined || finding === undefined || others.length > 0) return sentences;
  const joined = `${check.replace(/\.$/, "")}; ${finding}`;
  return check.endsWith(".") && joined.length <= width ? [joined] : sentences;
}

function experimentLines({ shown, width, isBrief }: Block): readonly string[] {
  const { proof } = shown.failure;
  // A brief block omits the sentence that the plan was shrunk, because it shows the plan.
  const omitted = isBrief && proof?.type === "plan" ? proof.sentence : undefined;
  const experiments = shown.experiments.filter((sentence) => sentence !== omitted);
  return leadLines({ listedLeads: shown.listedLeads, experiments }, width);
}

function planLines({ shown: { failure }, options, width }: Block): readonly string[] {
  const steps = options.isReplay ? (failure.plan ?? []) : abbreviatePlan(failure);
  return steps.flatMap((step, i) => labelledLines(i === 0 ? "plan" : "", step, width));
}

function eventLines({ shown, width, isBrief }: Block): readonly string[] {
  const { events, failure, leads, mark } = shown;
  const steps = isBrief ? briefEvents(events, failure, leads) : events;
  return stepLines(steps, width - 2, !isBrief, mark).map((line) => `  ${line}`);
}

function symptomLines({ symptomTexts = [] }: CauseGroup, width: number): readonly string[] {
  return symptomTexts.flatMap((text, i) => labelledLines(i === 0 ? "also" : "", text, width));
}

function remarkLines({ cause, shown, options, width, isBrief }: Block): readonly string[] {
  const remarks = isBrief
    ? mainRemarks(cause, shown, options.fixVerdicts !== undefined)
    : allRemarks(cause, shown, options.explained?.get(cause.key));
  return remarks.flatMap(({ label, text }) => labelledLines(label, text, width));
}

function commandLines(
  { symptoms }: CauseGroup,
  { cause, shown, options, isBrief }: Block,
): readonly string[] {
  const { job, log, external } = shown.run;
  const { proof } = shown.failure;
  const isProven = proof?.lines !== undefined || proof?.rate !== undefined;
  // With --commit, only a command that names the log tests the same code.
  const isInCopy = commitCopy() !== undefined;
  const showsExact = !isBrief && !isInCopy && userShell() === "posix";
  const replay = ((isBrief || isInCopy) && replayByLog(shown)) || proof?.command;
  return [
    ...(log === undefined ? [] : [`  log:    ${log}`, ...artifactLines(log)]),
    ...(shown.next ? [`  next:   ${shown.next}`] : []),
    `  replay: ${replay ?? options.replayCommand(job.test, job.seed, log)}`,
    ...(shown.resume && !(isBrief && isProven) ? [`  resume: ${shown.resume}`] : []),
    ...(external && showsExact ? [`  exact:  ${external.command}`] : []),
    ...acceptCommands(cause, options.accepted?.file).map((command) => `  accept: ${command}`),
    ...fixLines([cause, ...symptoms], options),
  ];
}

/** Returns undefined if the log is not that of the run that the experiments have found. */
export function replayByLog({ run: { log, variation }, failure: { proof } }: ShownCause) {
  if (log === undefined || (proof?.rate !== undefined && variation === undefined)) return undefined;
  const runs = runsToConfirm(proof?.rate);
  return replayOfLog(log) + (runs > 1 ? ` -n ${runs}` : "");
}

/** Returns the directory with the files that an external run has written, if there is one. */
function artifactLines(log: string): readonly string[] {
  const directory = log.replace(/\.log$/, ".artifacts");
  return existsSync(directory) ? [`  files:  ${directory}`] : [];
}

// Lays out the report of a cause as text. Every subject has the same parts in the same order.

import { wrap } from "@raft-stress/system/text";
import type { CauseReport, Command, Report } from "../report.ts";
import { leadLines } from "./lead-lines.ts";
import { hardWrap, labelledLines, labelWidth, stepLines, truncate, wrapAtClause } from "./rows.ts";
import { siteLines } from "./site-lines.ts";

/** The width of a block, even in a file or a pipe. Only commands and paths may be longer. */
export const maxBlockWidth = 100;

/** If the counts of a cause leave its text less room, its line is wrapped. */
const minSymptomWidth = 45;

interface Layout {
  readonly width?: number;
  /**
   * A brief block leaves the details to report.html and `replay`. CI reports are never brief,
   * because their readers may have neither.
   */
  readonly isBrief?: boolean;
}

/** Returns the lines of a cause. The first is the headline, which is not wrapped. */
export function causeBlock(
  cause: CauseReport,
  { width: columns = maxBlockWidth, isBrief = false }: Layout = {},
): readonly string[] {
  const width = Math.min(columns, maxBlockWidth);
  const shown = <Part extends { readonly isDetail?: boolean | undefined }>(
    parts: readonly Part[],
  ) => parts.filter(({ isDetail }) => !(isBrief && isDetail));
  const underLabel = (label: string, texts: readonly string[]) =>
    texts.flatMap((text, i) => labelledLines(i === 0 ? label : "", text, width));
  const { symptoms, failedAt } = cause;
  const symptomLines = (symptoms?.causes ?? []).map(({ text, counts }) => {
    const room = width - labelWidth - `-  ${counts}`.length;
    return `- ${isBrief ? withoutMiddle(text, room) : text} ${counts}`;
  });
  return [
    isBrief ? briefHeadline(cause) : cause.headline,
    ...whatHappened(cause, width, isBrief),
    ...shown(cause.experiments).flatMap(({ text }) => wrapAtClause(`  ${text}`, width)),
    ...leadLines(cause.leads, width),
    ...underLabel("plan", cause.plan.short),
    ...stepLines(shown(cause.events), width - 2, !isBrief).map((line) => `  ${line}`),
    ...underLabel("at", failedAt === undefined ? [] : [failedAt]),
    ...siteLines(cause.sites, width),
    ...underLabel("also", symptoms ? [symptoms.sentence, ...symptomLines] : []),
    ...shown(cause.remarks).flatMap(({ label, text }) => labelledLines(label, text, width)),
    ...shown(cause.commands).map((command) => commandLine(command, isBrief)),
  ];
}

/** Go's messages begin with their place and end with the innermost error, so both ends stay. */
function withoutMiddle(text: string, room: number): string {
  const width = Math.max(room, minSymptomWidth);
  const start = wrap(text, width / 2)[0]!;
  const endLength = Math.max(width - `${start} ... `.length, minSymptomWidth / 3);
  if (text.length <= `${start} ... `.length + endLength) return text;
  return `${start} ... ${text.slice(-endLength - 1).replace(/^\S* /, "")}`;
}

/** The no-break space keeps the count of runs on one line. */
function briefHeadline({ headline, runs, tags }: CauseReport): string {
  const words = [...(runs > 1 ? [`${runs}\u00a0runs`] : []), ...tags];
  return words.length === 0 ? headline : `${headline} [${words.join("; ")}]`;
}

function whatHappened(cause: CauseReport, width: number, isBrief: boolean): readonly string[] {
  const { doubt, sentences, story, diagram } = cause;
  const storyAt = diagram.length > 0 && story ? sentences.indexOf(story) : Infinity;
  const paragraph = (text: string) => hardWrap(`  ${text}`, width);
  return [
    ...(doubt ? paragraph(doubt.text) : []),
    ...(doubt?.command ? [commandLine({ label: "real", text: doubt.command })] : []),
    ...cause.excerpt.map((line) => `    ${truncate(line, width - 4)}`),
    ...(isBrief ? [] : paragraph([cause.frequency, ...cause.tags].join("; "))),
    ...joinedIfShort(sentences.slice(0, storyAt), width - 2).flatMap(paragraph),
    ...diagram.map((line) => `    ${line}`),
    ...sentences.slice(storyAt).flatMap(paragraph),
    ...(isBrief ? [] : cause.details.flatMap((text) => paragraph(`- ${text}`))),
  ];
}

/** A short finding, such as `its log ends at 19`, continues the sentence of the check. */
function joinedIfShort(sentences: readonly string[], width: number): readonly string[] {
  const [check, finding, ...others] = sentences;
  if (check === undefined || finding === undefined || others.length > 0) return sentences;
  const joined = `${check.replace(/\.$/, "")}; ${finding}`;
  return check.endsWith(".") && joined.length <= width ? [joined] : sentences;
}

export function commandLine({ label, text, withLog = text }: Command, hasLog = false): string {
  return `${`  ${label}:`.padEnd(labelWidth)}${hasLog ? withLog : text}`;
}

/** Returns the `fixed:` line, with any advice below it. */
export function fixedLines({ fixed }: Pick<Report, "fixed">): readonly string[] {
  if (fixed === undefined) return [];
  const { command, note, collect } = fixed;
  const noteLines = note ? wrap(`(${note})`, maxBlockWidth - labelWidth, "") : [];
  return [
    commandLine({ label: "fixed", text: command }),
    ...noteLines.map((line) => " ".repeat(labelWidth) + line),
    ...(collect ? [commandLine({ label: "more", text: collect })] : []),
  ];
}

/** Returns the causes that have a report of their own. */
export const rootsOf = ({ causes }: Report) => causes.filter(({ root }) => root === undefined);

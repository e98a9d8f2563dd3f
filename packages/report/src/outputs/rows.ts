// Lays out the lines of a cause's block that have a source location.

import { formatSeconds } from "@raft-stress/results";
import { wrap } from "@raft-stress/system/text";
import type { ReportedEvent } from "../report.ts";
import { spaceTimeDiagram } from "./space-time-diagram.ts";

/** A text with its source location. */
interface Row {
  readonly text: string;
  readonly place?: string | undefined;
  /** The location of the caller of `place`. It is shown next to the second line of the text. */
  readonly caller?: string | undefined;
}

/** Like `wrap`, but also breaks a word that is too long, unless it is a path. */
export function hardWrap(text: string, width: number, indent = "  "): readonly string[] {
  const space = Math.max(20, width - /^ */.exec(text)![0].length - indent.length);
  const broken = text.replaceAll(/\S{21,}/g, (word) =>
    word.length <= space || /^\(?[\w.@~/\\:-]*[/\\][^,]*,?$/.test(word)
      ? word
      : word.match(new RegExp(`.{1,${space}}$|.{1,${space - 1}},|.{1,${space}}`, "gu"))!.join(" "),
  );
  return wrap(broken, width, indent);
}

/** Truncates a line of code to `width` columns. */
export function truncate(source: string, width: number): string {
  const line = source.replaceAll(/\s+/g, " ");
  return line.length <= width ? line : `${line.slice(0, Math.max(0, width - 3))}...`;
}

export const labelWidth = "  replay: ".length;

/** Wraps a text behind a label such as `note:`, in the column of the commands. */
export function labelledLines(label: string, text: string, width: number): readonly string[] {
  const start = label === "" ? "" : `  ${label}: `;
  return hardWrap(text, width - labelWidth).map(
    (line, i) => `${(i === 0 ? start : "").padEnd(labelWidth)}${line}`,
  );
}

/**
 * Wraps a sentence before its last clause, such as `, and in 0 of 20`, if that needs no extra line.
 */
export function wrapAtClause(text: string, width: number): readonly string[] {
  const lines = hardWrap(text, width);
  const clauseStart = text.lastIndexOf(", ") + 1;
  const clauses = [
    ...hardWrap(text.slice(0, clauseStart), width),
    ...hardWrap(`   ${text.slice(clauseStart)}`, width),
  ];
  return clauseStart > 0 && clauses.length === lines.length ? clauses : lines;
}

/** The text column is never made narrower than this to fit locations or a diagram. */
const minTextWidth = 34;
const gap = "  ";

/** Returns `from line 270`, or the full location if the caller is in another file. */
function callerText({ place = "", caller }: Omit<Row, "text">): string {
  if (caller === undefined) return "";
  const isInSameFile = caller.startsWith(place.replace(/\d+$/, ""));
  return `from ${isInSameFile ? caller.replace(/.*:/, "line ") : caller}`;
}

const locationsWidth = (rows: readonly Row[]) =>
  Math.max(
    0,
    ...rows.map((row) =>
      row.place ? gap.length + Math.max(row.place.length, callerText(row).length) : 0,
    ),
  );

/** Returns the lines of each row, with the locations in a column on the right if there is room. */
function rowLines(rows: readonly Row[], width: number): readonly (readonly string[])[] {
  const space = width - locationsWidth(rows);
  const hasColumn = space >= minTextWidth;
  const texts = rows.map(({ text, place }) => hardWrap(text, hasColumn && place ? space : width));
  const column = Math.max(
    ...texts.flatMap((lines, i) => (rows[i]!.place ? lines.map(({ length }) => length) : [])),
  );
  return rows.map(({ place, caller }, i) => {
    const [first, ...others] = texts[i]!;
    if (place === undefined) return [first!, ...others];
    if (!hasColumn) return [first!, ...others, `  ${place}`];
    const places = caller && others.length > 0 ? [place, callerText({ place, caller })] : [place];
    return [first!, ...others].map((line, index) =>
      index < places.length ? `${line.padEnd(column)}${gap}${places[index]}` : line,
    );
  });
}

/**
 * Formats events with their numbers and times and, if it `isDrawn` and there is room, a diagram of
 * their servers. A marked event gets a `>` and its source.
 */
export function stepLines(
  steps: readonly ReportedEvent[],
  width: number,
  isDrawn: boolean,
): readonly string[] {
  // A run that was stopped cannot be repeated to find the numbers of its events.
  const numbers = alignRight(steps.map(({ event }) => (event > 0 ? `#${event}` : "")));
  const times = alignRight(steps.map(({ atMs }) => formatSeconds(atMs)));
  const hasMark = steps.some(({ isMarked }) => isMarked);
  const signOf = ({ isMarked }: ReportedEvent) => (isMarked ? "> " : "  ");
  const margins = steps.map(
    (step, i) => `${hasMark ? signOf(step) : ""}${numbers[i]} ${times[i]}${gap}`,
  );
  const blank = " ".repeat(margins[0]?.length ?? 0);
  const drawn = isDrawn ? spaceTimeDiagram(steps) : undefined;
  const lanesWidth = (drawn?.head.length ?? 0) + 1;
  const hasRoom = width - blank.length - lanesWidth - locationsWidth(steps) >= minTextWidth;
  const diagram = hasRoom ? drawn : undefined;
  const lanes = (text: string | undefined) => (text === undefined ? "" : `${text} `);
  const room = width - blank.length - (diagram ? lanesWidth : 0);
  const sourceOf = ({ source }: ReportedEvent) => (source ? [truncate(source, room)] : []);
  const lines = rowLines(steps, room).flatMap(([first, ...others], i) => [
    `${margins[i]}${lanes(diagram?.rows[i])}${first}`,
    ...[...others, ...sourceOf(steps[i]!)].map((line) => `${blank}${lanes(diagram?.gap)}${line}`),
  ]);
  const head = `${blank}${lanes(diagram?.head)}`.trimEnd();
  return head === "" ? lines : [head, ...lines];
}

function alignRight(cells: readonly string[]): readonly string[] {
  const width = Math.max(...cells.map(({ length }) => length));
  return cells.map((cell) => cell.padStart(width));
}

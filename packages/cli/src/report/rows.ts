// Lays out the lines of a block that have a place in the user's code.
import type { ShownEvent } from "@raft-stress/harness";
import { wrap } from "../terminal/text.ts";
import { spaceTimeDiagram } from "./space-time-diagram.ts";

/** A text with its place. */
interface Row {
  readonly text: string;
  readonly place?: string | undefined;
  /** The line that has called that of `place`. It is shown beside a second line of the text. */
  readonly caller?: string | undefined;
  /** The code at that place, if the line is proven. */
  readonly below?: string | undefined;
}

/** Wraps a text as `wrap` does. A word that is too long is broken, too, unless it is a path. */
export function fitted(text: string, width: number, indent = "  "): readonly string[] {
  const room = Math.max(20, width - /^ */.exec(text)![0].length - indent.length);
  const broken = text.replaceAll(/\S{21,}/g, (word) =>
    word.length <= room || /^\(?[\w.@~/\\:-]*[/\\][^,]*,?$/.test(word)
      ? word
      : word.match(new RegExp(`.{1,${room}}$|.{1,${room - 1}},|.{1,${room}}`, "gu"))!.join(" "),
  );
  return wrap(broken, width, indent);
}

/** Returns a line of code in at most `width` columns. */
export function cut(source: string, width: number): string {
  const line = source.replaceAll(/\s+/g, " ");
  return line.length <= width ? line : `${line.slice(0, Math.max(0, width - 3))}...`;
}

/** A column of text is not made narrower than this for the sake of places or lanes. */
const narrowestText = 34;
const gap = "  ";

/** Returns `from line 270`, or the whole place if the caller is in another file. */
function callerText({ place = "", caller }: Omit<Row, "text">): string {
  if (caller === undefined) return "";
  const isInSameFile = caller.startsWith(place.replace(/\d+$/, ""));
  return `from ${isInSameFile ? caller.replace(/.*:/, "line ") : caller}`;
}

const placesWidth = (rows: readonly Row[]) =>
  Math.max(
    0,
    ...rows.map((row) =>
      row.place ? gap.length + Math.max(row.place.length, callerText(row).length) : 0,
    ),
  );

/** Returns the lines of each row, with the places in a column at the right if there is room. */
export function rowLines(rows: readonly Row[], width: number): readonly (readonly string[])[] {
  const room = width - placesWidth(rows);
  const hasColumn = room >= narrowestText;
  const texts = rows.map(({ text, place }) => fitted(text, hasColumn && place ? room : width));
  const column = Math.max(
    ...texts.flatMap((lines, i) => (rows[i]!.place ? lines.map(({ length }) => length) : [])),
  );
  return rows.map(({ place, caller, below }, i) => {
    const [first, ...others] = texts[i]!;
    const code = below ? [cut(below, width)] : [];
    if (place === undefined) return [first!, ...others, ...code];
    if (!hasColumn) return [first!, ...others, `  ${place}`, ...code];
    const places = caller && others.length > 0 ? [place, callerText({ place, caller })] : [place];
    const lines = [first!, ...others].map((line, at) =>
      at < places.length ? `${line.padEnd(column)}${gap}${places[at]}` : line,
    );
    return [...lines, ...code];
  });
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;

/**
 * Returns events with their numbers and times, and a diagram of their servers if there is room.
 * `remark` stands above their texts. `sources`: the code at proven places.
 */
export function stepLines(
  steps: readonly ShownEvent[],
  width: number,
  remark: string,
  sources: Readonly<Record<string, string>> = {},
): readonly string[] {
  const rows = steps.map(({ text, place, caller, isCause }) => {
    const source = isCause && place ? sources[place] : undefined;
    if (source !== undefined) return { text, place, caller, below: `^ cause: ${source}` };
    return { text: isCause ? `${text}  <-\u00a0cause` : text, place, caller };
  });
  const numbers = padded(steps.map(({ event }) => `#${event}`));
  const times = padded(steps.map(({ atMs }) => seconds(atMs)));
  const margins = steps.map((_, i) => `${numbers[i]} ${times[i]}${gap}`);
  const blank = " ".repeat(margins[0]?.length ?? 0);
  const drawn = spaceTimeDiagram(steps);
  const lanesWidth = (drawn?.head.length ?? 0) + 1;
  const hasRoom = width - blank.length - lanesWidth - placesWidth(rows) >= narrowestText;
  const diagram = hasRoom ? drawn : undefined;
  const lanes = (text: string | undefined) => (text === undefined ? "" : `${text} `);
  const lines = rowLines(rows, width - blank.length - (diagram ? lanesWidth : 0)).flatMap(
    ([first, ...others], i) => [
      `${margins[i]}${lanes(diagram?.rows[i])}${first}`,
      ...others.map((line) => `${blank}${lanes(diagram?.gap)}${line}`),
    ],
  );
  const head = `${blank}${lanes(diagram?.head)}${remark}`.trimEnd();
  // The space that cannot be broken has kept the mark together.
  return [...(head === "" ? [] : [head]), ...lines].map((line) => line.replace("\u00a0", " "));
}

function padded(cells: readonly string[]): readonly string[] {
  const width = Math.max(...cells.map(({ length }) => length));
  return cells.map((cell) => cell.padStart(width));
}

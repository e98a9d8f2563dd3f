// Answers `logs --code`: the lines of the user's source that ran, with their values.

import { existsSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import type { Paints } from "@raft-stress/report/outputs";
import { formatSeconds } from "@raft-stress/results";
import { jsonLine } from "@raft-stress/system/plain-text";
import { wrap } from "@raft-stress/system/text";
import {
  type CodeRow,
  type CodeView,
  type KeyLine,
  type Note,
  notesText,
  plainValue,
  type ShownCall,
  shorten,
} from "@raft-stress/timeline";

/** The lines of a source file; undefined if it cannot be read. */
export type Sources = (file: string) => readonly string[] | undefined;

export function readSources(): Sources {
  const known = new Map<string, readonly string[] | undefined>();
  return (file) => {
    if (!known.has(file))
      known.set(file, existsSync(file) ? readFileSync(file, "utf8").split(/\r?\n/) : undefined);
    return known.get(file);
  };
}

/** Only generated code has longer lines. */
const maxSourceLength = 500;

/** Returns why the source of a view cannot be shown, if it cannot. */
export function whyNoSource({ calls }: CodeView, sources: Sources): string | undefined {
  for (const row of calls.flatMap(({ rows }) => rows)) {
    if ("remark" in row) continue;
    const text = sources(row.file)?.[row.line - 1];
    if (text === undefined) return `the source of '${row.file}' cannot be read`;
    if (text.length > maxSourceLength) return `'${row.file}' is minified, and has no source map`;
  }
  return undefined;
}

/** The values begin in one column, unless a line is longer than this, or than its share. */
const maxNoteColumn = 64;
const maxCodeShare = 0.6;
/** Values are cut to fit beside their line if that leaves so much. Otherwise they go below it. */
const minNoteLength = 60;
/** On a narrow terminal, values and remarks may take about two rows. */
const maxWrappedLength = 130;
/** As wide as the number of a line. */
const gutter = " ".repeat(6);

interface Style {
  readonly width: number;
  readonly paint: Paints;
  readonly isWhole: boolean;
}

interface SourceLine {
  readonly code: string;
  /** What its further rows begin with. */
  readonly margin: string;
  notes(room?: number): string;
}

function wrapBehind(text: string, margin: string, width: number): readonly string[] {
  const indent = " ".repeat(Math.max(margin.length - indentOf(text), 0));
  return wrap(text, width, indent).map((row, i) => (i === 0 ? row : margin + row.trimStart()));
}

function withValues({ code, margin, notes }: SourceLine, column: number, style: Style) {
  const { width, paint, isWhole } = style;
  const start = `${code.padEnd(column)}  `;
  const room = width - start.length;
  const values = notes();
  if (values !== "" && room >= Math.min(values.length, minNoteLength))
    return [start + paint.bold(isWhole ? values : notes(room))];
  const source = wrapBehind(code, `${margin}    `, width);
  if (values === "") return source;
  const below = wrap(`└ ${isWhole ? values : notes(maxWrappedLength)}`, width - margin.length);
  return [...source, ...below.map((row) => margin + paint.bold(row))];
}

export function keyLineRows(key: KeyLine, sources: Sources, style: Style): readonly string[] {
  const source = sources(key.file)?.[key.line - 1]?.trim() ?? "";
  const code = `#${key.event} ${key.server} ${basename(key.file)}:${key.line}  ${source}`;
  const notes = (room?: number) => notesText(key.notes, source, room);
  return withValues({ code, margin: gutter, notes }, 0, { ...style, isWhole: false });
}

export function callLines(call: ShownCall, sources: Sources, style: Style): readonly string[] {
  const { width, paint, isWhole } = style;
  const fit = (text: string, room: number) => (isWhole ? text : shorten(text, room));
  const actor = call.server + (call.goroutine ? ` g${call.goroutine}` : "");
  const when = `#${call.event} ${formatSeconds(call.atMs)}  ${actor} ${call.origin ?? ""}`;
  const others = call.given.filter((event) => event !== call.event);
  const also = others.length > 0 ? ` (shown for #${call.given.join(", #")})` : "";
  const rows = withSource(call.rows, sources);
  const lengths = rows.map(({ code, notes }) => (notes() ? code.length : 0));
  const maxColumn = Math.min(maxNoteColumn, width * maxCodeShare);
  const column = Math.max(0, ...new Set(lengths.filter((length) => length <= maxColumn)));
  const remark = (text: string, separator: string, margin: string) => {
    const shown = isWhole ? text : firstItems(text, separator, Math.max(width, maxWrappedLength));
    return wrapBehind(shown, `${margin}  `, width).map((row) => paint.dim(row));
  };
  const lines = rows.flatMap((row) =>
    row.isRemark ? remark(row.code, ",", row.margin) : withValues(row, column, style),
  );
  const sets = call.lastSet[0] ? [`      last set: ${call.lastSet.join("; ")}`] : [];
  return [
    ...wrap(when.trimEnd() + also, width).map((row) => paint.bold(row)),
    fit(`${call.place}  ${call.text}`, width),
    ...lines,
    ...sets.flatMap((line) => remark(line, ";", gutter)),
  ];
}

function firstItems(line: string, separator: string, width: number): string {
  const end = line.lastIndexOf(separator, width - 3);
  return line.length <= width || end < 0 ? line : `${line.slice(0, end)}${separator} …`;
}

const expanded = (text: string) => text.replace(/^\t+/, (tabs) => "  ".repeat(tabs.length));
const indentOf = (text: string) => expanded(text).search(/\S|$/);

/** Indents each function from the margin, and an inner call behind a bar. */
function withSource(rows: readonly CodeRow[], sources: Sources) {
  const textOf = ({ file, line }: { file: string; line: number }) => sources(file)![line - 1]!;
  // The rows of one call share an object, which ends up with their least indentation.
  const byDepth: { indent: number }[] = [];
  const least = rows.map((row) => {
    byDepth.length = row.depth + 1;
    byDepth[row.depth] ??= { indent: Infinity };
    const shared = byDepth[row.depth]!;
    if ("file" in row && textOf(row))
      shared.indent = Math.min(shared.indent, indentOf(textOf(row)));
    return shared;
  });
  return rows.flatMap((row, i) => {
    const bars = "│ ".repeat(row.depth);
    if ("remark" in row)
      return {
        code: `      ${bars}… ${row.remark}`,
        margin: gutter + bars,
        notes: () => "",
        isRemark: true,
      };
    const source = textOf(row).trim();
    if (source === "" || source.startsWith("//")) return [];
    const indent = " ".repeat(indentOf(textOf(row)) - least[i]!.indent);
    const code = `${`${row.line}`.padStart(4)}  ${bars}${indent}${source}`;
    const notes = (room?: number) => notesText(row.notes, source, room);
    return { code, margin: gutter + bars + indent, notes, isRemark: false };
  });
}

/** docs/reference/logs-reference.md describes these fields, which are stable. */
export function callJson({ rows, ...call }: ShownCall, sources: Sources): string {
  const noteJson = ({ line: _, ...note }: Note) => ({
    ...note,
    ...(note.kind === "condition" && { operands: note.operands.map(plainValue) }),
    ...(note.kind === "value" && { value: plainValue(note.value) }),
  });
  const lines = rows.map((row) =>
    "remark" in row
      ? row
      : { ...row, source: sources(row.file)![row.line - 1], notes: row.notes.map(noteJson) },
  );
  return jsonLine({ ...call, lines });
}

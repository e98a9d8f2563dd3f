// Answers `logs --code`: the lines of the user's source that ran, with their values.
import { existsSync, readFileSync } from "node:fs";
import { formatSeconds, jsonLine } from "@raft-stress/harness/results";
import {
  type CodeRow,
  type CodeView,
  type Note,
  notesText,
  plainValue,
  type ShownCall,
  shorten,
} from "@raft-stress/harness/timeline";
import type { Paints } from "../terminal/output.ts";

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

/** The values begin in one column, unless a line is longer than this. */
const maxNoteColumn = 64;
const minNoteLength = 60;

interface Style {
  readonly width: number;
  readonly paint: Paints;
  readonly isWhole: boolean;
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
  const column = Math.max(0, ...lengths.filter((length) => length <= maxNoteColumn));
  const lines = rows.map(({ code, notes, isRemark }) => {
    if (isRemark) return paint.dim(isWhole ? code : firstItems(code, ",", width));
    const start = `${code.padEnd(column)}  `;
    const text = notes(isWhole ? Infinity : Math.max(width - start.length, minNoteLength));
    return text ? start + paint.bold(text) : code;
  });
  const sets = call.lastSet[0] ? [`      last set: ${call.lastSet.join("; ")}`] : [];
  return [
    paint.bold(when.trimEnd() + also),
    fit(`${call.place}  ${call.text}`, width),
    ...lines,
    ...sets.map((line) => paint.dim(isWhole ? line : firstItems(line, ";", width))),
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
  const marginOf = (position: number) => {
    const { depth } = rows[position]!;
    const first = rows.findLastIndex((it, i) => i < position && it.depth < depth) + 1;
    const next = rows.findIndex((it, i) => i > position && it.depth < depth);
    const own = rows.slice(first, next < 0 ? undefined : next).filter((it) => it.depth === depth);
    return Math.min(...own.map((it) => ("file" in it && textOf(it) ? indentOf(textOf(it)) : 99)));
  };
  return rows.flatMap((row, i) => {
    const bars = "│ ".repeat(row.depth);
    if ("remark" in row)
      return { code: `      ${bars}… ${row.remark}`, notes: () => "", isRemark: true };
    const source = textOf(row).trim();
    if (source === "" || source.startsWith("//")) return [];
    const indent = " ".repeat(indentOf(textOf(row)) - marginOf(i));
    const code = `${`${row.line}`.padStart(4)}  ${bars}${indent}${source}`;
    return { code, notes: (room?: number) => notesText(row.notes, source, room), isRemark: false };
  });
}

/** docs/failures/logs-reference.md describes these fields, which are stable. */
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

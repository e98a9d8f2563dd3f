// Lays out a page of the manual for a terminal. marked parses it, and wrap-ansi breaks its lines.

import { stripVTControlCharacters } from "node:util";
import type { Paints } from "@raft-stress/report/outputs";
import { lexer, type MarkedToken, type Token, type Tokens } from "marked";
import wrapAnsi from "wrap-ansi";

interface Layout {
  readonly width: number;
  readonly paint: Paints;
  /** Returns how to reach the target of a link; undefined if the link's text is enough. */
  describeLink(target: string): string | undefined;
}

/** A table that needs narrower columns than this is shown as a list. */
const minWrappedColumn = 24;
const columnGap = "  ";

export function formatMarkdown(markdown: string, layout: Layout): string {
  return `${separated(blocks(lexer(markdown), layout)).join("\n")}\n`;
}

const widthOf = (text: string) => stripVTControlCharacters(text).length;
const wrapped = (text: string, width: number) => wrapAnsi(text, width, { hard: true }).split("\n");
const separated = (groups: readonly string[][]) => groups.flatMap((it) => ["", ...it]).slice(1);
const narrowed = (layout: Layout, by: number) => ({ ...layout, width: layout.width - by });

/** Puts a marker before the first line, and aligns the others with it. */
function hanging(marker: string, lines: readonly string[]): string[] {
  const indent = " ".repeat(marker.length);
  return lines.map((line, i) => `${i === 0 ? marker : indent}${line}`.trimEnd());
}

function blocks(tokens: readonly Token[], layout: Layout): string[][] {
  return tokens.map((it) => block(it as MarkedToken, layout)).filter(({ length }) => length > 0);
}

function block(token: MarkedToken, layout: Layout): string[] {
  switch (token.type) {
    case "space":
    case "def":
      return [];
    case "html":
      return token.text.startsWith("<!--") ? [] : wrapped(token.text.trim(), layout.width);
    case "heading":
      return heading(token, layout);
    case "code":
      // Code is not wrapped, so that a command can be copied.
      return hanging("  ", token.text.split("\n")).map(layout.paint.cyan);
    case "blockquote":
      return separated(blocks(token.tokens, narrowed(layout, 2))).map((line) => `│ ${line}`);
    case "list":
      return list(token, layout);
    case "table":
      return table(token, layout);
    default:
      return wrapped(span(token, layout), layout.width);
  }
}

function heading({ tokens, depth }: Tokens.Heading, layout: Layout): string[] {
  const lines = wrapped(layout.paint.bold(inline(tokens, layout)), layout.width);
  const rule = ["═", "─"][depth - 1] ?? "┄";
  return [...lines, rule.repeat(Math.max(...lines.map(widthOf)))];
}

function list({ items, ordered, start, loose }: Tokens.List, layout: Layout): string[] {
  const join = (groups: string[][]) => (loose ? separated(groups) : groups.flat());
  const shown = items.map(({ tokens }, i) => {
    const marker = ordered ? `${Number(start) + i}. ` : "• ";
    return hanging(marker, join(blocks(tokens, narrowed(layout, marker.length))));
  });
  return join(shown);
}

function table(token: Tokens.Table, layout: Layout): string[] {
  const textsOf = (cells: Tokens.TableCell[]) => cells.map(({ tokens }) => inline(tokens, layout));
  const header = textsOf(token.header);
  const rows = token.rows.map(textsOf);
  const columns = header.map((title, i) => [title, ...rows.map((row) => row[i] ?? "")]);
  const widths = columnWidths(columns, layout.width);
  if (widths === undefined) return separated(rows.map((row) => rowAsList(row, header, layout)));
  const body = rows.map((row) => rowInColumns(row, widths));
  const isWrapped = body.some((lines) => lines.length > 1);
  return [
    ...rowInColumns(header, widths).map(layout.paint.bold),
    layout.paint.dim(widths.map((width) => "─".repeat(width)).join(columnGap)),
    ...(isWrapped ? separated(body) : body.flat()),
  ];
}

/** Narrows the widest columns until all fit, but splits no word. Undefined if that fails. */
function columnWidths(columns: readonly string[][], width: number): number[] | undefined {
  const space = width - columnGap.length * (columns.length - 1);
  const sizes = columns.map((cells) => ({
    cell: Math.max(1, ...cells.map(widthOf)),
    word: Math.max(...cells.flatMap((cell) => cell.split(" ")).map(widthOf)),
  }));
  for (let limit = space; limit >= minWrappedColumn; limit--) {
    const widths = sizes.map(({ cell, word }) => Math.max(word, Math.min(cell, limit)));
    if (widths.reduce((sum, each) => sum + each) <= space) return widths;
  }
  return undefined;
}

function rowInColumns(row: readonly string[], widths: readonly number[]): string[] {
  const cells = widths.map((width, i) => ({ width, lines: wrapped(row[i] ?? "", width) }));
  const height = Math.max(...cells.map(({ lines }) => lines.length));
  const padded = (text: string, width: number) => text + "".padEnd(width - widthOf(text));
  return Array.from({ length: height }, (_, i) => {
    const parts = cells.map(({ width, lines }) => padded(lines[i] ?? "", width));
    return parts.join(columnGap).trimEnd();
  });
}

function rowAsList(row: readonly string[], header: readonly string[], layout: Layout): string[] {
  const { paint, width } = layout;
  return row.flatMap((cell, i) => {
    if (cell === "") return [];
    if (i === 0) return wrapped(paint.bold(cell), width);
    const label = header[i] ? `${paint.dim(`${header[i]}:`)} ` : "";
    return hanging("    ", wrapped(label + cell, width - 4));
  });
}

function inline(tokens: readonly Token[], layout: Layout): string {
  return tokens.map((token) => span(token as MarkedToken, layout)).join("");
}

function span(token: MarkedToken, layout: Layout): string {
  const { paint } = layout;
  switch (token.type) {
    case "codespan":
      return paint.on ? paint.cyan(token.text) : `\`${token.text}\``;
    case "strong":
      return paint.bold(inline(token.tokens, layout));
    case "em":
      return paint.italic(inline(token.tokens, layout));
    case "link": {
      const text = inline(token.tokens, layout);
      const target = layout.describeLink(token.href) ?? text;
      return target === text ? text : `${text} ${paint.dim(`(${target})`)}`;
    }
    case "image":
      return `[picture: ${token.text}]`;
    case "escape":
      return token.text;
    case "paragraph":
    case "text":
      return token.tokens ? inline(token.tokens, layout) : token.text.replaceAll(/\s*\n\s*/g, " ");
    default:
      return token.raw;
  }
}

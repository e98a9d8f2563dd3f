// Formats the fields of servers side by side.
import { formatSeconds } from "@raft-stress/results";
import { listLine, wrap } from "@raft-stress/system/text";
import {
  bareKey,
  containsKeys,
  formatPath,
  formatValue,
  hasParts,
  isUnreadRow,
  nameOf,
  nameResolver,
  type Path,
  type Query,
  type RaftLayout,
  rowsBelow,
  type ServerState,
  type StateRow,
  shorten,
  type Timeline,
  type Value,
} from "@raft-stress/timeline";
import { logLabels, rowsByIndex, shortEntry } from "./log-rows.ts";

const minCellWidth = 16;
const labelWidth = 32;
const maxRows = { whole: Infinity, usual: 30, brief: 16 };
const maxBriefLines = 24;
/** Unless a query asks for them, the elements of a list or map are shown up to this number. */
const maxElements = 10;

/** Returns the outermost fields and elements that match the query; all fields if it has none. */
export function matchingRows(
  timeline: Timeline,
  states: readonly ServerState[],
  { field, grep }: Query,
): readonly StateRow[] {
  const wanted = field === undefined ? [] : nameResolver(timeline)(field);
  const has = (text: string) => text.toLowerCase().includes(grep?.toLowerCase() ?? "");
  const search = (row: StateRow): readonly StateRow[] => {
    const { path, values } = row;
    if (path.length === 1 || !containsKeys(path.map(bareKey), wanted))
      return rowsBelow(states, path).flatMap(search);
    if (has(formatPath(path))) return [row];
    if (!values.some((value) => value !== undefined && has(formatValue(value)))) return [];
    const inner = isElement(path) ? [] : rowsBelow(states, path).flatMap(search);
    return inner.length > 0 ? inner : [row];
  };
  return rowsBelow(states, []).flatMap(search);
}

const isElement = (path: Path) => path.at(-1)!.startsWith("[");
const textOf = (value: Value | undefined) => (value === undefined ? "-" : formatValue(value));

/** Returns when each server last sent a request, which shows who does nothing in a stall. */
export function lastRequests(timeline: Timeline, states: readonly ServerState[], position: number) {
  const sends = timeline.entries.filter(({ topic }, i) => topic === "SEND" && i <= position);
  const timeOf = ({ name }: ServerState) => {
    const last = sends.findLast((entry) => nameOf(timeline, entry) === name);
    return last ? formatSeconds(last.atMs) : "none";
  };
  return sends[0] ? [["(last request sent)", ...states.map(timeOf)]] : [];
}

export function firstLines(lines: readonly string[]): readonly string[] {
  const more = lines.length - maxBriefLines;
  if (more <= 1) return lines;
  return [
    ...lines.slice(0, maxBriefLines),
    `Left out: ${more} lines. To see them, ask for --state alone`,
  ];
}

export interface TableFormat {
  readonly width: number;
  readonly size: keyof typeof maxRows;
  readonly layout: RaftLayout | undefined;
}

/** A `whole` table has all elements and values in full, and a `brief` one no elements. */
export function stateTable(
  states: readonly ServerState[],
  rows: readonly StateRow[],
  { width, size, layout }: TableFormat,
  activity: readonly string[][],
): readonly string[] {
  const isWhole = size === "whole";
  const cellWidth = Math.max(minCellWidth, Math.floor((width - labelWidth) / states.length) - 2);
  const logs = logLabels(states, layout);
  const shortTexts = ({ path, values }: StateRow) => {
    const isEntry = logs.has(formatPath(path.slice(0, -1)));
    return values.map((value) =>
      isEntry && value !== undefined
        ? shortEntry(value, cellWidth, layout)
        : shorten(textOf(value), cellWidth),
    );
  };
  const unread: string[] = [];
  /** By their values, the labels of the objects and lists that take several rows. */
  const expanded = new Map<string, string>();
  /** A string is a line outside of the columns. */
  const expand = ({ path, values }: StateRow): (string | string[])[] => {
    const [label, texts] = [formatPath(path), values.map(textOf)];
    if (isUnreadRow({ path, values }) && !isElement(path)) {
      unread.push(label);
      return [];
    }
    if (texts.every(({ length }) => length <= cellWidth)) return [[label, ...texts]];
    if (isElement(path) || !values.some(hasParts)) {
      if (!isWhole) return [[label, ...shortTexts({ path, values })]];
      const owners = (text: string) =>
        states.flatMap(({ name }, i) => (texts[i] === text ? name : []));
      return [...new Set(texts)].map((text) => `${label}  ${owners(text).join(" ")}: ${text}`);
    }
    const byIndex = logs.has(label) ? rowsByIndex({ path, values }, layout) : undefined;
    const parts = byIndex ?? rowsBelow(states, path);
    const isList = parts.some((part) => isElement(part.path));
    // An object that has several names would otherwise fill the table once for each.
    const twin = expanded.get(texts.join("\n"));
    if (twin !== undefined) return [`${label} equals ${twin}`];
    if (!isList || size !== "brief") expanded.set(texts.join("\n"), label);
    if (!isList) return parts.flatMap(expand);
    const sizes = values.map((it) =>
      hasParts(it) ? `<length ${Object.keys(it).length}>` : textOf(it),
    );
    if (size === "brief") return [[label, ...sizes]];
    if (isWhole || parts.length <= maxElements)
      return [[label, ...sizes], ...parts.flatMap(expand)];
    const differs = (part: StateRow) =>
      new Set(part.values.filter((it) => it !== undefined).map(textOf)).size > 1;
    const shown = new Set([parts.find(differs) ?? parts[0]!, ...parts.slice(-3)]);
    const rest = `  (${parts.length - shown.size} more: add --field ${bareKey(path.at(-1)!)})`;
    return [[label, ...sizes], ...parts.filter((part) => shown.has(part)).flatMap(expand), rest];
  };
  const head = ["", ...states.map(({ name, isDown }) => (isDown ? `${name} (down)` : name))];
  const all = rows.flatMap(expand);
  // In a long table, the differences between the servers matter most.
  const isShared = (line: string | string[]): line is string[] =>
    all.length > maxRows[size] && typeof line !== "string" && new Set(line.slice(1)).size === 1;
  const shared = all.filter(isShared).map(([label, value]) => `${label}=${value}`);
  const table = [head, ...activity, ...all.filter((line) => !isShared(line))];
  const cells = table.filter((line) => typeof line !== "string");
  const widths = head.map((_, i) => cells.reduce((max, line) => Math.max(max, line[i]!.length), 0));
  const aligned = (line: string[]) =>
    line
      .map((cell, i) => cell.padEnd(widths[i]!))
      .join("  ")
      .trimEnd();
  return [
    ...table.map((line) => (typeof line === "string" ? line : aligned(line))),
    ...[...listLine("the same in all", shared), ...listLine("not read", unread)].flatMap((line) =>
      wrap(line, width),
    ),
  ];
}

import { stripVTControlCharacters } from "node:util";
import type { Options } from "@raft-stress/options";
import { subjectTypeOf } from "@raft-stress/options";
import { wrap } from "@raft-stress/system/text";
import Table from "cli-table3";
import type { Figure, Row } from "../report.ts";
import type { Paints } from "./paints.ts";

export interface TableOptions extends Pick<Options, "clock" | "exec" | "go" | "stats" | "timing"> {
  readonly quiet?: boolean;
  readonly bail?: boolean;
  /** Columns of the terminal; undefined for a file or a pipe. */
  readonly width?: number | undefined;
}

interface Column {
  readonly heading: string;
  cell(row: Row): string;
}

/** The same borders as in dstest.py: heavy lines around the header, light ones below. */
const box = {
  top: "━",
  "top-left": "┏",
  "top-mid": "┳",
  "top-right": "┓",
  left: "│",
  middle: "│",
  right: "│",
  mid: "━",
  "left-mid": "┡",
  "mid-mid": "╇",
  "right-mid": "┩",
  bottom: "─",
  "bottom-left": "└",
  "bottom-mid": "┴",
  "bottom-right": "┘",
};
const headBars = { left: "┃", middle: "┃", right: "┃" };
const emptyCell = "-";

/**
 * Formats a table with a row for each test. If the terminal is too narrow, each group of columns
 * becomes a separate table, or plain lines if even that is too wide. Empty if there is no row.
 */
export function renderTable(all: readonly Row[], options: TableOptions, paint: Paints): string {
  const { width = Number.POSITIVE_INFINITY } = options;
  const rows = rowsToShow(all, options);
  if (rows.length === 0) return "";
  const name: Column = { heading: "Test", cell: (row) => paintName(row, width, paint) };
  const fits = (text: string) => stripVTControlCharacters(text.split("\n")[0]!).length <= width;
  const groups = [
    all.some(({ flaky }) => flaky) ? [...countColumns, flakyColumn] : countColumns,
    ...(options.timing ? [timingColumns(options)] : []),
    ...(options.stats ? [statsColumns] : []),
    ...(options.stats && subjectTypeOf(options).usesProcesses ? [labColumns(rows)] : []),
  ];
  const whole = drawTable(rows, [name, ...groups.flat()], paint);
  if (fits(whole)) return whole;
  const parts = groups.map((group) => {
    const table = drawTable(rows, [name, ...group], paint);
    return fits(table) ? table : plainLines(rows, group, width);
  });
  return parts.join("\n");
}

/** -q leaves out the rows that passed, unless their times or statistics were asked for. */
function rowsToShow(all: readonly Row[], options: TableOptions): readonly Row[] {
  const { quiet, stats, timing, bail } = options;
  const hasBailed = bail && all.some(({ unaccepted }) => unaccepted > 0);
  const rows = all.filter((it) => !hasBailed || it.total + it.skipped > 0);
  if (!quiet || stats || timing) return rows;
  const hasPassed = ({ total, failed, flaky }: Row) => total > 0 && failed === 0 && !flaky;
  const others = rows.filter((row) => !hasPassed(row));
  // A test that a runner has reported is indented below its command.
  const commands = new Set(others.map(({ command }) => command));
  const isNeeded = ({ test, command }: Row) => command === undefined && commands.has(test);
  return rows.filter((row) => !hasPassed(row) || isNeeded(row));
}

function drawTable(rows: readonly Row[], columns: readonly Column[], paint: Paints): string {
  const table = new Table({
    chars: box,
    // cli-table3 also accepts objects as head cells, but its types do not allow them.
    head: columns.map(({ heading }) => ({
      content: paint.bold(heading),
      chars: headBars,
    })) as unknown as string[],
    colAligns: columns.map((_, index) => (index === 0 ? "left" : "right")),
    // `compact` removes the lines between rows. Empty styles remove the default colours, which
    // cli-table3 would also write to files.
    style: { compact: true, head: [], border: [] },
  });
  for (const row of rows) table.push(columns.map((column) => column.cell(row)));
  return table.toString();
}

/** Formats columns as text: `TestBackup2B: p50 13.95, p95 15.10`. */
function plainLines(rows: readonly Row[], columns: readonly Column[], width: number): string {
  const lines = rows.flatMap((row) => {
    const cells = columns.map(({ heading, cell }) => `${heading} ${cell(row)}`);
    return wrap(`${row.test}: ${cells.join(", ")}`, width);
  });
  return lines.join("\n");
}

const countColumns: readonly Column[] = [
  { heading: "Failed", cell: ({ failed }) => String(failed) },
  { heading: "Total", cell: ({ total }) => String(total) },
  {
    heading: "Time",
    cell: ({ command, total, skipped, figures }) =>
      command && total === 0 && skipped > 0 ? "skipped" : meanAndDeviation(figures.seconds, 2),
  },
];

/** This column comes last, so that the others stay where scripts expect them. */
const flakyColumn: Column = { heading: "Flaky", cell: ({ flaky }) => String(flaky?.count ?? 0) };

const labHeadings = { servers: "Servers", rpcs: "RPCs", bytes: "Bytes", commands: "Commands" };

/** Returns columns for the statistics that the lab's tester prints, which vary by course year. */
function labColumns(rows: readonly Row[]): readonly Column[] {
  const names = Object.keys(labHeadings) as (keyof typeof labHeadings)[];
  const printed = names.filter((name) => rows.some(({ figures }) => figures[name]));
  return printed.map((name) => ({
    heading: labHeadings[name],
    cell: ({ figures }) =>
      name === "servers" ? formatMean(figures.servers) : meanAndDeviation(figures[name], 0),
  }));
}

function formatMean(figure: Figure | undefined): string {
  return figure ? String(Number(figure.mean.toFixed(1))) : emptyCell;
}

/** The terminal width that the count and time columns need. */
const countsWidth = 40;

/** Indents a reported test below its command, and shortens a name that would break the table. */
function shownName({ test: name, command }: Row, width: number): string {
  if (command === undefined) return name;
  const space = Math.max(30, Math.min(width - countsWidth, 120));
  return `  ${name.length <= space ? name : `...${name.slice(3 - space)}`}`;
}

function paintName(row: Row, width: number, paint: Paints): string {
  const { failed, total, flaky, unaccepted } = row;
  const name = shownName(row, width);
  if (total === 0) return name;
  if ((failed > 0 || flaky) && unaccepted === 0) return paint.yellow(name);
  return failed > 0 ? paint.red(name) : paint.green(name);
}

function timingColumns(options: TableOptions): readonly Column[] {
  // Runs on the virtual clock take about a millisecond, so they need more decimals.
  const decimals = options.clock === "virtual" ? 4 : subjectTypeOf(options).usesProcesses ? 3 : 2;
  return [
    { heading: "Real Time", cell: ({ figures }) => meanAndDeviation(figures.real, decimals) },
    { heading: "User Time", cell: ({ figures }) => meanAndDeviation(figures.user, decimals) },
    { heading: "System Time", cell: ({ figures }) => meanAndDeviation(figures.system, decimals) },
  ];
}

const formatTime = (seconds: number | undefined) => seconds?.toFixed(2) ?? emptyCell;

const statsColumns: readonly Column[] = [
  { heading: "Rate (95%)", cell: ({ rate }) => rate },
  { heading: "p50", cell: ({ percentiles }) => formatTime(percentiles.p50) },
  { heading: "p95", cell: ({ percentiles }) => formatTime(percentiles.p95) },
  { heading: "max", cell: ({ figures }) => formatTime(figures.seconds?.max) },
];

function meanAndDeviation(figure: Figure | undefined, decimals: number): string {
  return figure
    ? `${figure.mean.toFixed(decimals)} ± ${figure.deviation.toFixed(decimals)}`
    : emptyCell;
}

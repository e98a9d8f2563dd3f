import { stripVTControlCharacters } from "node:util";
import Table from "cli-table3";
import { isExternal, type Options } from "../options/table.ts";
import { formatRate, type Moments } from "../results/statistics.ts";
import {
  hasFailed,
  type LabCount,
  labCounts,
  type Tally,
  type TestTally,
  unacceptedRuns,
} from "../results/tally.ts";
import { isSkipped, stoppedByFailures } from "../running/goal.ts";
import type { Paints } from "../terminal/output.ts";
import { wrap } from "../terminal/text.ts";
import { shownRows } from "./shown-rows.ts";

export interface TableOptions
  extends Pick<Options, "clock" | "exec" | "go" | "maxFailures" | "stats" | "timing"> {
  readonly quiet?: boolean;
  readonly bail?: boolean;
  /** Columns of the terminal; undefined for a file or a pipe. */
  readonly width?: number | undefined;
}

interface Column {
  readonly heading: string;
  cell(test: TestTally): string;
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
export function renderTable(totals: Tally, options: TableOptions, paint: Paints): string {
  const { width = Number.POSITIVE_INFINITY } = options;
  const tally = { ...totals, tests: rowsToShow(totals, options) };
  if (tally.tests.length === 0) return "";
  const name: Column = { heading: "Test", cell: (test) => paintName(test, width, paint) };
  const fits = (text: string) => stripVTControlCharacters(text.split("\n")[0]!).length <= width;
  const groups = [
    totals.tests.some(({ flaky }) => flaky) ? [...countColumns, flakyColumn] : countColumns,
    ...(options.timing ? [timingColumns(options)] : []),
    ...(options.stats ? [statsColumns(options.maxFailures)] : []),
    ...(options.stats && isExternal(options) ? [labColumns(tally)] : []),
  ];
  const whole = drawTable(tally, [name, ...groups.flat()], paint);
  if (fits(whole)) return whole;
  const parts = groups.map((group) => {
    const table = drawTable(tally, [name, ...group], paint);
    return fits(table) ? table : plainLines(tally, group, width);
  });
  return parts.join("\n");
}

/** -q leaves out the rows that passed, unless their times or statistics were asked for. */
function rowsToShow(tally: Tally, options: TableOptions): readonly TestTally[] {
  const { quiet, stats, timing, bail } = options;
  const hasBailed = bail && hasFailed(tally);
  const rows = shownRows(tally, stats || timing).filter(
    (it) => !hasBailed || it.total + it.skipped > 0,
  );
  if (!quiet || stats || timing) return rows;
  const hasPassed = ({ total, failed, flaky }: TestTally) => total > 0 && failed === 0 && !flaky;
  const others = rows.filter((row) => !hasPassed(row));
  // A test that a runner has reported is indented below its command.
  const commands = new Set(others.map(({ test }) => test.command));
  const isNeeded = ({ test }: TestTally) => test.command === undefined && commands.has(test.name);
  return rows.filter((row) => !hasPassed(row) || isNeeded(row));
}

function drawTable({ tests }: Tally, columns: readonly Column[], paint: Paints): string {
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
  for (const test of tests) table.push(columns.map((column) => column.cell(test)));
  return table.toString();
}

/** Formats columns as text: `TestBackup2B: p50 13.95, p95 15.10`. */
function plainLines({ tests }: Tally, columns: readonly Column[], width: number): string {
  const lines = tests.flatMap((tally) => {
    const cells = columns.map(({ heading, cell }) => `${heading} ${cell(tally)}`);
    return wrap(`${tally.test.name}: ${cells.join(", ")}`, width);
  });
  return lines.join("\n");
}

const countColumns: readonly Column[] = [
  { heading: "Failed", cell: ({ failed }) => String(failed) },
  { heading: "Total", cell: ({ total }) => String(total) },
  {
    heading: "Time",
    cell: (row) =>
      row.test.command && isSkipped(row) ? "skipped" : meanAndDeviation(row.seconds, 2),
  },
];

/** This column comes last, so that the others stay where scripts expect them. */
const flakyColumn: Column = { heading: "Flaky", cell: ({ flaky }) => String(flaky?.count ?? 0) };

const labHeadings: Readonly<Record<LabCount, string>> = {
  servers: "Servers",
  rpcs: "RPCs",
  bytes: "Bytes",
  commands: "Commands",
};

/** Returns columns for the statistics that the lab's tester prints, which vary by course year. */
function labColumns({ tests }: Tally): readonly Column[] {
  const printed = labCounts.filter((name) => tests.some((test) => test[name].count > 0));
  return printed.map((name) => ({
    heading: labHeadings[name],
    cell: (test) =>
      name === "servers" ? formatMean(test.servers) : meanAndDeviation(test[name], 0),
  }));
}

function formatMean({ count, mean }: Moments): string {
  return count === 0 ? emptyCell : String(Number(mean.toFixed(1)));
}

/** The terminal width that the count and time columns need. */
const countsWidth = 40;

/** Indents a reported test below its command, and shortens a name that would break the table. */
function shownName({ test: { name, command } }: TestTally, width: number): string {
  if (command === undefined) return name;
  const space = Math.max(30, Math.min(width - countsWidth, 120));
  return `  ${name.length <= space ? name : `...${name.slice(3 - space)}`}`;
}

function paintName(tally: TestTally, width: number, paint: Paints): string {
  const { failed, total } = tally;
  const name = shownName(tally, width);
  if (total === 0) return name;
  if ((failed > 0 || tally.flaky) && unacceptedRuns(tally) === 0) return paint.yellow(name);
  return failed > 0 ? paint.red(name) : paint.green(name);
}

function timingColumns(options: TableOptions): readonly Column[] {
  // Runs on the virtual clock take about a millisecond, so they need more decimals.
  const decimals = options.clock === "virtual" ? 4 : isExternal(options) ? 3 : 2;
  return [
    { heading: "Real Time", cell: ({ real }) => meanAndDeviation(real, decimals) },
    { heading: "User Time", cell: ({ user }) => meanAndDeviation(user, decimals) },
    { heading: "System Time", cell: ({ system }) => meanAndDeviation(system, decimals) },
  ];
}

function statsColumns(maxFailures: number | undefined): readonly Column[] {
  const percentile = (fraction: number) => (test: TestTally) =>
    test.histogram.percentile(fraction)?.toFixed(2) ?? emptyCell;
  return [
    {
      heading: "Rate (95%)",
      cell: (test) =>
        test.total === 0 || stoppedByFailures(test, maxFailures)
          ? emptyCell
          : formatRate(test.failed, test.total),
    },
    { heading: "p50", cell: percentile(0.5) },
    { heading: "p95", cell: percentile(0.95) },
    {
      heading: "max",
      cell: ({ seconds }) => (seconds.count === 0 ? emptyCell : seconds.max.toFixed(2)),
    },
  ];
}

function meanAndDeviation(moments: Moments, decimals: number): string {
  return moments.count === 0
    ? emptyCell
    : `${moments.mean.toFixed(decimals)} ± ${moments.deviation.toFixed(decimals)}`;
}

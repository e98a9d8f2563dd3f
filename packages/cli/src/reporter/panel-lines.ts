import type { Paints } from "@raft-stress/report/outputs";
import {
  type ProgressView,
  remainingMs,
  totalDone,
  totalExpected,
} from "@raft-stress/report/outputs";
import type { ClockKind } from "@raft-stress/results";
import { formatElapsed } from "@raft-stress/system/durations";
import ora, { type Ora } from "ora";

const maxBarWidth = 40;
const minBarWidth = 6;
const maxNameWidth = 34;
/** Frames of the spinner. */
const frames = ["⠋", "⠙", "⠹", "⠸", "⠼", "⠴", "⠦", "⠧", "⠇", "⠏"];

/** Returns the line with the totals, without the spinner. It is at most `columns` wide. */
export function totalLine(view: ProgressView, columns: number, paint: Paints): string {
  const done = totalDone(view);
  const expected = totalExpected(view);
  const fraction = expected === 0 ? 0 : done / expected;
  const remaining = remainingMs(view);
  const left = remaining === undefined ? "-:--:--" : formatElapsed(remaining);
  const text =
    ` ${formatElapsed(view.elapsedMs())} ${left} ` +
    `${String(Math.floor(fraction * 100)).padStart(3)}%`;
  const bar = drawBar(
    fraction,
    columns - "Tests ".length - text.length,
    view.tally.failed > 0,
    paint,
  );
  return `Tests${bar}${text}`;
}

/** Returns a line for each test. If they do not all fit, the last line says how many are hidden. */
export function testLines(
  view: ProgressView,
  { columns, rows }: { readonly columns: number; readonly rows: number },
  frame: number,
  paint: Paints,
): readonly string[] {
  const tests = view.tally.tests.map(({ test: { name }, failed, ...counts }, index) => {
    const total = counts.total + counts.skipped;
    const expected = view.expected(index);
    const isFinished = total >= expected;
    return {
      name,
      failed,
      isFinished,
      share: isFinished ? 1 : total / expected,
      count: `${total}/${expected}`,
      mark: isFinished ? (failed > 0 ? "✗" : "✓") : frames[(frame + index) % frames.length]!,
      rank: failed > 0 ? 0 : isFinished ? 2 : 1,
    };
  });
  // If space is short, prefer tests with failures, then unfinished ones. They are still shown in
  // their original order.
  const space = tests.length <= rows - 4 ? tests.length : Math.max(1, rows - 5);
  const relevant = tests.toSorted((a, b) => a.rank - b.rank).slice(0, space);
  const shown = tests.filter((test) => relevant.includes(test));
  const longest = Math.max(...shown.map(({ name }) => name.length));
  const nameWidth = Math.min(maxNameWidth, Math.max(8, columns - 26), longest);
  const countWidth = Math.max(...shown.map(({ count }) => count.length));
  const barSpace = columns - nameWidth - countWidth - " 9999 failed".length - 4;
  const lines = shown.map(({ name, failed, isFinished, share, count, mark }) => {
    const colour = failed > 0 ? paint.red : isFinished ? paint.green : String;
    const text = name.length > nameWidth ? `${name.slice(0, nameWidth - 1)}…` : name;
    const bar = drawBar(share, barSpace, failed > 0, paint);
    const failures = failed > 0 ? paint.red(` ${failed} failed`) : "";
    return (
      `${colour(mark)} ${colour(text.padEnd(nameWidth))}${bar} ` +
      `${count.padStart(countWidth)}${failures}`
    );
  });
  const hidden = tests.length - shown.length;
  return hidden > 0 ? [...lines, paint.dim(`  … ${hidden} more`)] : lines;
}

const maxWorkers = 8;

/** Returns the lines about other machines that fit. */
function workerLines(view: ProgressView, columns: number): readonly string[] {
  const lines = view.workerLines?.() ?? [];
  const hidden = lines.length - maxWorkers;
  return [...lines.slice(0, maxWorkers), ...(hidden > 0 ? [`… ${hidden} more workers`] : [])].map(
    (line) => `  ${line}`.slice(0, columns),
  );
}

/**
 * Returns a space and a progress bar, or nothing if there is no room. Without colours, the finished
 * part uses a different character.
 */
function drawBar(fraction: number, space: number, failed: boolean, paint: Paints): string {
  const width = Math.min(maxBarWidth, space);
  if (width < minBarWidth) return "";
  const done = Math.round(Math.min(1, fraction) * width);
  if (!paint.on) return ` ${"━".repeat(done)}${"·".repeat(width - done)}`;
  const colour = failed ? paint.red : paint.green;
  return ` ${colour("━".repeat(done))}${paint.dim("━".repeat(width - done))}`;
}

/**
 * Real milliseconds between two frames. On the real clock little changes between frames, and
 * drawing one needs as much CPU time as twenty runs.
 */
const frameMs = { virtual: 100, real: 400 } as const;

/** Leaves ten rows, or up to half of a small screen, for the causes above the panel. */
const rowsForPanel = (rows: number) => Math.max(rows - 10, Math.ceil(rows / 2));

/** Shows the live panel on stderr. Other lines are printed above it. */
export function startPanel(view: ProgressView, paint: Paints, clock: ClockKind): Ora {
  const stream = process.stderr;
  let frame = 0;
  const columns = () => Math.max(20, (stream.columns ?? 80) - 1);
  return ora({
    stream,
    discardStdin: false,
    isEnabled: true,
    color: paint.on ? "cyan" : false,
    spinner: { interval: frameMs[clock], frames },
    suffixText() {
      frame++;
      const workers = workerLines(view, columns());
      const size = { columns: columns(), rows: rowsForPanel(stream.rows ?? 24) - workers.length };
      const rows = testLines(view, size, frame, paint);
      return [totalLine(view, columns() - 3, paint), ...rows, ...workers].join("\n");
    },
  }).start();
}

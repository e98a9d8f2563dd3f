// The horizontal axis of the diagram. It spaces events by their order, because the events of one
// election may be microseconds apart and those of the next come seconds later.
import { isRecorded } from "./messages.ts";
import type { KeyEvent, Moment, RunModel } from "./run-model.ts";

/** The position of an event. Key events that share an event number get a column each. */
export interface Column extends Moment {
  readonly keyEvent?: KeyEvent;
  x: number;
}

/** Time between two columns that is idle, or whose events are left out. */
interface Fold {
  readonly kind: "folded" | "idle" | "no data";
  readonly ms: number;
  readonly hidden: readonly Moment[];
  x: number;
}

export interface Axis {
  readonly columns: readonly Column[];
  readonly folds: readonly Fold[];
  /** The room that the label of a key event has. */
  readonly labelWidth: number;
}

/** In pixels, before the axis is stretched to the diagram's width. */
const widths = { column: 13, fold: 46, minLabel: 130, maxLabel: 200 };
const minIdleMs = 40;

/** Shows the `anchors`, and as many events around them as fit into `width`. Folds the others. */
export function axisOf(model: RunModel, anchors: readonly number[], width: number): Axis {
  const { moments, keyEvents } = model;
  const centres = anchors.map((event) => indexAt(moments, event));
  // What leads to an event matters more than what follows it.
  const distances = moments.map((_, i) =>
    Math.min(...centres.map((at) => Math.max(at - i, 2 * (i - at)))),
  );
  const share = width / keyEvents.length;
  const labelWidth = Math.min(
    Math.max(0.6 * share, widths.minLabel),
    widths.maxLabel,
    0.92 * share,
  );
  const within = (reach: number) => layOut(model, labelWidth, (i) => distances[i]! <= reach);
  let reach = 0;
  for (let step = 128; step >= 1; step /= 2) if (within(reach + step).end <= width) reach += step;
  const { columns, folds, end } = within(reach);
  const scale = width / end;
  for (const part of [...columns, ...folds]) part.x *= scale;
  return { columns, folds, labelWidth: labelWidth * scale };
}

function layOut(model: RunModel, labelWidth: number, isShown: (index: number) => boolean) {
  const { moments, keyEvents } = model;
  const columns: Column[] = [];
  const folds: Fold[] = [];
  /** What follows the last key event, which is at `start`. */
  let parts: (Column | Fold)[] = [];
  let [start, end, next] = [0, 0, 0];
  const add = <Part extends Column | Fold>(list: Part[], part: Part, width: number) => {
    part.x = end + width / 2;
    end += width;
    list.push(part);
    parts.push(part);
  };
  // Key events keep a distance, so that their labels do not overlap.
  const stretchTo = (x: number) => {
    const factor = Math.max(((start === 0 ? 0.5 : 1) * labelWidth) / (x - start), 1);
    for (const part of parts) part.x = start + (part.x - start) * factor;
    start += (x - start) * factor;
    [end, parts] = [start + widths.column / 2, []];
  };
  const foldUpTo = (index: number) => {
    const [from = { event: 0, atMs: 0 }, to = moments.at(-1)!] = [
      moments[next - 1],
      moments[index],
    ];
    const [ms, hidden] = [to.atMs - from.atMs, moments.slice(next, index)];
    const kind = index > next ? "folded" : isRecorded(model.scope, from, to) ? "idle" : "no data";
    if (kind !== "idle" || ms >= minIdleMs) add(folds, { kind, ms, hidden, x: 0 }, widths.fold);
    next = index + 1;
  };
  for (const [index, moment] of moments.entries()) {
    if (!isShown(index)) continue;
    foldUpTo(index);
    const own = keyEvents.filter(({ event }) => event === moment.event);
    if (own.length === 0) add(columns, { ...moment, x: 0 }, widths.column);
    for (const keyEvent of own) {
      add(columns, { ...moment, ...keyEvent, keyEvent, x: 0 }, widths.column);
      stretchTo(columns.at(-1)!.x);
    }
  }
  if (next < moments.length) foldUpTo(moments.length);
  return { columns, folds, end: Math.max(end, start && start + labelWidth / 2) };
}

/** Returns the index of the first moment from an event on, or else of the last one. */
export function indexAt(moments: readonly Moment[], event: number): number {
  const index = moments.findIndex((moment) => moment.event >= event);
  return index === -1 ? moments.length - 1 : index;
}

/** Returns where an event begins or ends. One without a column lies between its neighbours. */
export function xOf({ columns, folds }: Axis, event: number, side: "begin" | "end" = "end") {
  const before = columns.findLast((column) => column.event <= event);
  const after = columns.find((column) => column.event >= event);
  if (before?.event === event) return side === "end" ? before.x : after!.x;
  const [from, to] = [before?.x ?? 0, after?.x ?? Infinity];
  return folds.find(({ x }) => from < x && x < to)?.x ?? (after ? (from + to) / 2 : from);
}

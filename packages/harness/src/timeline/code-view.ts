// The code as it ran: the lines of the calls in some events, with their values. `logs --code` and
// the source pane of report.html show it.
import { positionsIn } from "./calls.ts";
import { chooseCalls, stepsIn } from "./chosen-calls.ts";
import { type Block, Layout } from "./code-layout.ts";
import { callText, isEffect, lastSet, type Note, notesOf } from "./code-notes.ts";
import { nameOf, type Timeline, type TimelineEntry } from "./timeline.ts";

/** `depth` counts the calls around it. */
export type CodeRow = { readonly depth: number } & (
  | { readonly file: string; readonly line: number; readonly event: number; notes: Note[] }
  // A gap, rounds that are left out, or the name of another file.
  | { readonly remark: string; readonly isGap: boolean }
);

export interface ShownCall {
  readonly event: number;
  readonly atMs: number;
  readonly server: string;
  readonly goroutine: number | undefined;
  /** The function with its arguments. */
  readonly text: string;
  readonly place: string;
  readonly origin: string | undefined;
  readonly rows: readonly CodeRow[];
  /** Where the fields that it read were last set. */
  readonly lastSet: readonly string[];
}

export interface CodeView {
  /** In the order in which they ran. */
  readonly calls: readonly ShownCall[];
  /** The given events for which there was no room. */
  readonly leftOut: readonly number[];
  /** The events of the other calls for which there was no room. */
  readonly related: readonly number[];
  /** The given events in which none of the user's code was seen to run. */
  readonly withoutCode: readonly number[];
  /** Whether a call or a loop is folded. */
  readonly isFolded: boolean;
}

/** Reports whether a timeline has the beginning and the origin of the calls in some events. */
export function hasWholeCalls(timeline: Timeline, events: readonly number[]): boolean {
  return chooseCalls(timeline, events).every(({ isWhole, isOrigin }) => isWhole || isOrigin);
}

interface Choice {
  /** The number of lines. With Infinity, nothing is folded. */
  readonly room: number;
  /** Calls that have such an entry stay open. */
  readonly isWanted?: ((entry: TimelineEntry) => boolean) | undefined;
  /** Whether to leave out the senders of messages and the calls that started goroutines. */
  readonly omitsOrigins?: boolean;
}

/** Fills the room with what has the most weight. `events` are in the order of their importance. */
export function codeView(
  timeline: Timeline,
  events: readonly number[],
  { room, isWanted = () => false, omitsOrigins }: Choice,
): CodeView {
  const chosen = chooseCalls(timeline, events).filter((it) => !(omitsOrigins && it.isOrigin));
  const layout = new Layout(timeline, chosen, isWanted);
  const open = new Set<object>();
  const rejected = new Set<object>();
  let page = layout.with(room === Infinity ? undefined : open);
  for (;;) {
    const [best] = page.options.filter(({ key }) => !rejected.has(key)).sort(byWeight);
    if (best === undefined) break;
    const next = layout.with(open.add(best.key));
    // The first call is shown whatever its length.
    if (next.size <= room || open.size === 1) page = next;
    else if (open.delete(best.key)) rejected.add(best.key);
  }
  const missing = chosen.filter((it) => rejected.has(it)).sort(byWeight);
  const withCode = events.filter((event) => stepsIn(timeline, event).near.length > 0);
  const leftOut = withCode.filter((event) => !isShown(timeline, page.blocks, event));
  const related = new Set(missing.flatMap((it) => [...it.events.keys()]));
  return {
    calls: page.blocks
      .toSorted((a, b) => a.chosen.position - b.chosen.position)
      .map((block) => shownCall(timeline, block)),
    leftOut,
    related: [...related].filter((event) => !leftOut.includes(event)),
    withoutCode: events.filter((event) => !withCode.includes(event)),
    isFolded: page.isFolded,
  };
}

/** A line of an event is not enough, because it may only begin the next round of a loop. */
function isShown(timeline: Timeline, blocks: readonly Block[], event: number): boolean {
  const [{ entries }, { near }] = [timeline, stepsIn(timeline, event)];
  const items = blocks.flatMap((it) => it.items).filter((it) => "statement" in it);
  const lines = items.flatMap(({ statement }) => statement.positions);
  const folded = items.flatMap(({ statement, open, end }) =>
    statement.calls.flatMap((it) => (open.includes(it) ? [] : positionsIn(it.statements, end))),
  );
  const effects = near.filter((it) => isEffect(entries[it]!));
  return effects.length > 0
    ? effects.some((it) => lines.includes(it) || folded.includes(it))
    : lines.some((it) => entries[it]!.event === entries[near[0]!]!.event);
}

const byWeight = (a: { weight: number }, b: { weight: number }) => b.weight - a.weight;

function shownCall(timeline: Timeline, { chosen, items }: Block): ShownCall {
  const { call, origin, position } = chosen;
  const rows = items.flatMap((item): CodeRow[] => {
    if ("remark" in item) return [item];
    const { statement, open, end, depth } = item;
    const notes = notesOf(timeline, statement, open, end);
    const [{ file }, { event }] = [statement.call.function, timeline.entries[statement.start]!];
    return Array.from({ length: statement.lastLine - statement.line + 1 }, (_, i) => {
      const line = statement.line + i;
      return { depth, file, line, event, notes: notes.filter((note) => note.line === line) };
    });
  });
  const own = items.flatMap((it) => ("remark" in it || it.depth > 0 ? [] : it.statement));
  const entry = timeline.entries[position]!;
  const { event, atMs, goroutine } = entry;
  return {
    event,
    atMs,
    server: nameOf(timeline, entry),
    goroutine,
    text: callText(call),
    place: `${call.function.file}:${call.function.line}`,
    origin,
    rows,
    lastSet: lastSet(timeline, positionsIn(own)),
  };
}

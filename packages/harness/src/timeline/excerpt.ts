// Cuts a long timeline down to what report.html can hold.

import { sizeOf } from "./builder.ts";
import { endOfEvent, replayChanges } from "./state.ts";
import type { Timeline, TimelineEntry } from "./timeline.ts";

export interface Excerpt extends Timeline {
  /** The first and last event of each part that has all its entries; undefined if all do. */
  readonly parts?: readonly (readonly [number, number])[] | undefined;
}

/**
 * Keeps the entries around some events. Elsewhere it keeps the faults, and the diagram and the
 * changes of fields if they fit. No position has a stale field. `maxSize` is in characters of JSON.
 */
export function excerptOf(timeline: Timeline, events: readonly number[], maxSize: number): Excerpt {
  const { entries } = timeline;
  const fits = (share: number, test: (entry: TimelineEntry) => unknown) =>
    entries.reduce((sum, entry) => sum + (test(entry) ? sizeOf(entry) : 0), 0) <= share * maxSize;
  if (fits(1, () => true)) return timeline;
  const isNear = new Uint8Array(entries.length);
  // The fields at the first request show how a log is numbered.
  const first = entries.find(({ detail }) => detail?.kind === "request")?.event ?? 0;
  const centres = new Set([first, ...events, Infinity].map((event) => endOfEvent(timeline, event)));
  // What leads to an event matters more than what follows it.
  for (const centre of centres)
    for (const [step, share] of [
      [-1, 0.25],
      [1, 0.05],
    ] as const) {
      let room = (share * maxSize) / centres.size;
      for (let i = centre; room > 0 && entries[i]; i += step) {
        isNear[i] = 1;
        room -= sizeOf(entries[i]!);
      }
    }
  const hasDiagram = fits(0.35, ({ detail }) => detail);
  // Without the diagram, the page needs the resets to forget roles and logs too.
  const hasChanges = hasDiagram && fits(0.35, ({ changes }) => changes);
  const kept: TimelineEntry[] = [];
  const parts: [number, number][] = [];
  for (const [i, entry] of entries.entries()) {
    const { event, topic, detail, changes } = entry;
    if (!hasChanges && i > 0 && isNear[i] !== isNear[i - 1])
      kept.push(...resets(timeline, i, isNear[i] === 1));
    if (isNear[i] && !isNear[i - 1]) parts.push([event, event]);
    if (isNear[i]) parts.at(-1)![1] = event;
    if (isNear[i] || (changes && hasChanges)) kept.push(entry);
    else if (topic === "TEST" || topic === "FAIL" || (detail && hasDiagram))
      kept.push({ ...entry, changes: undefined });
  }
  return { ...timeline, entries: kept, parts };
}

/** Returns entries that set all fields at the beginning of a part, or discard them after it. */
function resets(timeline: Timeline, position: number, begins: boolean): readonly TimelineEntry[] {
  const { event, atMs } = timeline.entries[position]!;
  const text = `the writes ${begins ? "up to" : "from"} here are not in this page`;
  return replayChanges(timeline, position - 1).map(({ server, group, isDown, fields }) => {
    const objects = Object.entries(begins ? fields : {});
    const all = objects.map(([name, value]) => ({ path: [name], value }));
    const changes = [isDown ? { path: [] } : { path: [], value: {} }, ...all];
    return { event, atMs, server, group, topic: "SKIP", text, changes };
  });
}

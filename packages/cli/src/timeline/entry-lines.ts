// Formats the entries of a timeline, one on each line.
import {
  formatPath,
  nameOf,
  placesOf,
  plainValue,
  type Timeline,
  type TimelineEntry,
} from "@raft-stress/harness/timeline";
import type { Paints } from "../terminal/output.ts";

const maxTextLength = 320;

/** Leaves out the middle of a long text, except for what surrounds `wanted`. */
export function shorten(text: string, maxLength: number, wanted?: string): string {
  if (text.length <= maxLength) return text;
  const half = Math.floor((maxLength - 1) / 2);
  const at = wanted === undefined ? -1 : text.toLowerCase().indexOf(wanted.toLowerCase());
  const end = at + (wanted?.length ?? 0);
  const isCutOut = at !== -1 && end > half && at < text.length - half;
  const middle = isCutOut ? `…${text.slice(Math.max(at - 40, 0), end + 40)}…` : "…";
  return text.slice(0, half) + middle + text.slice(-half);
}

export function entryLines(
  timeline: Timeline,
  entries: readonly TimelineEntry[],
  paint: Paints,
  grep?: string,
): readonly string[] {
  const actors = entries.map(
    (entry) => nameOf(timeline, entry) + (entry.goroutine ? ` g${entry.goroutine}` : ""),
  );
  const actorWidth = actors.reduce((width, { length }) => Math.max(width, length), 0);
  const eventWidth = `${entries.at(-1)?.event}`.length;
  return entries.map((entry, i) => {
    const time = (entry.atMs / 1000).toFixed(3).padStart(7);
    const when = `${time} #${`${entry.event}`.padEnd(eventWidth)}`;
    const places = placesOf(timeline, entry).join(", from ");
    return (
      `${paint.dim(when)} ${actors[i]!.padEnd(actorWidth)} ${paint.bold(entry.topic)} ` +
      shorten(entry.text, maxTextLength, grep) +
      (places && paint.dim(`  at ${places}`))
    );
  });
}

/** docs/debugging.md describes these fields, which are stable. */
export function entryJson(timeline: Timeline, entry: TimelineEntry): object {
  const { event, atMs, goroutine, topic, text } = entry;
  const changes = (entry.changes ?? [])
    .filter(({ path }) => path.length > 0)
    .map(({ path, value, length }) => ({
      field: formatPath(path),
      ...(value !== undefined
        ? { value: plainValue(value) }
        : length !== undefined
          ? { length }
          : { deleted: true }),
    }));
  const [server, stack] = [nameOf(timeline, entry), placesOf(timeline, entry)];
  return { event, atMs, server, goroutine, topic, text, stack, changes };
}

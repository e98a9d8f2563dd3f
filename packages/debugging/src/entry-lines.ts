// Formats the entries of a timeline, one on each line.

import type { Paints } from "@raft-stress/report/outputs";
import {
  formatPath,
  nameOf,
  placesOf,
  plainValue,
  splitPlace,
  type Timeline,
  type TimelineEntry,
  textOf,
} from "@raft-stress/timeline";

const maxTextLength = 200;

export function entryLines(
  timeline: Timeline,
  entries: readonly TimelineEntry[],
  { paint, isWhole }: { readonly paint: Paints; readonly isWhole: boolean },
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
    const all = placesOf(timeline, entry);
    const places = placesText(isWhole ? all : mainPlaces(all));
    return (
      `${paint.dim(when)} ${actors[i]!.padEnd(actorWidth)} ${paint.bold(entry.topic)} ` +
      textOf(entry, isWhole ? Infinity : maxTextLength, grep) +
      (places && paint.dim(`  at ${places}`))
    );
  });
}

/**
 * Returns a line and its caller. If both are in one file, such as that of a transport, the next
 * caller in another file follows.
 */
function mainPlaces(places: readonly string[]): readonly string[] {
  const other = places.findIndex((place) => !isInSameFile(place, places[0]!));
  return places.filter((_, i) => i < 2 || i === other);
}

const isInSameFile = (a: string, b: string) => splitPlace(a).file === splitPlace(b).file;

function placesText(places: readonly string[]): string {
  const short = (place: string, i: number) =>
    i > 0 && isInSameFile(place, places[i - 1]!) ? `line ${splitPlace(place).line}` : place;
  return places.map(short).join(", from ");
}

/** docs/reference/logs-reference.md describes these fields, which are stable. */
export function entryJson(timeline: Timeline, entry: TimelineEntry): object {
  const { event, atMs, goroutine, topic } = entry;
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
  return { event, atMs, server, goroutine, topic, text: textOf(entry), stack, changes };
}

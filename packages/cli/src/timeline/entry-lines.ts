// Formats the entries of a timeline, one on each line.
import {
  formatPath,
  nameOf,
  placesOf,
  plainValue,
  shorten,
  splitPlace,
  type Timeline,
  type TimelineEntry,
  textOf,
} from "@raft-stress/harness/timeline";
import type { Paints } from "../terminal/output.ts";

const maxTextLength = 320;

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
    const places = mainPlaces(placesOf(timeline, entry)).join(", from ");
    return (
      `${paint.dim(when)} ${actors[i]!.padEnd(actorWidth)} ${paint.bold(entry.topic)} ` +
      shorten(textOf(entry), maxTextLength, grep) +
      (places && paint.dim(`  at ${places}`))
    );
  });
}

/** Returns a line, its caller, and the next caller in another file, such as that of a transport. */
function mainPlaces([line, caller, ...outer]: readonly string[]): readonly string[] {
  if (line === undefined || caller === undefined) return line === undefined ? [] : [line];
  const { file } = splitPlace(line);
  const isLocal = (place: string) => splitPlace(place).file === file;
  const last = (isLocal(caller) && outer.find((place) => !isLocal(place))) || outer[0];
  return last === undefined ? [line, caller] : [line, caller, last];
}

/** docs/debugging.md describes these fields, which are stable. */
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

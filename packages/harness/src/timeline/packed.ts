// A timeline by columns. To copy or load a million objects one by one would take many seconds.
import type { Timeline, TimelineEntry } from "./timeline.ts";

export interface PackedTimeline extends Omit<Timeline, "entries"> {
  readonly times: Float64Array;
  /** `width` numbers for each entry. Its other parts are indices into `table`. */
  readonly numbers: Int32Array;
  /** A JSON array. Its first element stands for undefined. */
  readonly table: string;
}

const width = 11;

export function pack({ entries, ...rest }: Timeline): PackedTimeline {
  const indices = new Map<unknown, number>([[undefined, 0]]);
  const indexOf = (part: unknown) => indices.get(part) ?? indices.set(part, indices.size).size - 1;
  const numbers = new Int32Array(entries.length * width);
  for (const [i, entry] of entries.entries()) {
    const { event, server, goroutine = 0, record = 0, stack, topic, text, group } = entry;
    const parts = [stack, topic, text, group, entry.target, entry.changes, entry.detail];
    numbers.set([event, server, goroutine, record, ...parts.map(indexOf)], i * width);
  }
  const times = Float64Array.from(entries, ({ atMs }) => atMs);
  return { ...rest, times, numbers, table: JSON.stringify([...indices.keys()]) };
}

export function unpack({ times, numbers, table, ...rest }: PackedTimeline): Timeline {
  const parts = JSON.parse(table).with(0, undefined);
  const entries: TimelineEntry[] = [];
  for (let at = 0; at < numbers.length; )
    entries.push({
      atMs: times[entries.length]!,
      event: numbers[at++]!,
      server: numbers[at++]!,
      goroutine: numbers[at++] || undefined,
      record: numbers[at++] || undefined,
      stack: parts[numbers[at++]!],
      topic: parts[numbers[at++]!],
      text: parts[numbers[at++]!],
      group: parts[numbers[at++]!],
      target: parts[numbers[at++]!],
      changes: parts[numbers[at++]!],
      detail: parts[numbers[at++]!],
    });
  return { ...rest, entries };
}

// Several bugs can fail a test with one message. The lines that the explanations of its runs name
// tell them apart.
import type { RunResult } from "./run-result.ts";

/** The runs of a cause whose explanations name one source line. */
interface NamedLine {
  readonly count: number;
  /** The log of the shortest one, and its number of events. */
  readonly log: string | undefined;
  readonly length: number;
}

/** By place, such as `raft/raft.go:120`. */
export type NamedLines = Readonly<Record<string, NamedLine>>;

/** Lines of a cause that are counted. */
const maxLines = 100;

/** Returns undefined if the run has no explanation with lines of Go code. */
export function linesOfRun(
  { failure, events: length = 0 }: RunResult,
  log: string | undefined,
): NamedLines | undefined {
  const places = failure?.explanation?.steps.flatMap(({ place }) => place ?? []) ?? [];
  const own = places.filter((place) => /(?<!_test)\.go:\d+$/.test(place));
  if (own.length === 0) return undefined;
  return Object.fromEntries(own.map((place) => [place, { count: 1, log, length }]));
}

export function sumOfLines(first: NamedLines = {}, second: NamedLines = {}): NamedLines {
  const sum = new Map(Object.entries(first));
  for (const [place, more] of Object.entries(second)) {
    const known = sum.get(place);
    if (known === undefined && sum.size >= maxLines) continue;
    const isBetter = !known?.log || (more.log !== undefined && more.length < known.length);
    sum.set(place, { ...(isBetter ? more : known), count: (known?.count ?? 0) + more.count });
  }
  return Object.fromEntries(sum);
}

/** Lines that the run in the report does not name, and the log of a run that does. */
interface OtherLines {
  /** The most frequent first. */
  readonly places: readonly string[];
  /** The number of runs that name the first. */
  readonly count: number;
  readonly log: string;
}

/** A line that fewer of the runs name is probably incidental. */
const minShare = 0.1;
const [maxLogs, maxPlaces] = [2, 3];

/** `runs`: the number of runs of the cause. */
export function linesElsewhere(
  lines: NamedLines,
  shown: readonly (string | undefined)[],
  runs: number,
): readonly OtherLines[] {
  const missing = Object.entries(lines)
    .filter(([place, { count }]) => !shown.includes(place) && count >= minShare * runs)
    .toSorted(([a, x], [b, y]) => y.count - x.count || a.localeCompare(b, "en", { numeric: true }));
  const logs = new Set(missing.flatMap(([, { log }]) => log ?? []));
  return [...logs].slice(0, maxLogs).map((log) => {
    const own = missing.filter(([, line]) => line.log === log).slice(0, maxPlaces);
    return { places: own.map(([place]) => place), count: own[0]![1].count, log };
  });
}

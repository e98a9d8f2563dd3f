// Shows the entries of Raft's log in `logs --state` by their indices and terms.
import {
  formatPath,
  formatValue,
  logPathIn,
  numberOf,
  partsOf,
  pathsOf,
  type RaftLayout,
  type ServerState,
  type StateRow,
  shorten,
  type Value,
  valueAt,
} from "@raft-stress/timeline";

/** Returns the labels of the servers' logs, such as `Raft.log`. */
export function logLabels(states: readonly ServerState[], layout: RaftLayout | undefined) {
  const paths = states.map(({ fields }) => logPathIn(fields, layout));
  return new Set(paths.filter((path) => path !== undefined).map(formatPath));
}

/**
 * Returns a row for each index, if the logs were compacted up to different ones, so that entries at
 * one position cannot be compared. Returns undefined if the positions will do, or have to.
 */
export function rowsByIndex(
  { path, values }: StateRow,
  layout: RaftLayout | undefined,
): readonly StateRow[] | undefined {
  const firstIndices = new Set<number>();
  const byIndex = new Map<number, (Value | undefined)[]>();
  for (const [column, log] of values.entries()) {
    const entries = partsOf(log).map(([, entry]) => entry);
    if (entries.length === 0) continue;
    const first = numberOf("entryIndex", entries[0], layout);
    if (first === undefined) return undefined;
    firstIndices.add(first);
    for (const [i, entry] of entries.entries()) {
      if (numberOf("entryIndex", entry, layout) !== first + i) return undefined;
      const cells = byIndex.get(first + i) ?? values.map(() => undefined);
      byIndex.set(first + i, cells.with(column, entry));
    }
  }
  if (firstIndices.size <= 1) return undefined;
  return [...byIndex]
    .sort(([a], [b]) => a - b)
    .map(([index, cells]) => ({ path: [...path, `[index ${index}]`], values: cells }));
}

/** Less room would show nothing of an entry's other fields. */
const minRestWidth = 16;

/** Cuts an entry to about a width, but never its index or its term. */
export function shortEntry(entry: Value, width: number, layout: RaftLayout | undefined): string {
  const text = formatValue(entry);
  const kept = (["entryIndex", "entryTerm"] as const).flatMap((part) =>
    pathsOf(part, entry, layout).slice(0, 1),
  );
  if (text.length <= width || kept.length === 0) return shorten(text, width);
  const head = kept.map((path) => `${path.at(-1)}:${formatValue(valueAt(entry, path)!)}`).join(" ");
  const others = partsOf(entry).filter(([key]) => !kept.some((path) => formatPath(path) === key));
  if (others.length === 0) return `{${head}}`;
  const rest = formatValue(Object.fromEntries(others)).slice(1, -1);
  const room = width - `{${head} }`.length;
  return `{${head} ${room < minRestWidth ? "…" : shorten(rest, room).trim()}}`;
}

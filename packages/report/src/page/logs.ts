// The servers' logs in the form of Figure 7 of the Raft paper.
import {
  bareKey,
  formatPath,
  hasParts,
  type Path,
  partsOf,
  type Value,
  valueAt,
} from "@raft-stress/harness/timeline";
import type { ShownState } from "./run-model.ts";

export interface Log {
  /** The entries before this index are in a snapshot. */
  readonly firstIndex: number;
  /** Undefined for an entry whose term was not recorded. */
  readonly terms: readonly (number | undefined)[];
  readonly commitIndex: number | undefined;
  /** The field that it was read from. */
  readonly source?: string;
}

export function reportedLog({
  firstIndex,
  lastIndex,
  commitIndex,
  terms: runs,
}: ShownState = {}): Log | undefined {
  if (firstIndex === undefined || lastIndex === undefined || runs === undefined) return undefined;
  const terms = new Array<number | undefined>(Math.max(lastIndex - firstIndex + 1, 0)).fill(
    undefined,
  );
  for (let i = 0; i < runs.length; i += 2)
    terms.fill(runs[i + 1], Math.max(runs[i]! - firstIndex, 0));
  return { firstIndex, terms, commitIndex };
}

const snapshotIndexName =
  /^(?:last_?inc\w*|(?:last)?snap\w*)(?:index|idx)$|^(?:log)?(?:base|offset)|^index0$/i;
const named = (owner: Value | undefined, name: RegExp) =>
  partsOf(owner).find(([key]) => name.test(key))?.[1];

/**
 * Finds the log among a server's fields by their usual names. `initial` are its fields after its
 * first start, which show whether a log begins with a placeholder. Returns undefined if in doubt.
 */
export function logInFields(fields: Value, initial: Value | undefined): Log | undefined {
  const below = (path: Path): Path[] => {
    const value = valueAt(fields, path);
    if (!hasParts(value) || Array.isArray(value) || path.length > 3) return [path];
    return Object.keys(value).flatMap((key) => (key.startsWith("[") ? [] : below([...path, key])));
  };
  const paths = below([]);
  const path = paths.find((each) => {
    const list = valueAt(fields, each);
    if (!Array.isArray(list) || !/log|entries/i.test(each.slice(1).join())) return false;
    return list.every((entry) => typeof named(entry, /term/i) === "number");
  });
  if (path === undefined || valueAt(initial, path) === undefined) return undefined;
  const numberOf = (name: RegExp) =>
    paths
      .filter((each) => each[0] === path[0] && name.test(bareKey(each.at(-1)!)))
      .map((each) => valueAt(fields, each))
      .find((value) => typeof value === "number");
  const list = valueAt(fields, path) as readonly Value[];
  const [base, commitIndex] = [
    numberOf(snapshotIndexName) ?? 0,
    numberOf(/^commit\w*(?:index|idx)$/i),
  ];
  const lastIndex = named(list.at(-1), /index$|idx$/i);
  const hasPlaceholder = partsOf(valueAt(initial, path)).length > 0;
  const start =
    typeof lastIndex === "number"
      ? lastIndex - list.length + 1
      : Math.max(base, 0) + (hasPlaceholder ? 0 : 1);
  // Such a log has been compacted up to an index that has another name.
  if (typeof lastIndex !== "number" && base <= 0 && (commitIndex ?? 0) >= start + list.length)
    return undefined;
  const skipped = hasPlaceholder && start <= Math.max(base, 0) ? 1 : 0;
  const terms = list.slice(skipped).map((entry) => named(entry, /term/i) as number);
  return { firstIndex: start + skipped, terms, commitIndex, source: formatPath(path) };
}

export interface LogColumn {
  readonly from: number;
  to: number;
  /** One for each server. */
  readonly cells: readonly { readonly term?: number | undefined; readonly kind: string }[];
  /** Whether two servers have entries of different terms here. */
  readonly differs: boolean;
}

/** In longer logs, neighbouring indices that look alike share a column. */
const maxSingleColumns = 12;

export function logColumns(logs: readonly (Log | undefined)[]): readonly LogColumn[] {
  const end = Math.max(0, ...logs.map((log) => (log ? log.firstIndex + log.terms.length : 0)));
  const columns: LogColumn[] = [];
  for (let index = logs.some((log) => log?.firstIndex === 0) ? 0 : 1; index < end; index++) {
    const cells = logs.map((log): LogColumn["cells"][number] => {
      if (!log || index >= log.firstIndex + log.terms.length) return { kind: "" };
      if (index < log.firstIndex) return { kind: "snapshot" };
      const kind = index <= (log.commitIndex ?? -1) ? "entry committed" : "entry";
      return { kind, term: log.terms[index - log.firstIndex] };
    });
    const last = columns.at(-1);
    const isAlike = last?.cells.every(
      ({ kind, term }, i) => kind === cells[i]!.kind && term === cells[i]!.term,
    );
    const differs = new Set(cells.flatMap(({ term }) => term ?? [])).size > 1;
    if (isAlike && end > maxSingleColumns) last!.to = index;
    else columns.push({ from: index, to: index, cells, differs });
  }
  return columns;
}

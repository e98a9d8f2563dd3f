// Finds the statements that assigned a field of a server, and those that were skipped.
import { isField, isTransient, type Key, overlap } from "../../../recorder/code.ts";
import type { ExecutionRecord, Value } from "../../../recorder/records.ts";
import { countBefore, frameOf, isSameServer, type RecordedRun } from "./recorded-run.ts";
import { absence } from "./tally.ts";
import { contentOf, indexOf, isEqual, lastIndexOf, lengthOf, snapshotIndexOf } from "./values.ts";

export type AssignmentRecord = ExecutionRecord<"set">;

/**
 * Candidate map keys or slice indices, such as a key or a peer number, encoded with `contentOf`.
 */
export type Hints = ReadonlySet<string>;

/** Reports whether a record assigns server state, i.e. a field that outlives the call. */
export const isStateWrite = (record: ExecutionRecord): record is AssignmentRecord =>
  record.kind === "set" && (record.owner === "raft" || record.owner === "object");

/**
 * Reports whether a record assigns a field of the Raft struct. A service never does: it only
 * assigns the struct as a whole, as in `kv.rf = raft.Make()`.
 */
export const isRaftWrite = (record: ExecutionRecord): boolean =>
  record.kind === "set" && record.owner === "raft";

/**
 * Reports whether a record assigns a channel, pointer or interface, whose values are not recorded.
 */
export const setsUnknown = (record: ExecutionRecord): boolean =>
  record.kind === "set" && record.operation === "set" && record.value === null;

export const keysOf = (run: RecordedRun, record: AssignmentRecord): readonly Key[] =>
  run.siteOf(record)?.writes ?? [];

const writers = new WeakMap<readonly ExecutionRecord[], Map<Key, readonly ExecutionRecord[]>>();

/** Returns a server's boots and its assignments to a state field before a record. */
export function historyOf(
  run: RecordedRun,
  before: ExecutionRecord,
  key: Key,
): readonly ExecutionRecord[] {
  const serverRecords = run.ofServer(before.server);
  const byKey =
    writers.get(serverRecords) ?? writers.set(serverRecords, new Map()).get(serverRecords)!;
  const mayWrite = ({ kind }: ExecutionRecord) => kind === "set" || kind === "boot";
  if (!byKey.has("")) byKey.set("", serverRecords.filter(mayWrite));
  // `kv.configs = []Config{}` assigns no field of a Config.
  const writes = (record: ExecutionRecord) =>
    record.kind !== "set" ||
    keysOf(run, record).some(
      (it) =>
        !isTransient(it) && overlap(it, key) && !(it.endsWith("*") && lengthOf(record.value) === 0),
    );
  if (!byKey.has(key)) byKey.set(key, byKey.get("")!.filter(writes));
  return byKey.get(key)!.slice(0, countBefore(byKey.get(key)!, before));
}

/**
 * Reports whether a field is mutable, unlike a field such as `me` that only the constructor sets.
 */
export function isMutable(run: RecordedRun, reader: ExecutionRecord, key: Key): boolean {
  const isChange = (record: ExecutionRecord) =>
    record.kind === "set" &&
    (run.triggerOf(record)?.kind !== "boot" || run.siteOf(record)?.reads.includes("saved"));
  return historyOf(run, reader, key).findLast(isChange) !== undefined;
}

/** The names that labs give to the persistent state of Figure 2. */
export const persistentNames = /term|vote\w*for|log|entries|includ|snap|base/i;

/**
 * Reports whether a field should survive a restart: the persistent state of Figure 2, and fields
 * that a service assigns when it applies commands. Fields that its handlers assign, such as a table
 * of pending requests, need not.
 */
function isDurable(run: RecordedRun, reader: ExecutionRecord, key: Key): boolean {
  const sets = historyOf(run, reader, key).slice(-50).filter(isStateWrite);
  if (sets[0]?.owner === "raft") return persistentNames.test(key);
  const triggers = sets.map((record) => run.triggerOf(record)?.kind);
  return triggers.includes("apply") && !triggers.includes("handle");
}

/** Leaves out the assignments that give a field of Raft the number or flag that it has already. */
export function changesIn(history: readonly ExecutionRecord[]): readonly ExecutionRecord[] {
  const values = new Map<string, Value>();
  return history.filter((record) => {
    // A restart or a new slice replaces the values that are known.
    if (record.kind !== "set" || !isRaftWrite(record) || typeof record.value === "object") {
      values.clear();
      return true;
    }
    const target = `${record.target} ${record.indices.map(contentOf)}`;
    const isChange = values.get(target) !== record.value;
    values.set(target, record.value);
    return isChange;
  });
}

const maxWriters = 3;

/**
 * Returns the assignments that contribute to a field's value at a record, latest first and one per
 * statement. For a log, these are its last append and its last truncation. If part of the value
 * predates this instance of the server, the instance's boot comes last.
 */
export function writersOf(
  run: RecordedRun,
  reader: ExecutionRecord,
  key: Key,
  hints: Hints,
  { skipsRepeats = false } = {},
): readonly ExecutionRecord[] {
  const pickOf = elementReadsBefore(run, reader);
  const isPicked = (record: ExecutionRecord) =>
    record.kind === "set" && pickOf(record)
      ? isEqual(pickOf(record)!.index, record.indices[0])
      : undefined;
  const all = historyOf(run, reader, key);
  // Records do not identify clerks, so an assignment in another goroutine may be another clerk's.
  const history = (skipsRepeats ? changesIn(all) : all).filter(
    (record) =>
      (reader.server || record.goroutine === reader.goroutine) && isPicked(record) !== false,
  );
  const found: ExecutionRecord[] = [];
  const isHinted = (record: ExecutionRecord) =>
    record.kind === "set" &&
    ((record.indices.length === 1 && isPicked(record)) ||
      record.indices.some((index) => hints.has(contentOf(index))));
  const canSelect = history.some(isHinted);
  for (let i = history.length - 1; i >= 0 && found.length < maxWriters; i--) {
    const record = history[i]!;
    if (record.kind !== "set") return isDurable(run, reader, key) ? [...found, record] : found;
    if (canSelect && record.indices.length > 0 && !isHinted(record)) continue;
    if (!found.some((other) => frameOf(other) === frameOf(record))) found.push(record);
    const { reads = [] } = run.siteOf(record) ?? {};
    const isPart = record.indices.length > 0 ? !canSelect : key.endsWith("*");
    const isWhole = !isPart && !reads.some((read) => isField(read) && overlap(read, key));
    if (isWhole && run.triggerOf(record)?.kind !== "boot") break;
  }
  return found;
}

/** Returns Raft's last assignment to a field before a restart, unless a save followed it. */
export function unsavedBefore(
  run: RecordedRun,
  boot: ExecutionRecord,
  key: Key,
): AssignmentRecord | undefined {
  const last = historyOf(run, boot, key).at(-1);
  if (last?.kind !== "set" || last.owner !== "raft") return undefined;
  const isOwn = ({ server }: ExecutionRecord) => isSameServer(server, boot.server);
  const saves = absence(run, "save", { from: last, to: boot }, isOwn);
  return saves && run.triggerOf(last)?.kind !== "boot" ? last : undefined;
}

/**
 * Returns a function that, given an assignment, finds the reader's last read of an element of the
 * assigned field.
 */
function elementReadsBefore(
  run: RecordedRun,
  reader: ExecutionRecord,
): (set: AssignmentRecord) => ExecutionRecord<"pick"> | undefined {
  const path = run
    .pathTo(reader)
    .filter((record) => record.kind === "pick" || record.kind === "go");
  return ({ target }) => {
    const field = /(\w+)\[/.exec(target)?.[1];
    const fieldReads = path.filter((record) => record.kind === "go" || record.field === field);
    const [pick, before] = fieldReads.slice(fieldReads.findIndex(({ kind }) => kind === "pick"));
    if (pick?.kind !== "pick" || pick.index === null) return undefined;
    // After a loop over all elements, the last index is not meaningful.
    const isLoop = before && frameOf(before) === frameOf(pick);
    return isLoop && frameOf(pick)?.line !== frameOf(reader)?.line ? undefined : pick;
  };
}

/** Returns the last snapshot that a server received, if it did not restore the field from it. */
export function unrestoredSnapshot(
  run: RecordedRun,
  reader: ExecutionRecord,
  key: Key,
): ExecutionRecord<"apply"> | undefined {
  const serverRecords = run.ofServer(reader.server);
  const since = historyOf(run, reader, key);
  const boot = since.findLast(({ kind }) => kind === "boot") ?? reader;
  const applies = run.all("apply");
  const snapshot = applies
    .slice(countBefore(applies, boot), countBefore(applies, reader))
    .findLast(
      (record) =>
        snapshotIndexOf(record) !== undefined && isSameServer(record.server, reader.server),
    );
  if (snapshot === undefined) return undefined;
  // A correct service ignores a snapshot whose last index it has already applied.
  const before = serverRecords
    .slice(0, countBefore(serverRecords, snapshot))
    .findLast((it) => it.kind === "apply" || it.kind === "boot");
  if (before?.kind === "apply" && (lastIndexOf(before) ?? 0) >= snapshotIndexOf(snapshot)!)
    return undefined;
  // The field may be restored by another goroutine.
  const isRestore = (record: ExecutionRecord) => {
    const trigger = run.triggerOf(record);
    return trigger?.kind !== "apply" || indexOf(trigger) === undefined;
  };
  const isRestored = since.slice(countBefore(since, snapshot)).some(isRestore);
  return !isRestored && !since.some(isRaftWrite) && isDurable(run, reader, key)
    ? snapshot
    : undefined;
}

/**
 * Returns the conditions in `records` that made a goroutine skip a wanted write or call, keeping
 * the last one per site. The condition that skips the fewest keys is the most specific, and comes
 * first.
 */
export function skipsAmong(
  run: RecordedRun,
  records: readonly ExecutionRecord[],
  isWanted: (key: Key) => boolean,
): readonly ExecutionRecord<"test">[] {
  const found = new Map<unknown, { record: ExecutionRecord<"test">; size: number }>();
  for (const record of records.toReversed()) {
    if (record.kind !== "test") continue;
    const site = run.siteOf(record);
    const skipped = site?.skips?.[Number(record.isTrue)] ?? [];
    if (found.has(site) || !skipped.some(isWanted)) continue;
    found.set(site, { record, size: skipped.length });
  }
  return [...found.values()].toSorted((a, b) => a.size - b.size).map(({ record }) => record);
}

/** Returns the records of a server in the two seconds before a record, including that record. */
export function recentRecords(
  run: RecordedRun,
  record: ExecutionRecord,
): readonly ExecutionRecord[] {
  const serverRecords = run.ofServer(record.server);
  const end = Math.min(serverRecords.length, countBefore(serverRecords, record) + 1);
  const latest = serverRecords.slice(Math.max(0, end - 20_000), end);
  return latest.slice(latest.findLastIndex(({ atMs }) => atMs < record.atMs - 2000) + 1);
}

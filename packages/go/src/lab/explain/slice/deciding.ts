// Finds the moment at which the state behind a violation became wrong. The message that reveals it
// may be sent much later.
import { isField, isTransient, type Key } from "../../../recorder/code.ts";
import type { ExecutionRecord } from "../../../recorder/records.ts";
import type { Slice } from "./backward-slice.ts";
import type { RecordedRun } from "./recorded-run.ts";
import {
  changesIn,
  historyOf,
  isStateWrite,
  keysOf,
  persistentNames,
  unsavedBefore,
} from "./state.ts";

/** A value that was written at most so long before it was read has probably led to the read. */
const justBeforeMs = 20;

/** The check has observed the value of a write that is nearer than one data dependence. */
const observedDistance = 1;

/**
 * Returns the write whose value the check observed, and the change that this write had just read.
 * If that value or the one before it comes from a restart, returns the load and the save instead.
 */
export function decidingRecords(run: RecordedRun, slice: Slice): readonly ExecutionRecord[] {
  const byDistance = slice.ranked.toSorted((a, b) => a.distance - b.distance);
  const writes = byDistance.filter(({ record }) => isStateWrite(record));
  const [write] = writes;
  if (write === undefined || write.distance >= observedDistance) {
    // If it was wrong to send a message at all, a condition has decided that.
    const test = byDistance.find(({ record }) => record.kind === "test");
    return test && test.distance < observedDistance ? [test.record] : [];
  }
  const written = isStateWrite(write.record) ? keysOf(run, write.record) : [];
  const field = write.key ?? written.at(-1);
  const history = field === undefined ? [] : historyOf(run, write.record, field);
  const overwritten = writes.find(({ record }) => record === history.at(-1));
  const sources =
    overwritten && dependsOnOldValue(run, write.record, field!) ? [write, overwritten] : [write];
  for (const { record } of sources) {
    const restart = restartOf(run, slice, record, field);
    if (restart.length > 0) return restart;
  }
  const input = recentInput(run, write.record);
  return input === undefined ? [write.record] : [write.record, input];
}

/** A restart rightly resets a volatile field, so that matters only if the write builds on it. */
function dependsOnOldValue(run: RecordedRun, write: ExecutionRecord, field: Key): boolean {
  if (persistentNames.test(field)) return true;
  return write.kind === "set" && (run.siteOf(write)?.reads.includes(field) ?? false);
}

/** If a write loads a field, returns it with the last save, or with a write that was not saved. */
function restartOf(run: RecordedRun, slice: Slice, load: ExecutionRecord, field: Key | undefined) {
  const boot = run.triggerOf(load);
  if (boot?.kind !== "boot") return [];
  // One statement may load several fields.
  const loaded = [field ?? "", ...(slice.reached.get(boot)?.keys ?? [])];
  const [unsaved] = loaded
    .filter((key) => persistentNames.test(key))
    .flatMap((key) => unsavedBefore(run, boot, key) ?? []);
  if (unsaved) return [unsaved, load];
  const save = run
    .ofServer(load.server)
    .findLast(({ kind, position }) => kind === "save" && position < boot.position);
  return save === undefined ? [] : [load, save];
}

/** Returns the latest change of a field that a write, or a condition on the way to it, has read. */
function recentInput(run: RecordedRun, write: ExecutionRecord): ExecutionRecord | undefined {
  if (write.kind !== "set") return undefined;
  const isRecent = ({ atMs }: ExecutionRecord) => write.atMs - atMs <= justBeforeMs;
  const isInput = (key: Key) =>
    isField(key) && !isTransient(key) && !keysOf(run, write).includes(key);
  const tests = run.pathTo(write).filter((record) => record.kind === "test");
  const changes = [write, ...tests.filter(isRecent)].flatMap((reader) => {
    const keys = run.siteOf(reader)?.reads.filter(isInput) ?? [];
    return keys.flatMap((key) => changesIn(historyOf(run, reader, key)).slice(-1));
  });
  return changes
    .filter((change) => isStateWrite(change) && isRecent(change))
    .toSorted((a, b) => a.position - b.position)
    .at(-1);
}

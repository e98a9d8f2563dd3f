// Finds the writes whose values some steps have read.
import { type Call, statementsOf, stepOf } from "./calls.ts";
import { changesBefore } from "./change-index.ts";
import { filesIn, shortPlace } from "./file-names.ts";
import { windowAt } from "./scope.ts";
import { changesValue } from "./state.ts";
import { placesOf, type Timeline, type TimelineEntry } from "./timeline.ts";
import {
  bareKey,
  type Change,
  changesOf,
  formatPath,
  hasParts,
  type Path,
  type Value,
  valueAt,
} from "./values.ts";

interface Read {
  readonly position: number;
  readonly path: Path;
}

function readsAt({ entries }: Timeline, positions: readonly number[]): readonly Read[] {
  // The recorded fields of a restarted server are not those that its old goroutines read.
  const live = positions.filter((position) => !entries[position]!.isKilled);
  return live.flatMap((position) =>
    (stepOf(entries[position]!)?.reads ?? []).map((path) => ({ position, path })),
  );
}

/** Names the field's object only if it is a numbered one, and not the receiver of `call`. */
export function fieldName([object = "", ...keys]: Path, call: Call | undefined): string {
  const isOther = object.includes("#") && object !== call?.object;
  return formatPath(isOther ? [object, ...keys] : keys);
}

const isWrite = ({ content }: TimelineEntry) =>
  typeof content !== "string" && content.kind === "write";

const fieldOf = ({ path }: Read) => path[1] ?? "";

/** Reports whether the writes of what was read are recorded between the windows too. */
function hasAllWrites({ scope }: Timeline, read: Read): boolean {
  const { topics, field, anyField, grep, servers } = scope?.query ?? {};
  if (anyField?.includes(fieldOf(read)) === false) return false;
  return topics?.includes("SETS") === true && (field ?? grep ?? servers) === undefined;
}

/** Go reports all fields at the line that creates their struct, even if it names only some. */
const isFirstValue = ({ path, old, length }: Change) =>
  path.length === 2 && old === undefined && length === undefined;

/** A write that replaces an object may leave the part of it that is read as it was. */
function keepsPart({ path, old, value, length }: Change, read: Path): boolean {
  if (length !== undefined || path.length >= read.length) return false;
  const rest = read.slice(path.length);
  return changesOf(valueAt(old, rest), valueAt(value, rest), read).length === 0;
}

/**
 * Yields the writes that had changed what was read, the latest first. It ends where that is no
 * longer known: at the server's start, at a gap in the recording, or at a change without a line.
 */
function* writesBefore(timeline: Timeline, read: Read) {
  const { entries, scope } = timeline;
  const reader = entries[read.position]!;
  const isBeforeGap = ({ event }: TimelineEntry) =>
    scope !== undefined && windowAt(scope, event) !== windowAt(scope, reader.event);
  for (const position of changesBefore(timeline, read.path, read.position)) {
    const entry = entries[position]!;
    if (entry.changes === undefined || !changesValue(entry, reader, read.path)) continue;
    if (entry.topic === "SKIP" && hasAllWrites(timeline, read)) continue;
    // In a gap, the value may have changed and changed back.
    if (!isWrite(entry) || (isBeforeGap(entry) && !hasAllWrites(timeline, read))) return;
    const changes = entry.changes
      .filter((change) => changesValue({ ...entry, changes: [change] }, reader, read.path))
      .filter((change) => !keepsPart(change, read.path));
    if (changes.some(isFirstValue)) return;
    if (changes.length > 0) yield { position, changes };
  }
}

/** Returns the position of the latest write by other code whose value some steps have read. */
export function latestInput(timeline: Timeline, positions: readonly number[]): number | undefined {
  const own = new Set(positions);
  const writes = readsAt(timeline, positions).flatMap((read) => {
    const [write] = writesBefore(timeline, read);
    return write === undefined || own.has(write.position) ? [] : write.position;
  });
  return writes.toSorted((a, b) => a - b).at(-1);
}

/** Returns the texts of the values in a call's variables at a position. Any may be an index. */
function keysHeldAt(timeline: Timeline, position: number): ReadonlySet<string> {
  const { call } = statementsOf(timeline).get(position)!;
  const assigned = call.statements
    .flatMap(({ positions }) => positions.filter((it) => it <= position))
    .map((it) => stepOf(timeline.entries[it]!))
    .flatMap((step) => (step?.step === "assign" || step?.step === "round" ? step.values : []));
  const variables = new Map([...(call.args ?? []), ...assigned].map((it) => [it.source, it.value]));
  // The small numbers in a message would match almost any index.
  const keysIn = (value: Value | undefined) =>
    hasParts(value) ? Object.values(value).filter((it) => typeof it === "string") : `${value}`;
  return new Set([...variables.values()].flatMap(keysIn));
}

/**
 * Returns the last write of what was read, with the path that it changed. A read may name only a
 * list or a map. A write of one element then counts only if the reader had its key.
 */
function lastWrite(timeline: Timeline, read: Read): Read | undefined {
  let hasOtherElements = false;
  let held: ReadonlySet<string> | undefined;
  for (const { position, changes } of writesBefore(timeline, read)) {
    const [key, ...others] = new Set(changes.map(({ path }) => path[read.path.length]));
    if (others.length > 0 || !key?.startsWith("["))
      return hasOtherElements ? undefined : { position, path: read.path };
    held ??= keysHeldAt(timeline, read.position);
    if (held.has(bareKey(key))) return { position, path: [...read.path, key] };
    hasOtherElements = true;
  }
  return undefined;
}

/** Returns the fields that some steps read, and that may have been set outside the windows. */
export function fieldsSetEarlier(timeline: Timeline, positions: readonly number[]): string[] {
  const unknown = readsAt(timeline, positions).filter(
    (read) => !hasAllWrites(timeline, read) && lastWrite(timeline, read) === undefined,
  );
  return [...new Set(unknown.map(fieldOf))].filter((name) => name !== "");
}

/**
 * Says where the fields that were read at some positions had been set, the latest first. It leaves
 * out a field if that is unknown, or if it was set at one of the positions `own`.
 */
export function lastSet(
  timeline: Timeline,
  positions: readonly number[],
  own: ReadonlySet<number>,
): readonly string[] {
  // A field may be read again after a wait. The last read counts.
  const writeByName = new Map<string, number>();
  const call = statementsOf(timeline).get(positions[0] ?? -1)?.call;
  for (const read of readsAt(timeline, positions)) {
    const write = lastWrite(timeline, read);
    if (write !== undefined && !own.has(write.position))
      writeByName.set(fieldName(write.path, call), write.position);
  }
  const namesByWrite = new Map<number, readonly string[]>();
  for (const [name, position] of writeByName) {
    const known = namesByWrite.get(position) ?? [];
    const covers = (whole: string) => name.startsWith(`${whole}.`) || name.startsWith(`${whole}[`);
    if (!known.some(covers)) namesByWrite.set(position, [...known, name]);
  }
  const files = filesIn(timeline.stacks);
  return [...namesByWrite]
    .sort(([a], [b]) => b - a)
    .map(([position, names]) => {
      const entry = timeline.entries[position]!;
      const [place] = placesOf(timeline, entry);
      const where = place === undefined ? "" : ` at ${shortPlace(place, files)}`;
      return `${names.join(", ")} in #${entry.event}${where}`;
    });
}

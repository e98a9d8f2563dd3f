// Computes the direct dependences of a record: the assignments, messages, saves and restarts that
// produced the values it read, and the conditions that allowed it to execute.
import type { CodeSite, Key } from "../../../recorder/code.ts";
import { isField, isTransient, overlap, partsOf } from "../../../recorder/code.ts";
import type { ExecutionRecord } from "../../../recorder/records.ts";
import type { RecordedRun } from "./recorded-run.ts";
import {
  countBefore,
  frameOf,
  framesOf,
  isInGroup,
  isTrigger,
  outermostOf,
} from "./recorded-run.ts";
import type { Hints } from "./state.ts";
import {
  historyOf,
  isMutable,
  keysOf,
  recentRecords,
  skipsAmong,
  unrestoredSnapshot,
  writersOf,
} from "./state.ts";
import { fieldsOf, indexOf, isEqual, lengthOf, snapshotIndexOf, structsIn } from "./values.ts";
import { edgeDistance } from "./weights.ts";

/** A record, or the part of it that `key` names, such as a field of its message. */
export interface Dependence {
  readonly record: ExecutionRecord;
  readonly key?: Key | undefined;
  /** The distance from the record that depends on it; see weights.ts. */
  readonly distance: number;
  /** Whether the record is a condition that caused a statement to be skipped. */
  readonly isSkip?: boolean;
}

type Dependences = readonly Dependence[];

export interface SliceContext {
  readonly run: RecordedRun;
  readonly hints: Hints;
  /**
   * Whether the failure is a lack of progress. If so, the slice also follows why fields did not
   * change.
   */
  readonly isStall: boolean;
}

export function dependencesOf(context: SliceContext, { record, key }: Dependence): Dependences {
  const { run } = context;
  const toSender = (other: ExecutionRecord | undefined, distance: number = edgeDistance.sender) =>
    other ? [{ record: other, key, distance }] : [];
  switch (record.kind) {
    case "handle":
      return toSender(run.rpcOf(record)?.call);
    case "return":
      return toSender(run.rpcOf(record)?.answer);
    case "apply": {
      if (!key || !isTransient(key)) return [];
      const sender = senderOf(run, record, key);
      return toSender(
        sender,
        sender?.kind === "offer" ? edgeDistance.intoRaft : edgeDistance.sender,
      );
    }
    case "boot":
      return [];
    case "start":
      return key
        ? readDependences(context, record, [key], 0)
        : readDependences(context, record, run.code.readsFor("Start()"));
    case "call":
    case "offer":
      return [
        ...readDependences(context, record, key ? [key] : [], 0),
        ...conditionsOf(run, record, edgeDistance.sending),
        ...(key ? sharedWrites(context, record, key) : []),
      ];
    case "answer":
      return [
        ...readDependences(context, record, key ? [key] : [], 0),
        ...lastDecision(context, record),
      ];
    default: {
      const reads = siteFor(run, record, key)?.reads ?? [];
      // `x += y` obviously depends on x, so that dependence is less informative.
      const writtenKeys = record.kind === "set" ? keysOf(run, record) : [];
      const old = reads.filter((it) => writtenKeys.includes(it));
      const others = reads.filter((it) => !writtenKeys.includes(it));
      return [
        ...readDependences(context, record, old, edgeDistance.ownValue),
        ...readDependences(context, record, others),
        ...conditionsOf(run, record, 1),
      ];
    }
  }
}

/**
 * Returns the writes to a field whose backing array is shared with a slice in a message, made
 * between building the message and sending it.
 */
function sharedWrites(
  { run, hints }: SliceContext,
  record: ExecutionRecord<"call" | "offer">,
  key: Key,
) {
  const origin = originOfTransient(run, record, key);
  const value = fieldsOf(record.message).find(([name]) => name === partsOf(key)[1])?.[1];
  if (origin?.kind !== "make" || !lengthOf(value)) return [];
  return (siteFor(run, origin, key)?.reads ?? [])
    .flatMap((read) => writersOf(run, record, read, hints))
    .filter((it) => it.kind === "set" && it.position > origin.position && lengthOf(it.value))
    .map((it) => ({ record: it, distance: edgeDistance.invalidation }));
}

/** Returns the site of a record within its statement, or the site that assigns `key`. */
export function siteFor(
  run: RecordedRun,
  record: ExecutionRecord,
  key: Key | undefined,
): CodeSite | undefined {
  if (record.kind === "set" || record.kind === "test") return run.siteOf(record);
  const sites = run.code.at(frameOf(record));
  if (key === undefined || key.endsWith("*"))
    return sites.find(({ text, writes }) => !text && !writes);
  const whole = `~${partsOf(key)[0]}.*`;
  const siteWriting = (it: Key) => sites.find(({ writes }) => writes?.includes(it));
  return siteWriting(key) ?? siteWriting(whole);
}

/** Returns the records that produced the values which `keys` have at `record`. */
export function readDependences(
  context: SliceContext,
  record: ExecutionRecord,
  keys: readonly Key[],
  distance = 1,
): Dependence[] {
  // The more values a statement reads, the less informative each one is.
  const perKey = distance + Math.log2(Math.max(1, keys.length)) / 4;
  return keys
    .flatMap((key) => originsOf(context, record, key))
    .map((cause) => ({ ...cause, distance: cause.distance + perKey }));
}

function originsOf(context: SliceContext, record: ExecutionRecord, key: Key): Dependences {
  const { run } = context;
  if (!isField(key)) return [];
  // A key reached through a pointer, such as `*Entry`, may refer to a transient value, not to
  // state.
  const isState =
    !isTransient(key) && historyOf(run, record, key).some(({ kind }) => kind === "set");
  if (isState) return stateDependences(context, record, key);
  // A literal in a select case has no record of its own.
  const sites = record.kind === "offer" ? run.code.at(frameOf(record)) : [];
  const writerOf = (written: Key) => sites.find(({ writes }) => writes?.includes(written));
  // A literal may copy a field from another value of its own type, which would recurse forever.
  const literalReads = writerOf(key)?.reads.filter((read) => !writerOf(read));
  if (literalReads) return readDependences(context, record, literalReads, edgeDistance.literal);
  const origin = originOfTransient(run, record, `~${key.replace("~", "")}`);
  return origin ? [{ record: origin, key: `~${key.replace("~", "")}`, distance: 0 }] : [];
}

function stateDependences(context: SliceContext, record: ExecutionRecord, key: Key): Dependences {
  const { run, hints, isStall } = context;
  // In a stall, the assignment that changes nothing may be the bug.
  const writers = writersOf(run, record, key, hints, { skipsRepeats: !isStall });
  const [last] = writers;
  const snapshot = unrestoredSnapshot(run, record, key);
  // A field that was assigned recently is not stalled.
  const recent =
    isStall && !(last && last.atMs > record.atMs - 250) ? recentRecords(run, record) : [];
  const unassigned = recent.slice(countBefore(recent, last ?? record));
  const [skip] = skipsAmong(run, unassigned, (it) => it === key);
  const changing = isMutable(run, record, key) ? writers : [];
  return [
    ...changing.map((each, i) => ({ record: each, key, distance: edgeDistance.earlierWriter * i })),
    ...(snapshot ? [{ record: snapshot, key, distance: 0 }] : []),
    ...(skip && skip !== record
      ? [{ record: skip, distance: edgeDistance.skip, isSkip: true }]
      : []),
  ];
}

/** Returns the message, literal or assignment that set a field of a transient struct. */
export function originOfTransient(
  run: RecordedRun,
  record: ExecutionRecord,
  key: Key,
): ExecutionRecord | undefined {
  const [type, field] = partsOf(key);
  const setsField = (each: ExecutionRecord) => {
    if (each.kind === "make")
      return run.code.at(frameOf(each)).some(({ writes }) => writes?.includes(`~${type}.*`));
    if (each.kind === "set")
      return keysOf(run, each).some(
        (it) => overlap(it, key) && (field === "*" || !it.endsWith("*")),
      );
    const received = isTrigger(each) && "message" in each ? structsIn(each.message) : [];
    return received.some((struct) => struct["#type"] === type);
  };
  let isCopied = false;
  let index: number | undefined;
  for (const each of run.before(record)) {
    if (setsField(each)) return each;
    isCopied ||= each.kind === "set" && keysOf(run, each).includes(`~${type}.*`);
    if (each.kind === "start") index ??= each.index;
    // If the handler neither filled nor copied the reply, the field has no origin.
    if (each.kind === "handle" && record.kind === "answer" && !isCopied) return undefined;
  }
  // Another goroutine passed the value, as an applier does with the result of a command.
  const candidates = recentRecords(run, record)
    .filter((each) => each.position < record.position && setsField(each))
    .slice(-50)
    .map((each) => ({ each, trigger: run.triggerOf(each) }))
    .filter(({ trigger }) => trigger?.kind !== "handle");
  const sameIndex = candidates.findLast(
    ({ trigger }) => trigger?.kind === "apply" && indexOf(trigger) === index,
  );
  return (sameIndex ?? candidates.at(-1))?.each;
}

/** Traces an ApplyMsg field back to the server's Raft, or a command field back to `Start`. */
function senderOf(
  run: RecordedRun,
  record: ExecutionRecord<"apply">,
  key: Key,
): ExecutionRecord | undefined {
  if (partsOf(key)[0] === record.message["#type"])
    return recentRecords(run, record).findLast(
      (each) =>
        each.kind === "offer" &&
        indexOf(each) === indexOf(record) &&
        snapshotIndexOf(each) === snapshotIndexOf(record),
    );
  const starts = run.all("start").filter(({ index }) => index === indexOf(record));
  const { server, message } = record;
  return starts.findLast((it) => isInGroup(it, server) && isEqual(it.message, message.Command));
}

/** Returns the last condition or early exit of a handler. */
function lastDecision(
  { run, isStall }: SliceContext,
  answer: ExecutionRecord<"answer">,
): Dependences {
  const path = run.pathTo(answer).filter(({ kind }) => kind === "test" || kind === "leave");
  const last = outermostOf(path);
  if (last?.kind !== "leave") return last ? [{ record: last, distance: 1 }] : [];
  // In a stall, a handler that keeps rejecting requests does so for the same reason each time.
  const reason = isStall && outermostOf(path.filter(({ kind }) => kind === "test"));
  return [
    { record: last, distance: 0 },
    ...(reason ? [{ record: reason, distance: edgeDistance.rejection, isSkip: true }] : []),
  ];
}

/**
 * Returns the conditions that enclose a record or its callers, and the earlier checks that it
 * passed. Later conditions get smaller distances.
 */
function conditionsOf(run: RecordedRun, record: ExecutionRecord, distance: number): Dependences {
  const path = run.pathTo(record);
  const causes: Dependence[] = [];
  const seen = new Set<unknown>([record.kind === "test" && run.siteOf(record)]);
  const checked = new Set<Key>();
  // A message is not stale if its values were copied at the time of the check.
  const isState = (key: Key) => isField(key) && !isTransient(key) && isMutable(run, record, key);
  const sites = record.kind === "make" ? run.code.at(frameOf(record)) : [];
  const usesState = record.kind === "set" || sites.some(({ reads }) => reads.some(isState));
  let [frames, goroutine, enclosingCount, passedCount] = [framesOf(record), record.goroutine, 0, 0];
  for (const each of path) {
    if (each.goroutine !== goroutine) [frames, goroutine] = [framesOf(each), each.goroutine];
    if (each.kind !== "test" || seen.has(run.siteOf(each) ?? each.text)) continue;
    seen.add(run.siteOf(each) ?? each.text);
    const { name, line } = frameOf(each) ?? { name: "", line: 0 };
    const frame = frames.find((it) => it.name === name && it.line >= line);
    if (frame === undefined) continue;
    const isEnclosing = frame.line <= each.lastLine;
    const extra = isEnclosing
      ? edgeDistance.outer * enclosingCount++
      : edgeDistance.passed + edgeDistance.earlierPassed * passedCount++;
    const reads = run.siteOf(each)?.reads.filter((key) => !checked.has(key)) ?? [];
    for (const key of reads) checked.add(key);
    const change = usesState && changeSince(run, each, record, reads);
    causes.push({ record: each, distance: change ? edgeDistance.staleCheck : distance + extra });
    if (change) causes.push({ record: change, distance: edgeDistance.invalidation });
  }
  return causes;
}

/** Returns an assignment by another goroutine that changed a value after a condition read it. */
function changeSince(
  run: RecordedRun,
  test: ExecutionRecord<"test">,
  use: ExecutionRecord,
  reads: readonly Key[],
) {
  const isNamed = (key: Key) =>
    isField(key) && !isTransient(key) && test.text.includes(`.${partsOf(key)[1]}`);
  // Values that were unequal are probably still unequal after a change, so the check still holds.
  if (test.text.includes(test.isTrue ? " != " : " == ")) return undefined;
  if (run.triggerOf(test)?.kind === "boot") return undefined;
  // Goroutines on the path from the check to the use are acting on the check, not racing with it.
  const pathGoroutines = new Set([use, test, ...run.before(use)].map(({ goroutine }) => goroutine));
  for (const key of reads.filter(isNamed)) {
    const history = historyOf(run, use, key);
    const checkIndex = countBefore(history, test);
    const atCheck = history[checkIndex - 1];
    const change = history.slice(checkIndex).find((record) => {
      if (record.kind !== "set" || atCheck?.kind !== "set" || record.indices.length > 0)
        return false;
      const isOwn = pathGoroutines.has(record.goroutine);
      return !isOwn && typeof record.value !== "object" && !isEqual(record.value, atCheck.value);
    });
    if (change) return change;
  }
  return undefined;
}

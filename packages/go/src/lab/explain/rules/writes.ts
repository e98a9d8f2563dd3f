// Follows a write from its clerk to the state of the servers, and on to a later read.
import { isTransient, type Key, partsOf } from "../../records/code.ts";
import type { ExecutionRecord, Value } from "../../records/records.ts";
import { type Clues, mergeClues, showAndSlice, sliceFrom, sliceFromSkips } from "../slice/clues.ts";
import { isInGroup, isSameServer, type RecordedRun } from "../slice/recorded-run.ts";
import { type AssignmentRecord, isDurable, isStateWrite, keysOf } from "../slice/state.ts";
import { type Tally, tally } from "../slice/tally.ts";
import { contentOf, fieldsOf, indexOf, isEqual, leavesOf, structsIn } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import { type ClerkOperation, writeOf } from "./operations.ts";
import { acceptedAttempt, fieldsRead, notReceived, replyClues } from "./replies.ts";

/** Returns where servers received the commands of an operation; undefined if none is known. */
export function appliesOf(run: RecordedRun, write: ClerkOperation): Tally<"apply"> | undefined {
  const { begin, end, attempts } = write;
  const commands = new Set(
    attempts.flatMap(({ start }) => (start ? contentOf(start.message) : [])),
  );
  // A service may call Start outside any handler's goroutine. Then match the command by its
  // arguments.
  const isUnattributed = (start: ExecutionRecord<"start">) =>
    start.position > begin.position &&
    start.position < (end?.position ?? Infinity) &&
    run.triggerOf(start)?.kind !== "handle" &&
    begin.args.slice(0, 2).every((it) => leavesOf(start.message).includes(it));
  if (commands.size === 0)
    for (const start of run.all("start").filter(isUnattributed))
      commands.add(contentOf(start.message));
  const isOwn = ({ message, server }: ExecutionRecord<"apply">) =>
    !!server && commands.has(contentOf(message.Command));
  return commands.size === 0 ? undefined : tally(run, "apply", { from: begin }, isOwn);
}

/** Finds where a write was lost or executed twice. `read` is the operation that revealed it. */
export function traceWrite(
  run: RecordedRun,
  write: ClerkOperation | undefined,
  read?: ClerkOperation,
): Clues {
  if (write === undefined) return replyClues(run, read, 0);
  const values: readonly Value[] = write.begin.args;
  const received = appliesOf(run, write);
  const applies = received?.found ?? [];
  const committed = mergeClues(
    received && { kind: "committed", operation: write.begin, applies: received },
    { values },
  );
  if (applies.length === 0) return mergeClues(committed, replyClues(run, write, 0));
  const executed = applies.filter((record) => writeOf(run, record));
  const reader = (read && acceptedAttempt(read)?.rpc.answer?.server) ?? null;
  const [first] = executed;
  const missed = first ? skippedApply(run, reader, applies) : applies[0];
  if (first === undefined || missed) {
    // Another command's write shows which field this one should have written.
    const example = first ?? run.all("apply").findLast((record) => writeOf(run, record));
    const keys = example ? keysOf(run, writeOf(run, example)!) : [];
    return mergeClues(
      committed,
      showAndSlice(missed, keys.slice(-1), startDistance.related),
      sliceFromSkips(run, run.pathFrom(missed!), example ? keys : fieldsRead(run, read)),
      // If other writes work but no server executed this one, the reply to this write is wrong.
      replyClues(run, example && !first ? write : (read ?? write), startDistance.related),
    );
  }
  const others = executed.filter((record) => run.slotOf(record) !== run.slotOf(first));
  const second = others.find(({ server }) => isSameServer(server, reader)) ?? others[0];
  if (second === undefined)
    return mergeClues(
      committed,
      staleRead(run, write, read, applies[0]!),
      { shown: [{ record: writeOf(run, first)! }] },
      replyClues(run, read ?? write, 0),
      missingFromReply(run, first, read),
    );
  const before = write.attempts.find(({ start }) => start?.index === indexOf(first))?.rpc.return;
  const isResent = write.attempts.some(({ rpc }) => before && rpc.call.position > before.position);
  return mergeClues(
    committed,
    { shown: [{ record: writeOf(run, first)! }] },
    isResent && showAndSlice(before, [], startDistance.background),
    showAndSlice(writeOf(run, second)),
    missedDuplicate(run, first, second),
  );
}

/** Finds why an operation such as Join did not update any field that a later operation read. */
export function ineffectiveChange(
  run: RecordedRun,
  change: ClerkOperation,
  read?: ClerkOperation,
): Clues {
  const applied = appliesOf(run, change)?.found[0];
  if (applied !== undefined) {
    const path = run.pathFrom(applied);
    const assigned = path.filter(isStateWrite).flatMap((record) => keysOf(run, record));
    const isUnassigned = (key: Key) => !assigned.includes(key) && isDurable(run, applied, key);
    return sliceFromSkips(run, path, fieldsRead(run, read).filter(isUnassigned));
  }
  const last = run.all("start").findLast((it) => it.isLeader && it.position < change.end!.position);
  // If no leader called Start meanwhile, the reply to the change is wrong.
  return last && last.position < change.begin.position ? replyClues(run, change, 0) : {};
}

/** Finds why the reply to `read` lacks a write that a server executed at `first`. */
function missingFromReply(
  run: RecordedRun,
  first: ExecutionRecord<"apply">,
  read: ClerkOperation | undefined,
): Clues {
  const { rpc, applied } = (read && acceptedAttempt(read)) ?? {};
  const record = rpc?.answer;
  if (!record?.server) return {};
  // A reply such as ErrNoKey has no data dependence on the table, so start the slice at the table.
  const known = fieldsRead(run, read);
  const starts = keysOf(run, writeOf(run, first)!)
    .filter((key) => !known.includes(key))
    .map((key) => ({ record, key, distance: startDistance.close }));
  if (isInGroup(first, record.server)) return { starts };
  // The reader is in another group, so show the check by which it decided that it owns the shard.
  const isShardState = (key: Key) => !isTransient(key) && /\..*(?:shard|gid|group)/i.test(key);
  const checks = [...run.pathTo(record), ...(applied ? run.pathFrom(applied) : [])].filter(
    (it) => it.kind === "test" && run.siteOf(it)?.reads.some(isShardState),
  );
  const [key] = read!.begin.args.filter(
    (it) => typeof it === "string" && /^[\w -]{1,40}$/.test(it),
  );
  return mergeClues(
    { starts, key: key ? `"${key}"` : undefined },
    sliceFrom(checks.slice(0, 2), startDistance.close),
  );
}

/** Detects a server that read its local state, bypassing Raft, before a write had reached it. */
function staleRead(
  run: RecordedRun,
  write: ClerkOperation,
  read: ClerkOperation | undefined,
  first: ExecutionRecord<"apply">,
) {
  const { rpc, start } = (read && acceptedAttempt(read)) ?? {};
  if (start || !rpc?.handle || !isInGroup(first, rpc.handle.server)) return undefined;
  return notReceived(run, rpc.handle, indexOf(first)!, write.begin, rpc.handle);
}

/**
 * Returns the record at which a server first received a write since it started. Returns undefined
 * if the server may have executed the write.
 */
function skippedApply(
  run: RecordedRun,
  server: ExecutionRecord["server"],
  applies: readonly ExecutionRecord<"apply">[],
) {
  const boot = run.last(server, "boot")?.position ?? 0;
  const received = applies.filter(
    (record) => isSameServer(record.server, server) && record.position > boot,
  );
  return received.some((record) => writeOf(run, record) || !run.isPathComplete(record))
    ? undefined
    : received[0];
}

/** Starts the slice at what should have identified `second` as a duplicate of `first`. */
function missedDuplicate(
  run: RecordedRun,
  first: ExecutionRecord<"apply">,
  second: ExecutionRecord<"apply">,
): Clues {
  const write = writeOf(run, second)!;
  const isTableWrite = (record: ExecutionRecord): record is AssignmentRecord =>
    isStateWrite(record) &&
    record.operation === "set" &&
    record.indices.length > 0 &&
    record.target !== write.target;
  const tests = run.pathTo(write).filter((record) => record.kind === "test");
  const valueIn = ({ message }: ExecutionRecord<"apply">, key: Key) =>
    structsIn(message.Command)
      .flatMap(fieldsOf)
      .find(([name]) => name === partsOf(key)[1])?.[1];
  // Fields that no condition reads, such as a hint, may well differ from attempt to attempt.
  const key = tests
    .flatMap((record) => run.siteOf(record)?.reads ?? [])
    .find((it) => isTransient(it) && !isEqual(valueIn(first, it), valueIn(second, it)));
  if (key !== undefined) return { starts: [{ record: second, key, distance: 0 }] };
  return sliceFrom(run.pathFrom(first).filter(isTableWrite).slice(0, 1), startDistance.record);
}

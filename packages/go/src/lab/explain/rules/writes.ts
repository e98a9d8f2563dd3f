// Follows a write from its clerk to the state of the servers, and on to a later read.
import { isTransient, type Key, overlap, partsOf } from "../../records/code.ts";
import type { ExecutionRecord, Value } from "../../records/records.ts";
import { nameOf } from "../describe/steps.ts";
import { type Clues, mergeClues, showAndSlice, sliceFrom, sliceFromSkips } from "../slice/clues.ts";
import { groupOf, isInGroup, isSameServer, type RecordedRun } from "../slice/recorded-run.ts";
import { type AssignmentRecord, isDurable, isStateWrite, keysOf } from "../slice/state.ts";
import {
  contentOf,
  formatList,
  formatValue,
  indexOf,
  lastIndexOf,
  leavesOf,
} from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import { type ClerkOperation, operationText, writeOf } from "./operations.ts";
import { differenceOf } from "./raft.ts";
import { acceptedAttempt, fieldsRead, replyClues } from "./replies.ts";

/** Returns the records at which servers received the commands of an operation. */
export function appliesOf(
  run: RecordedRun,
  write: ClerkOperation,
): readonly ExecutionRecord<"apply">[] {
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
  const isOwn = ({ message, server, position }: ExecutionRecord<"apply">) =>
    server && position > begin.position && commands.has(contentOf(message.Command));
  return run.all("apply").filter(isOwn);
}

/** Finds where a write was lost or executed twice. `read` is the operation that revealed it. */
export function traceWrite(
  run: RecordedRun,
  write: ClerkOperation | undefined,
  read?: ClerkOperation,
): Clues {
  if (write === undefined) return replyClues(run, read, 0);
  const values: readonly Value[] = write.begin.args;
  const applies = appliesOf(run, write);
  const slotOf = (record: ExecutionRecord<"apply">) =>
    `${indexOf(record)}${run.hasGroups ? ` of ${groupOf(record.server!)}` : ""}`;
  const name = operationText(write);
  if (applies.length === 0) {
    const facts = run.all("boot").length > 0 ? [`no server has received ${name} from Raft`] : [];
    return mergeClues({ facts, values }, replyClues(run, write, 0));
  }
  const executed = applies.filter((record) => writeOf(run, record));
  const facts = [`${name} was committed at index ${formatList(applies.map(slotOf))}`];
  const reader = (read && acceptedAttempt(read)?.rpc.answer?.server) ?? null;
  const [first] = executed;
  const missed = first ? skippedApply(run, reader, applies) : applies[0];
  if (first === undefined || missed) {
    // Another command's write shows which field this one should have written.
    const example = first ?? run.all("apply").findLast((record) => writeOf(run, record));
    const keys = example ? keysOf(run, writeOf(run, example)!) : [];
    return mergeClues(
      { facts, values },
      showAndSlice(missed, keys.slice(-1), startDistance.related),
      sliceFromSkips(run, run.pathFrom(missed!), example ? keys : fieldsRead(run, read)),
      // If other writes work but no server executed this one, the reply to this write is wrong.
      replyClues(run, example && !first ? write : (read ?? write), startDistance.related),
    );
  }
  const others = executed.filter((record) => slotOf(record) !== slotOf(first));
  const second = others.find(({ server }) => isSameServer(server, reader)) ?? others[0];
  if (second === undefined)
    return mergeClues(
      { facts: [...facts, ...staleRead(run, read, applies)], values },
      { shown: [{ record: writeOf(run, first)! }] },
      replyClues(run, read ?? write, 0),
      missingFromReply(run, first, read),
    );
  const before = write.attempts.find(({ start }) => start?.index === indexOf(first))?.rpc.return;
  const got = before?.hasReply ? formatValue(before.message) : "no reply";
  const isResent = write.attempts.some(({ rpc }) => before && rpc.call.position > before.position);
  return mergeClues(
    { facts, values, shown: [{ record: writeOf(run, first)! }] },
    before && isResent
      ? showAndSlice(
          before,
          [],
          startDistance.background,
          `${run.name(before.server)} got ${got} and sent it again`,
        )
      : {},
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
  const [applied] = appliesOf(run, change);
  if (applied !== undefined) {
    const path = run.pathFrom(applied);
    const assigned = path.filter(isStateWrite).flatMap((record) => keysOf(run, record));
    const isUnassigned = (key: Key) => !assigned.includes(key) && isDurable(run, applied, key);
    return sliceFromSkips(run, path, fieldsRead(run, read).filter(isUnassigned));
  }
  const last = run.all("start").findLast((it) => it.isLeader && it.position < change.end!.position);
  if (last === undefined || last.position > change.begin.position) return {};
  const fact = `${operationText(change)} returned, but no leader had called Start since it began`;
  return mergeClues(fact, replyClues(run, change, 0));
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
  read: ClerkOperation | undefined,
  applies: readonly ExecutionRecord<"apply">[],
) {
  const { rpc, start } = (read && acceptedAttempt(read)) ?? {};
  const { server, position } = rpc?.handle ?? {};
  const [first] = applies;
  if (start || !server || !isInGroup(first!, server)) return [];
  const index = indexOf(first!)!;
  const hasReceived = (record: ExecutionRecord) =>
    record.kind === "apply" && record.position < position! && (lastIndexOf(record) ?? 0) >= index;
  if (run.ofServer(server).some(hasReceived)) return [];
  return [`${run.name(server)} had not received index ${index} when the Get arrived`];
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

/**
 * Detects a service that did not consult its duplicate table, or did not find the request in it.
 */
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
  const tableWrite = run.pathFrom(first).find(isTableWrite);
  const keys = tableWrite ? keysOf(run, tableWrite) : [];
  const tests = run.pathTo(write).filter((record) => record.kind === "test");
  const reads = tests.flatMap((record) => run.siteOf(record)?.reads ?? []);
  const [path, firstValue, secondValue] = differenceOf(
    first.message.Command!,
    second.message.Command!,
  );
  // Fields that no condition reads, such as a hint, may well differ from attempt to attempt.
  const key = reads.find((it) => isTransient(it) && path.endsWith(`.${partsOf(it)[1]}`));
  if (key !== undefined) {
    const facts = [
      `${path} was ${formatValue(firstValue)} the first time, ` +
        `and ${formatValue(secondValue)} the second`,
    ];
    return { facts, starts: [{ record: second, key, distance: 0 }] };
  }
  if (keys.length === 0 || second.position < run.detailsFrom) return {};
  if (reads.some((read) => keys.some((key) => overlap(key, read))))
    return sliceFrom([tableWrite!], startDistance.record);
  const name = nameOf(run, write, keys.at(-1)!);
  const fact = `no condition has read ${name} between receiving it again and executing it`;
  return mergeClues(fact, sliceFrom([tableWrite!], startDistance.record));
}

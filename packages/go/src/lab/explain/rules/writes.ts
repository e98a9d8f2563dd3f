import type { ExecutionRecord, Value } from "../../../recorder/records.ts";
import { type Clues, mergeClues, showAndSlice } from "../slice/clues.ts";
import { isInGroup, isSameServer, type RecordedRun } from "../slice/recorded-run.ts";
import { keysOf } from "../slice/state.ts";
import { type Tally, tally } from "../slice/tally.ts";
import { contentOf, indexOf, leavesOf } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import { type ClerkOperation, writeOf } from "./operations.ts";
import { acceptedAttempt, notReceived, replyClues } from "./replies.ts";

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
    const isOnlyLoss = !first && run.all("apply").some((record) => writeOf(run, record));
    return mergeClues(
      committed,
      { shown: [{ record: missed! }] },
      // If other writes work but no server executed this one, the reply to this write is wrong.
      replyClues(run, isOnlyLoss ? write : (read ?? write), startDistance.related),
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
  );
}

/** Finds why the reply to `read` lacks a write that a server executed at `first`. */
function missingFromReply(
  run: RecordedRun,
  first: ExecutionRecord<"apply">,
  read: ClerkOperation | undefined,
): Clues {
  const record = read && acceptedAttempt(read)?.rpc.answer;
  if (!record?.server) return {};
  // A reply such as ErrNoKey has no data dependence on the table, so start the slice at the table.
  const starts = keysOf(run, writeOf(run, first)!).map((key) => ({
    record,
    key,
    distance: startDistance.close,
  }));
  if (isInGroup(first, record.server)) return { starts };
  // The reader is in another group, so the key has moved with its shard.
  const [key] = read!.begin.args.filter(
    (it) => typeof it === "string" && /^[\w -]{1,40}$/.test(it),
  );
  return { starts, key: key ? `"${key}"` : undefined };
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

// Describes records as the steps of an explanation. A step has one clause and a source position.

import type { RecordedRun } from "@raft-stress/go/explain";
import {
  frameOf,
  framesOf,
  isInGroup,
  isInRaftPackage,
  isRaftCall,
  methodOf,
  outermostOf,
  placeOf,
  valueText,
} from "@raft-stress/go/explain";
import type { ExecutionRecord, Value } from "@raft-stress/go/recorder";
import { writeOf } from "@raft-stress/go/recorder";
import type { GoFrame } from "@raft-stress/go-output";
import { siteOf } from "@raft-stress/go-output";
import type { ShownEvent } from "@raft-stress/results";
import {
  contentOf,
  fieldsOf,
  indexOf,
  isStruct,
  lastIndexOf,
  lengthOf,
  snapshotIndexOf,
} from "../run/values.ts";
import { type AssignmentRecord, fieldNamesOf } from "../run/writes.ts";

/** `fields` are the relevant ones of its message. `text` replaces the default description. */
export function stepOf(
  run: RecordedRun,
  record: ExecutionRecord,
  fields: readonly string[],
  text?: string,
): ShownEvent {
  const { atMs, server } = record;
  // These records are written just before the report of their message, which begins an event.
  const isReported =
    record.kind === "apply"
      ? lastIndexOf(record) !== undefined
      : (record.kind === "call" || record.kind === "answer") && record.call > 0;
  const event = record.event + Number(isReported);
  const [frame, caller] = linesOf(run, record, fields);
  return {
    event,
    atMs,
    text: text ?? `${run.name(server)} ${describeAction(run, record, fields)}`,
    ...(server && { server: server.me }),
    ...(server && run.hasGroups && { group: server.group }),
    ...(frame && { place: placeOf(frame) }),
    ...(caller && { caller: placeOf(caller) }),
  };
}

/** Returns the stack frames to show for a step. */
function linesOf(
  run: RecordedRun,
  record: ExecutionRecord,
  fields: readonly string[],
): readonly GoFrame[] {
  // These records are written inside the callee, so use the caller's frame.
  if (record.kind === "snapshot" || record.kind === "start")
    return framesOf(record).slice(framesOf(record).length > 1 ? 1 : 0);
  if (record.kind === "call") return framesOf(literalOf(run, record) ?? record);
  if (record.kind !== "answer") return framesOf(record);
  const path = handlerPath(run, record);
  // If a handler starts with `reply.Success = false`, the outcome is decided by where it returns.
  const filled = path.find(
    (it) => it.kind === "set" && it.value !== false && fields.includes(fieldNamesOf(it).at(-1)!),
  );
  const last = outermostOf(path);
  return filled ? framesOf(filled) : last ? framesOf(last).slice(0, 1) : [];
}

/** Finds where a request was filled in, which says more than the helper that sends it. */
export function literalOf(run: RecordedRun, call: ExecutionRecord<"call">) {
  const start = isStruct(call.message) && `${call.message["#type"]}{`;
  const hasType = (frame?: GoFrame) => start && frame && siteOf("", frame).source?.includes(start);
  return run.pathTo(call).find((record) => record.kind === "make" && hasType(frameOf(record)));
}

/** What a service's handler has done within Raft does not decide its answer. */
function handlerPath(run: RecordedRun, answer: ExecutionRecord): readonly ExecutionRecord[] {
  const call = run.rpcOf(answer)?.call;
  const path = run.pathTo(answer);
  return call && !isRaftCall(call) ? path.filter((record) => !isInRaftPackage(record)) : path;
}

function describeAction(
  run: RecordedRun,
  record: ExecutionRecord,
  fields: readonly string[],
): string {
  const rpc = run.rpcOf(record);
  switch (record.kind) {
    case "set":
      return `${assignmentText(record)}${triggerText(run, record)}`;
    case "test":
      return `found ${conditionText(record)}`;
    case "call": {
      const to = rpc?.handle?.server ?? null;
      const name = to && isInGroup(record, to) ? `S${to.me}` : run.name(to);
      const peer = rpc?.handle ? ` to ${name}` : "";
      return `sent ${methodOf(rpc!)} ${messageText(record.message, fields)}${peer}`;
    }
    case "answer": {
      const request = rpc ? `${methodOf(rpc)} with ` : "";
      return `answered ${request}${messageText(record.message, fields)}`;
    }
    case "return": {
      const reply = record.hasReply ? messageText(record.message, fields) : "no reply";
      return `got ${reply} from ${rpc ? methodOf(rpc) : "a call"}`;
    }
    case "wait":
      return "began to wait";
    case "make":
      return "built the request";
    case "go":
      return "started a goroutine";
    case "end":
      return "returned from its operation";
    case "offer": {
      const isReceipt = (it: ExecutionRecord) =>
        it.kind === "apply" &&
        Math.abs(it.atMs - record.atMs) <= 1 &&
        applyText(it) === applyText(record);
      const verb = run.ofServer(record.server).some(isReceipt) ? "delivered" : "began to deliver";
      return `${verb} ${applyText(record)}`;
    }
    case "apply":
      return `received ${applyText(record)}`;
    case "start":
      return `got index ${record.index} in term ${record.term} from Start`;
    case "snapshot":
      return `made a snapshot up to index ${record.index}`;
    case "save":
      return `saved its state${lengthOf(record.snapshot) === 0 ? " and an empty snapshot" : ""}`;
    case "boot":
      return "restarted";
    default:
      return "reached this line";
  }
}

export const operationText = ({ method, args }: ExecutionRecord<"begin">): string =>
  `${method}(${args.map((it) => valueText(it)).join(", ")})`;

/** Formats an assignment's target with its indices, such as `rf.nextIndex[2]`. */
export const targetOf = (record: AssignmentRecord): string => writeOf(record).target!;

export function assignmentText(record: AssignmentRecord): string {
  const { operation, value } = record;
  if (operation !== "set") return `${operation}d ${targetOf(record)}`;
  const to = record.constant ?? (value !== null && valueText(value));
  return `set ${targetOf(record)}${to ? ` to ${to}` : ""}`;
}

export function triggerText(run: RecordedRun, record: ExecutionRecord): string {
  const trigger = run.triggerOf(record);
  const rpc = run.rpcOf(trigger);
  if (trigger?.kind === "boot") return " at its start";
  if (trigger?.kind === "apply") return ` for ${applyText(trigger)}`;
  if (trigger?.kind === "handle" && rpc) return ` in ${methodOf(rpc)}`;
  return rpc?.return?.hasReply ? ` after a reply to ${methodOf(rpc)}` : "";
}

/** Formats a condition with its result and operands, such as `` `a < b` true (3 and 5) ``. */
function conditionText({ text, isTrue, operands }: ExecutionRecord<"test">): string {
  // The result implies booleans, and a number of nanoseconds is hard to read.
  const isImplied = typeof operands[0] === "boolean" || text.includes("time.Since(");
  const textOf = (it: Value) => (isStruct(it) ? messageText(it, []) : valueText(it));
  const [left, right] = isImplied ? [] : operands.map(textOf);
  const values = /[<>=] -?\d+$/.test(text) ? left : `${left} and ${right}`;
  // If the operands of `==` or `!=` are equal, showing their values adds nothing.
  const isPlain = left === undefined || (left === right && /^[^<>]* [=!]= /.test(text));
  return `\`${text}\` ${isTrue}${isPlain ? "" : ` (${values})`}`;
}

export function applyText(record: ExecutionRecord<"apply" | "offer">): string {
  const snapshot = snapshotIndexOf(record);
  if (snapshot !== undefined) return `a snapshot up to index ${snapshot}`;
  return indexOf(record) === undefined ? "an ApplyMsg" : `index ${indexOf(record)}`;
}

/** Formats the fields with these names, or all non-empty fields if none match. */
export function messageText(message: Value, names: readonly string[]): string {
  const fields = fieldsOf(message).filter(([name]) => names.includes(name));
  // An error changes the meaning of the other fields.
  const errors = fieldsOf(message).filter(
    ([name, value]) =>
      name === "Err" && value !== "OK" && value !== "" && !fields.some(([it]) => it === name),
  );
  const filled = fieldsOf(message).filter(([, value]) => contentOf(value));
  const shown = fields.length > 0 ? [...errors, ...fields] : filled;
  return valueText(shown.length > 0 ? { "#type": "", ...Object.fromEntries(shown) } : message, 80);
}

// Finds the assignment with which a service has executed an operation.

import { countBefore, isInRaftPackage, type RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { type Apply, appliesOf, isAt, type Operation, type Step } from "@raft-stress/timeline";
import { assignmentText } from "../describe/steps.ts";
import { contentOf, lengthOf } from "../run/values.ts";
import { type AssignmentRecord, fieldNamesOf } from "../run/writes.ts";
import { recordAt, stepAt } from "./steps.ts";

/** The length to which values.go cuts an assigned string. */
const shortText = 100;

/** `received` is the operation's ApplyMsg or, without Raft, its request. */
export function effectOf(
  run: RecordedRun,
  received: ExecutionRecord,
  operation: Operation,
): Pick<Apply, "change" | "isObserved"> {
  if (operation.access === "read" || operation.access === "other") return { isObserved: false };
  const path = run.pathFrom(received);
  const write = path.find(
    (record): record is AssignmentRecord =>
      record.kind === "set" && storesData(record, operation) && !isInSnapshotCode(record, received),
  );
  if (write === undefined) return { isObserved: isFinished(run, received, path) };
  return { change: { ...stepAt(run, write), text: assignmentText(write) }, isObserved: true };
}

/** Adds the executions of a write by its handlers, where the applier has executed it too. */
export function addHandlerEffects(run: RecordedRun, operation: Operation): void {
  const fieldOf = (change: Step) => fieldNamesOf(recordAt(run, change) as AssignmentRecord).at(-1);
  const applies = appliesOf(operation);
  for (const { arrival, entries } of operation.attempts) {
    const applied = applies.find((it) => it.change && isAt(it, arrival?.replica))?.change;
    if (arrival === undefined || applied === undefined) continue;
    // The handler of a service without a log has its entry already.
    if (entries.some(({ index }) => index === undefined)) continue;
    const effect = effectOf(run, recordAt(run, arrival), operation);
    const field = effect.change && fieldOf(effect.change);
    if (field === undefined || field !== fieldOf(applied)) continue;
    const apply = { ...arrival, ...effect.change, ...effect };
    entries.push({ group: arrival.replica.group, index: undefined, applies: [apply] });
  }
}

function storesData(write: AssignmentRecord, { key, value = "" }: Operation): boolean {
  const { operation, owner, indices, target } = write;
  if (operation !== "set" || (owner !== "object" && owner !== "local")) return false;
  const isField = owner === "object" && indices.length === 0;
  // A controller adds to its list of configurations.
  if (key === undefined) return isField && !!lengthOf(write.value) && !isInRaftPackage(write);
  // A number is a version or a count, and an empty value only makes room for the key.
  if (typeof write.value === "number" || typeof write.value === "boolean") return false;
  if (value !== "" && write.value !== null && contentOf(write.value) === "") return false;
  // An index with a call, as in `kv.data[shardOf(op.Key)][op.Key]`, is not recorded.
  if (indices.at(-1) === key.slice(0, shortText) || /[.[]key\]$/i.test(target)) return true;
  // An entry that is changed through a pointer has no key.
  return owner === "object" && value !== "" && write.value === value.slice(0, shortText);
}

/** A service may copy its keys when it makes a snapshot. */
function isInSnapshotCode({ callers }: ExecutionRecord, received: ExecutionRecord): boolean {
  return callers
    .filter(({ name }) => !received.callers.some((outer) => outer.name === name))
    .some(({ name }) => /snapshot|persist|encode/i.test(name.split(".").at(-1)!));
}

/** A crash may interrupt the handling of a command. */
function isFinished(run: RecordedRun, received: ExecutionRecord, path: readonly unknown[]) {
  if (!run.isPathComplete(received)) return false;
  const own = run.ofGoroutine(received);
  const next = own[countBefore(own, received) + path.length + 1];
  if (next !== undefined) return next.kind === received.kind;
  if (received.server === null) return true;
  return (run.last(received.server, "boot")?.position ?? -1) < received.position;
}

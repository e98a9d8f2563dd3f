// Finds the assignments to a server's fields, by the names that their targets have.

import type { RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { isFieldOf, type LayoutPart, type RaftLayout } from "@raft-stress/timeline";

export type AssignmentRecord = ExecutionRecord<"set">;

/** Reports whether a record assigns server state, i.e. a field that outlives the call. */
export const isStateWrite = (record: ExecutionRecord): record is AssignmentRecord =>
  record.kind === "set" && (record.owner === "raft" || record.owner === "object");

/** Returns `log` and `Entries` for `rf.log.Entries[]`. */
export const fieldNamesOf = ({ target }: AssignmentRecord): readonly string[] =>
  target
    .replace(/\[.*?\]+/g, "")
    .split(".")
    .slice(1);

/** Returns a test for the assignments to one part of a Raft's state. */
export function writesTo(part: LayoutPart, layout: RaftLayout | undefined) {
  return (record: ExecutionRecord): record is AssignmentRecord =>
    record.kind === "set" &&
    record.owner === "raft" &&
    fieldNamesOf(record).some((name) => isFieldOf(part, name, layout));
}

/** Returns the records of a server since its last start, up to and including `last`. */
export function sinceBoot(run: RecordedRun, last: ExecutionRecord): readonly ExecutionRecord[] {
  const earlier = run.ofServer(last.server).filter(({ position }) => position <= last.position);
  return earlier.slice(
    Math.max(
      0,
      earlier.findLastIndex(({ kind }) => kind === "boot"),
    ),
  );
}

/** Returns the last of some assignments to a field that did not just repeat a number. */
export function lastChange(writes: readonly AssignmentRecord[]): AssignmentRecord | undefined {
  return writes.findLast(
    ({ value }, i) => typeof value !== "number" || value !== writes[i - 1]?.value,
  );
}

export interface Lowering {
  readonly before: AssignmentRecord;
  readonly after: AssignmentRecord;
}

/** Returns the last of some assignments that lowered a number. They must be of one server. */
export function lastLowering(writes: readonly AssignmentRecord[]): Lowering | undefined {
  const latest = new Map<string, AssignmentRecord>();
  let found: Lowering | undefined;
  for (const after of writes) {
    if (typeof after.value !== "number") continue;
    const element = `${fieldNamesOf(after)} ${after.indices}`;
    const before = latest.get(element);
    if (before && Number(before.value) > after.value) found = { before, after };
    latest.set(element, after);
  }
  return found;
}

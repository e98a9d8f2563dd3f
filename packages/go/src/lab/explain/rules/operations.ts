// Reconstructs the clerks' operations, and what happened to their requests at the servers.
import type { ExecutionRecord } from "../../../recorder/records.ts";
import { operationText } from "../describe/steps.ts";
import {
  frameOf,
  goroutineOf,
  isRaftCall,
  type RecordedRun,
  type Rpc,
  serverId,
} from "../slice/recorded-run.ts";
import { type AssignmentRecord, isStateWrite } from "../slice/state.ts";
import { addTo, indexOf, leavesOf } from "../slice/values.ts";

/** A call of a clerk's method. All requests that it sends belong to it, even if they differ. */
export interface ClerkOperation {
  readonly begin: ExecutionRecord<"begin">;
  end?: ExecutionRecord<"end">;
  readonly attempts: Attempt[];
}

/** A request to a service. */
export interface Attempt {
  readonly rpc: Rpc;
  /** Set only if `Start` accepted a command. */
  start?: ExecutionRecord<"start">;
  /** The command that the same server applied at the index that `Start` returned. */
  applied?: ExecutionRecord<"apply">;
}

export interface Requests {
  readonly operations: readonly ClerkOperation[];
  readonly attempts: readonly Attempt[];
}

export function requestsIn(run: RecordedRun): Requests {
  const operations: ClerkOperation[] = [];
  const attempts = new Map<Rpc | undefined, Attempt>();
  // Per goroutine: the stack of clerk operations in progress, and the request being handled.
  const open = new Map<string, ClerkOperation[]>();
  const handled = new Map<string, Attempt | undefined>();
  const applies = new Map<string, ExecutionRecord<"apply">[]>();
  for (const record of run.records) {
    if (record.kind === "test" || record.kind === "set") continue;
    const id = goroutineOf(record);
    if (record.kind === "go") {
      const child = goroutineOf({ ...record, goroutine: record.child });
      open.set(child, open.get(id)?.slice(-1) ?? []);
      handled.set(child, handled.get(id));
    } else if (record.kind === "begin") {
      // Nested calls in one file, such as Put calling PutAppend, are one operation, and so is a
      // call that is passed on to the clerk of a shard group. Any other call to another clerk, such
      // as the shard controller's Query, is a separate operation.
      const outer = open.get(id)?.at(-1);
      const isNested =
        outer &&
        (frameOf(outer.begin)?.file === frameOf(record)?.file ||
          operationText(outer.begin) === operationText(record));
      if (!isNested) operations.push({ begin: record, attempts: [] });
      addTo(open, id, isNested ? outer : operations.at(-1)!);
    } else if (record.kind === "end") {
      const operation = open.get(id)?.pop();
      if (operation && operation !== open.get(id)!.at(-1)) operation.end = record;
    } else if (record.kind === "call" && !isRaftCall(record)) {
      const attempt = { rpc: run.rpcOf(record)! };
      attempts.set(attempt.rpc, attempt);
      // A clerk may hand its operations to a goroutine of its own.
      const leaves = leavesOf(record.message);
      const matchesRequest = ({ begin, end }: ClerkOperation) =>
        !end &&
        !record.server &&
        begin.args.length > 0 &&
        begin.args.slice(0, 2).every((it) => leaves.includes(it));
      (open.get(id)?.at(-1) ?? operations.slice(-50).findLast(matchesRequest))?.attempts.push(
        attempt,
      );
    } else if (record.kind === "handle") handled.set(id, attempts.get(run.rpcOf(record)));
    else if (record.kind === "start" && record.isLeader && handled.get(id))
      handled.get(id)!.start = record;
    else if (record.kind === "apply")
      addTo(applies, `${serverId(record.server)} ${indexOf(record)}`, record);
  }
  for (const attempt of attempts.values()) {
    const { start, rpc } = attempt;
    // The command may be applied before Start has returned.
    const applied = applies
      .get(`${serverId(start?.server ?? null)} ${start?.index}`)
      ?.find(({ position }) => position > rpc.handle!.position);
    if (applied) attempt.applied = applied;
  }
  return { operations, attempts: [...attempts.values()] };
}

/** Returns the assignment that stored a command's value, recognised by its key or value. */
export function writeOf(
  run: RecordedRun,
  applied: ExecutionRecord<"apply">,
): AssignmentRecord | undefined {
  const leaves = leavesOf(applied.message.Command ?? null)
    .flat()
    .filter((it) => typeof it === "string" && it);
  const path = run.pathFrom(applied);
  // A service may copy its keys when it makes a snapshot.
  const isInSnapshotCode = ({ callers }: ExecutionRecord) =>
    callers
      .filter(({ name }) => !applied.callers.some((it) => it.name === name))
      .some(({ name }) => /snapshot|persist|encode/i.test(name.split(".").at(-1)!));
  const writes = path.filter(
    (record): record is AssignmentRecord =>
      record.kind === "set" &&
      record.operation === "set" &&
      (record.owner === "object" || record.owner === "local") &&
      !isInSnapshotCode(record) &&
      (leaves.includes(record.indices.at(-1)!) ||
        // An index with a call, as in `kv.data[shardOf(op.Key)][op.Key]`, is not recorded.
        /\.key\]$/i.test(record.target) ||
        (isStateWrite(record) && /\.val/i.test(record.target) && leaves.includes(record.value))),
  );
  // A clerk's id may be a string too, so skip assignments of sequence numbers and flags.
  return writes.find(({ value }) => typeof value !== "number" && typeof value !== "boolean");
}

// The records of a failed run, indexed by kind, goroutine, server and RPC.

import { type GoFrame, ownFrames, type ServerLabel } from "@raft-stress/go-output";
import { addTo } from "@raft-stress/system/groups";
import type { ExecutionRecord, Kind } from "../recorder/records.ts";

export interface Rpc {
  readonly call: ExecutionRecord<"call">;
  handle?: ExecutionRecord<"handle">;
  answer?: ExecutionRecord<"answer">;
  return?: ExecutionRecord<"return">;
}

/** The maximum number of records to follow in a goroutine. Handling one message produces fewer. */
const maxPathLength = 500;

export class RecordedRun {
  readonly records: readonly ExecutionRecord[];
  /** Whether the early records were dropped, except for boots and some assignments. */
  readonly isTruncated: boolean;
  readonly hasGroups: boolean;
  /** The time of the failure. It is later than the last record if all goroutines were blocked. */
  readonly endMs: number;
  /** If set, the run has continued after `endMs`, without progress since this time. */
  readonly hangsSinceMs: number | undefined;
  /** The group that the first sentence names, so that later sentences can omit it. */
  namedGroup: string | undefined;
  /** The position from which all conditions are recorded. */
  readonly detailsFrom: number;
  readonly #lists = new Map<string, ExecutionRecord[]>();
  readonly #parents = new Map<string, ExecutionRecord<"go">>();
  readonly #rpcs = new Map<ExecutionRecord, Rpc>();

  /** `others` are servers that are known from another source, such as the stacks. */
  constructor(
    records: readonly ExecutionRecord[],
    others: readonly ServerLabel[],
    endMs = 0,
    hangsSinceMs?: number,
  ) {
    this.hangsSinceMs = hangsSinceMs;
    const gap = records.find((record) => record.kind === "gap");
    this.isTruncated = gap?.isTruncated ?? false;
    this.detailsFrom = gap?.position ?? 0;
    // In a truncated run, early messages would appear to have had no consequences.
    const isKept = ({ kind, position }: ExecutionRecord) =>
      !this.isTruncated || position >= this.detailsFrom || ["boot", "set"].includes(kind);
    this.records = records.filter((record) => isKept(record) && record.kind !== "+output");
    for (const record of this.records) {
      for (const key of [record.kind, goroutineOf(record), serverId(record.server)])
        addTo(this.#lists, key, record);
      if (record.kind === "go") this.#parents.set(`${record.process}.${record.child}`, record);
    }
    this.endMs = Math.max(endMs, this.records.at(-1)?.atMs ?? 0);
    const labels = this.all("boot").flatMap(({ server }) => (server ? [server] : []));
    this.hasGroups = new Set([...labels, ...others].map(groupOf)).size > 1;
    this.#joinRpcs();
  }

  #joinRpcs(): void {
    const byNumber = new Map<number, Rpc>();
    const handled = new Map<string, Rpc | undefined>();
    for (const record of this.records) {
      if (!("call" in record)) continue;
      if (record.kind === "call") byNumber.set(record.call, { call: record });
      let rpc = byNumber.get(record.call);
      if (record.kind === "handle") handled.set(goroutineOf(record), rpc);
      if (record.kind === "answer") rpc = handled.get(goroutineOf(record));
      if (rpc === undefined) continue;
      if (record.kind !== "call") Object.assign(rpc, { [record.kind]: record });
      this.#rpcs.set(record, rpc);
    }
  }

  all<Each extends Kind>(kind: Each): readonly ExecutionRecord<Each>[] {
    return (this.#lists.get(kind) ?? []) as unknown as readonly ExecutionRecord<Each>[];
  }

  /** Returns the records of all instances of a server, or those of the clerks and the tester. */
  ofServer(server: ServerLabel | null): readonly ExecutionRecord[] {
    return this.#lists.get(serverId(server)) ?? [];
  }

  /** Returns the last record of a server that has one of these kinds. */
  last<Each extends Kind>(
    server: ServerLabel | null,
    ...kinds: Each[]
  ): ExecutionRecord<Each> | undefined {
    const found = this.ofServer(server).findLast(({ kind }) => kinds.includes(kind as Each));
    return found as ExecutionRecord<Each> | undefined;
  }

  ofGoroutine(other: Pick<ExecutionRecord, "process" | "goroutine">): readonly ExecutionRecord[] {
    return this.#lists.get(goroutineOf(other)) ?? [];
  }

  rpcOf(record: ExecutionRecord | undefined): Rpc | undefined {
    return record && this.#rpcs.get(record);
  }

  /** Returns the go statement that started the goroutine of a record. */
  goStatementOf(record: ExecutionRecord): ExecutionRecord<"go"> | undefined {
    return this.#parents.get(goroutineOf(record));
  }

  /** Yields the earlier records of the same goroutine, then those of its creator, latest first. */
  *before(record: ExecutionRecord): Generator<ExecutionRecord> {
    let count = 0;
    for (
      let current: ExecutionRecord | undefined = record;
      current;
      current = this.goStatementOf(current)
    ) {
      if (current !== record) yield current;
      const records = this.ofGoroutine(current);
      for (
        let index = countBefore(records, current) - 1;
        index >= 0 && count++ < maxPathLength;
        index--
      )
        yield records[index]!;
      if (count >= maxPathLength || records[0]?.kind === "handle") return;
    }
  }

  /**
   * Returns the records that led to `record`, latest first, back to the last message that its
   * goroutine received.
   */
  pathTo(record: ExecutionRecord): readonly ExecutionRecord[] {
    const path: ExecutionRecord[] = [];
    for (const each of this.before(record)) {
      path.push(each);
      if (isTrigger(each)) break;
    }
    return path;
  }

  /** Returns the later records of the same goroutine, up to the next message that it received. */
  pathFrom(record: ExecutionRecord): readonly ExecutionRecord[] {
    const records = this.ofGoroutine(record);
    const index = countBefore(records, record) + 1;
    const after = records.slice(index, index + maxPathLength);
    const end = after.findIndex(isTrigger);
    return end === -1 ? after : after.slice(0, end);
  }

  /** Reports whether `pathFrom(record)` is complete. */
  isPathComplete(record: ExecutionRecord): boolean {
    return record.position >= this.detailsFrom && this.pathFrom(record).length < maxPathLength;
  }

  /** Returns the message that the goroutine was handling at a record, or the boot of its server. */
  triggerOf(record: ExecutionRecord): Trigger | undefined {
    const last = this.pathTo(record).at(-1);
    if (last === undefined || !isTrigger(last) || last.goroutine !== record.goroutine)
      return undefined;
    if (last.kind === "boot" && !isSameServer(last.server, record.server)) return undefined;
    // A looping goroutine moves on to other work, so an old message is not its trigger.
    return last.kind === "handle" || record.atMs - last.atMs <= 10 ? last : undefined;
  }

  /** Returns the last condition on the way to a record, except in calls that have returned. */
  conditionBefore(record: ExecutionRecord): ExecutionRecord | undefined {
    const conditions = this.pathTo(record).filter(({ kind }) => kind === "test");
    const open = framesOf(record).map(({ name }) => name);
    return (
      conditions.find((it) => open.includes(frameOf(it)?.name ?? "")) ?? outermostOf(conditions)
    );
  }

  /** Returns a server's display name: `S1`, or `S1 of group 100` if the test has several groups. */
  name(server: ServerLabel | null): string {
    if (server === null) return "a clerk";
    const needsGroup = this.hasGroups && groupOf(server) !== this.namedGroup;
    return `S${server.me}${needsGroup ? ` of ${groupOf(server)}` : ""}`;
  }
}

export type Trigger = ExecutionRecord<"handle" | "return" | "apply" | "boot" | "begin">;

const triggerKinds = new Set(["handle", "return", "apply", "boot", "begin"]);
const isTrigger = (record: ExecutionRecord): record is Trigger => triggerKinds.has(record.kind);

export const goroutineOf = ({
  process,
  goroutine,
}: Pick<ExecutionRecord, "process" | "goroutine">): string => `${process}.${goroutine}`;

/** A server is identified by its group and its number. */
export const serverId = (server: ServerLabel | null): string =>
  server ? `${server.kind} ${server.group} ${server.me}` : "no server";

export const isSameServer = (a: ServerLabel | null, b: ServerLabel | null): boolean =>
  serverId(a) === serverId(b);

export function groupOf({ kind, group }: ServerLabel): string {
  return group === 0 ? kind : `group ${group}`;
}

export const isRaftCall = ({ call, method }: ExecutionRecord<"call">): boolean =>
  call > 0 || method.startsWith("Raft.");

/** Reports whether a record is a request that only a leader sends. */
export const isLeaderRequest = (record: ExecutionRecord): boolean =>
  record.kind === "call" && isRaftCall(record) && !/vote/i.test(record.method);

export const isInGroup = ({ server }: ExecutionRecord, other: ServerLabel | null): boolean =>
  !!server && !!other && groupOf(server) === groupOf(other);

export const methodOf = ({ call }: Rpc): string => call.method.split(".").at(-1)!;

/** Returns how many records of a sorted list precede the given one. */
export function countBefore(
  records: readonly Pick<ExecutionRecord, "position">[],
  { position }: Pick<ExecutionRecord, "position">,
): number {
  let [low, high] = [0, records.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (records[middle]!.position < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

const ownFramesCache = new WeakMap<readonly GoFrame[], readonly GoFrame[]>();

/** Returns the callers of a record in the user's own code, the innermost first. */
export function framesOf({ callers }: ExecutionRecord): readonly GoFrame[] {
  if (!ownFramesCache.has(callers)) ownFramesCache.set(callers, ownFrames(callers));
  return ownFramesCache.get(callers)!;
}

export const frameOf = (record: ExecutionRecord): GoFrame | undefined => framesOf(record)[0];

/** Returns the first of `records` that has the shallowest stack, i.e. is not in a helper. */
export function outermostOf(records: readonly ExecutionRecord[]): ExecutionRecord | undefined {
  const depth = Math.min(...records.filter(frameOf).map((record) => framesOf(record).length));
  return records.find((record) => framesOf(record).length === depth);
}

/** Reports whether a record's statement is in the Raft package rather than in a service. */
export const isInRaftPackage = (record: ExecutionRecord): boolean =>
  /(?:^|\/)raft1?[./]/.test(frameOf(record)?.name ?? "");

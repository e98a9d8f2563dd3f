// Chooses the events of an explanation: the closest and rarest records of a backward slice.

import { frequencyPenalty, searchBackwards } from "../../../recorder/backward-search.ts";
import { isField, isTransient, type Key } from "../../../recorder/code.ts";
import type { ExecutionRecord, Value } from "../../../recorder/records.ts";
import { isDependencyFrame } from "../../../verdict/frames.ts";
import type { Clues } from "./clues.ts";
import { type Dependence, dependencesOf } from "./dependences.ts";
import {
  frameOf,
  isInRaftPackage,
  isRaftCall,
  type RecordedRun,
  serverId,
} from "./recorded-run.ts";
import { type Hints, isMutable, setsUnknown } from "./state.ts";
import { contentOf, leavesOf, snapshotIndexOf } from "./values.ts";
import { edgeDistance, maxDistance, maxScore, penalty } from "./weights.ts";

/** A record in the slice. Its distance is measured from the failed check. */
export interface SliceNode extends Dependence {
  /** The fields of the record that the slice depends on. */
  readonly keys: Set<Key>;
}

export interface Slice {
  readonly reached: ReadonlyMap<ExecutionRecord, SliceNode>;
  /** The records that are worth showing, most relevant first. */
  readonly ranked: readonly SliceNode[];
}

export function backwardSlice(run: RecordedRun, clues: Clues, isStall: boolean): Slice {
  const { starts = [], values = [] } = clues;
  const found = searchBackwards(starts, {
    // All fields of a statement have the same dependences, unlike those of a message.
    identityOf: ({ record, key = "" }) =>
      record.kind === "set" || record.kind === "test"
        ? record.position
        : `${record.position} ${key}`,
    dependencesOf(cause) {
      const context = { run, hints: hintsAt(run, cause.record, values), isStall };
      return dependencesOf(context, cause).map((next) => weighted(cause.record, next));
    },
    maxDistance,
  });
  const reached = new Map<ExecutionRecord, SliceNode>();
  for (const cause of found) {
    if (!reached.has(cause.record)) reached.set(cause.record, { ...cause, keys: new Set() });
    reached.get(cause.record)!.keys.add(cause.key ?? "");
  }
  const candidates = [...reached.values()].filter((it) => isInformative(run, it));
  return { reached, ranked: rankByRelevance(run, candidates) };
}

function weighted(from: ExecutionRecord, next: Dependence): Dependence {
  const isValue = from.kind === "make" && next.record.kind !== "test";
  const isInService = frameOf(from) && !isInRaftPackage(from);
  const entersRaft = isInService && isInRaftPackage(next.record) && next.record.kind !== "start";
  const detour = entersRaft ? edgeDistance.intoRaft : 0;
  return { ...next, distance: next.distance * (isValue ? edgeDistance.copied : 1) + detour };
}

/**
 * Returns the map keys and slice indices that a statement probably read: the indices that it
 * writes, the peer's number, and the values in the request.
 */
function hintsAt(run: RecordedRun, record: ExecutionRecord, values: readonly Value[]): Hints {
  const sent =
    record.kind === "make" ? run.pathFrom(record).find(({ kind }) => kind === "call") : undefined;
  const trigger = record.kind === "call" ? record : (sent ?? run.triggerOf(record));
  const rpc = run.rpcOf(trigger);
  const hints = [...values, ...(record.kind === "set" ? record.indices : [])];
  if (rpc && isRaftCall(rpc.call)) hints.push(rpc.handle?.server?.me ?? -1);
  else if (rpc) hints.push(...leavesOf(rpc.call.message));
  if (trigger?.kind === "apply") hints.push(...leavesOf(trigger.message.Command ?? null));
  return new Set(hints.map(contentOf));
}

function rankByRelevance(run: RecordedRun, candidates: readonly SliceNode[]): readonly SliceNode[] {
  const statementOf = (record: ExecutionRecord) => {
    const { file, line } = frameOf(record) ?? {};
    if (record.kind === "apply" && snapshotIndexOf(record) !== undefined) return "snapshot";
    const text = record.kind === "test" ? record.text : record.kind === "set" && record.target;
    return `${record.kind} ${file} ${line} ${text || run.rpcOf(record)?.call.method}`;
  };
  // Per statement: how often it was false, and how often it was true or was executed.
  const counts = new Map(candidates.map(({ record }) => [statementOf(record), [0, 0]]));
  const resultOf = (record: ExecutionRecord) => Number(record.kind !== "test" || record.isTrue);
  const lines = new Set(candidates.map(({ record }) => frameOf(record)?.line));
  for (const record of run.records) {
    const count = lines.has(frameOf(record)?.line) && counts.get(statementOf(record));
    if (count) count[resultOf(record)]!++;
  }
  const score = ({ record, distance, isSkip }: SliceNode) => {
    // In a stall the same skip repeats constantly, so its frequency is no penalty.
    if (isSkip) return distance;
    const count = counts.get(statementOf(record))!;
    const [same, other] = [count[resultOf(record)]!, count[1 - resultOf(record)]!];
    const isUsual = record.kind === "test" && same >= other && distance > 1;
    const commonness = frequencyPenalty(same) + (isUsual ? penalty.usualResult : 0);
    return distance + commonness + penaltyOf(run, record);
  };
  const seen = new Set<string>();
  return candidates
    .filter((each) => score(each) <= maxScore)
    .toSorted((a, b) => score(a) - score(b))
    .filter(({ record }) => {
      const key =
        record.kind === "boot" ? serverId(record.server) : statementOf(record) + resultOf(record);
      return !seen.has(key) && seen.add(key);
    });
}

function isInformative(run: RecordedRun, { record, keys, isSkip }: SliceNode): boolean {
  // The condition is in a callback from a library, such as a logger.
  if (record.kind === "test" && record.callers.some(isDependencyFrame)) return false;
  // A check of `ok` or `msg.CommandValid` is not informative.
  if (record.kind === "test" && isSkip) return !/^ok$|Valid$/.test(record.text);
  if (record.kind === "test")
    return !!run.siteOf(record)?.reads.length && !/^\w+$|\.Call\(|Valid$|eply\)$/.test(record.text);
  // Every constructor assigns a Raft and channels, whose values are not recorded.
  if (setsUnknown(record) && run.triggerOf(record)?.kind === "boot") return false;
  // The step that describes a message already shows the fields that were assigned to it.
  if (record.kind === "set")
    return record.owner !== "reply" && (record.owner !== "local" || !!record.server);
  if (record.kind === "boot") return run.ofServer(record.server)[0] !== record;
  if (record.kind === "apply") return [...keys].some((key) => isField(key) && !isTransient(key));
  return record.kind === "call" || record.kind === "answer";
}

function penaltyOf(run: RecordedRun, record: ExecutionRecord): number {
  if (record.kind === "boot" || record.kind === "apply") return penalty.restart;
  if (record.kind !== "test" && record.kind !== "set") return 0;
  const { reads = [], writes = [] } = run.siteOf(record) ?? {};
  // A condition that reads no mutable state only dispatches, as `op.Kind == "Get"` does.
  const isState = (key: Key) => isField(key) && !isTransient(key) && isMutable(run, record, key);
  if (record.kind === "test") return reads.some(isState) ? penalty.condition : penalty.routine;
  const trigger = run.triggerOf(record);
  // An assignment in a constructor only shows that nothing else assigned the field.
  if (record.server ? trigger && trigger === run.ofServer(record.server)[0] : !trigger)
    return penalty.routine;
  // A handler registers the channel on which it waits for its result.
  const isChannel = setsUnknown(record) && record.indices.length > 0;
  if (isChannel && trigger?.kind === "handle") return penalty.routine;
  const isCounter = typeof record.value === "number" && reads.every((key) => writes.includes(key));
  return isCounter && reads.length > 0 ? penalty.counter : 0;
}

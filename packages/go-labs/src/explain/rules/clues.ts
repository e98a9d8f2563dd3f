import type { ToldStory } from "@raft-stress/checks/operations";
import type { StackEvidence } from "@raft-stress/go/explain";
import type { ExecutionRecord, Value } from "@raft-stress/go/recorder";
import type { Goroutine } from "@raft-stress/go-output";
import type { ShownEvent } from "@raft-stress/results";
import type { RaftLayout, TraceEntry } from "@raft-stress/timeline";
import type { Endpoints } from "../../endpoints.ts";
import { fieldsOf } from "../run/values.ts";
import type { Finding } from "./finding.ts";

/** Everything that is known about a failed run. */
export interface RunEvidence extends StackEvidence {
  readonly entries: readonly TraceEntry[];
  readonly layout?: RaftLayout | undefined;
  readonly endpoints?: Endpoints | undefined;
  readonly startMs?: number | undefined;
  /** The process and the goroutine that panicked or called log.Fatal. */
  readonly crash?: readonly [number, Goroutine] | undefined;
}

/** What a rule has chosen from the evidence. */
export interface Clues {
  readonly findings?: readonly Finding[];
  readonly shown?: readonly ShownRecord[];
  /** Steps that have no record. */
  readonly steps?: readonly ShownEvent[];
  /** The story of the guilty operation. Its steps are not repeated among the others. */
  readonly told?: ToldStory | undefined;
  /** Whether a goroutine or a request is blocked, so that Raft's messages explain nothing. */
  readonly isBlocked?: boolean;
}

interface ShownRecord {
  readonly record: ExecutionRecord;
  /** The fields of its message that matter. */
  readonly fields?: readonly string[];
  /** How the check or the trace has worded this event. */
  readonly text?: string;
  /** Whether `next:` begins with it, and a short report keeps it. */
  readonly isDeciding?: boolean;
  /** See `ShownEvent`. */
  readonly breaksRule?: boolean;
}

export function mergeClues(...parts: readonly (Clues | Finding | false | undefined)[]): Clues {
  const all = parts.map((it): Clues => (it && "kind" in it ? { findings: [it] } : it || {}));
  return {
    told: all.find((each) => each.told)?.told,
    isBlocked: all.some((each) => each.isBlocked),
    findings: all.flatMap((each) => each.findings ?? []),
    shown: all.flatMap((each) => each.shown ?? []),
    steps: all.flatMap((each) => each.steps ?? []),
  };
}

/** Shows a record as a step, if there is one. */
export function show(
  record: ExecutionRecord | undefined,
  details: Omit<ShownRecord, "record"> = {},
): Clues {
  return record ? { shown: [{ record, ...details }] } : {};
}

/** Shows a step whose code `next:` should open. */
export const showDeciding = (record: ExecutionRecord | undefined): Clues =>
  show(record, { isDeciding: true });

/** Returns the names of the fields of a message that satisfy `isWanted`. */
export function fieldNamesIn(message: Value, isWanted: (name: string, value: Value) => boolean) {
  return fieldsOf(message).flatMap(([name, value]) => (isWanted(name, value) ? name : []));
}

/** Reports whether a field of a reply indicates success or failure, judging by its name. */
export const isStatus = (name: string): boolean => /err|wrong|status|ok|succ/i.test(name);

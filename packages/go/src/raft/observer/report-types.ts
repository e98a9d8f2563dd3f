// What the checks learn about the nodes of a hand-written Raft.

import type { GoFrame } from "@raft-stress/go-output";
import type { RaftView } from "@raft-stress/raft/api";
import type { Value } from "@raft-stress/timeline";
import type { StateName } from "../state-names.ts";

/** An element of the server's slice. A field that it lacks is 0. */
export interface Element {
  readonly term: number;
  readonly index: number;
  readonly hash: number;
}

/** The state after one statement, with the numbers that the server itself uses. */
export interface WrittenState {
  readonly kind: "write";
  /** The number of the node; see runtime/rafts/own/nodes.go. */
  readonly server: number;
  readonly term: number;
  /** In JSON, so that IDs of all types can be compared. */
  readonly vote: string;
  /** Whether the statement assigns the vote something other than a constant. */
  readonly assignsVote?: true;
  readonly role: RaftView["role"];
  readonly roleValue: Value;
  /** Empty if the value has no name. */
  readonly roleConstant: string;
  readonly commit: number;
  readonly snapshot: number;
  /** A number that changes with the membership. */
  readonly members: number;
  /** The elements replace those of the slice from this position on. */
  readonly from: number;
  readonly entries: readonly Element[];
  /** The strings in each of these elements, if a real server has appended them as a leader. */
  readonly commands?: readonly string[];
  /** Whether the slice is known to have lost its end, even if all elements look alike. */
  readonly truncates?: true;
}

export interface Write extends WrittenState {
  readonly atMs: number;
  readonly engineEvent?: number | undefined;
  /** The statement and its callers. Empty if no hook has seen the statement. */
  readonly stack: readonly GoFrame[];
}

/**
 * - `process`: a process has made a Raft. A write with the first reading follows.
 * - `settled`: no goroutine of the server is within an update any more.
 * - `several`: a server's process has made a second Raft.
 * - `damaged`: the driver has damaged the server's files.
 * - `logInDoubt`, `logKnown`: whether the server's store may differ from the log of its writes.
 */
interface Signal {
  readonly kind: "process" | "settled" | "several" | "damaged" | "logInDoubt" | "logKnown";
  readonly server: number;
}

/** The calls of a store do not add up to a log. `why` continues "because ...". */
interface UnreadableStore {
  readonly kind: "unreadableStore";
  readonly server: number;
  readonly why: string;
}

export type StateReport = Write | Signal | UnreadableStore | { readonly kind: "formed" };

/**
 * The path of each field that was read, such as `storage.entries`. `LogEnd` is one that may say
 * where the log ends within its slice.
 */
export type FieldPaths = Partial<Record<StateName | "LogEnd", string>>;

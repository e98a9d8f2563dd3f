// What a Raft server does, independent of its transport, its storage and its implementation. The
// hooks in labs and in real servers are translated into these events for checks and traces.
import type { Members, RaftReply, RaftRequest, RaftView } from "@raft-stress/raft/api";

/**
 * Something that one Raft server has done. Servers are numbered from 0, whatever their IDs are in
 * the tested code, and the events of a run are in the order in which they happened.
 *
 * For example, a vote is a `requestSent` at the candidate, a `requestArrived` and a `replySent` at
 * the voter, and a `replyArrived` at the candidate, all with the same `call`.
 */
export type RaftEvent = LifecycleEvent | CallEvent | StateEvent | UnsettledState | SettledState;

export interface ObservedEntry {
  readonly term: number;
  /** A hash of the command; undefined if it may differ between servers, as for a membership. */
  readonly hash: number | undefined;
}

export interface LogPosition {
  readonly index: number;
  readonly term: number;
}

export interface HardState {
  readonly term: number;
  readonly votedFor: number | undefined;
}

/** What a server has read from its storage when it starts. */
export interface PersistedState extends HardState {
  readonly snapshot: LogPosition;
  /** The entries after the snapshot. */
  readonly entries: readonly ObservedEntry[];
}

/** `server` is the server on which the event occurs. */
type Event<Type, Fields = unknown> = Readonly<{ type: Type; server: number } & Fields>;

/** `state` is absent if the storage format is unknown, as in a lab. */
type LifecycleEvent =
  | Event<"started", { state?: PersistedState }>
  | Event<"saved", { state?: HardState }>
  | Event<"crashed">;

/** A lab's request may lack fields of the paper, or have others. */
export type ObservedRequest = RaftRequest & {
  /** Set if a RequestVote has a flag that is not in the paper, such as a pre-vote flag. */
  readonly isOther?: true;
  /** Which fields hold placeholders: the candidate's last log index and term, or the entries. */
  readonly unreadable?: "logEnd" | "entries";
};

/** Any `RaftReply`. A field is undefined if a lab's reply lacks it. */
export interface ObservedReply {
  readonly type: RaftReply["type"];
  readonly term: number | undefined;
  readonly voteGranted?: boolean | undefined;
  readonly success?: boolean | undefined;
  readonly matchIndex?: number | undefined;
}

/** A request and its reply have the same number `call`, even if they are one-way messages. */
export type CallEvent =
  | Event<"requestSent", { call: number; to: number; message: ObservedRequest }>
  | Event<"replySent", { call: number; message: ObservedReply }>
  | Event<"requestArrived" | "replyArrived" | "callFailed", { call: number }>;

type StateEvent =
  | Event<"role", { role: RaftView["role"]; term: number }>
  | Event<"committed", { index: number }>
  /** The entries replace the log from the index `from` to its end. */
  | Event<"log", { from: number; entries: readonly ObservedEntry[] }>
  | Event<"snapshot", LogPosition>
  | Event<"members", { members: Members }>
  /** A write to the log has returned an error, so the server may not know its own log. */
  | Event<"storageFailed">
  /** Between these two, the server's log may differ from what was observed. */
  | Event<"logInDoubt" | "logKnown">
  | Event<"brokenLog", { defect: LogDefect; isLoaded: boolean }>
  /** The server is down, and will restart with lost or altered data. */
  | Event<"damaged">;

/** Why the log of a hand-written Raft cannot be that of a correct one. */
export type LogDefect =
  /** `text` continues "S1 has ...". */
  | { readonly kind: "indices"; readonly text: string }
  /** A leader has committed an index at which no server has had an entry of its term. */
  | { readonly kind: "commit"; readonly index: number };

/** The log begins after `baseIndex`. The entries replace it from the index `from` to its end. */
export interface LogChange {
  readonly baseIndex: number;
  readonly from: number;
  readonly entries: readonly ObservedEntry[];
}

interface ReadState extends HardState {
  readonly server: number;
  readonly role: RaftView["role"];
  /** Whether `votedFor` was assigned since the state last settled. */
  readonly hasVoted: boolean;
}

/** The fields of a hand-written Raft after one write. They need not agree with each other. */
export interface UnsettledState extends ReadState {
  readonly type: "unsettled";
  readonly hasChangedLog: boolean;
  /** Whether the process may still be loading its state. */
  readonly isLoading: boolean;
}

/** The fields of a hand-written Raft when none of its goroutines is changing them. */
export interface SettledState extends ReadState {
  readonly type: "settled";
  /** Whether it is what a new process has loaded. */
  readonly isFirst: boolean;
  readonly hasChangedRole: boolean;
  readonly commitIndex: number;
  /** Undefined if the log is unchanged, or cannot be read. */
  readonly log: LogChange | undefined;
}

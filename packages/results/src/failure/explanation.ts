import type { Action, StatePart } from "./action.ts";

/** Why a run failed, derived from its trace. Plain data. */
export interface Explanation {
  /** What went wrong: one fact of at most about 25 words. */
  readonly sentence: string;
  /** The observations behind the sentence, one sentence each, the most important first. */
  readonly facts: readonly string[];
  /** The events that led to the failure, at most 12, oldest first. */
  readonly steps: readonly ShownEvent[];
  readonly stalled?: Stalled;
  /** The one of `facts` that says what a replay without the step with `isCause` has shown. */
  readonly experiment?: string;
}

/**
 * A piece of server state that should have changed but did not. It selects the source lines to
 * show.
 */
export interface Stalled {
  readonly server: number;
  readonly part: StatePart | "nextIndex";
  /** For `nextIndex`, the follower it refers to. */
  readonly peer?: number;
}

export interface ShownEvent {
  /** Event number, as in the log. */
  readonly event: number;
  readonly atMs: number;
  /** Orders the steps of one event, if a story has some of them. */
  readonly order?: number;
  /** The server that acted; undefined for the test. */
  readonly server?: number;
  /** The Raft group that `server` and `from` belong to, if a Go test has several. */
  readonly group?: number;
  /** The sender of the message that arrived in this event. */
  readonly from?: number;
  readonly text: string;
  readonly action?: Action;
  /** The line of the user's code that caused the event, e.g. `raft.ts:238`, if known. */
  readonly place?: string;
  /** The calling line, if `place` is inside a helper function. */
  readonly caller?: string;
  /** Whether a replay without this event had no failure up to the time of this one. */
  readonly isCause?: boolean;
  /** Whether no correct Raft takes this step, whatever came before it. A report marks it. */
  readonly breaksRule?: boolean;
  /** Whether it is a line that the server's own code has logged. */
  readonly isLogged?: boolean;
}

/** What the state of a Go test's nodes or of a service's replicas shows about its failure. */
export interface StateEvidence extends Explanation {
  /** The first invariant that the state violates, if any. */
  readonly property?: string | undefined;
  /** The field in which replicas differ, or `a command` if one changed after it was proposed. */
  readonly field?: string | undefined;
  /** Whether the difference begins where a replica has started or restored a snapshot. */
  readonly isAfterLoad?: boolean;
  /** Whether the field holds one value, such as a counter, and not a collection. */
  readonly isSingleValue?: boolean;
  /** Whether nothing links the difference to the failure. Only JSON has it then. */
  readonly isUnrelated?: boolean;
}

import type { Action, StatePart } from "../failure/action.ts";
import type { ShownEvent } from "../failure/explanation.ts";
import type { TracedCall } from "./packets.ts";

/** A recorded event that may have led to the failure. Its text says only what was recorded. */
export interface Suspect {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  /** For example, `S1, in term 2, received the vote of S2 for term 1`. */
  readonly text: string;
  readonly action?: Action;
  /** The request that reveals the bug, if the server sent it itself. */
  readonly request?: TracedCall;
}

/** A sentence without its full stop, or an event, which also appears in the list of events. */
export type Observation = string | ShownEvent;

/** A variable of a server that may have a wrong value, judging by the failure. */
export interface SuspectValue {
  readonly server: number;
  readonly value: Exclude<StatePart, "log"> | "nextIndex" | "matchIndex" | "timer";
  /** The follower that a `nextIndex` or `matchIndex` belongs to. If absent, all are examined. */
  readonly peer?: number;
  /** Only writes up to this event are considered. */
  readonly event: number;
  /** Whether the server received a message in that event that should have changed the value. */
  readonly shouldHaveChanged?: boolean;
  /** Whether to show the value only if the messages prove it wrong. */
  readonly onlyIfWrong?: boolean;
  /**
   * Whether the leader used `matchIndex` to commit in that event. If no value is provably wrong,
   * all are shown.
   */
  readonly wasCounted?: boolean;
}

export interface Analysis {
  /** Most likely first. */
  readonly suspects: readonly Suspect[];
  /** Shown instead of a cause if none is proved. Most important first. */
  readonly observations: readonly Observation[];
  /** The values whose last writes are shown with the observations. */
  readonly suspectValues?: readonly SuspectValue[];
}

/** What a rule adds to the sentence and the evidence of the failed check. */
export type Additions = Partial<Analysis & Pick<Draft, "facts">>;

/** A preliminary explanation whose suspects have not yet been tested by replaying the run. */
export interface Draft extends Analysis {
  /** The sentence of the failed check. No rule can replace it. */
  readonly violation: string;
  /** Additional details about the violation. */
  readonly remarks: readonly string[];
  /** Shown last, whether or not a cause was found. */
  readonly facts: readonly string[];
  readonly steps: readonly ShownEvent[];
}

export function textOf(fact: Observation): string {
  return typeof fact === "string" ? fact : fact.text;
}

export function stepsIn(facts: readonly Observation[]): readonly ShownEvent[] {
  return facts.filter((fact) => typeof fact !== "string");
}

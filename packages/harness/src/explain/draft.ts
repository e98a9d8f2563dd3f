import type { Action } from "../failure/action.ts";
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

export interface Analysis {
  /** Most likely first. */
  readonly suspects: readonly Suspect[];
  /** Shown instead of a cause if none is proved. Most important first. */
  readonly observations: readonly Observation[];
  /**
   * Events in which a server could have acted otherwise, so that `next:` shows their code. A Go lab
   * finds these in its slice instead.
   */
  readonly decisions?: readonly ShownEvent[];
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

import type { Action, StatePart } from "../action.ts";
import type { ShownEvent } from "./explanation.ts";
import type { TracedCall } from "./packets.ts";

/**
 * A step that may have led to the failure. It is called the cause only if the run does not fail
 * without it.
 */
export interface Suspect {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  /** `S1 counted S2's vote of term 1`. */
  readonly text: string;
  readonly action?: Action;
  /** What the trace shows for certain, if `text` is more than that. */
  readonly seen?: string;
  /** The request that shows the mistake, if it is one of the server's own. */
  readonly request?: TracedCall;
}

/** A sentence without its full stop. A step is also shown among the events. */
export type Fact = string | ShownEvent;

/** A value of a server that a failure puts in doubt. */
export interface Doubt {
  readonly server: number;
  readonly value: Exclude<StatePart, "log"> | "nextIndex" | "matchIndex" | "timer";
  /** The follower of a `nextIndex` or `matchIndex`; without one, any. */
  readonly peer?: number;
  /** The event up to which it is followed back. */
  readonly event: number;
  /** Whether the server got a message in that event that should have changed it. */
  readonly isDue?: boolean;
  /** Whether it is told only if the messages show that it is wrong. */
  readonly isChecked?: boolean;
  /** Whether the leader counted its `matchIndex` then. If none is wrong, all are told. */
  readonly isCounted?: boolean;
}

export interface Findings {
  /** The likeliest first. */
  readonly suspects: readonly Suspect[];
  /** What is told instead of a cause, if none is proved. The most important first. */
  readonly circumstances: readonly Fact[];
  /** The values whose last writes are told with the circumstances. */
  readonly doubts?: readonly Doubt[];
}

/** An explanation before the experiments. */
export interface Draft extends Findings {
  /** What went wrong: one fact, in a sentence without its full stop. */
  readonly violation: string;
  /** Further facts of the violation itself. */
  readonly remarks: readonly string[];
  /** What is told last, with or without a cause. */
  readonly facts: readonly string[];
  readonly steps: readonly ShownEvent[];
}

export function textOf(fact: Fact): string {
  return typeof fact === "string" ? fact : fact.text;
}

export function stepsIn(facts: readonly Fact[]): readonly ShownEvent[] {
  return facts.filter((fact) => typeof fact !== "string");
}

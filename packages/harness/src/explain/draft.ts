import type { Action } from "../action.ts";
import type { Step } from "./explanation.ts";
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
export type Fact = string | Step;

export interface Findings {
  /** The likeliest first. */
  readonly suspects: readonly Suspect[];
  /** What is told instead of a cause, if none is proved. The most important first. */
  readonly circumstances: readonly Fact[];
}

/** An explanation before the experiments. */
export interface Draft extends Findings {
  /** What went wrong: one fact, in a sentence without its full stop. */
  readonly violation: string;
  /** Further facts of the violation itself. */
  readonly remarks: readonly string[];
  /** What is told last, with or without a cause. */
  readonly facts: readonly string[];
  readonly steps: readonly Step[];
}

export function textOf(fact: Fact): string {
  return typeof fact === "string" ? fact : fact.text;
}

export function stepsIn(facts: readonly Fact[]): readonly Step[] {
  return facts.filter((fact) => typeof fact !== "string");
}

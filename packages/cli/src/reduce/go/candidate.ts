import { formatPlan, type Step } from "@raft-stress/go/plans";
import type { ScheduleKind, Variation } from "@raft-stress/go/variation";
import type { Trials } from "./trials.ts";

export type Steps = readonly Step[];

/** A plan, and a seed with which it fails or has failed before the last change. */
export interface Candidate {
  readonly steps: Steps;
  readonly seed: string;
  /** The kind of schedule of all its runs, if it needs one. */
  readonly schedules?: ScheduleKind;
  readonly slowLines?: string;
}

/** A longer plan is worth more runs, or a lower failure rate. */
export const readableSteps = 10;

export function variationOf({ steps, schedules, slowLines }: Candidate): Variation {
  return {
    plan: formatPlan(steps),
    ...(schedules && { schedules }),
    ...(slowLines && { slowLines, schedules: "in-turn" }),
  };
}

/**
 * The search need not wait for the end of a livelock, or for the checks after the point at which
 * the original run had failed. The rate that is shown must.
 */
export function hastily(trials: Trials, candidate: Candidate): Variation {
  const haste = trials.isEarly ? { skipsFinalChecks: true } : { stopsLivelockEarly: true };
  return { ...variationOf(candidate), ...haste };
}

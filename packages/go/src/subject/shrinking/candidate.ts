import type { ScheduleKind, Variation } from "@raft-stress/engine/run/variation";
import { formatPlan, type Language, type Step } from "@raft-stress/plans";
import type { Trials } from "./trials.ts";

export type Steps = readonly Step[];

/**
 * A plan and a failing seed. The seed may have last failed before the plan's most recent change.
 */
export interface PlanCandidate {
  readonly language: Language;
  readonly steps: Steps;
  readonly seed: string;
  /** The kind of schedule to use for all runs, if the failure needs a specific one. */
  readonly schedules?: ScheduleKind;
  readonly slowLines?: string;
}

/**
 * Plans with more steps than this are shrunk further, even at the cost of more runs or a lower
 * failure rate.
 */
export const readableSteps = 10;

export function variationOf({ steps, schedules, slowLines }: PlanCandidate): Variation {
  return {
    plan: formatPlan(steps),
    ...(schedules && { schedules }),
    ...(slowLines && { slowLines, schedules: "in-turn" }),
  };
}

/**
 * Returns a variation that stops early: a search need not wait for a livelock to end, or for checks
 * after the point where the original run failed. It must not be used to measure the reported rate.
 */
export function withEarlyStop(trials: Trials, candidate: PlanCandidate): Variation {
  const earlyStop = trials.failsEarly ? { skipsFinalChecks: true } : { stopsLivelockEarly: true };
  return { ...variationOf(candidate), ...earlyStop };
}

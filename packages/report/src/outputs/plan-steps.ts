// Chooses the steps of a fault plan that a report shows.
import type { RunFailure } from "@raft-stress/results";

/** A shrunk plan gets more room, because each of its steps matters. */
const maxPlanLines = { shrunk: 20, whole: 10 };

/**
 * Abbreviates a long plan to its first line, its last faults and steps before the first sign of
 * failure, and the step that has failed.
 */
export function abbreviatePlan(failure: RunFailure): readonly string[] {
  const { context, proof } = failure;
  const { lines: plan = [], faults: all = [], linesBefore: end = plan.length } = context.plan ?? {};
  if (plan.length <= maxPlanLines[proof ? "shrunk" : "whole"]) return plan;
  const faults = all.filter((line) => line < end).slice(-3);
  const start = end - (faults.length > 0 ? 2 : 3);
  const shown = plan.filter((_, i) => i > 0 && i < end && (i >= start || faults.includes(i)));
  const gap = faults.some((line) => line > 0 && line < start - 1)
    ? "only the last faults and steps; "
    : "";
  return [
    plan[0]!,
    ...(shown.length < end - 1 ? [`... (${gap}the log has all steps)`] : []),
    ...shown,
    ...(end < plan.length - 1
      ? ["... (the other steps follow the first sign of the failure)"]
      : []),
    ...(end < plan.length ? plan.slice(-1) : []),
  ];
}

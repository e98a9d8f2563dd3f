import type { Verdict } from "@raft-stress/go/diagnose";
import { type PlanRun, planLines, planNotes } from "@raft-stress/go/plans";

/** Adds the plan to the failure of a run, and what a check of the plan has found. */
export function withPlan<T extends Verdict>(
  verdict: T,
  plan: string | undefined,
  run: PlanRun = { steps: [], notes: [] },
): T {
  const { failure } = verdict;
  if (plan === undefined || failure === undefined) return verdict;
  const lines = planLines(plan, run.steps);
  const taken = (run.steps.at(-1)?.position ?? Infinity) + 1;
  const notes = [...(failure.notes ?? []), ...run.notes, ...planNotes(plan, taken)];
  // The last line before a log.Fatal is taken for its message, but the lab may log to a file.
  const withoutOurLine = (text: string) => text.replace(/^=== PLAN .*? in /, "log.Fatal in ");
  return {
    ...verdict,
    failure: {
      ...failure,
      reason: withoutOurLine(failure.reason),
      cause: withoutOurLine(failure.cause),
      // Code of raft-stress says nothing to the user.
      sites: failure.sites?.filter(({ place }) => !place.includes("zz_raft_stress")) ?? [],
      plan: lines,
      ...(notes.length > 0 && { notes }),
      ...(failure.kind === "failed" && run.failure),
    },
  };
}

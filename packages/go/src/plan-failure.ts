import type { Language } from "@raft-stress/plans";
import { faultLines, parseSteps, planLines } from "@raft-stress/plans";
import {
  formatSeconds,
  isViolation,
  type Verdict,
  withContext,
  withDescription,
  withNotes,
} from "@raft-stress/results";
import type { PlanRun } from "./plan-reports.ts";

/** Adds the steps that a run executed to its failure. The outcome stays the same. */
export function withPlan(
  language: Language,
  verdict: Verdict,
  plan: string | undefined,
  run: PlanRun,
): Verdict {
  const { failure } = verdict;
  if (plan === undefined || failure === undefined) return verdict;
  const lines = planLines(language, plan, run.steps);
  const executedCount = (run.steps.at(-1)?.position ?? Infinity) + 1;
  const stepNotes = language.notes?.(parseSteps(language, plan).slice(0, executedCount)) ?? [];
  // The last line before a log.Fatal is treated as its message, but the lab may log to a file.
  const withoutOurLine = (text: string) => text.replace(/^=== PLAN .*? in /, "log.Fatal in ");
  // The test's own failure must have the same identity with and without a violation in the state.
  const own = isViolation(failure) ? failure.further : undefined;
  const further = own?.map(
    (each) => withPlan(language, { ...verdict, failure: each }, plan, run).failure!,
  );
  const { id } = failure;
  const described = withDescription(withNotes(failure, [...run.notes, ...stepNotes]), {
    id: id?.message?.startsWith("=== PLAN ") ? { ...id, message: undefined } : id,
    reason: withoutOurLine(failure.reason),
    cause: withoutOurLine(failure.cause),
    // Locations in raft-stress's own code are of no use to the user.
    sites: failure.sites?.filter(({ place }) => !place.includes("zz_raft_stress")) ?? [],
    further,
  });
  const ofCheck = run.check ? [`${formatSeconds(run.check.atMs)}  ${run.check.text}`] : [];
  const executed = { lines: [...lines, ...ofCheck], faults: faultLines(language, plan, run.steps) };
  return { ...verdict, failure: withContext(described, { plan: executed }) };
}

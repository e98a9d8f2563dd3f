// A run may fail for several causes. This gives each its own failure and leads.

import { basename } from "node:path";
import {
  isViolation,
  type Lead,
  overlaid,
  type RunFailure,
  runFailure,
  withContext,
} from "@raft-stress/results";
import type { FailedRun } from "./cause-count.ts";
import { collectLeads } from "./collect-leads.ts";
import { rankLeads } from "./rank-leads.ts";

/**
 * Returns the run's failure for this cause. A run with several data races has a failure for each.
 */
export function failureOf(
  { failure, outcome }: Pick<FailedRun, "failure" | "outcome">,
  cause: string,
): RunFailure {
  if (failure === undefined) return runFailure({ kind: "other", cause: outcome, reason: outcome });
  const other = failure.further?.find((each) => each.cause === cause);
  if (other === undefined) return failure;
  const proof = other.proof ?? failure.proof;
  if (isViolation(failure)) {
    // Its other fields describe the violation, and not the run.
    const stalls = other.context.stalls ?? failure.context.stalls;
    const observed = other.observed ?? failure.observed;
    return withContext({ ...other, observed, proof }, { stalls });
  }
  const inherited: RunFailure = {
    ...failure,
    headline: undefined,
    wholeMessage: undefined,
    excerpt: [],
    sites: [],
    findings: { ...failure.findings, story: undefined, knownBug: undefined },
  };
  return overlaid(inherited, other);
}

/** Ranks the leads of a run for one of its causes. */
export function leadsOf(run: FailedRun, cause: string): readonly Lead[] {
  const failure = failureOf(run, cause);
  // The events of real servers name their files without a directory.
  const sourceAt = (place = "") =>
    failure.sites?.find((site) => basename(site.place) === place)?.source;
  const leads = rankLeads(collectLeads(failure, run.comparison));
  return leads.map((lead) => ({ ...lead, source: lead.source ?? sourceAt(lead.place) }));
}

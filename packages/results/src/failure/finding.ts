// What the checks and explainers have found about a failure. Each adds to one list.
import type { Evidence } from "./evidence.ts";
import type { Explanation, ShownEvent, StateEvidence } from "./explanation.ts";
import type { Lead } from "./lead.ts";
import type { Story } from "./story.ts";

/**
 * A failure has at most one finding of each kind:
 *
 * - `violation`: the events that contradict each other, oldest first
 * - `write`: if a message has shown a violation, the write with which the state had the same one
 * - `explanation`: the events that led to the failure
 * - `story`: for a service, the operation that went wrong
 * - `state`: what the state of the nodes or replicas shows
 * - `leads`: the steps at which the bug may be, unranked
 */
export type FailureFinding =
  | { readonly kind: "violation"; readonly steps: readonly Evidence[] }
  | { readonly kind: "write"; readonly steps: readonly ShownEvent[] }
  | ({ readonly kind: "explanation" } & Explanation)
  | ({ readonly kind: "story" } & Story)
  | ({ readonly kind: "state" } & StateEvidence)
  | { readonly kind: "leads"; readonly leads: readonly Lead[] };

export interface HasFindings {
  readonly findings?: readonly FailureFinding[] | undefined;
}

export function findingOf<Kind extends FailureFinding["kind"]>(
  failure: HasFindings | undefined,
  kind: Kind,
) {
  return failure?.findings?.find(
    (finding): finding is Extract<FailureFinding, { kind: Kind }> => finding.kind === kind,
  );
}

/** Each of `added` replaces the failure's finding of its kind. */
export function withFindings<Failure extends HasFindings>(
  failure: Failure,
  ...added: readonly (FailureFinding | undefined)[]
): Failure {
  const present = added.filter((finding) => finding !== undefined);
  if (present.length === 0) return failure;
  const kept = failure.findings?.filter((old) => present.every(({ kind }) => kind !== old.kind));
  return { ...failure, findings: [...(kept ?? []), ...present] };
}

export const leadsIn = (failure: HasFindings) => findingOf(failure, "leads")?.leads ?? [];

/** The new leads come before those that the failure has. */
export function withLeads<Failure extends HasFindings>(failure: Failure, leads: readonly Lead[]) {
  if (leads.length === 0) return failure;
  return withFindings(failure, { kind: "leads", leads: [...leads, ...leadsIn(failure)] });
}

/** Returns the events that contradict each other, if an invariant is violated. */
export function violationSteps(failure: HasFindings): readonly Evidence[] {
  return findingOf(failure, "violation")?.steps ?? [];
}

/** Returns the events of the explanation, which include those of a violation, or else these. */
export function explainingSteps(failure: HasFindings | undefined): readonly ShownEvent[] {
  return (findingOf(failure, "explanation") ?? findingOf(failure, "violation"))?.steps ?? [];
}

// Ranks the leads of a failure. The order chooses the events of a brief report and of `next:`, and
// `pnpm mutants:reports` measures it.
import type { Lead, LeadBasis } from "@raft-stress/results";

/**
 * The rank of the first lead with each basis, and what each further one adds. If the best lead of
 * a mechanism is wrong, its second is often wrong too, so the mechanisms take turns.
 */
const ranks: Record<LeadBasis, { readonly first: number; readonly further: number }> = {
  violation: { first: 0, further: 30 },
  experiment: { first: 10, further: 30 },
  // A branch that only failing runs take may be a consequence of the failure.
  correlation: { first: 20, further: 30 },
  progress: { first: 22, further: 30 },
  divergence: { first: 25, further: 30 },
  dependence: { first: 30, further: 15 },
  check: { first: 55, further: 1 },
  guess: { first: 200, further: 1 },
};

/** Returns each step once, the likeliest first. Leads with one basis keep their order. */
export function rankLeads(leads: readonly Lead[]): readonly Lead[] {
  const steps = distinct(leads.toSorted((a, b) => ranks[a.basis].first - ranks[b.basis].first));
  const rankOf = (lead: Lead) => {
    const { first, further } = ranks[lead.basis];
    return first + further * steps.filter(({ basis }) => basis === lead.basis).indexOf(lead);
  };
  const ranked = steps.toSorted((a, b) => rankOf(a) - rankOf(b));
  const repeated = ranked.filter((lead) => isRepeatedGuess(lead, ranked));
  return [...ranked.filter((lead) => !repeated.includes(lead)), ...repeated];
}

/** Another guess at the same line would mostly show the same code. */
export function isRepeatedGuess(lead: Lead, ranked: readonly Lead[]): boolean {
  if (lead.basis !== "guess" || lead.place === undefined) return false;
  return lead !== ranked.find(({ place }) => place === lead.place);
}

/** Keeps the first lead of each step. It gets its event from another one if it has only a line. */
function distinct(leads: readonly Lead[]): readonly Lead[] {
  const located = leads.map((lead) => {
    if (lead.event !== undefined || lead.place === undefined) return lead;
    const other = leads.find(({ place, event }) => place === lead.place && event !== undefined);
    return other ? { ...lead, event: other.event, atMs: other.atMs } : lead;
  });
  const isSameStep = (a: Lead, b: Lead) => a.event === b.event && a.place === b.place;
  return located.filter((lead) => lead === located.find((other) => isSameStep(lead, other)));
}

import type { Lead } from "@raft-stress/results";
import { codeAt } from "@raft-stress/system/files";

/** Only a command that has run the code knows that its files still have these lines. */
export function withSource(lead: Lead): Lead {
  return { ...lead, source: lead.source ?? (lead.place && codeAt(lead.place)) };
}

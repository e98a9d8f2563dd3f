// The checks of messages take whoever sends a leader's request for a leader. The state shows
// whether it was one.

import { placeOf, type StateReports, type Write } from "@raft-stress/go/raft";
import { type StateEvidence, type Verdict, withFindings } from "@raft-stress/results";

interface Claim {
  readonly server: number;
  readonly term: number;
  readonly event: number;
}

/**
 * Returns the write that ended a server's last leadership, and its state at the event. Returns
 * undefined if it may lead the term. It must have led before, which confirms the role's field.
 */
export function deposalBefore({ all }: StateReports, { server, term, event }: Claim) {
  const writes = all.filter(
    (it): it is Write => it.kind === "write" && it.server === server && it.engineEvent! <= event,
  );
  const isElection = (write: Write, i: number) =>
    write.role === "leader" && write.term > 0 && writes[i - 1]?.role !== "leader";
  const election = writes.findLast(isElection);
  const deposal = writes[writes.findLastIndex(({ role }) => role === "leader") + 1];
  const latest = writes.at(-1);
  if (!election || !deposal || !latest || election.term >= term) return undefined;
  const lastChange = writes[writes.findLastIndex(({ role }) => role !== latest.role) + 1]!;
  return {
    ledTerm: election.term,
    role: latest.role,
    changes: [...new Set([deposal, lastChange])],
  };
}

/** Shows the role of a server that has violated an invariant by acting as a leader. */
export function withRoles(verdict: Verdict, reports: StateReports): Verdict {
  const { failure } = verdict;
  if (failure?.kind !== "invariant") return verdict;
  const { kind, term } = failure.symptom ?? {};
  const isAboutLeader = kind === "electionSafety" || kind === "electionQuorum";
  if (failure.findings.state || !isAboutLeader || term === undefined) return verdict;
  // The other events of Election Quorum are votes.
  const acts = failure.evidence.slice(kind === "electionSafety" ? -2 : -1);
  for (const act of acts) {
    const { server = -1, event } = act;
    const found = deposalBefore(reports, { server, term, event });
    if (found === undefined) continue;
    const changes = found.changes.map((write) => ({
      event: write.engineEvent!,
      atMs: write.atMs,
      server,
      text: `S${server} became a ${write.role}`,
      ...placeOf(write),
    }));
    const state: StateEvidence = {
      sentence:
        `The state shows that S${server} was a ${found.role} at #${event}, ` +
        `and had last been elected in term ${found.ledTerm}`,
      facts: [],
      steps: [...changes, act],
    };
    return { ...verdict, failure: withFindings(failure, { state }) };
  }
  return verdict;
}

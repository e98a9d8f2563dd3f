// Says what --check-state has found when it compared the replicas of a service.

import type { ReplicaComparison } from "@raft-stress/checks/replicas";
import type { Outcome, StateEvidence } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";

export function replicaFacts(comparison: ReplicaComparison, outcome: Outcome): CommandFact[] {
  const { compared, limits, named, findings } = comparison;
  return [
    ...compared.map((field): CommandFact => ({ kind: "comparedField", field })),
    ...limits.map((why): CommandFact => ({ kind: "replicaGap", why: `because ${why}` })),
    ...named.map(
      ({ name, isCompared }): CommandFact => ({
        kind: "namedField",
        field: name,
        count: Number(isCompared),
      }),
    ),
    // The report of a failure has its own paragraph.
    ...(outcome === "pass" && findings.length > 0 ? [warningOf(findings)] : []),
  ];
}

/** For a run whose replicas cannot be read at all. */
export function uncomparedFacts(why: string, names: readonly string[]): CommandFact[] {
  const named = names.map((name) => ({ name, isCompared: false }));
  return replicaFacts({ compared: [], limits: [why], named, findings: [], failures: [] }, "pass");
}

function warningOf(findings: readonly StateEvidence[]): CommandFact {
  const { sentence, facts, steps, field } = findings[0]!;
  const others = findings.slice(1).map((each) => each.field);
  const lines = [
    `Warning from a passing run: ${sentence}`,
    ...facts,
    ...steps.map(({ text, place }) => (place ? `${text}, at ${place}` : text)),
    ...(others.length > 0 ? [`other fields that differ: ${others.join(", ")}`] : []),
  ];
  return { kind: "note", topic: `replicas ${field}`, needsReplay: true, text: lines.join("\n  ") };
}

import type { OwnRaftFacts } from "@raft-stress/go/raft";
import { invariantKeys, invariants } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { requiredStepsFact } from "@raft-stress/runner/results";
import { workloadCounts, writtenBytes } from "../coverage.ts";
import type { BinaryFacts } from "../libraries/instrumentation.ts";
import { shownLine } from "../log-lines.ts";
import { whyNoReading } from "../own-raft/advice.ts";
import type { ServerRun } from "./server-run.ts";

/**
 * Returns what a passing run has covered, the checks that were off, and the limits that hold for
 * every such system. `checksInvariants` is false if the user has skipped them all.
 */
export function coveredFacts(
  {
    covered = [],
    hooks,
    cluster,
    ownRaft,
    replicas,
  }: Pick<ServerRun, "covered" | "ownRaft" | "hooks" | "cluster" | "replicas">,
  binaries: readonly (BinaryFacts & OwnRaftFacts)[],
  checksInvariants: boolean,
): readonly CommandFact[] {
  const limits: string[] = [];
  const checksOff: string[] = [];
  const lostInvariants = checksInvariants ? checksOff : limits;
  if (ownRaft !== undefined) {
    limits.push(...ownRaft.gaps);
  } else if (hooks === undefined) {
    const why = binaries.find(({ whyUnhooked }) => whyUnhooked)?.whyUnhooked;
    const what = "Raft's invariants and the counts of truncations and snapshots";
    (why ? lostInvariants : limits).push(`${what}, because ${why ?? whyNoReading(binaries)}`);
  } else if (hooks.whyIncomplete !== undefined) {
    lostInvariants.push(`Raft's invariants in the runs in which ${hooks.whyIncomplete}`);
  } else if (hooks.unchecked.length > 0) {
    limits.push(`${hooks.unchecked.join(", ")}, which cannot be checked in ${hooks.library}`);
  }
  const lacks = (method: string) => cluster?.system?.methods.includes(method) === false;
  if (cluster?.system?.hasStaleReads) limits.push("linearizable reads, because of StaleReads");
  if (lacks("Delete")) limits.push("deleted keys (define Delete)");
  if (lacks("State") && !replicas?.compared.length)
    checksOff.push("comparing replicas (define State)");
  else if (!lacks("State") && cluster?.hasHashes === false)
    checksOff.push("comparing the contents of replicas (return a hash from State)");
  if (cluster?.unrecovered) limits.push("the data of those damaged servers that never recovered");
  const unused = cluster?.system?.workloads?.filter((name) => !cluster.workloads.includes(name));
  for (const name of unused ?? []) limits.push(`the workload ${name}, which no plan has used`);
  for (const name of cluster?.checkedOnce ?? [])
    limits.push(`the workload ${name} under other leaders, when its Check did not pass twice`);
  const showsRoles = ownRaft?.isRead ?? (hooks !== undefined && hooks.whyIncomplete === undefined);
  if (lacks("Leads") && !showsRoles)
    checksOff.push(
      "faults aimed at the leader, if followers forward writes (define Leads)",
      ...(lacks("State") ? [] : ["catching up without a write (define Leads)"]),
    );
  const cgo = [...new Set(binaries.flatMap(({ cgoPackages = [] }) => cgoPackages))];
  if (cgo.length > 0)
    limits.push(
      `disk faults for writes from C code, which are never lost (cgo: ${cgo.join(", ")})`,
    );
  return [
    ...covered.map((each): CommandFact => ({ kind: "covered", ...each })),
    ...Object.entries(cluster?.workloads?.length ? workloadCounts(cluster) : {}).flatMap(
      ([workload, counts]) =>
        Object.entries(counts).map(
          ([outcome, count]): CommandFact => ({ kind: "operations", workload, outcome, count }),
        ),
    ),
    ...(cluster ? valueFacts(cluster) : []),
    ...limits.map((text): CommandFact => ({ kind: "notCovered", text })),
    ...checksOff.map((text): CommandFact => ({ kind: "notCovered", qualifies: "checksOff", text })),
  ];
}

function valueFacts(record: NonNullable<ServerRun["cluster"]>): readonly CommandFact[] {
  const facts = Object.entries(writtenBytes(record)).map(
    ([of, bytes]): CommandFact => ({ kind: "written", of, bytes }),
  );
  if (record.tooLong === undefined) return facts;
  const { bytes, error } = record.tooLong;
  const text = `values of ${bytes} bytes or more, for which Write returned "${shownLine(error)}"`;
  return [...facts, { kind: "notCovered", topic: "tooLong", order: bytes, text }];
}

/** Says why a run, passing or not, has not checked some of the `announced` invariants. */
export function missedInvariantFacts(
  announced: readonly (keyof typeof invariants)[],
  { checkCounts = [], ownRaft }: Pick<ServerRun, "checkCounts" | "ownRaft">,
): readonly CommandFact[] {
  const hasChecks = ownRaft?.isRead && checkCounts.length > 0;
  return announced
    .filter((key) => !checkCounts[invariantKeys.indexOf(key)])
    .map((key) => {
      const fact = { kind: "missedInvariant", invariant: invariants[key].name } as const;
      // A gap in one run comes first, because it may have hidden the events that others lack.
      const gap = ownRaft?.whyOff?.[key];
      if (gap !== undefined) return { ...fact, why: gap, specificity: 2 };
      if (hasChecks) return { ...fact, why: "no run had an event to check", specificity: 1 };
      return { ...fact, why: "no run's state could be checked", specificity: 0 };
    });
}

/** `primaryVerbs` are the faults that the test targets; undefined means all, as with --plan. */
export function faultFacts(
  { faultCounts = {} }: Pick<ServerRun, "faultCounts">,
  primaryVerbs: readonly string[] | undefined,
): readonly CommandFact[] {
  const facts = Object.entries(faultCounts).map(
    ([verb, count]): CommandFact => ({ kind: "fault", verb, count }),
  );
  const verbs = primaryVerbs ?? Object.keys(faultCounts).sort();
  if (verbs.length === 0) return facts;
  const count = verbs.reduce((sum, verb) => sum + (faultCounts[verb] ?? 0), 0);
  return [...facts, requiredStepsFact(verbs, count)];
}

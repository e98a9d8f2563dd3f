// What the passing runs of real servers have exercised, and what they have not.
import type { CoveredEvent, WorkloadCounts } from "@raft-stress/go/cluster-verdict";
import { distinct, runsOf } from "../results/facts.ts";
import type { Tally } from "../results/tally.ts";
import { grouped } from "../terminal/text.ts";

const words: Readonly<Record<CoveredEvent, readonly [one: string, many: string]>> = {
  acknowledgedWrites: ["acknowledged write", "acknowledged writes"],
  restarts: ["restart", "restarts"],
  elections: ["election", "elections"],
  leaderChanges: ["observed leader change", "observed leader changes"],
  truncations: ["log truncation", "log truncations"],
  snapshotsInstalled: ["snapshot installation", "snapshot installations"],
  membershipChanges: ["membership change", "membership changes"],
  lostDiskWrites: ["disk write lost to a power failure", "disk writes lost to power failures"],
};

/** Returns the field `covered` of the JSON summary; undefined unless real servers have passed. */
export function coveredSummary({ facts }: Pick<Tally, "facts">) {
  const all = facts.of("covered");
  if (all.length === 0) return undefined;
  const counts: Partial<Record<CoveredEvent, number>> = {};
  const advice: Partial<Record<CoveredEvent, string>> = {};
  for (const event of Object.keys(words) as CoveredEvent[]) {
    const own = all.filter(({ key }) => key === event);
    if (own.length > 0) counts[event] = runsOf(own);
    if (counts[event] === 0 && own[0]!.text !== "") advice[event] = own[0]!.text;
  }
  const limits = distinct(facts.of("notCovered")).map(({ text }) => text);
  const workloads = workloadsOf({ facts });
  return { counts, advice, limits, ...(Object.keys(workloads).length > 0 && { workloads }) };
}

function workloadsOf({ facts }: Pick<Tally, "facts">): Readonly<Record<string, WorkloadCounts>> {
  const all = facts.of("operations");
  const countsOf = (name: string) => {
    const count = (outcome: keyof WorkloadCounts) =>
      runsOf(all.filter(({ key }) => key === `${name} ${outcome}`));
    const [completed, duringFaults] = [count("completed"), count("duringFaults")];
    return { completed, duringFaults, incomplete: count("incomplete") };
  };
  const names = [...new Set(all.map(({ text }) => text))].sort();
  return Object.fromEntries(names.map((name) => [name, countsOf(name)]));
}

export function coveredLines(tally: Pick<Tally, "facts">): readonly string[] {
  const { counts = {}, advice, limits = [] } = coveredSummary(tally) ?? {};
  const all = Object.entries(counts) as [CoveredEvent, number][];
  const seen = all
    .filter(([, count]) => count > 0)
    .map(([event, count]) => `${grouped(count)} ${words[event][count === 1 ? 0 : 1]}`);
  const never = all
    .filter(([, count]) => count === 0)
    .map(([event]) => words[event][1] + (advice?.[event] ? ` (${advice[event]})` : ""));
  const workloads = Object.entries(workloadsOf(tally));
  for (const [name, { duringFaults }] of workloads)
    if (duringFaults === 0) never.push(`a completed operation of ${name} during a fault`);
  return [
    ...(seen.length > 0 ? [`The passing runs covered ${seen.join(", ")}`] : []),
    ...workloads.map(
      ([name, { completed, duringFaults, incomplete }]) =>
        `The workload ${name} completed ` +
        `${grouped(completed)} operation${completed === 1 ? "" : "s"}, ` +
        `${grouped(duringFaults)} of them during faults; ` +
        `${grouped(incomplete)} more did not complete`,
    ),
    ...(never.length > 0 ? [`Never happened in the passing runs: ${never.join("; ")}`] : []),
    ...(limits.length > 0 ? [`Not covered: ${limits.join("; ")}`] : []),
  ];
}

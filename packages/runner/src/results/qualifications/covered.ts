// Reports which situations the passing runs of real servers exercised, and which they did not.
import {
  type CoveredEvent,
  countOf,
  distinct,
  type WorkloadCounts,
} from "@raft-stress/results/facts";
import { formatNumber, listLine } from "@raft-stress/system/text";
import type { Tally } from "../tally.ts";
import { missedRequirements } from "./required.ts";

const eventNames: Readonly<Record<CoveredEvent, readonly [one: string, many: string]>> = {
  acknowledgedWrites: ["acknowledged write", "acknowledged writes"],
  restarts: ["restart", "restarts"],
  elections: ["election", "elections"],
  leaderChanges: ["observed leader change", "observed leader changes"],
  truncations: ["log truncation", "log truncations"],
  snapshotsInstalled: ["snapshot installation", "snapshot installations"],
  restores: ["restore from a snapshot", "restores from snapshots"],
  membershipChanges: ["membership change", "membership changes"],
  lostDiskWrites: ["disk write lost to a power failure", "disk writes lost to power failures"],
};

/** Returns the field `covered` of the JSON summary; undefined unless real servers have passed. */
export function coveredSummary({ facts }: Pick<Tally, "facts">) {
  const all = facts.of("covered");
  if (all.length === 0) return undefined;
  const counts: Partial<Record<CoveredEvent, number>> = {};
  const advice: Partial<Record<CoveredEvent, string>> = {};
  for (const event of Object.keys(eventNames) as CoveredEvent[]) {
    const eventFacts = all.filter((fact) => fact.event === event);
    if (eventFacts.length > 0) counts[event] = countOf(eventFacts);
    if (counts[event] === 0 && eventFacts[0]!.advice !== "") advice[event] = eventFacts[0]!.advice;
  }
  const limits = distinct(facts.of("notCovered")).map(({ text }) => text);
  const workloads = workloadsOf({ facts });
  return {
    counts,
    advice,
    limits,
    ...writtenBytes({ facts }),
    faults: faultCounts({ facts }),
    testsWithoutFault: [...missedRequirements({ facts }).keys()].sort(),
    ...(Object.keys(workloads).length > 0 && { workloads }),
  };
}

/** Returns undefined for the results of a release that did not record the sizes. */
function writtenBytes({ facts }: Pick<Tally, "facts">) {
  const all = facts.of("written");
  if (all.length === 0) return undefined;
  const most = (what: string) =>
    Math.max(0, ...all.filter(({ of }) => of === what).map(({ bytes }) => bytes));
  return { maxValueBytes: most("value"), maxStateBytes: most("state") };
}

function writtenLines(tally: Pick<Tally, "facts">): readonly string[] {
  const written = writtenBytes(tally);
  if (written === undefined) return [];
  const { maxValueBytes, maxStateBytes } = written;
  return [
    `The passing runs wrote values of up to ${formatNumber(maxValueBytes)} bytes, ` +
      `and states of up to ${formatNumber(maxStateBytes)} bytes`,
  ];
}

/** Returns how often each plan step has taken effect, by its verb. */
function faultCounts({ facts }: Pick<Tally, "facts">): Readonly<Record<string, number>> {
  const all = facts.of("fault");
  const verbs = [...new Set(all.map(({ verb }) => verb))].sort();
  return Object.fromEntries(
    verbs.map((verb) => [verb, countOf(all.filter((fact) => fact.verb === verb))]),
  );
}

function workloadsOf({ facts }: Pick<Tally, "facts">): Readonly<Record<string, WorkloadCounts>> {
  const all = facts.of("operations");
  const countsOf = (name: string) => {
    const count = (outcome: keyof WorkloadCounts) =>
      countOf(all.filter((fact) => fact.workload === name && fact.outcome === outcome));
    const [completed, duringFaults] = [count("completed"), count("duringFaults")];
    return { completed, duringFaults, incomplete: count("incomplete") };
  };
  const names = [...new Set(all.map(({ workload }) => workload))].sort();
  return Object.fromEntries(names.map((name) => [name, countsOf(name)]));
}

export function coveredLines(tally: Pick<Tally, "facts">, isWhole = true): readonly string[] {
  const gaps = [
    ...neverHappenedLines(tally),
    ...listLine("Not covered", notCovered(tally, undefined), "; "),
  ];
  if (!isWhole) return [...writtenLines(tally), ...gaps];
  const { counts = {} } = coveredSummary(tally) ?? {};
  const all = Object.entries(counts) as [CoveredEvent, number][];
  const seen = all
    .filter(([, count]) => count > 0)
    .map(([event, count]) => `${formatNumber(count)} ${eventNames[event][count === 1 ? 0 : 1]}`);
  const fired = Object.entries(faultCounts(tally))
    .filter(([, count]) => count > 0)
    .map(([verb, n]) => `${verb} ${formatNumber(n)}`);
  return [
    ...(seen.length > 0 ? [`The passing runs covered ${seen.join(", ")}`] : []),
    ...writtenLines(tally),
    ...listLine("Steps that took effect", fired),
    ...Object.entries(workloadsOf(tally)).map(
      ([name, { completed, duringFaults, incomplete }]) =>
        `The workload ${name} completed ` +
        `${formatNumber(completed)} operation${completed === 1 ? "" : "s"}, ` +
        `${formatNumber(duringFaults)} of them during faults; ` +
        `${formatNumber(incomplete)} more did not complete`,
    ),
    ...gaps,
  ];
}

function notCovered({ facts }: Pick<Tally, "facts">, kind: "checksOff" | undefined) {
  const ofKind = facts.of("notCovered").filter(({ qualifies }) => qualifies === kind);
  return distinct(ofKind).map(({ text }) => text);
}

export function serverChecksOff(tally: Pick<Tally, "facts">): readonly string[] {
  return listLine("Not checked", notCovered(tally, "checksOff"), "; ");
}

export function idleWorkloads(tally: Pick<Tally, "facts">): readonly string[] {
  const idle = Object.entries(workloadsOf(tally)).filter(([, each]) => each.duringFaults === 0);
  return idle.map(([name]) => `The workload ${name} completed no operation during a fault`);
}

const noRestore = "No passing run restored a snapshot, so none has tested that code";

function neverHappenedLines(tally: Pick<Tally, "facts">): readonly string[] {
  const { counts = {}, advice } = coveredSummary(tally) ?? {};
  const never = (Object.entries(counts) as [CoveredEvent, number][])
    .filter(([event, count]) => count === 0 && event !== "restores")
    .map(([event]) => eventNames[event][1] + (advice?.[event] ? ` (${advice[event]})` : ""));
  // A qualification already names the steps that a test has required in vain.
  const named = [...missedRequirements(tally).values()].flat().flatMap((text) => text.split(" "));
  const unfired = Object.entries(faultCounts(tally))
    .filter(([verb, count]) => count === 0 && !named.includes(verb))
    .map(([verb]) => verb);
  return [
    ...listLine("Steps that had no effect", unfired),
    ...listLine("Never happened in the passing runs", never, "; "),
    ...(counts.restores === 0 ? [noRestore] : []),
  ];
}

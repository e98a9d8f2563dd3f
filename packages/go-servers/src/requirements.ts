// What the tests of real servers require: the effect of one of their own steps, and other events.

import type { PlanRun } from "@raft-stress/go/kind";
import { parseSteps } from "@raft-stress/plans";
import {
  type RequiredCount,
  type RequiredEvent,
  type RequiredEvents,
  requiredCounts,
} from "@raft-stress/results";
import type { CoveredEvent } from "@raft-stress/results/facts";
import type { EventCoverage } from "./coverage.ts";
import { clusterScenarios, primaryVerbsOf } from "./scenarios.ts";
import { clusterLanguage } from "./steps.ts";

type ServerEvent = Extract<
  RequiredEvent,
  "leaderChanges" | "learners" | "snapshotsReceived" | "snapshotsRestored" | "transferRequests"
>;

export const eventsOfClusterTests: Readonly<
  Record<string, RequiredEvents & readonly ServerEvent[]>
> = {
  TestClusterStaleLeaders: ["leaderChanges"],
  TestClusterTransfers: ["transferRequests"],
  TestClusterLeaderChurn: ["leaderChanges"],
  TestClusterNewLeaderReads: ["leaderChanges"],
  TestClusterSnapshotCrashes: ["snapshotsReceived"],
  TestClusterOverlappingChanges: ["leaderChanges"],
  TestClusterLearners: ["learners"],
  TestClusterLongLog: ["snapshotsReceived", "snapshotsRestored"],
};

/** Returns the steps of which one must take effect. */
export function requiredVerbsOf(test: string): readonly string[] {
  // Most transfers of a plan involve a faulty server on purpose, and so fail. The final checks
  // demand transfers that succeed.
  const verbs = primaryVerbsOf(test).filter((verb) => verb !== "transfer");
  const { primary = [] } = clusterScenarios[test]!;
  return [...new Set(verbs.length > 0 ? verbs : primary.flatMap((fault) => fault.verbs))].sort();
}

interface ObservedRun {
  readonly covered?: readonly EventCoverage[];
  readonly faultCounts?: Readonly<Record<string, number>>;
  readonly planRun?: PlanRun;
  readonly hooks?: { readonly whyIncomplete?: string | undefined } | undefined;
}

const coveredEvents: Partial<Record<RequiredEvent, CoveredEvent>> = {
  snapshotsReceived: "snapshotsInstalled",
  snapshotsRestored: "restores",
};

/** Counts the events that a test requires in a run of its generated plan. */
export function requiredOfClusterRun(
  test: string,
  plan: string,
  { covered = [], faultCounts = {}, planRun, hooks }: ObservedRun,
): readonly RequiredCount[] {
  const steps = parseSteps(clusterLanguage, plan);
  const executed = (verb: string) =>
    planRun?.steps.filter(({ position }) => steps[position]?.[0] === verb) ?? [];
  const coverageOf = (event: RequiredEvent) =>
    covered.find((each) => each.event === coveredEvents[event]);
  const countOf = (event: RequiredEvent) => {
    // The final checks change the leader in every run, so only the plan's own elections count.
    if (event === "leaderChanges")
      return executed("successor").filter(({ winner }) => winner).length;
    if (event === "transferRequests") return executed("transfer").length;
    // Only a library's membership shows that AddLearner has not added a voter.
    if (event === "learners") return hooks ? (faultCounts.addLearner ?? 0) : 0;
    return coverageOf(event)?.count ?? 0;
  };
  const whyUnobserved = (event: RequiredEvent) => {
    if (event === "leaderChanges" || event === "transferRequests") return undefined;
    if (hooks) return hooks.whyIncomplete;
    return coverageOf(event) ? undefined : "the servers' Raft does not show it to raft-stress";
  };
  return requiredCounts(eventsOfClusterTests[test] ?? [], countOf, whyUnobserved).map((each) => {
    const advice = coverageOf(each.event)?.advice;
    // To run this very test again is no advice.
    return advice && !advice.includes(test) ? { ...each, advice } : each;
  });
}

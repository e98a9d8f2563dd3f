// What a run of real servers has exercised, so that a pass can state its coverage.

import { parseSteps } from "@raft-stress/plans";
import type { CoveredEvent, WorkloadCounts } from "@raft-stress/results/facts";
import type { RaftRun } from "./libraries/raft-run.ts";
import type { ClusterRecord, DriverCall } from "./record.ts";
import { clusterLanguage, countedVerbs } from "./steps.ts";

export interface EventCoverage {
  readonly event: CoveredEvent;
  readonly count: number;
  /** How the user can make the event happen. May be empty. */
  readonly advice: string;
}

export function workloadCounts(record: ClusterRecord): Readonly<Record<string, WorkloadCounts>> {
  const { invocations, faults, healedMs = Infinity, processes } = record;
  // The final checks have faults too, and the next server's links are cut before it exists.
  const servers = new Set(processes.values());
  const planned = faults.filter(({ server, fromMs }) => servers.has(server) && fromMs < healedMs);
  const isDuringFault = ({ callMs, end }: DriverCall) =>
    planned.some(
      ({ fromMs, toMs = healedMs }) => fromMs < end!.atMs && callMs < Math.min(toMs, healedMs),
    );
  const countsOf = (name: string): WorkloadCounts => {
    const operations = [...invocations.values()].filter(({ workload }) => workload === name);
    const done = operations.filter(({ end }) => end?.outcome === "done");
    const [completed, duringFaults] = [done.length, done.filter(isDuringFault).length];
    return { completed, duringFaults, incomplete: operations.length - completed };
  };
  return Object.fromEntries(record.workloads.map((name) => [name, countsOf(name)]));
}

/** Returns the bytes of the largest acknowledged value, and of the last ones of all keys. */
export function writtenBytes({ calls }: ClusterRecord) {
  const byKey = new Map<string, number>();
  let [value, state] = [0, 0];
  for (const { key, bytes, end } of calls.values()) {
    if (bytes === undefined || end?.outcome !== "done") continue;
    value = Math.max(value, bytes);
    state += bytes - (byKey.get(key) ?? 0);
    byKey.set(key, bytes);
  }
  return { value, state };
}

/** Returns how often each event occurred, except those that cannot be observed in this system. */
export function eventCoverage(
  record: ClusterRecord,
  raftRun: RaftRun | undefined,
): EventCoverage[] {
  const { calls, processes, losses, changed = 0, leaders = [], system } = record;
  const has = (method: string) => system?.methods.includes(method);
  const covered: EventCoverage[] = [];
  const add = (event: CoveredEvent, count: number, advice = "") =>
    covered.push({ event, count, advice });
  const writes = [...calls.values()].filter(({ value }) => value !== undefined);
  add("acknowledgedWrites", writes.filter(({ end }) => end?.outcome === "done").length);
  add("restarts", processes.size - new Set(processes.values()).size);
  if (raftRun?.counts !== undefined) {
    const { elections, truncations, snapshotsInstalled } = raftRun.counts;
    add("elections", elections);
    add("truncations", truncations, "run TestClusterLeaderChurn");
    if (snapshotsInstalled !== undefined)
      add("snapshotsInstalled", snapshotsInstalled, snapshotAdvice(record, raftRun));
    if (raftRun.restores !== undefined) add("restores", raftRun.restores);
  } else if (has("Leads")) {
    const changes = leaders.filter(({ server }, i) => i > 0 && server !== leaders[i - 1]!.server);
    add("leaderChanges", changes.length);
  }
  const canChange = has("AddMember") || has("RemoveMember");
  const howToChange = canChange ? "run TestClusterMembers" : "define AddMember and RemoveMember";
  add("membershipChanges", changed, howToChange);
  const lost = losses.reduce((sum, it) => sum + (it.isKept ? 0 : (it.writes?.lost ?? 1)), 0);
  add("lostDiskWrites", lost, "run more plans of TestClusterPowerLoss");
  return covered;
}

function snapshotAdvice({ snapshots }: ClusterRecord, raftRun: RaftRun): string {
  if (raftRun.whyNoSnapshot !== undefined) return raftRun.whyNoSnapshot;
  if (snapshots === "turnedOff") return "ForceSnapshots returns false";
  return snapshots === "forced" ? "run TestClusterSnapshotCrashes" : raftRun.snapshotAdvice;
}

/**
 * Returns how often each fault of a plan took effect, including counts of 0. The unit depends on
 * the step: messages, snapshots, reset connections, throttled segments, failed or blocked system
 * calls, or crashes. Any other step counts once if it has changed something.
 */
export function faultCounts(
  { effects }: ClusterRecord,
  plan: string,
  raftRun: RaftRun | undefined,
): Record<string, number> {
  if (effects === undefined) return {};
  const verbs = parseSteps(clusterLanguage, plan).map(([verb]) => verb);
  const counted = countedVerbs.filter((verb) => verbs.includes(verb));
  // AddLearner may have returned nil after adding a voter.
  const hadNoLearner = raftRun?.hasSeenLearner === false && !raftRun.whyIncomplete;
  const counts = hadNoLearner ? { ...effects, addLearner: 0, promote: 0 } : effects;
  return Object.fromEntries(counted.map((verb) => [verb, counts[verb] ?? 0]));
}

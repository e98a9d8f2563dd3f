import type { StateReports, TrialCluster } from "@raft-stress/go/raft";
import { confirmReading, type StateReading } from "@raft-stress/go/raft";
import type { ClusterRecord } from "../record.ts";

/** Returns what the trial run of real servers has shown about their own Raft, if they have one. */
export function readingOfTrial(
  reports: StateReports,
  { system, end }: ClusterRecord,
): StateReading | undefined {
  if (system === undefined) return undefined;
  return confirmReading(reports, {
    servers: system.servers,
    isJoinedByTest: system.methods.includes("AfterFirstStart"),
    failover: failoverOf(end),
  });
}

/** A complete trial has isolated each server, or made each one the leader. */
function failoverOf(end: ClusterRecord["end"]): TrialCluster["failover"] {
  if (end?.kind === "none") return "worked";
  return end?.kind === "majority" || end?.kind === "lead" ? "failed" : "untried";
}

import { confirmReading, type StateReading } from "../../raft/observer/confirmation.ts";
import type { StateReports } from "../../raft/observer/reports.ts";
import type { ClusterRecord } from "../record.ts";

/** Returns what the trial run of real servers has shown about their own Raft, if they have one. */
export function readingOfTrial(
  reports: StateReports,
  { system }: ClusterRecord,
): StateReading | undefined {
  if (system === undefined) return undefined;
  return confirmReading(reports, {
    servers: system.servers,
    isJoinedByTest: system.methods.includes("AfterFirstStart"),
  });
}

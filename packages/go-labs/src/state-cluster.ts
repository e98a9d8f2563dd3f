// Selects the part of a lab's run in which its state must satisfy the invariants.

import type { TestReports } from "@raft-stress/go/raft";
import { labCluster, type TestCluster } from "@raft-stress/go/raft";

/**
 * A killed server cannot persist anything. If its requests are delivered from `killedRequestEvent`
 * on, it can win a term or commit an entry that it lacks after its restart, even in a correct Raft.
 */
export function checkedLabCluster(
  observed: TestReports,
  groups: readonly number[],
  killedRequestEvent = Infinity,
): TestCluster | string {
  const cluster = labCluster(observed, groups);
  if (typeof cluster === "string") return cluster;
  const end = cluster.reports.findIndex(
    (report) => report.kind === "write" && (report.engineEvent ?? 0) >= killedRequestEvent,
  );
  if (end < 0) return cluster;
  return {
    ...cluster,
    reports: cluster.reports.slice(0, end),
    whyCut: "the tester delivers requests of killed servers",
  };
}

import type { SimCluster } from "../../cluster/cluster.ts";
import { type RunError, TestFailure } from "../../sim/errors.ts";

/**
 * Returns notes for the report of a failed service test, which help to find the faulty layer: Raft
 * or the service. Must be called before the servers are shut down.
 */
export function layerNotes(error: RunError, cluster: SimCluster): readonly string[] {
  if (!(error instanceof TestFailure)) return [];
  if (error.details.aspect === "safety") {
    return cluster.monitor === undefined
      ? []
      : ["no Raft invariant was violated, so the bug is in the service or its clerk"];
  }
  const live = Array.from({ length: cluster.size }, (_, server) => server).filter((server) =>
    cluster.isAlive(server),
  );
  if (live.length === 0) return ["state of Raft: all servers are down"];
  const applied = live.map(
    (server) => `S${server} up to ${cluster.logs.nameOf(cluster.lastApplied(server))}`,
  );
  const leader = live.find((server) => cluster.isLeader(server));
  const raft = leader === undefined ? "no leader" : `S${leader} is leader`;
  return [`state of Raft: ${raft}; applied: ${applied.join(", ")}`];
}

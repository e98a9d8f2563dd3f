// The parts of generated plans that expose a write which takes effect twice. Times are in election
// timeouts.
import type { Step } from "@raft-stress/plans";
import type { System } from "./record.ts";
import { clusterScenarios } from "./scenarios.ts";
import { ClusterWriter } from "./writer.ts";

/**
 * Returns the first steps of some plans. They have their own random stream, so that the faults of a
 * seed stay the same. The other plans overwrite nothing, because some bugs need a quiet cluster.
 */
export function retryOpening(test: string, seed: string, system: System): readonly Step[] {
  const w = new ClusterWriter(seed, `retries of ${test}`, system);
  const losesReplies = clusterScenarios[test]!.losesReplies === true;
  // In a smaller cluster, no other server can overwrite the value meanwhile.
  if (system.servers < 3 || (!losesReplies && w.chance(67))) return [];
  if (losesReplies) loseReplies(w);
  // A write with the highest latency of a plan is not slow yet.
  w.add("overwriteSlow", w.ms(0.5, 0.6));
  return w.steps;
}

/**
 * A follower passes a write on, and its connection breaks before the reply arrives. It still knows
 * the leader then, so it can try again.
 */
function loseReplies(w: ClusterWriter): void {
  const follower = w.follower();
  // The follower needs an open connection.
  w.add("write", follower, 1).wait(0.2, 0.3).add("overwriteSlow", w.ms(0.1, 0.15));
  w.add("cut", "L", follower).add("write", follower, 1).wait(0.4, 0.7);
  w.add("reset", "L", follower).add("heal").wait(0.5, 1).add("leader");
}

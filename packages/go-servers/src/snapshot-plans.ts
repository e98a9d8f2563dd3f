// The parts of generated plans that force snapshots. Times are in election timeouts.
import type { Step } from "@raft-stress/plans";
import type { System } from "./record.ts";
import { ClusterWriter } from "./writer.ts";

/** All servers but one that lags take a snapshot, and apply writes while they persist it. */
export function forceSnapshots(w: ClusterWriter, lagging?: string): void {
  if (w.system.snapshots !== "forced") return;
  const others = w.roles.filter((role) => role !== lagging);
  w.add("snapshot", others.join(""), w.logUniformInt(2, 4));
  w.add("write", "L", w.logUniformInt(2, 8)).wait(1, 1.5);
}

/**
 * Returns the first steps of half of the plans. A running follower installs a snapshot, and any
 * later restart begins with one. No logs conflict yet, which would provoke the library's own bugs.
 * These steps have their own random stream, so that the faults of a seed stay the same.
 */
export function snapshotOpening(test: string, seed: string, system: System): readonly Step[] {
  const w = new ClusterWriter(seed, `snapshots of ${test}`, system);
  if (system.snapshots !== "forced" || w.chance(50)) return [];
  w.add("write", "L", w.logUniformInt(4, 12)).wait(0.8, 1.2);
  // A smaller cluster commits nothing while a server lags.
  if (system.servers < 3) {
    forceSnapshots(w);
    return w.steps;
  }
  const lagging = w.follower();
  w.add("isolate", lagging).outdateKeys();
  w.add("write", "L", w.logUniformInt(8, 16)).wait(0.5, 1);
  forceSnapshots(w, lagging);
  // Otherwise TCP would deliver the missed entries.
  w.add("reset", lagging, "all").add("heal").wait(3, 5).add("leader");
  return w.steps;
}

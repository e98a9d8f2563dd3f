import type { SimCluster } from "../../cluster/cluster.ts";
import { eventKinds } from "../../sim/sim-event.ts";

/** The lab's tests allow about this long for a whole election. */
const slowMs = 1000;

/**
 * Returns a note if the Raft's timers are too slow for the lab's tests. The time of the first
 * message shows the election timeout, whether the Raft sets a timer for it or polls a deadline.
 */
export function slowTimerNotes({ network, simulation }: SimCluster): string[] {
  const timers = simulation.queue.values().filter(({ kind }) => kind === eventKinds.serverTimer);
  const nextTimerMs = timers.reduce((min, { timeUs }) => Math.min(min, timeUs / 1000), Infinity);
  const silentMs = network.firstCallMs ?? nextTimerMs;
  if (silentMs <= slowMs || silentMs === Infinity) return [];
  return [
    `no server sends a message in the first ${(silentMs / 1000).toFixed(1)} s: check the Raft's ` +
      "timers, because these tests need an election timeout of about 300 to 800 ms",
  ];
}

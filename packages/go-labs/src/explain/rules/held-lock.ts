import { activityOf } from "@raft-stress/go/explain";
import { holderOf, ownFrames } from "@raft-stress/go-output";
import type { RunEvidence } from "./clues.ts";
import type { Finding } from "./finding.ts";

/**
 * Finds a goroutine that sleeps or blocks while it holds a lock that another needs. Each wait may
 * be too short to count as stuck, but the server barely responds.
 */
export function heldLock(
  { processes }: RunEvidence,
  known: readonly Finding[],
): Finding | undefined {
  const found = processes.flatMap((all) =>
    all.flatMap((waiter) => {
      const { holders, server, frames } = waiter;
      if (holders.length === 0 || !ownFrames(frames)[0] || !server || server.isKilled) return [];
      const holder = all.find(({ id }) => id === holderOf(waiter).id);
      return holder && activityOf(holder) ? [{ kind: "heldLock", waiter, holder } as const] : [];
    }),
  );
  const [longest] = found.toSorted((a, b) => b.waiter.waitedMs - a.waiter.waitedMs);
  const lines = known
    .flatMap((it) => (it.kind === "blocked" ? it.chains[0]!.links : []))
    .flatMap(({ holders }) => holders.map(({ line }) => line));
  return longest && !lines.includes(holderOf(longest.waiter).line) ? longest : undefined;
}

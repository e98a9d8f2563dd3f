// Finds the promises of a TypeScript Raft that its stall may be waiting for.
import { type Explanation, formatSeconds, type Lead, type Site } from "@raft-stress/results";
import { codeAt } from "@raft-stress/system/files";
import { groupBy } from "@raft-stress/system/groups";

/** A promise that a running server has created, and that is neither resolved nor rejected. */
export interface PendingPromise {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  /** The line that created it, followed by its callers. */
  readonly places: readonly string[];
}

/** A promise that is younger may be waiting for an RPC. */
const minPendingMs = 1000;
const maxLines = 2;

/**
 * Returns the lines at which an explained event has left a promise pending. An idle loop has such a
 * promise too, so those of other events count only for a server that has stopped applying.
 *
 * `pending` is in the order of creation. A line is shown with its oldest promise, which for a lock
 * is that of the holder or of the first waiter.
 */
export function awaitedPromises(
  pending: readonly PendingPromise[],
  { steps, stalled }: Explanation,
  endMs: number,
): { readonly sites: readonly Site[]; readonly leads: readonly Lead[] } {
  const isOnPath = ({ event, server, atMs }: PendingPromise) =>
    endMs - atMs >= minPendingMs &&
    (steps.some((step) => step.event === event && step.server === server) ||
      (stalled?.part === "lastApplied" && stalled.server === server));
  const firstOfEachLine = [...groupBy(pending.filter(isOnPath), awaitingLine)].slice(0, maxLines);
  const leads = firstOfEachLine.map(([place, [first]]) => {
    const ofLine = pending.filter(
      (it) => it.server === first!.server && awaitingLine(it) === place,
    );
    const { event, atMs, server } = ofLine[0]!;
    const created = `S${server} created a promise here at ${formatSeconds(atMs)} (#${event})`;
    const more = ofLine.length > 1 ? `, the oldest of ${ofLine.length}` : "";
    const text = `${created} that is still pending${more}`;
    return { basis: "dependence", event, atMs, server, place, text } as const;
  });
  const sites = leads.map(({ place, text }) => {
    const source = codeAt(place);
    return { role: "waits", place, wait: text, ...(source && { source }) };
  });
  return { sites, leads };
}

/** The line that creates a promise is often in a helper, such as a lock or a condition. */
function awaitingLine({ places }: PendingPromise): string {
  return places.find((place) => /\bawait\b/.test(codeAt(place) ?? "")) ?? places[0]!;
}

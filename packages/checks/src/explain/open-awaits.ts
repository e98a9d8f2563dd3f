// Finds the awaits of a TypeScript Raft that are behind its stall.
import {
  formatSeconds,
  type Lead,
  type ShownEvent,
  type Site,
  type Stalled,
} from "@raft-stress/results";
import { codeAt } from "@raft-stress/system/files";
import { groupBy } from "@raft-stress/system/groups";
import type { TracedCall } from "./packets.ts";

/** A call of a running server that still awaits a promise which the user's code has created. */
export interface OpenAwait {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  /** The line of the await, followed by its callers. */
  readonly places: readonly string[];
}

/** A call that has waited for less time may be waiting for an RPC. */
const minWaitMs = 1000;

interface Stall {
  readonly calls: readonly TracedCall[];
  readonly stalled: Stalled | undefined;
  readonly lostAt: ShownEvent | undefined;
  readonly endMs: number;
}

/**
 * Returns the line at which most handlers of unanswered RPCs wait, as they do for a lock.
 * Otherwise, if a server has stopped applying, returns the only line at which it has slept through
 * its last commit. Any other await may be that of an idle loop. `open` has the oldest first.
 */
export function awaitBehind(
  open: readonly OpenAwait[],
  { calls, stalled, lostAt, endMs }: Stall,
): { readonly site: Site; readonly lead: Lead } | undefined {
  const byLine = (matches: (each: OpenAwait) => boolean) => {
    const long = open.filter((each) => endMs - each.atMs >= minWaitMs && matches(each));
    return [...groupBy(long, ({ server, places }) => `${server} ${places[0]}`).values()];
  };
  const unanswered = calls.filter(({ sent, answer }) => !answer && !sent.detail.isStandalone);
  const arrivals = new Set(unanswered.map(({ arrival }) => arrival?.event));
  const [handlers] = byLine(({ event }) => arrivals.has(event)).sort((a, b) => b.length - a.length);
  const asleep = byLine(
    ({ server, event }) =>
      stalled?.part === "lastApplied" && server === stalled.server && event < (lostAt?.event ?? 0),
  );
  const found =
    handlers ?? (asleep.length === 1 && asleep[0]!.length === 1 ? asleep[0] : undefined);
  if (found === undefined) return undefined;
  const { event, atMs, server, places } = found[0]!;
  const [place, caller] = places as [string, string?];
  const who = handlers ? `a handler of S${server}` : `S${server}`;
  const from = handlers && caller ? `, called from ${caller}` : "";
  const more = found.length > 1 ? `; one of ${found.length}` : "";
  const text = `${who} has waited since ${formatSeconds(atMs)} (#${event})${from}${more}`;
  const source = codeAt(place);
  return {
    site: { role: "waits", place, wait: text, ...(source && { source }) },
    lead: { basis: "dependence", event, atMs, server, place, text },
  };
}

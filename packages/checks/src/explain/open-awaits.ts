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
import type { SourceFunction } from "@raft-stress/timeline";
import type { Diagnosis } from "./liveness/stall.ts";
import type { TracedCall } from "./packets.ts";

/** A call of a running server that still awaits a promise which the user's code has created. */
export interface OpenAwait {
  readonly event: number;
  readonly atMs: number;
  readonly server: number;
  /** The line of the await, followed by its callers. */
  readonly places: readonly string[];
  /** The function of the await, followed by its callers. */
  readonly functions: readonly SourceFunction[];
}

export interface Waiting {
  /** Oldest first. */
  readonly awaits: readonly OpenAwait[];
  /** The lines that have sent AppendEntries, with their callers. */
  readonly sendingPlaces: readonly string[];
}

/** A call that has waited for less time may be waiting for an RPC. */
const minWaitMs = 1000;

interface Stall {
  readonly calls: readonly TracedCall[];
  readonly stalled: Stalled | undefined;
  readonly lostAt: ShownEvent | undefined;
  readonly silence: Diagnosis["silence"];
  readonly endMs: number;
}

/** The calls of one server that wait at one line, oldest first. */
type Queue = readonly OpenAwait[];

function queuesOf(awaits: readonly OpenAwait[]): readonly Queue[] {
  return [...groupBy(awaits, ({ server, places }) => `${server} ${places[0]}`).values()];
}

/**
 * Returns the line at which a handler, a sender or an applier waits that the cluster needs. Any
 * other await may be that of an idle loop.
 */
export function awaitBehind(
  waiting: Waiting,
  stall: Stall,
): { readonly site: Site; readonly lead: Lead } | undefined {
  const awaits = waiting.awaits.filter(({ atMs }) => stall.endMs - atMs >= minWaitMs);
  const handlers = blockedHandlers(awaits, stall);
  const senders = blockedSenders({ ...waiting, awaits }, stall);
  const found = handlers ?? senders ?? sleepingApplier(awaits, stall);
  if (found === undefined) return undefined;
  const { event, atMs, server, places } = found[0]!;
  const [place, caller] = places as [string, string?];
  const role = handlers ? "a handler of " : senders ? "a sender of " : "";
  const from = role && caller ? `, called from ${caller}` : "";
  const more = found.length > 1 ? `; one of ${found.length}` : "";
  const since = `${formatSeconds(atMs)} (#${event})`;
  const text = `${role}S${server} has waited since ${since}${from}${more}`;
  const source = codeAt(place);
  return {
    site: { role: "waits", place, wait: text, ...(source && { source }) },
    lead: { basis: "dependence", event, atMs, server, place, text },
  };
}

/**
 * Returns the longest queue of handlers of unanswered RPCs, such as that of a lock. A one-way
 * message needs no answer, and may start a loop for each peer, so its queue must be longer.
 */
function blockedHandlers(awaits: readonly OpenAwait[], { calls }: Stall): Queue | undefined {
  const queuesFor = (isOneWay: boolean) => {
    const open = calls.filter(
      ({ sent, answer }) => !answer && !!sent.detail.isStandalone === isOneWay,
    );
    const arrivals = new Set(open.map(({ arrival }) => arrival?.event));
    return queuesOf(awaits.filter(({ event }) => arrivals.has(event)));
  };
  const servers = new Set(calls.flatMap(({ from, to }) => [from, to])).size;
  const queues = [...queuesFor(false), ...queuesFor(true).filter(({ length }) => length > servers)];
  return queues.sort((a, b) => b.length - a.length)[0];
}

/** Returns the only line at which the code that sends AppendEntries waits in a silent leader. */
function blockedSenders({ awaits, sendingPlaces }: Waiting, { silence }: Stall): Queue | undefined {
  const sending = [...new Set(sendingPlaces)].map((place) => /^(.*):(\d+)$/.exec(place)!);
  const sends = ({ file, line, lastLine }: SourceFunction) =>
    sending.some(([, name, at]) => name === file && line <= Number(at) && Number(at) <= lastLine);
  const queues = queuesOf(
    awaits.filter(
      ({ server, event, functions }) =>
        server === silence?.leader && event >= silence.sinceEvent && functions.some(sends),
    ),
  );
  return queues.length === 1 ? queues[0] : undefined;
}

/** Returns the only await at which a server that applies nothing has slept through its commit. */
function sleepingApplier(awaits: readonly OpenAwait[], { stalled, lostAt }: Stall) {
  if (stalled?.part !== "lastApplied") return undefined;
  const asleep = awaits.filter(
    ({ server, event }) => server === stalled.server && event < (lostAt?.event ?? 0),
  );
  return asleep.length === 1 ? asleep : undefined;
}

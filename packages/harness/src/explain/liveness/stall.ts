import { sets } from "../../failure/action.ts";
import type { ShownEvent, Stalled } from "../../failure/explanation.ts";
import type { SymptomKind } from "../../failure/symptom.ts";
import { rpcKindOf, rpcKinds } from "../../invariants/facts/figure2.ts";
import { isAhead } from "../../invariants/facts/log.ts";
import { type StateDetail, type TraceEntry, testerEntry } from "../../sim/trace.ts";
import type { Analysis, Observation } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { isPacket, numberOf, type TracedCall } from "../packets.ts";
import { stepAt } from "../texts.ts";
import type { Voters } from "../voters.ts";

/** Most tests wait at most 10 s for progress. */
const windowMs = 10_000;
/** Longest duration of a call, with a margin: the network reports a loss after at most 7 s. */
const maxCallMs = 8000;

/**
 * Time that followers have to receive entries and leaderCommit. The lab allows ten heartbeats a
 * second.
 */
export const maxReplicationDelayMs = 1000;

/**
 * The parts of an explanation. Only the sentence is required, and the steps may be in any order.
 */
export interface Finding extends Pick<Analysis, "decisions"> {
  /** One fact of at most about 25 words. */
  readonly sentence: string;
  readonly facts?: readonly Observation[];
  readonly steps?: readonly ShownEvent[];
  /** The server that starts no election, if the finding is about one. */
  readonly idle?: number;
  readonly stalled?: Stalled;
}

/** The final period of a run that made no progress: from the last fault, and at most 10 s long. */
export interface Stall {
  readonly history: TraceHistory;
  /** What the test waited for, unless it was a leader or an agreement. */
  readonly kind: SymptomKind | undefined;
  /** The voters in the most up-to-date log: the current configuration or the next one. */
  readonly members: Voters;
  readonly startMs: number;
  readonly endMs: number;
  /** Servers that are running and connected at the end and whose requests arrive. */
  readonly running: readonly number[];
  /** The running servers that are members. */
  readonly available: readonly number[];
  /** The running servers that are voters. */
  readonly voters: readonly number[];
  /** Calls that ended after `startMs` or not at all, in the order in which they were sent. */
  readonly calls: readonly TracedCall[];
  /** The state of each server at the end; undefined without inspect(). */
  readonly states: readonly (StateDetail | undefined)[];
  /** For each server, the last index delivered to its service since its start; 0 if none. */
  readonly delivered: readonly number[];
  /** The leaders of all terms, in the order in which they first appear in the trace. */
  readonly leaderships: readonly LeaderTerm[];
}

export interface LeaderTerm {
  readonly server: number;
  readonly term: number;
  /** The first trace entry that shows the server as leader of the term. */
  readonly since: TraceEntry;
}

export function leadsStep({ since, term }: LeaderTerm): ShownEvent {
  return stepAt(since, `leads term ${term}`, sets("role"));
}

export function readStall(history: TraceHistory, kind: SymptomKind | undefined): Stall {
  const { entries } = history;
  const endMs = entries.at(-1)?.atMs ?? 0;
  const { up, lastFaultMs } = readFaults(entries);
  const startMs = Math.max(lastFaultMs, endMs - windowMs);
  const calls = history.calls.filter(
    ({ sent, reply, lost }) =>
      sent.atMs >= startMs - maxCallMs && ((reply ?? lost)?.atMs ?? endMs) >= startMs,
  );
  const states = up.map((_, server) => history.stateAfter(server, Infinity));
  const latest = states.findIndex(
    (state, server) =>
      state && up[server] && !states.some((other, i) => other && up[i] && isAhead(other, state)),
  );
  const members = history.votersOf(latest);
  const running = [...up.keys()].filter(
    (server) => up[server] && !isCutOff(server, up, calls, startMs),
  );
  return {
    history,
    kind,
    members,
    startMs,
    endMs,
    running,
    available: running.filter((server) => [...members.all, ...members.learners].includes(server)),
    voters: running.filter((server) => members.all.includes(server)),
    calls,
    states,
    delivered: readDeliveries(entries, up.length),
    leaderships: readLeaderships(entries),
  };
}

function readDeliveries(entries: readonly TraceEntry[], size: number): number[] {
  const delivered = Array.from({ length: size }, () => 0);
  for (const { detail, server } of entries) {
    if (detail?.kind === "apply") delivered[server] = detail.index;
    else if (detail?.kind === "start") for (const started of detail.servers) delivered[started] = 0;
  }
  return delivered;
}

/** A server leads a term if inspect() reports that, or if it sends a leader's request. */
function readLeaderships(entries: readonly TraceEntry[]): LeaderTerm[] {
  const leaderships = new Map<string, LeaderTerm>();
  for (const entry of entries) {
    const term = ledTermOf(entry);
    if (term === undefined) continue;
    const key = `${entry.server} ${term}`;
    if (!leaderships.has(key)) leaderships.set(key, { server: entry.server, term, since: entry });
  }
  return [...leaderships.values()];
}

const leaderRpcKinds: readonly unknown[] = [rpcKinds.appendEntries, rpcKinds.installSnapshot];

function ledTermOf(entry: TraceEntry): number | undefined {
  const { detail } = entry;
  if (detail?.kind === "state") return detail.role === "leader" ? detail.currentTerm : undefined;
  return isPacket(entry) &&
    entry.detail.kind === "request" &&
    leaderRpcKinds.includes(rpcKindOf(entry.detail.method))
    ? numberOf(entry, "term")
    : undefined;
}

/** Returns whether each server is up and connected at the end, and the time of the last fault. */
function readFaults(entries: readonly TraceEntry[]): { up: boolean[]; lastFaultMs: number } {
  const running: boolean[] = [];
  const connected: boolean[] = [];
  const paused: boolean[] = [];
  let lastFaultMs = 0;
  for (const { detail, atMs, server: owner } of entries) {
    if (owner !== testerEntry || detail === undefined || !("servers" in detail)) continue;
    lastFaultMs = atMs;
    for (const server of detail.servers) {
      if (detail.kind === "start" || detail.kind === "crash")
        running[server] = detail.kind === "start";
      else if (detail.kind === "connect" || detail.kind === "disconnect")
        connected[server] = detail.kind === "connect";
      else paused[server] = detail.kind === "pause";
    }
  }
  const up = running.map((runs, server) => runs && connected[server]! && !paused[server]);
  return { up, lastFaultMs };
}

/** Reports whether a server is cut off: it sent at least 8 requests, and none of them arrived. */
function isCutOff(
  server: number,
  up: readonly boolean[],
  calls: readonly TracedCall[],
  startMs: number,
): boolean {
  const sent = calls.filter(
    ({ from, to, sent }) => from === server && up[to] && sent.atMs >= startMs,
  );
  return sent.length >= 8 && sent.every(({ arrival }) => arrival === undefined);
}

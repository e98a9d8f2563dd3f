import type { Stalled, SymptomKind } from "@raft-stress/results";
import type { StateDetail, TraceEntry } from "@raft-stress/timeline";
import { testerEntry } from "@raft-stress/timeline/trace";
import { isAhead } from "../../invariants/facts/log.ts";
import { type Campaign, campaignsIn, leadershipsIn, type Tenure } from "../campaigns.ts";
import type { Analysis, EventFinding, Finding } from "../finding.ts";
import type { TraceHistory } from "../history.ts";
import { Interval } from "../interval.ts";
import type { TracedCall } from "../packets.ts";
import type { Voters } from "../voters.ts";

/** Most tests wait at most 10 s for progress. */
const windowMs = 10_000;
/** Longest duration of a call, with a margin: the network reports a loss after at most 7 s. */
const maxCallMs = 8000;

/**
 * Time that followers have to receive entries and leaderCommit. The lab allows ten heartbeats a
 * second.
 */
const maxReplicationDelayMs = 1000;

/** Fewer repetitions are normal, for example while a leader searches for the matching index. */
export const minRepetitions = 5;

/** What a rule has selected about a stall. The steps may be in any order. */
export interface Diagnosis extends Omit<Analysis, "suspects"> {
  readonly headline: Finding;
  readonly steps?: readonly EventFinding[];
  /** If `steps` are the first round of an exchange that repeats, the last round. */
  readonly lastRound?: readonly EventFinding[];
  readonly stalled?: Stalled;
  /** A leader that has sent a follower no AppendEntries since an event. */
  readonly silence?: { readonly leader: number; readonly sinceEvent: number } | undefined;
  /**
   * The event in which a server first failed to do what the cluster needed, or else the last one
   * before it fell idle. Its code and its log lines are shown.
   */
  readonly lostAt: EventFinding | undefined;
}

/** The final period of a run that made no progress: from the last fault, and at most 10 s long. */
export interface Stall {
  readonly history: TraceHistory;
  /** What the test waited for, unless it was a leader or an agreement. */
  readonly kind: SymptomKind | undefined;
  /** The voters in the most up-to-date log: the current configuration or the next one. */
  readonly members: Voters;
  readonly interval: Interval;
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
  /** The leaders of all terms, in the order in which they first appear in the trace. */
  readonly leaderships: readonly Tenure[];
  /** The campaigns of available servers in the interval. */
  readonly campaigns: readonly Campaign[];
}

/** The servers that should have made progress, and from when on. */
export interface StallScope {
  /** By server, whether it is running and connected at the end. */
  readonly up: readonly boolean[];
  readonly startMs: number;
}

export function readStall(
  history: TraceHistory,
  kind: SymptomKind | undefined,
  { up, startMs }: StallScope = scopeOf(history.entries),
): Stall {
  const { entries } = history;
  const endMs = entries.at(-1)?.atMs ?? 0;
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
  const available = running.filter((it) => [...members.all, ...members.learners].includes(it));
  const interval = Interval.sinceTime(history, startMs)!;
  return {
    history,
    kind,
    members,
    interval,
    startMs,
    endMs,
    running,
    available,
    voters: running.filter((server) => members.all.includes(server)),
    calls,
    states,
    leaderships: leadershipsIn(entries),
    campaigns: campaignsIn(interval).filter(({ server }) => available.includes(server)),
  };
}

/** Reports whether an entry is old enough for the servers to have acted on it. */
export function isSettled(entry: TraceEntry | undefined, { endMs }: Stall): boolean {
  return entry !== undefined && entry.atMs <= endMs - maxReplicationDelayMs;
}

/** Reads the scope from the faults that the test has injected. */
function scopeOf(entries: readonly TraceEntry[]): StallScope {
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
  return { up, startMs: Math.max(lastFaultMs, (entries.at(-1)?.atMs ?? 0) - windowMs) };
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

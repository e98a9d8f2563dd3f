// What a rule can report. A rule writes no text and passes no values: it selects recorded entries,
// states and intervals, and wording/ reads the values from them. So a rule that guesses wrongly
// shows something irrelevant, but nothing false.
import type { Action, StatePart } from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import type { TraceHistory } from "./history.ts";
import type { Interval, Query } from "./interval.ts";
import type { PacketEntry, TracedCall } from "./packets.ts";

/** A part of a server's state. A number is the index of an entry in its log. */
export type Part = StatePart | "firstIndex" | "voters" | number;

/**
 * A part of a call: the index and term that its request names, its last entry, its leaderCommit,
 * the numbers in its reply, or its entry with some index.
 */
export type Field = "position" | "end" | "leaderCommit" | "reply" | number;

interface Kinds {
  /** An entry of the trace. `action` selects another source line than the usual one. */
  event: { entry: TraceEntry; parts?: readonly Part[]; fields?: readonly Field[]; action?: Action };
  /** The state before or after the finding's event, or at the failure. It needs inspect(). */
  state: { server: number; when: "before" | "after" | "end"; parts: readonly Part[] };
  /** What a server was doing in the failing event. */
  activity: { server: number; event: number };
  /** A request that its receiver had not yet answered in the finding's event. */
  installing: { server: number; snapshot: TracedCall };
  /** A server has sent no request to a peer in the finding's event. */
  skipped: { server: number; peer: number };
  /** A message that could not be read, or matched with its request. */
  unclear: { packet: PacketEntry };
  /** How the invariants interpret a RequestVote. */
  ownVote: unknown;
}

/** The counts and absences. One whose interval was not recorded is left out of the report. */
interface Counts {
  packets: Query;
  /** A leader has sent no message to a peer. */
  silence: { server: number; term: number; peer: number };
  noReply: { server: number; request: PacketEntry };
  /** `rejections` counts a follower's refusals, and `retries` says how its leader has reacted. */
  rejections: { server: number; peer: number };
  retries: { server: number; peer: number };
  answers: { server: number; arrival: PacketEntry };
  responders: { server: number };
  acknowledgements: { server: number; term: number; index: number };
  copies: { server: number; term: number; index: number };
  votes: { server: number; term: number };
  noVote: { server: number; term: number };
  noLeadership: { server: number; term: number };
  elections: { server: number };
  commands: { server: number };
  saves: { server: number };
  applied: { server: number };
  splitVotes: unknown;
  timing: unknown;
}

type Union<Table> = { [Kind in keyof Table]: { kind: Kind } & Table[Kind] }[keyof Table];

export type Count = Readonly<Union<Counts> & { interval: Interval | undefined }>;
export type Clause = Readonly<Union<Kinds>> | Count;

/** `after` needs two events, and states the time between them. */
export type Link = "although" | "and" | "while" | "after";

/** One sentence: a clause, and those that are joined to it. */
export type Finding = Clause & { readonly joined?: readonly (readonly [Link, Clause])[] };

/** A finding that is also listed among the events, with its source line. */
export type EventFinding = Finding & { readonly kind: "event"; readonly breaksRule?: boolean };

export interface Analysis {
  /** Events that may have led to the failure, the most likely first. A replay tests them. */
  readonly suspects?: readonly EventFinding[];
  /** Shown unless a replay confirms a suspect. The most important comes first. */
  readonly facts?: readonly Finding[];
  /** Events in which a server could have acted otherwise, so that `next:` shows their code. */
  readonly decisions?: readonly EventFinding[];
}

export const eventAt = (entry: TraceEntry, ...fields: Field[]): EventFinding => ({
  kind: "event",
  entry,
  fields,
});

/** Selects those of the entries that exist. */
export const eventsAt = (entries: readonly (TraceEntry | undefined)[], ...fields: Field[]) =>
  entries.flatMap((entry) => (entry ? [eventAt(entry, ...fields)] : []));

export const changeAt = (entry: TraceEntry, ...parts: Part[]): EventFinding => ({
  kind: "event",
  entry,
  parts,
});

/** Marks a step that the paper forbids outright, and not one that is merely suspicious. */
export const breakingRule = (finding: EventFinding): EventFinding => ({
  ...finding,
  breaksRule: true,
});

export function stateOf(server: number, when: Kinds["state"]["when"], ...parts: Part[]): Clause {
  return { kind: "state", server, when, parts };
}

export function join<F extends Finding>(finding: F, link: Link, clause: Clause | undefined): F {
  return clause ? { ...finding, joined: [...(finding.joined ?? []), [link, clause]] } : finding;
}

/** Selects the last change of a part of a server's state, unless that was a restart. */
export function lastChange(
  history: TraceHistory,
  server: number,
  part: Exclude<StatePart, "log">,
  event = Infinity,
): readonly EventFinding[] {
  const change = history
    .changesOf(server)
    .findLast(({ entry, before, after }) => entry.event <= event && before[part] !== after[part]);
  return change === undefined || change.hasRestarted ? [] : [changeAt(change.entry, part)];
}

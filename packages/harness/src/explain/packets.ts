import { type RpcKind, readRequest, rpcKindOf, rpcKinds } from "../invariants/facts/figure2.ts";
import type { PacketDetail, TraceEntry } from "../sim/trace.ts";

/** A trace entry that records a packet. */
export interface PacketEntry extends TraceEntry {
  readonly detail: PacketDetail;
}

/** One RPC with the trace entries of its packets, as far as they exist. */
export interface TracedCall {
  readonly from: number;
  readonly to: number;
  readonly method: string;
  /** Undefined if the method is not an RPC of the paper. */
  readonly kind: RpcKind | undefined;
  readonly sent: PacketEntry;
  readonly arrival?: PacketEntry;
  /** The called server sends the reply. */
  readonly answer?: PacketEntry;
  /** The reply arrives at the caller. */
  readonly reply?: PacketEntry;
  /** The call fails without a reply. */
  readonly lost?: PacketEntry;
}

/** Returns the calls of a trace by their number. */
export function readCalls(entries: readonly TraceEntry[]): Map<number, TracedCall> {
  const calls = new Map<number, { -readonly [Key in keyof TracedCall]: TracedCall[Key] }>();
  for (const entry of entries) {
    if (!isPacket(entry)) continue;
    const { call: number, kind } = entry.detail;
    const call = calls.get(number);
    if (kind === "request") calls.set(number, newCall(entry));
    // The network may duplicate a request: the first arrival counts.
    else if (call !== undefined) call[kind] ??= entry;
  }
  return calls;
}

function newCall(sent: PacketEntry): TracedCall {
  const { peer, method } = sent.detail;
  return { from: sent.server, to: peer, method, kind: rpcKindOf(method), sent };
}

export function isPacket(entry: TraceEntry): entry is PacketEntry {
  return entry.detail !== undefined && "call" in entry.detail;
}

/** Reports whether an entry records that a message reached its receiver. */
export function isReceived(entry: TraceEntry): entry is PacketEntry {
  return isPacket(entry) && (entry.detail.kind === "arrival" || entry.detail.kind === "reply");
}

/** A field of a message, whether its name starts with a small or a capital letter. */
export function fieldOf(packet: PacketEntry | undefined, name: string): unknown {
  const fields = packet?.detail.fields ?? {};
  return fields[name] ?? fields[name[0]!.toUpperCase() + name.slice(1)];
}

export function numberOf(packet: PacketEntry | undefined, name: string): number | undefined {
  const value = fieldOf(packet, name);
  return typeof value === "number" ? value : undefined;
}

/** Returns the method name without the service: `RequestVote` for `Raft.RequestVote`. */
export function methodOf({ detail }: PacketEntry): string {
  return detail.method.slice(detail.method.lastIndexOf(".") + 1);
}

/** Returns the term of a RequestVote; undefined for a pre-vote or another request. */
export function voteTermOf({ kind, from, sent }: TracedCall): number | undefined {
  if (kind !== rpcKinds.requestVote) return undefined;
  return readRequest(kind, from, sent.detail.fields, sent.event, 0)?.term;
}

/** Returns 1 if the first entry of a log has index 0 in the messages: an empty log ends at -1. */
export function indexShiftOf(calls: readonly TracedCall[]): 0 | 1 {
  const isBelowLog = ({ kind, sent }: TracedCall) =>
    kind === rpcKinds.requestVote
      ? numberOf(sent, "lastLogIndex") === -1
      : numberOf(sent, "prevLogIndex") === -1 && (numberOf(sent, "entries") ?? 0) > 0;
  return calls.some(isBelowLog) ? 1 : 0;
}

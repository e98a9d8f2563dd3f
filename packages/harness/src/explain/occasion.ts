import { rpcKinds } from "../invariants/facts/figure2.ts";
import { entriesText } from "../invariants/violation.ts";
import type { History } from "./history.ts";
import {
  fieldOf,
  isPacket,
  methodOf,
  numberOf,
  type PacketEntry,
  type TracedCall,
  voteTermOf,
} from "./packets.ts";

/**
 * Returns what a server did in an event, as a predicate: `handled S2's AppendEntries of term 3`,
 * `became leader`. Undefined if the trace does not show it.
 */
export function occasionOf(history: History, server: number, event: number): string | undefined {
  const change = history.changesOf(server).find(({ entry }) => entry.event === event);
  if (change?.hasRestarted) return "restarted";
  const packet = history.packetOf({ server, event });
  const handled = packet && `handled ${packetText(history, packet)}`;
  if (change !== undefined) {
    const { before, after } = change;
    if (after.role === "leader" && before.role !== "leader")
      return handled === undefined ? "became leader" : `became leader as it ${handled}`;
    if (after.currentTerm > before.currentTerm && packet !== undefined)
      return `adopted term ${after.currentTerm} as it ${handled}`;
  }
  if (handled !== undefined) return handled;
  const entries = history.entriesOf(event);
  const own = entries.filter((entry) => entry.server === server);
  const accepts = entries.some(
    ({ detail }) => detail?.kind === "command" && detail.server === server,
  );
  if (accepts) return "accepted a command in start()";
  const applied = own.find(({ detail }) => detail?.kind === "apply")?.detail;
  const isTrimmed = change !== undefined && change.after.firstIndex > change.before.firstIndex;
  if (applied?.kind === "apply")
    return isTrimmed
      ? "discarded the entries of its service's snapshot"
      : `applied index ${applied.index}`;
  if (change !== undefined && change.before.role === "leader" && change.after.role === "leader")
    if (change.after.lastIndex > change.before.lastIndex)
      return `appended ${entriesText(change.before.lastIndex + 1, change.after.lastIndex)}`;
  const sent = own.filter(isPacket).filter(({ detail }) => detail.kind === "request");
  if (sent.some((request) => /vote/i.test(methodOf(request)))) return "started an election";
  return undefined;
}

/** The same as the end of a sentence: ` when it became leader`; empty if it is not known. */
export function whenText(history: History, server: number, event: number): string {
  const occasion = occasionOf(history, server, event);
  return occasion === undefined ? "" : ` when it ${occasion}`;
}

/** Names a packet: `S1's AppendEntries of term 3`, `S1's vote`, `S1's refusal of AppendEntries`. */
export function packetText(history: History, packet: PacketEntry): string {
  const { kind, peer } = packet.detail;
  const method = methodOf(packet);
  const sender = `S${kind === "request" ? packet.server : peer}'s`;
  if (kind !== "reply") {
    const term = numberOf(packet, "term");
    const of = term === undefined ? "" : ` of term ${term}`;
    return `${sender} ${method}${of}`;
  }
  const call = history.callOf(packet);
  const term = numberOf(call?.sent, "term");
  const isVote = call?.kind === rpcKinds.requestVote;
  const granted = isVote ? fieldOf(packet, "voteGranted") : fieldOf(packet, "success");
  const of = term === undefined ? "" : ` of term ${term}`;
  if (granted === false) return `${sender} refusal of ${method}${of}`;
  if (!isVote || granted !== true) return `${sender} reply to ${method}${of}`;
  return `${sender} ${voteTermOf(call) === undefined ? "pre-vote" : "vote"}${of}`;
}

/** Describes an AppendEntries by what it asks for: `with entries 3 to 7`, `without entries`. */
export function contentsText(history: History, call: TracedCall): string {
  const last = history.lastIndexOf(call);
  const count = numberOf(call.sent, "entries") ?? 0;
  if (last === undefined) return "";
  return count === 0
    ? ` without entries and with prevLogIndex ${numberOf(call.sent, "prevLogIndex")}`
    : ` with ${entriesText(last - count + 1, last)}`;
}

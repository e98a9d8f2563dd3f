import { type StatePart, sets } from "../failure/action.ts";
import type { ShownEvent } from "../failure/explanation.ts";
import { rpcKinds } from "../invariants/facts/figure2.ts";
import { entriesText } from "../invariants/violation.ts";
import type { TraceHistory } from "./history.ts";
import {
  fieldOf,
  isPacket,
  methodOf,
  numberOf,
  type PacketEntry,
  type TracedCall,
  voteTermOf,
} from "./packets.ts";
import { stepAt } from "./texts.ts";

/**
 * Returns what a server did in an event, such as `handled S2's AppendEntries of term 3`. Returns
 * undefined if the trace does not show it.
 */
export function activityIn(history: TraceHistory, server: number, event: number) {
  const change = history.changesOf(server).find(({ entry }) => entry.event === event);
  if (change?.hasRestarted) return "restarted";
  const packet = history.packetOf({ server, event });
  if (packet !== undefined) return `handled ${packetText(history, packet)}`;
  const entries = history.entriesOf(event);
  if (entries.some(({ detail }) => detail?.kind === "command" && detail.server === server))
    return "accepted a command in start()";
  const own = entries.filter((entry) => entry.server === server);
  for (const { detail } of own)
    if (detail?.kind === "snapshot")
      return `handled its service's call of snapshot(${detail.index})`;
  const sent = own.filter(isPacket).filter(({ detail }) => detail.kind === "request");
  return sent.some((request) => /vote/i.test(methodOf(request)))
    ? "started an election"
    : undefined;
}

/** Returns the activity as a trailing clause, such as ` when it restarted`, or an empty string. */
export function whenText(history: TraceHistory, server: number, event: number): string {
  const activity = activityIn(history, server, event);
  return activity === undefined ? "" : ` when it ${activity}`;
}

/** Returns the last change of a part of a server's state, unless that was a restart. */
export function lastChange(
  history: TraceHistory,
  server: number,
  part: Exclude<StatePart, "log">,
  event: number,
): readonly ShownEvent[] {
  const change = history
    .changesOf(server)
    .findLast(({ entry, before, after }) => entry.event <= event && before[part] !== after[part]);
  if (change === undefined || change.hasRestarted) return [];
  const when = whenText(history, server, change.entry.event);
  return [stepAt(change.entry, `set ${part} to ${change.after[part]}${when}`, sets(part))];
}

/** Returns the step in which a packet arrived, if it did. */
export function receipt(history: TraceHistory, packet: PacketEntry | undefined): ShownEvent[] {
  if (packet === undefined) return [];
  return [stepAt(packet, `received ${packetText(history, packet)}`, { kind: "handle" })];
}

/** Names a packet: `S1's AppendEntries of term 3`, `S1's vote`, `S1's refusal of AppendEntries`. */
export function packetText(history: TraceHistory, packet: PacketEntry): string {
  const { kind, peer } = packet.detail;
  const method = methodOf(packet);
  const sender = `S${kind === "request" || kind === "answer" ? packet.server : peer}'s`;
  if (kind !== "reply") return `${sender} ${requestText(packet)}`;
  const call = history.callOf(packet);
  const term = numberOf(call?.sent, "term");
  const isVote = call?.kind === rpcKinds.requestVote;
  const granted = isVote ? fieldOf(packet, "voteGranted") : fieldOf(packet, "success");
  const of = term === undefined ? "" : ` of term ${term}`;
  if (granted === false) return `${sender} refusal of ${method}${of}`;
  if (!isVote || granted !== true) return `${sender} reply to ${method}${of}`;
  return `${sender} ${voteTermOf(call) === undefined ? "pre-vote" : "vote"}${of}`;
}

/** Names a request without its sender: `AppendEntries of term 3`. */
export function requestText(packet: PacketEntry): string {
  const term = numberOf(packet, "term");
  return term === undefined ? methodOf(packet) : `${methodOf(packet)} of term ${term}`;
}

/** Describes an AppendEntries by what it asks for: `with entries 3 to 7`, `without entries`. */
export function contentsText(history: TraceHistory, call: TracedCall): string {
  const last = history.lastIndexOf(call);
  const count = numberOf(call.sent, "entries") ?? 0;
  if (last === undefined) return "";
  return count === 0
    ? ` without entries and with prevLogIndex ${numberOf(call.sent, "prevLogIndex")}`
    : ` with ${entriesText(last - count + 1, last)}`;
}

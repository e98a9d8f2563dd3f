// Joins the sends and arrivals of a timeline into the arrows of the diagram.
import { type PacketDetail, type Scope, type TimelineEntry, windowAt } from "@raft-stress/timeline";
import type { Instant, RunModel } from "./run-model.ts";

/** Kinds of messages. Each has its own colour. */
export const messageKinds = ["vote", "heartbeat", "entries", "snapshot", "other"] as const;

export interface DiagramMessage {
  readonly sent: TimelineEntry;
  readonly to: number;
  readonly kind: (typeof messageKinds)[number];
  /** `unrecorded`: it may have arrived outside of the recorded windows of a long run. */
  fate: "arrived" | "lost" | "in-flight" | "unrecorded";
  arrival?: TimelineEntry;
}

/** The loss of a one-way message is not recorded, so a message of this age counts as lost. */
const maxFlightMs = 5000;

/** The messages between a lab's clerks and its service have no detail. */
export function packetOf({ detail, content }: TimelineEntry): PacketDetail | undefined {
  if (detail !== undefined) return "call" in detail ? detail : undefined;
  if (typeof content === "string" || content.kind !== "message" || !content.call) return undefined;
  const { stage, call, method, peer } = content;
  return { kind: stage, call, method, peer: peer?.server ?? -1, fields: {} };
}

/** Reports whether an entry is a message to or from a server that a text names. */
export function hasNamedPeer(entry: TimelineEntry, text = ""): boolean {
  const peer = packetOf(entry)?.peer;
  return peer !== undefined && new RegExp(String.raw`\bS${peer}\b`).test(text);
}

/** Reports whether a scope has all messages between servers from one instant to another. */
export function isRecorded({ windows, query }: Scope, from: Instant, to: Instant): boolean {
  return query !== undefined || to.event <= (windowAt({ windows }, from.event)?.[1] ?? -1);
}

export function messagesOf(run: Pick<RunModel, "entries" | "scope" | "lanes">) {
  const { entries, scope, lanes } = run;
  const messages: DiagramMessage[] = [];
  const requests = new Map<number, DiagramMessage>();
  const replies = new Map<number, DiagramMessage>();
  // The messages of clerks are recorded only in the windows.
  const isKnown = (sent: TimelineEntry, until: Instant) =>
    isRecorded(sent.detail ? scope : { windows: scope.windows }, sent, until);
  for (const entry of entries) {
    const packet = packetOf(entry);
    if (packet === undefined) continue;
    const { kind, call, peer: to } = packet;
    const isRequest = kind === "request" || kind === "arrival";
    const calls = isRequest ? requests : replies;
    const message = calls.get(call) ?? (kind === "lost" ? requests.get(call) : undefined);
    if (kind === "request" || kind === "answer") {
      calls.set(call, { sent: entry, to, kind: kindOf(packet), fate: "unrecorded" });
      messages.push(calls.get(call)!);
    } else if (message === undefined) continue;
    else if (kind === "lost") {
      if (!message.arrival && isKnown(message.sent, entry)) message.fate = "lost";
    } else if (message.arrival) messages.push({ ...message, arrival: entry });
    else Object.assign(message, { fate: "arrived", arrival: entry });
  }
  const last = entries.at(-1)!;
  for (const message of messages) {
    const { sent, to, fate } = message;
    if (fate !== "unrecorded" || !isKnown(sent, last)) continue;
    // A caller learns of a loss only seconds later, and never if it crashes.
    const isCut = [sent.server, to].some((server) => {
      const state = lanes[server]?.findLast(({ event }) => event <= sent.event);
      return state && !(state.isUp && state.isConnected);
    });
    message.fate = isCut || last.atMs - sent.atMs > maxFlightMs ? "lost" : "in-flight";
  }
  // A clerk's request that never arrives has no known recipient.
  return messages.filter(({ sent, to }) => sent.server !== to);
}

function kindOf({ kind, method, fields, call }: PacketDetail): DiagramMessage["kind"] {
  if (/vote/i.test(method)) return "vote";
  if (/snapshot/i.test(method)) return "snapshot";
  if (call < 0 || !/append|heartbeat/i.test(method)) return "other";
  const hasEntries = kind === "request" && Number(fields.entries ?? fields.Entries ?? 0) > 0;
  return hasEntries ? "entries" : "heartbeat";
}

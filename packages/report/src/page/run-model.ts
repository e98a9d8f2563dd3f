import type { PacketDetail, StateDetail } from "@raft-stress/harness";
import { ImpliedTrace } from "@raft-stress/harness/implied";
import {
  type Parts,
  stateAt,
  type Timeline,
  type TimelineEntry,
  textOf,
} from "@raft-stress/harness/timeline";
import type { CauseReport, ReportData, RunData } from "../data.ts";

/** The state of a server, as far as it is known. */
export type ShownState = Partial<StateDetail>;

/** Kinds of messages. Each has its own colour. */
export const messageKinds = ["vote", "heartbeat", "entries", "snapshot", "other"] as const;

/** One Raft group of a run, with its clients. */
export interface RunModel extends Timeline {
  readonly servers: number;
  readonly endMs: number;
  /** The fields of a server before the first election. */
  readonly initialFields: Parts | undefined;
  /** Whether the states of the servers are inferred from their messages. */
  readonly isImplied: boolean;
  readonly messages: readonly DiagramMessage[];
  /** Faults and client calls. Only runs of real servers have them. */
  readonly spans: readonly Span[];
  /** For each server, its states in order. Each is valid until the time of the next one. */
  readonly lanes: readonly (readonly LaneState[])[];
}

/** The colours of faults, and of client calls by their outcome. */
export const spanColors = { fault: "failed", done: "leader", refused: "faint", unknown: "vote" };

/** The interval of a fault on a server, or of a client call to it. */
export interface Span {
  readonly server: number;
  readonly type: keyof typeof spanColors;
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
}

export interface DiagramMessage {
  readonly from: number;
  readonly to: number;
  readonly startMs: number;
  /** Undefined for a lost message. */
  readonly endMs: number | undefined;
  readonly isRequest: boolean;
  readonly kind: (typeof messageKinds)[number];
}

/** A server's state, starting at a given trace entry. */
export interface LaneState {
  /** The index of the entry. */
  readonly entry: number;
  readonly atMs: number;
  readonly isUp: boolean;
  readonly isConnected: boolean;
  readonly isPaused: boolean;
  readonly shown: ShownState | undefined;
}

/** A run whose entries are still compressed. */
export type PackedRun = Omit<RunData, "entries"> & { readonly packed: string };

export type PageCause = Omit<CauseReport, "runs"> & { readonly runs: readonly PackedRun[] };

export type PageData = Omit<ReportData, "causes"> & { readonly causes: readonly PageCause[] };

export function readPage(): PageData {
  return JSON.parse(document.getElementById("report")!.textContent) as PageData;
}

export async function loadRun({ packed, ...run }: PackedRun): Promise<Timeline> {
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return { stacks: [], hasGroups: false, ...run, entries: await new Response(stream).json() };
}

export function modelOf(timeline: Timeline, size: number, group?: string): RunModel {
  const entries = timeline.entries.filter((entry) => (entry.group ?? group) === group);
  const servers = timeline.hasGroups
    ? 1 + entries.reduce((highest, { server }) => Math.max(highest, server), 0)
    : size;
  const isImplied = !entries.some(({ detail }) => detail?.kind === "state");
  const firstRequest = timeline.entries.findIndex(({ detail }) => detail?.kind === "request");
  return {
    ...timeline,
    initialFields: stateAt(timeline, firstRequest)[0]?.fields,
    entries,
    isImplied,
    servers,
    endMs: entries.at(-1)?.atMs ?? 0,
    messages: messagesOf(entries),
    spans: entries.flatMap((entry) => {
      const { server, atMs, detail } = entry;
      if (detail?.kind !== "span") return [];
      return { server, type: detail.type, fromMs: atMs, toMs: detail.toMs, text: textOf(entry) };
    }),
    lanes: lanesOf(entries, servers, isImplied),
  };
}

/** Returns the faults that a server has at a time, such as `cut to S1, disk stalled`. */
export function faultsAt(spans: readonly Span[], server: number, atMs: number): string {
  return spans
    .filter(
      (it) => it.type === "fault" && it.server === server && it.fromMs <= atMs && atMs < it.toMs,
    )
    .map(({ text }) => text)
    .join(", ");
}

/** How each action of the test changes a server's state. */
const changes: Readonly<Record<string, Partial<LaneState>>> = {
  start: { isUp: true },
  crash: { isUp: false, isPaused: false, shown: undefined },
  connect: { isConnected: true },
  disconnect: { isConnected: false },
  pause: { isPaused: true },
  resume: { isPaused: false },
};

function lanesOf(entries: readonly TimelineEntry[], servers: number, isImplied: boolean) {
  // The inference needs only the details of a trace.
  const trace = entries.map(({ event, atMs, server, topic, detail }) => {
    return { event, atMs, server, topic, text: "", ...(detail && { detail }) };
  });
  const implied = isImplied ? new ImpliedTrace(trace, servers) : undefined;
  const lanes = Array.from({ length: servers }, (): LaneState[] => []);
  const down = { isUp: false, isConnected: false, isPaused: false, shown: undefined };
  for (const [position, entry] of trace.entries()) {
    const { atMs, detail, server } = entry;
    const change = (each: number, changed: Partial<LaneState> | undefined) =>
      lanes[each]?.push({ ...(lanes[each].at(-1) ?? down), ...changed, entry: position, atMs });
    implied?.read(entry);
    if (detail?.kind === "state") change(server, { shown: detail });
    else if (entry.topic === "SKIP") change(server, { shown: undefined });
    else if (detail?.kind === "leads" && isImplied)
      for (const each of lanes.keys())
        change(each, { shown: each === server ? { role: "leader" } : undefined });
    else if (detail && "servers" in detail)
      for (const each of detail.servers) change(each, changes[detail.kind]);
    else if (implied?.callOf(entry)) {
      const shown = implied.stateOf(server);
      if (JSON.stringify(shown) !== JSON.stringify(lanes[server]!.at(-1)?.shown))
        change(server, { shown });
    }
  }
  return lanes;
}

function messagesOf(entries: readonly TimelineEntry[]): readonly DiagramMessage[] {
  const messages: DiagramMessage[] = [];
  // Map a call's number to the indices of its request and its reply in `messages`.
  const requests = new Map<number, number>();
  const replies = new Map<number, number>();
  for (const { atMs, server, detail } of entries) {
    if (detail === undefined || !("call" in detail)) continue;
    const { kind, call, peer } = detail;
    const isRequest = kind === "request" || kind === "arrival";
    const sent = isRequest ? requests : replies;
    if (kind === "request" || kind === "answer") {
      sent.set(call, messages.length);
      const message = { from: server, to: peer, startMs: atMs, endMs: undefined, isRequest };
      messages.push({ ...message, kind: kindOf(detail, isRequest) });
    } else if (kind !== "lost" && sent.has(call)) {
      const position = sent.get(call)!;
      const message = messages[position]!;
      // A duplicate delivery of a request is drawn as a separate message.
      const target = message.endMs === undefined ? position : messages.length;
      messages[target] = { ...message, endMs: atMs };
    }
  }
  return messages;
}

function kindOf({ method, fields }: PacketDetail, isRequest: boolean): DiagramMessage["kind"] {
  if (/vote/i.test(method)) return "vote";
  if (/snapshot/i.test(method)) return "snapshot";
  if (!/append|heartbeat/i.test(method)) return "other";
  return isRequest && Number(fields.entries ?? fields.Entries ?? 0) > 0 ? "entries" : "heartbeat";
}

// Explains a leader that has stopped sending to a server.
import type { TraceEntry } from "@raft-stress/timeline";
import type { Tenure } from "../campaigns.ts";
import { type Clause, changeAt, type EventFinding, eventAt, eventsAt, join } from "../finding.ts";
import type { TraceHistory } from "../history.ts";
import { Interval } from "../interval.ts";
import { isPacket, isVote, numberOf, resultOf, type TracedCall } from "../packets.ts";
import type { Diagnosis } from "./stall.ts";

/** The lab allows ten heartbeats a second, so a leader has missed two within this time. */
const minSilenceMs = 250;

/** A period in which a leader has sent nothing to a peer. */
interface Silence {
  /** The leader's last request to the peer; undefined if it has sent none in its term. */
  readonly last: TracedCall | undefined;
  readonly interval: Interval;
  readonly endEvent: number;
}

/** Returns undefined unless the leader was silent for long before `untilEvent`, or its own end. */
export function explainSilence(
  history: TraceHistory,
  leader: Tenure,
  peer: number,
  untilEvent: number,
): Diagnosis | undefined {
  const silence = silenceOf(history, leader, peer, untilEvent);
  if (silence === undefined) return undefined;
  const { last, interval } = silence;
  const { server, term, since } = leader;
  const awaited = awaitedCall(leader, silence);
  const refusal = resultOf(last?.answer) === false ? last?.answer : undefined;
  const contact = last ? eventAt(last.sent) : changeAt(since, "role");
  const [lastAct = contact] = eventsAt([awaited?.sent ?? last?.reply]);
  const noReply: Clause | undefined = awaited && {
    kind: "noReply",
    server,
    request: awaited.sent,
    interval,
  };
  return {
    headline: join({ kind: "silence", server, term, peer, interval }, "while", noReply),
    steps: [...eventsAt([awaited?.sent]), contact, ...eventsAt([refusal], "reply")],
    silence: { leader: server, sinceEvent: contact.entry.event },
    lostAt: skippingRequest(server, peer, interval) ?? lastAct,
  };
}

function silenceOf(
  history: TraceHistory,
  leader: Tenure,
  peer: number,
  untilEvent: number,
): Silence | undefined {
  const { server, since } = leader;
  const later = history.entries.filter(({ event }) => event >= since.event);
  const end = Math.min(untilEvent, later.find((it) => endsTenure(it, leader))?.event ?? Infinity);
  const last = history.calls.findLast(
    ({ from, to, sent }) =>
      from === server && to === peer && since.event <= sent.event && sent.event < end,
  );
  const start = last?.sent.event ?? since.event;
  // The leader may answer a pre-vote of the peer before it is deposed.
  const answer = later
    .filter(isPacket)
    .filter((it) => it.server === server && it.event > start)
    .find(({ detail }) => detail.kind === "answer" && detail.peer === peer);
  const endEvent = Math.min(end, answer?.event ?? Infinity);
  const interval = Interval.of(history, start, endEvent);
  if (interval === undefined || interval.durationMs < minSilenceMs) return undefined;
  return { last, interval, endEvent };
}

/** Without inspect(), only a message of a higher term shows that a leader has stepped down. */
function endsTenure(entry: TraceEntry, { server, term }: Tenure): boolean {
  const { detail } = entry;
  if (detail?.kind === "crash" || detail?.kind === "pause" || detail?.kind === "stop")
    return detail.servers.includes(server);
  if (entry.server !== server) return false;
  if (detail?.kind === "state") return detail.role !== "leader" || detail.currentTerm !== term;
  return isPacket(entry) && (numberOf(entry, "term") ?? term) > term;
}

/** Returns a request that stayed open: the last to the peer, or one of the leader's last round. */
function awaitedCall({ server }: Tenure, { last, interval, endEvent }: Silence) {
  const isOpen = (call: TracedCall) => {
    const end = call.reply ?? call.lost;
    return call.kind !== undefined && !isVote(call) && (end === undefined || end.event > endEvent);
  };
  if (last !== undefined && isOpen(last)) return last;
  const sent = interval.calls("request", server);
  const isLastRound = sent.every((call) => call.sent.atMs - interval.startMs < minSilenceMs / 2);
  return isLastRound ? sent.findLast(isOpen) : undefined;
}

/**
 * Selects a request to another server, sent when the next one to the peer was due as well. The peer
 * may still get other kinds of requests, such as heartbeats.
 */
export function skippingRequest(
  server: number,
  peer: number,
  silence: Interval,
): EventFinding | undefined {
  const overdue = silence.after(silence.startMs + minSilenceMs / 2);
  const calls = overdue.calls("request", server);
  const sentToPeer = new Set(calls.filter(({ to }) => to === peer).map(({ method }) => method));
  const call = calls.find((it) => !sentToPeer.has(it.method) && !isVote(it));
  return call && join(eventAt(call.sent), "and", { kind: "skipped", server, peer });
}

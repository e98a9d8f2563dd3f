import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceHistory } from "../history.ts";
import { isPacket, numberOf, type PacketEntry, voteTermOf } from "../packets.ts";
import { stepAt } from "../texts.ts";
import { type Finding, type LeaderTerm, leadsStep, type Stall } from "./stall.ts";

const minMessages = 5;

/** Explains a server that stays in its term although it receives messages of higher ones (§5.1). */
export function explainIgnoredTerms(stall: Stall): Finding | undefined {
  const { available, calls, history, startMs } = stall;
  for (const server of available) {
    // Without inspect(), its last request shows its term.
    const sent = calls.findLast(
      ({ from, kind }) => from === server && kind === rpcKinds.appendEntries,
    )?.sent;
    const state = stall.states[server];
    const term = state?.currentTerm ?? numberOf(sent, "term");
    if (term === undefined) continue;
    const higher = history.entries.filter(
      (entry): entry is PacketEntry =>
        entry.server === server &&
        entry.atMs >= startMs &&
        (state !== undefined || entry.event < sent!.event) &&
        isPacket(entry) &&
        (termShownBy(history, entry) ?? 0) > term,
    );
    const last = higher.at(-1);
    if (last === undefined || higher.length < minMessages) continue;
    // An overloaded server may send a request long after creating it, so check its other messages
    // for a higher term.
    const showsHigherTerm = ({ from, to, sent, answer }: (typeof calls)[number]) =>
      (numberOf(from === server ? sent : to === server ? answer : undefined, "term") ?? 0) > term;
    if (state === undefined && calls.some(showsHigherTerm)) continue;
    const { kind, method, peer } = last.detail;
    const isRefusal = Object.values(last.detail.fields).includes(false);
    const message =
      kind === "reply" ? `${isRefusal ? "refusal of" : "reply to"} ${method}` : method;
    return {
      sentence:
        `S${server} has stayed in term ${term}, although it received ` +
        `${higher.length} messages of higher terms`,
      facts: [`the last one was S${peer}'s ${message} with term ${termShownBy(history, last)}`],
      steps: [stepAt(last, `receives S${peer}'s ${message} and stays in its term`)],
    };
  }
  return undefined;
}

/** Explains a leader that has not stepped down, although a later term has had a leader. */
export function explainOldLeader(leader: LeaderTerm, stall: Stall): Finding | undefined {
  const { server, term } = leader;
  const newer = stall.leaderships.find((other) => other.term > term);
  if (newer === undefined) return undefined;
  const { entries } = stall.history;
  const told = entries
    .filter(isPacket)
    .find((it) => it.server === server && (termShownBy(stall.history, it) ?? 0) > term);
  return {
    sentence:
      `S${server} still leads term ${term}, although S${newer.server} has led ` +
      `term ${newer.term}`,
    facts: told ? [] : [`no request or refusal with a higher term has reached S${server}`],
    steps: [leadsStep(newer), ...(told ? [stepAt(told, "receives a higher term")] : [])],
  };
}

/**
 * Returns the term of a message's sender. A pre-vote and a reply that grants one may contain the
 * next term instead.
 */
function termShownBy(history: TraceHistory, packet: PacketEntry): number | undefined {
  const { kind, fields } = packet.detail;
  if (kind === "reply")
    return Object.values(fields).includes(true) ? undefined : numberOf(packet, "term");
  const call = kind === "arrival" ? history.callOf(packet) : undefined;
  if (call?.kind === undefined) return undefined;
  if (call.kind !== rpcKinds.requestVote) return numberOf(packet, "term");
  // Removed servers start elections: the others may ignore them while they have a leader (§6).
  return history.votersOf(packet.server).all.length < history.servers
    ? undefined
    : voteTermOf(call);
}

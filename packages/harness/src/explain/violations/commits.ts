import { answers, handles } from "../../failure/action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { packetText, receipt } from "../activity.ts";
import type { Analysis, Suspect } from "../draft.ts";
import type { StateChange, TraceHistory } from "../history.ts";
import { recordedInterval } from "../interval.ts";
import { acknowledgedIndex, callsTo, endOf, isAcknowledged, termOfCall } from "../next-index.ts";
import { fieldOf, numberOf, type PacketEntry, type TracedCall } from "../packets.ts";
import { stepAt } from "../texts.ts";

/** Explains how a server's commitIndex came to cover an index by the end of an event. */
export function explainCommitIndex(
  history: TraceHistory,
  server: number,
  index: number,
  event: number,
): Analysis | undefined {
  const change = history
    .changesOf(server)
    .findLast(
      ({ before, after, entry }) =>
        entry.event <= event && before.commitIndex < index && after.commitIndex >= index,
    );
  if (change === undefined) return undefined;
  if (change.hasRestarted) {
    const { entry, before, after } = change;
    const had = `although it had committed only index ${before.commitIndex} before its crash`;
    const restart = stepAt(entry, `restarted with commitIndex ${after.commitIndex}, ${had}`);
    return { suspects: [restart], observations: [restart] };
  }
  const packet = history.packetOf(change.entry);
  const call = packet && history.callOf(packet);
  if (packet?.detail.kind === "arrival" && call !== undefined)
    return explainFollowerCommit(history, change, packet, call);
  if (change.after.role !== "leader") return undefined;
  return explainLeaderCommit(history, change, index);
}

/**
 * A follower may commit up to the minimum of leaderCommit and the last index that the request
 * covers.
 */
function explainFollowerCommit(
  history: TraceHistory,
  { entry, after }: StateChange,
  packet: PacketEntry,
  call: TracedCall,
): Analysis {
  const { event } = entry;
  const request = packetText(history, packet);
  const committed = `raised its commitIndex to ${after.commitIndex}`;
  const found = (suspect: Suspect) => ({ suspects: [suspect], observations: [suspect] });
  const suspectThat = (text: string) => found(stepAt(entry, text, handles("commitIndex")));
  if (call.answer?.event === event && fieldOf(call.answer, "success") === false)
    return suspectThat(`${committed} although it refused ${request}`);
  const last = history.lastIndexOf(call);
  if (call.kind === rpcKinds.appendEntries && last !== undefined && after.commitIndex > last)
    return suspectThat(`${committed}, although ${request} ended at index ${last}`);
  const leaderCommit = history.indexIn(call, "leaderCommit");
  const sender = history.stateAfter(call.from, call.sent.event);
  if (leaderCommit !== undefined && sender !== undefined && leaderCommit > sender.commitIndex) {
    const text =
      `sent leaderCommit ${leaderCommit}, although its own commitIndex was ` +
      `${sender.commitIndex}`;
    return found({ ...stepAt(call.sent, text), request: call });
  }
  return { suspects: [], observations: [] };
}

/** A leader may commit an entry of its term that a majority has acknowledged in that term. */
function explainLeaderCommit(
  history: TraceHistory,
  { entry }: StateChange,
  index: number,
): Analysis {
  const { server, event } = entry;
  const { facts, missing } = acknowledgementsOf(history, server, index, event);
  const replies = missing.flatMap((follower) =>
    callsTo(history, server, follower, event).filter((call) => isAcknowledged(call, event)),
  );
  // The leader may have taken a reply for more than it says, once its own log had reached `index`.
  const lastReplies = missing.flatMap((follower) => {
    const call = replies.findLast(
      (each) =>
        each.to === follower &&
        (history.stateAfter(server, each.reply!.event)?.lastIndex ?? 0) >= index,
    );
    return receipt(history, call?.reply);
  });
  const claims = excessClaims(history, server, index, event).slice(-1);
  return {
    suspects: claims,
    observations: [...claims, ...facts],
    decisions: [
      ...receipt(history, history.packetOf(entry)),
      ...lastReplies
        .filter((step) => step.event !== event)
        .toSorted((a, b) => a.event - b.event)
        .slice(-2),
    ],
  };
}

/** Finds replies whose matchIndex covers `index` although their request did not. */
function excessClaims(history: TraceHistory, leader: number, index: number, event: number) {
  return (acknowledgingCalls(history, leader, index, event) ?? []).flatMap((call) => {
    const end = endOf(history, call);
    const claim = `replied with matchIndex ${numberOf(call.reply, "matchIndex")}`;
    const request = `${packetText(history, call.sent)}, which ended at index ${end}`;
    return end < index ? [stepAt(call.answer!, `${claim} to ${request}`, answers)] : [];
  });
}

/**
 * Returns the calls of the leader's term whose replies had acknowledged an index by an event, or
 * undefined if some may be missing.
 */
export function acknowledgingCalls(
  history: TraceHistory,
  leader: number,
  index: number,
  event: number,
) {
  const term = history.stateAfter(leader, event)?.currentTerm;
  const from = history.bootOf(leader, event);
  return recordedInterval(history, { from, to: event, replies: "success" })
    ?.calls.filter((call) => call.from === leader && termOfCall(call) === term)
    .filter((call) => isAcknowledged(call, event) && acknowledgedIndex(history, call) >= index);
}

/** States who had acknowledged an index. `missing` has the other voters if those are too few. */
export function acknowledgementsOf(
  history: TraceHistory,
  leader: number,
  index: number,
  event: number,
) {
  // Use the previous configuration: the leader counts replicas before it appends a configuration
  // entry.
  const voters = history.votersOf(leader, event - 1);
  if (voters.isQuorum([leader])) return { facts: [`S${leader} is the only voter`], missing: [] };
  const calls = acknowledgingCalls(history, leader, index, event);
  if (calls === undefined) return { facts: [], missing: [] };
  const others = [...new Set(calls.map(({ to }) => to))];
  const holders = [leader, ...others];
  const who = `${serverNames(others)} had acknowledged index ${index}`;
  const count = `together with S${leader}, that is ${voters.count(holders)}`;
  if (voters.isQuorum(holders)) return { facts: [`${who}: ${count}`], missing: [] };
  const text =
    others.length === 0
      ? `no follower had acknowledged index ${index} in this term`
      : `in this term only ${who}: ${count}, but a majority is ${voters.majority}`;
  return { facts: [text], missing: voters.all.filter((voter) => !holders.includes(voter)) };
}

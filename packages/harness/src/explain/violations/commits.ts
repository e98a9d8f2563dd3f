import { answers, handles } from "../../failure/action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { contentsText, packetText, whenText } from "../activity.ts";
import type { Analysis, Observation, Suspect } from "../draft.ts";
import type { StateChange, TraceHistory } from "../history.ts";
import {
  acknowledgedIndex,
  callsTo,
  endOf,
  formerAcknowledgement,
  isAcknowledged,
  leaderLastIndexAtReply,
  shortAcknowledgement,
  termOfCall,
} from "../next-index.ts";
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
  return explainLeaderCommit(history, change, index, packet, call);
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
  const { server, event } = entry;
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
  return { suspects: [], observations: [`S${server} committed it when it handled ${request}`] };
}

/** A leader may commit an entry of its term that a majority has acknowledged in that term. */
function explainLeaderCommit(
  history: TraceHistory,
  { entry, after }: StateChange,
  index: number,
  packet: PacketEntry | undefined,
  call: TracedCall | undefined,
): Analysis {
  const { server, event } = entry;
  // Show the request's contents if the leader counted more than the follower acknowledged.
  const isShort = call !== undefined && (history.lastIndexOf(call) ?? index) < index;
  const contents = isShort ? contentsText(history, call) : "";
  const when =
    packet === undefined
      ? whenText(history, server, event)
      : ` when it received ${packetText(history, packet)}${contents}`;
  const committed = `S${server} committed it${when}`;
  const acknowledged = acknowledgedFacts(history, server, index, event);
  const observations = [committed, ...acknowledged];
  const wasCounted = !history
    .votersOf(server, event - 1)
    .isQuorum(holdersOf(history, server, index, event));
  const claims = excessClaims(history, server, index, event).slice(-1);
  const found = {
    suspects: claims,
    observations: [...claims, ...observations],
    suspectValues: [{ server, value: "matchIndex", event, onlyIfWrong: true, wasCounted }],
  } as const;
  const term = numberOf(call?.sent, "term");
  if (packet === undefined || call === undefined || call.kind === rpcKinds.requestVote)
    return found;
  const isOld = term !== undefined && term < after.currentTerm;
  const isRefusal = fieldOf(packet, "success") === false;
  if (!isOld && !isRefusal) return found;
  const text = `received ${packetText(history, packet)} in term ${after.currentTerm}`;
  return { ...found, suspects: [stepAt(entry, text, handles("commitIndex")), ...claims] };
}

/** Finds replies whose matchIndex covers `index` although their request did not. */
function excessClaims(history: TraceHistory, leader: number, index: number, event: number) {
  const term = history.stateAfter(leader, event)?.currentTerm;
  return history.calls.flatMap((call) => {
    if (call.from !== leader || termOfCall(call) !== term || !isAcknowledged(call, event))
      return [];
    const end = endOf(history, call);
    if (end >= index || acknowledgedIndex(history, call) < index) return [];
    const claim = `replied with matchIndex ${numberOf(call.reply, "matchIndex")}`;
    const request = `${packetText(history, call.sent)}, which ended at index ${end}`;
    return [stepAt(call.answer!, `${claim} to ${request}`, answers)];
  });
}

/** Returns the leader, followed by the servers that had acknowledged an index to it. */
function holdersOf(history: TraceHistory, leader: number, index: number, event: number) {
  const highest = [...acknowledgements(history, leader, event)];
  return [leader, ...highest.filter(([, last]) => last >= index).map(([server]) => server)];
}

/** States which servers had acknowledged an index, and what else the leader may have counted. */
export function acknowledgedFacts(
  history: TraceHistory,
  leader: number,
  index: number,
  event: number,
): readonly Observation[] {
  // Use the previous configuration: the leader counts replicas before it appends a configuration
  // entry.
  const voters = history.votersOf(leader, event - 1);
  if (voters.isQuorum([leader])) return [`S${leader} is the only voter`];
  const holders = holdersOf(history, leader, index, event);
  const others = holders.slice(1);
  const who = `${serverNames(others)} had acknowledged index ${index}`;
  const count = `together with S${leader}, that is ${voters.count(holders)}`;
  if (voters.isQuorum(holders)) return [`${who}: ${count}`];
  const tooFew =
    others.length === 0
      ? `no follower had acknowledged index ${index}`
      : `only ${who}: ${count}, but a majority is ${voters.majority}`;
  const missing = voters.all.filter((voter) => !holders.includes(voter));
  for (const findClue of [earlierTermClue, ownLastIndexClue]) {
    const found = missing.flatMap((follower) => {
      const step = findClue(history, callsTo(history, leader, follower, event), index, event);
      return step === undefined ? [] : [{ follower, step }];
    });
    if (voters.isQuorum([...holders, ...found.map(({ follower }) => follower)]))
      return [tooFew, ...found.slice(0, 2).map(({ step }) => step)];
  }
  return [tooFew];
}

/** Finds a re-elected leader that may have kept the matchIndex of its earlier term. */
function earlierTermClue(
  history: TraceHistory,
  calls: readonly TracedCall[],
  index: number,
  event: number,
) {
  const call = calls.findLast(
    (each) => isAcknowledged(each, event) && endOf(history, each) >= index,
  );
  return call && formerAcknowledgement(history, call);
}

/** Finds a leader that may have used its own last index when a shorter request was acknowledged. */
function ownLastIndexClue(
  history: TraceHistory,
  calls: readonly TracedCall[],
  index: number,
  event: number,
) {
  const call = calls.findLast(
    (each) =>
      isAcknowledged(each, event) &&
      termOfCall(each) === history.stateAfter(each.from, event)?.currentTerm &&
      leaderLastIndexAtReply(history, each) >= index,
  );
  return call && shortAcknowledgement(history, call);
}

/** Returns the highest index that each follower had acknowledged to the leader in its term. */
export function acknowledgements(
  history: TraceHistory,
  leader: number,
  event: number,
): ReadonlyMap<number, number> {
  const term = history.stateAfter(leader, event)?.currentTerm;
  const highest = new Map<number, number>();
  for (const call of history.calls) {
    if (call.from !== leader || termOfCall(call) !== term || !isAcknowledged(call, event)) continue;
    highest.set(call.to, Math.max(highest.get(call.to) ?? 0, acknowledgedIndex(history, call)));
  }
  return highest;
}

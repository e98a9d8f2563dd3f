import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { Findings } from "../draft.ts";
import type { History, StateChange } from "../history.ts";
import { contentsText, packetText, whenText } from "../occasion.ts";
import { fieldOf, numberOf, type PacketEntry, type TracedCall } from "../packets.ts";
import { stepAt } from "../texts.ts";

/** Explains why a server had committed an index at the end of an event. */
export function commitOf(
  history: History,
  server: number,
  index: number,
  event: number,
): Findings | undefined {
  const change = history
    .changesOf(server)
    .findLast(
      ({ before, after, entry }) =>
        entry.event <= event && before.commitIndex < index && after.commitIndex >= index,
    );
  if (change === undefined) return undefined;
  const packet = history.packetOf(change.entry);
  const call = packet && history.callOf(packet);
  if (packet?.detail.kind === "arrival" && call !== undefined)
    return byFollower(history, change, packet, call);
  if (change.after.role !== "leader") return undefined;
  return byLeader(history, change, index, packet, call);
}

/** A follower may commit up to the minimum of leaderCommit and the last entry that it compared. */
function byFollower(
  history: History,
  { entry, after }: StateChange,
  packet: PacketEntry,
  call: TracedCall,
): Findings {
  const { server, event } = entry;
  const request = packetText(history, packet);
  const committed = `raised its commitIndex to ${after.commitIndex}`;
  const mistake = (text: string) => ({ suspects: [stepAt(entry, text)], circumstances: [] });
  if (call.answer?.event === event && fieldOf(call.answer, "success") === false)
    return mistake(`${committed} although it refused ${request}`);
  const last = history.lastIndexOf(call);
  if (call.kind === rpcKinds.appendEntries && last !== undefined && after.commitIndex > last)
    return mistake(`${committed}, although ${request} ended at index ${last}`);
  const leaderCommit = history.indexIn(call, "leaderCommit");
  const sender = history.stateAfter(call.from, call.sent.event);
  if (leaderCommit !== undefined && sender !== undefined && leaderCommit > sender.commitIndex) {
    const text =
      `sent leaderCommit ${leaderCommit}, although its own commitIndex was ` +
      `${sender.commitIndex}`;
    return { suspects: [{ ...stepAt(call.sent, text), request: call }], circumstances: [] };
  }
  return { suspects: [], circumstances: [`S${server} committed it when it handled ${request}`] };
}

/** A leader may commit an entry of its term that a majority has acknowledged in that term. */
function byLeader(
  history: History,
  { entry, after }: StateChange,
  index: number,
  packet: PacketEntry | undefined,
  call: TracedCall | undefined,
): Findings {
  const { server, event } = entry;
  // The contents show it if the leader counted more than the follower acknowledged.
  const isShort = call !== undefined && (history.lastIndexOf(call) ?? index) < index;
  const contents = isShort ? contentsText(history, call) : "";
  const when =
    packet === undefined
      ? whenText(history, server, event)
      : ` when it received ${packetText(history, packet)}${contents}`;
  const committed = `S${server} committed it${when}`;
  const circumstances = [`${committed}: ${acknowledgedText(history, server, index, event)}`];
  const term = numberOf(call?.sent, "term");
  if (packet === undefined || call === undefined || call.kind === rpcKinds.requestVote)
    return { suspects: [], circumstances };
  const isOld = term !== undefined && term < after.currentTerm;
  const isRefusal = fieldOf(packet, "success") === false;
  if (!isOld && !isRefusal) return { suspects: [], circumstances };
  const what = isRefusal ? `S${call.to}'s refusal` : `S${call.to}'s reply`;
  const request = isOld ? ` to a request of term ${term} in term ${after.currentTerm}` : "";
  const text = `counted ${what}${request}${isRefusal ? " as an acknowledgement" : ""}`;
  const seen = `S${server} received ${packetText(history, packet)} in term ${after.currentTerm}`;
  return { suspects: [{ ...stepAt(entry, text), seen }], circumstances };
}

interface Acknowledged {
  readonly index: number;
  /** Whether the server answered InstallSnapshot, and no later AppendEntries. */
  readonly isSnapshot: boolean;
}

/** Describes which servers had acknowledged an index to the leader. */
export function acknowledgedText(
  history: History,
  leader: number,
  index: number,
  event: number,
): string {
  // The leader counts before it appends an entry with other members.
  const voters = history.votersOf(leader, event - 1);
  const highest = [...acknowledgements(history, leader, event)];
  const holders = highest.filter(([, last]) => last.index >= index).map(([server]) => server);
  const count = `with S${leader} itself ${voters.count([leader, ...holders])}`;
  if (voters.isQuorum([leader])) return "it is the only voter";
  if (voters.isQuorum([leader, ...holders]))
    return `${serverNames(holders)} had acknowledged index ${index}, ${count}`;
  const lower = highest
    .filter(([, last]) => last.index > 0 && last.index < index)
    .map(([server, last]) => {
      const what = last.isSnapshot ? "the snapshot up to index" : "index";
      return `S${server} had acknowledged only ${what} ${last.index}`;
    });
  const who =
    holders.length === 0
      ? `no other server had acknowledged index ${index}`
      : `only ${serverNames(holders)} had acknowledged index ${index}, ${count}; ` +
        `a majority is ${voters.majority}`;
  return [who, ...lower, ...formerAcknowledgements(history, leader, index, event, holders)].join(
    "; ",
  );
}

/** A leader that is elected again may have kept the matchIndex of its earlier term. */
function formerAcknowledgements(
  history: History,
  leader: number,
  index: number,
  event: number,
  holders: readonly number[],
): readonly string[] {
  const end = history
    .changesOf(leader)
    .findLast(
      ({ entry, before, after, hasRestarted }) =>
        entry.event < event &&
        (hasRestarted || (before.role === "leader" && after.role !== "leader")),
    );
  if (end === undefined || end.hasRestarted) return [];
  const when = `when S${leader} led term ${end.before.currentTerm}`;
  return [...acknowledgements(history, leader, end.entry.event - 1)]
    .filter(([server, last]) => last.index >= index && !holders.includes(server))
    .map(([server, last]) => `S${server} had acknowledged index ${last.index} ${when}`);
}

/** Returns the highest index that each follower had acknowledged to the leader in its term. */
export function acknowledgements(
  history: History,
  leader: number,
  event: number,
): ReadonlyMap<number, Acknowledged> {
  const term = history.stateAfter(leader, event)?.currentTerm;
  const highest = new Map<number, Acknowledged>();
  for (const call of history.calls) {
    const { from, to, kind, sent, reply } = call;
    if (from !== leader || reply === undefined || reply.event > event) continue;
    if (numberOf(sent, "term") !== term || (numberOf(reply, "term") ?? term) !== term) continue;
    const isSnapshot = kind === rpcKinds.installSnapshot;
    if (!isSnapshot && fieldOf(reply, "success") !== true) continue;
    const index = isSnapshot
      ? history.indexIn(call, "lastIncludedIndex")
      : history.lastIndexOf(call);
    if (index !== undefined && index > (highest.get(to)?.index ?? -1))
      highest.set(to, { index, isSnapshot });
  }
  return highest;
}

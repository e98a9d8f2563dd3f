import { handles, sets } from "../../failure/action.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { whenText } from "../activity.ts";
import type { Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { recordedInterval } from "../interval.ts";
import { fieldOf, isPacket, type PacketEntry, voteTermOf } from "../packets.ts";
import { stepAt } from "../texts.ts";
import type { Voters } from "../voters.ts";

/** How a server came to lead a term. */
export interface Election {
  readonly server: number;
  readonly term: number;
  /** The server, and the servers whose votes for the term had reached it. */
  readonly votes: readonly number[];
  readonly suspects: readonly Suspect[];
  /** Facts about an election without enough votes. */
  readonly observations: readonly string[];
}

/** A reply to a RequestVote that reached the candidate. */
interface VoteReply {
  readonly packet: PacketEntry;
  readonly voter: number;
  readonly term: number;
  /** Undefined if the reply has no boolean `voteGranted`. */
  readonly isGranted: boolean | undefined;
}

/**
 * Explains the last election before an event in which `server` became leader. Without inspect(),
 * `ledTerm` is the term that it led in this event.
 */
export function electionOf(
  history: TraceHistory,
  server: number,
  event: number,
  ledTerm?: number,
): Election | undefined {
  const changes = history.changesOf(server);
  const change = changes.findLast(
    ({ before, after, entry }) =>
      entry.event <= event &&
      after.role === "leader" &&
      (before.role !== "leader" || after.currentTerm !== before.currentTerm),
  );
  const term = changes.length === 0 ? ledTerm : change?.after.currentTerm;
  if (term === undefined) return undefined;
  const entry = change?.entry ?? { server, event };
  // Votes can only be counted if they use the messages of Figure 2.
  const isReadable = history.calls.some(
    (call) =>
      call.from === server && (change ? voteTermOf(call) !== undefined : voteTermOf(call) === term),
  );
  if (!isReadable) return undefined;
  const replies = repliesOf(history, server, entry.event);
  if (!replies || replies.some(({ isGranted }) => isGranted === undefined)) return undefined;
  const valid = replies.filter((reply) => reply.isGranted && reply.term === term);
  const votes = [...new Set([server, ...valid.map(({ voter }) => voter)])];
  const found = { server, term, votes, suspects: [], observations: [] };
  if (change?.before.role === "leader" && change.before.currentTerm < term) {
    const { before, entry } = change;
    const trigger = whenText(history, server, entry.event);
    const text = `went from term ${before.currentTerm} to ${term} and remained leader`;
    return { ...found, suspects: [stepAt(entry, `${text}${trigger}`, sets("currentTerm"))] };
  }
  const voters = history.votersOf(server, entry.event - 1);
  if (voters.isQuorum(votes)) return found;
  // A non-voter that counted its own vote explains the election, so earlier replies are not
  // suspected.
  const isVoter = voters.all.includes(server);
  const reached = `the votes of ${voters.count(votes)} had reached S${server}`;
  return {
    ...found,
    suspects: replies.toReversed().flatMap((reply, i) => {
      const earlier = replies.slice(0, replies.length - 1 - i);
      const text = invalidVote(reply, earlier, term, voters);
      if (text === undefined || (!isVoter && reply.packet.event < entry.event)) return [];
      const state = history.stateBefore(server, reply.packet.event);
      const when = state && state.currentTerm !== reply.term ? ` in term ${state.currentTerm}` : "";
      return [stepAt(reply.packet, `received ${text}${when}`, handles("role"))];
    }),
    observations: [
      isVoter
        ? `${reached}, but a majority is ${voters.majority}`
        : `S${server} is not among ${voters.text}, so its own vote does not count`,
    ],
  };
}

/**
 * For a leader without inspect(), describes the votes for earlier terms that it received while it
 * was a candidate.
 */
export function earlierVotes(
  history: TraceHistory,
  { server, term, suspects }: Election,
): string[] {
  if (history.changesOf(server).length > 0) return [];
  const candidacy = history.calls.find((call) => call.from === server && voteTermOf(call) === term);
  return (repliesOf(history, server, suspects[0]?.event ?? 0) ?? [])
    .filter((reply) => reply.isGranted && reply.term < term)
    .filter(({ packet }) => packet.event > (candidacy?.sent.event ?? Infinity))
    .map(
      (vote) =>
        `S${server}, in term ${term}, received the vote of S${vote.voter} for term ${vote.term}`,
    );
}

/** All replies to a server's RequestVotes since its last boot; undefined if some may be missing. */
function repliesOf(history: TraceHistory, server: number, event: number): VoteReply[] | undefined {
  const from = history.bootOf(server, event);
  const since = recordedInterval(history, { from, to: event, replies: "voteGranted" });
  return since?.entries.flatMap((entry) => {
    if (entry.server !== server) return [];
    if (!isPacket(entry) || entry.detail.kind !== "reply") return [];
    const call = history.callOf(entry);
    const term = call && voteTermOf(call);
    if (term === undefined) return [];
    const field = fieldOf(entry, "voteGranted");
    const isGranted = typeof field === "boolean" ? field : undefined;
    return [{ packet: entry, voter: entry.detail.peer, term, isGranted }];
  });
}

/** Names a reply that is not a valid vote for the term. Returns undefined for a valid one. */
function invalidVote(
  { voter, term: votedIn, isGranted }: VoteReply,
  earlier: readonly VoteReply[],
  term: number,
  { all, learners }: Voters,
): string | undefined {
  if (!isGranted) return `S${voter}'s refusal of RequestVote of term ${votedIn}`;
  if (votedIn < term) return `S${voter}'s vote of term ${votedIn}`;
  if (!all.includes(voter))
    return `the vote of S${voter}, which is ${learners.includes(voter) ? "a learner" : "no voter"}`;
  const isRepeated = earlier.some(
    (other) => other.voter === voter && other.term === term && other.isGranted,
  );
  return isRepeated ? `S${voter}'s vote a second time` : undefined;
}

/** Describes who voted for a leader, and who refused. */
export function votesText({ server, term, votes }: Election): string {
  return `S${server} became leader of term ${term} with votes from ${serverNames(votes)}`;
}

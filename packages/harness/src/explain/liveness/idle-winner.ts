import { isAhead } from "../../invariants/facts/log.ts";
import { lastChange, receipt } from "../activity.ts";
import type { TraceHistory } from "../history.ts";
import { fieldOf, isPacket, methodOf, numberOf } from "../packets.ts";
import { duration } from "../texts.ts";
import type { Finding, Stall } from "./stall.ts";

/** Election timeouts are shorter than this. */
const maxElectionTimeoutMs = 3000;

/**
 * Explains a leaderless cluster in which a server never starts an election, although
 * its log is at least as up-to-date as those of a majority (§5.4.1).
 */
export function explainIdleWinner(stall: Stall): Finding | undefined {
  const { voters, running, members, states, startMs, endMs, history } = stall;
  const logs = states.map((_, server) => history.logAfter(server, Infinity));
  if (voters.some((server) => logs[server] === undefined)) return undefined;
  const quietMs = (server: number) => endMs - Math.max(lastActionMs(history, server), startMs);
  // A removed server is needed until a voter has the entry that removes it (dissertation, §4.2.2).
  const isNeeded = (server: number) =>
    !voters.includes(server) &&
    voters.every((voter) => history.votersOf(voter).all.includes(server));
  const [server] = [...voters, ...running.filter(isNeeded)].filter((candidate) => {
    const granting = voters.filter((voter) => !isAhead(logs[voter]!, logs[candidate]!));
    return members.isQuorum(granting) && quietMs(candidate) >= maxElectionTimeoutMs;
  });
  if (server === undefined) return undefined;
  const quiet = duration(quietMs(server));
  const changes = lastChange(history, server, "role", Infinity);
  if (members.isQuorum([server]) && states[server]?.role === "candidate")
    return { sentence: `S${server} is the only voter, but still a candidate`, steps: changes };
  // Any request may have restarted its election timer, even one that it refused.
  const received = stall.calls.filter(({ to, arrival }) => to === server && arrival);
  return {
    sentence: `S${server} has started no election for ${quiet}`,
    idle: server,
    stalled: { server, part: "currentTerm" },
    facts: [
      `the log of S${server} is at least as up-to-date as those of a majority`,
      ...(voters.includes(server)
        ? describeRejectedRequests(stall, server)
        : [`S${server} is removed by an entry that no voter has yet`]),
    ],
    decisions: [...changes, ...receipt(history, received.at(-1)?.arrival)],
  };
}

/**
 * Returns when a server last requested a vote or a pre-vote, granted one or followed a leader. Each
 * of these restarts its election timer. -Infinity if it never did.
 */
function lastActionMs(history: TraceHistory, server: number): number {
  const vote = history
    .changesOf(server)
    .findLast(
      ({ before, after }) => after.votedFor !== undefined && after.votedFor !== before.votedFor,
    );
  const times = history.calls.flatMap(({ from, to, sent, answer }) => {
    if (from === server) return /vote/i.test(methodOf(sent)) ? [sent.atMs] : [];
    const isAccepted =
      fieldOf(answer, "voteGranted") === true || fieldOf(answer, "success") === true;
    return to === server && isAccepted ? [answer!.atMs] : [];
  });
  return times.reduce((latest, atMs) => Math.max(latest, atMs), vote?.entry.atMs ?? -Infinity);
}

/**
 * Counts the requests that a server received and should have refused, also those that arrived late
 * or twice. A server that restarts its election timer at each of them starts no election.
 */
function describeRejectedRequests(stall: Stall, server: number): readonly string[] {
  const { history, startMs, endMs } = stall;
  const counts = new Map<string, number>();
  let total = 0;
  let highestReplyTerm = 0;
  for (const entry of history.entries) {
    if (entry.server !== server || entry.atMs < startMs || !isPacket(entry)) continue;
    // A duplicated request gets its own reply, which is not recorded in its call.
    if (entry.detail.kind === "answer")
      highestReplyTerm = Math.max(highestReplyTerm, numberOf(entry, "term") ?? 0);
    if (entry.detail.kind !== "arrival") continue;
    const term = numberOf(entry, "term");
    const call = history.callOf(entry);
    const currentTerm = history.stateBefore(server, entry.event)?.currentTerm;
    highestReplyTerm = Math.max(highestReplyTerm, numberOf(call?.answer, "term") ?? 0);
    const isOld = term !== undefined && term < (currentTerm ?? highestReplyTerm);
    const isDenied = fieldOf(call?.answer, "voteGranted") === false;
    if (!isOld && !isDenied) continue;
    const method = `${methodOf(entry)} ${isOld ? "of older terms" : "that it refused"}`;
    counts.set(method, (counts.get(method) ?? 0) + 1);
    total++;
  }
  if (total < 5) return [];
  const methods = [...counts].map(([method, count]) => `${count} ${method}`).join(", and ");
  return [`in the last ${duration(endMs - startMs)}, S${server} received ${methods}`];
}

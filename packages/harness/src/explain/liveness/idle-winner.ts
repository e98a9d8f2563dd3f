import { isQuorum, votersOf } from "../../invariants/facts/members.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { type History, isAhead } from "../history.ts";
import { occasionOf } from "../occasion.ts";
import { fieldOf, isPacket, methodOf, numberOf, voteTermOf } from "../packets.ts";
import type { Finding, Standstill } from "./standstill.ts";
import { duration, seconds, stepAt } from "./texts.ts";

/** Election timeouts are shorter than this. */
const longestTimeoutMs = 3000;

/**
 * Explains a lack of leaders by a server that could win an election, since its log is at least as
 * up-to-date as those of a majority (§5.4.1), but starts none.
 */
export function idleWinner(standstill: Standstill): Finding | undefined {
  const { voters, running, members, states, startMs, endMs, history } = standstill;
  if (voters.some((server) => states[server] === undefined)) return noElections(standstill);
  // A removed server is needed until a voter has the entry that removes it (dissertation, §4.2.2).
  const isNeeded = (server: number) =>
    states[server] !== undefined &&
    !voters.includes(server) &&
    voters.every(
      (voter) =>
        isAhead(states[server]!, states[voter]!) &&
        votersOf(history.membersOf(voter, Infinity)).includes(server),
    );
  const [server, ...others] = [...voters, ...running.filter(isNeeded)].filter((candidate) => {
    const granting = voters.filter((voter) => !isAhead(states[voter]!, states[candidate]!));
    const quietMs = endMs - Math.max(lastActionMs(history, candidate), startMs);
    return isQuorum(members, granting) && quietMs >= longestTimeoutMs;
  });
  if (server === undefined) return undefined;
  const since = idleSince(history, server);
  if (isQuorum(members, [server]) && states[server]!.role === "candidate")
    return {
      sentence: `S${server} is the only voter, but has not become leader ${since?.text ?? ""}`,
      steps: since === undefined ? [] : [since.step],
    };
  const duringAll = `for ${duration(endMs - startMs)}`;
  const neither =
    others.length === 0
      ? ""
      : `; neither ${others.length === 1 ? "has" : "have"} ${serverNames(others)}`;
  return {
    sentence:
      `S${server} could win an election, but has started none ${since?.text ?? duringAll}` +
      refusableRequests(standstill, server) +
      neither +
      (voters.includes(server) ? "" : `; S${server} is removed by an entry that no voter has yet`),
    facts: others.flatMap((other) => {
      const text = idleSince(history, other)?.text;
      return text === undefined ? [] : [`S${other} has started none ${text}`];
    }),
    steps: since === undefined ? [] : [since.step],
  };
}

/** Without inspect(): every available server has waited for longer than an election timeout. */
function noElections({ voters, members, startMs, endMs, history }: Standstill) {
  // Requests with other names than those of Figure 2 may be elections.
  if (!history.calls.some((call) => voteTermOf(call) !== undefined)) return undefined;
  const lastMs = voters.map((server) => Math.max(startMs, lastActionMs(history, server)));
  const quietMs = endMs - Math.max(...lastMs);
  if (!isQuorum(members, voters) || quietMs < longestTimeoutMs) return undefined;
  const elections = voters.map((server) => ({
    server,
    last: history.calls.findLast((call) => call.from === server && voteTermOf(call) !== undefined),
  }));
  return {
    sentence:
      `${serverNames(voters)} have had no leader for ${duration(quietMs)}, and none of them ` +
      "has started an election in this time",
    facts: elections.flatMap(({ server, last }) =>
      last === undefined ? `S${server} has never started an election` : [],
    ),
    steps: elections.flatMap(({ last }) =>
      last === undefined
        ? []
        : stepAt(last.sent, `started an election in term ${voteTermOf(last)}`),
    ),
  };
}

/**
 * Returns when a server last requested a vote or a pre-vote, granted one or followed a leader. Each
 * of these restarts its election timer. -Infinity if it never did.
 */
function lastActionMs(history: History, server: number): number {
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

/** States since which event a server has been a follower. */
function idleSince(history: History, server: number) {
  const change = history
    .changesOf(server)
    .findLast(({ before, after, hasRestarted }) => hasRestarted || before.role !== after.role);
  if (change === undefined) return undefined;
  const { entry, before, after, hasRestarted } = change;
  const atSeconds = `at ${seconds(entry.atMs)}`;
  if (after.role === "candidate")
    return {
      text: `since it became a candidate in term ${after.currentTerm} ${atSeconds}`,
      step: stepAt(entry, `became a candidate in term ${after.currentTerm}`),
    };
  const did = hasRestarted
    ? "restarted"
    : before.role === "leader"
      ? "stepped down"
      : "stopped being a candidate";
  const occasion = hasRestarted ? undefined : occasionOf(history, server, entry.event);
  return {
    text: `since it ${did} ${atSeconds}`,
    step: stepAt(entry, occasion === undefined ? did : `${did} when it ${occasion}`),
  };
}

/**
 * Counts the requests that a server received and should have refused, also those that arrived late
 * or twice. A server that restarts its election timer at each of them starts no election.
 */
function refusableRequests({ history, startMs }: Standstill, server: number): string {
  const counts = new Map<string, number>();
  let total = 0;
  for (const entry of history.entries) {
    if (entry.server !== server || entry.atMs < startMs || !isPacket(entry)) continue;
    if (entry.detail.kind !== "arrival") continue;
    const term = numberOf(entry, "term");
    const call = history.callOf(entry);
    const isOld =
      term !== undefined && term < (history.stateBefore(server, entry.event)?.currentTerm ?? 0);
    const isDenied = fieldOf(call?.answer, "voteGranted") === false;
    if (!isOld && !isDenied) continue;
    const method = methodOf(entry);
    counts.set(method, (counts.get(method) ?? 0) + 1);
    total++;
  }
  if (total < 5) return "";
  const methods = [...counts].map(([method, count]) => `${count} ${method}`).join(", ");
  return `, while it received ${methods} that were old or that it refused`;
}

// Explains why the log of a follower does not catch up with that of the leader.

import type { TraceEntry } from "@raft-stress/timeline";
import { termIn } from "../../invariants/facts/log.ts";
import type { Tenure } from "../campaigns.ts";
import {
  type Clause,
  changeAt,
  eventAt,
  eventsAt,
  type Finding,
  join,
  stateOf,
} from "../finding.ts";
import { impliedLogs, logAfter } from "../implied-logs.ts";
import type { Interval } from "../interval.ts";
import { ignoredReply } from "../next-index.ts";
import { fieldOf, numberOf, resultOf, type TracedCall } from "../packets.ts";
import { callsTo } from "../replication-calls.ts";
import { wrongRequest } from "../violations/logs.ts";
import { skippingRequest } from "./silence.ts";
import { type Diagnosis, isSettled, minRepetitions, type Stall } from "./stall.ts";

/** What a leader has sent to one follower in its term, during the stall. */
export interface Exchange {
  readonly leader: number;
  readonly elected: TraceEntry;
  readonly follower: number;
  readonly interval: Interval;
  readonly appends: readonly TracedCall[];
  readonly snapshots: readonly TracedCall[];
}

type Rule = (exchange: Exchange, stall: Stall) => Diagnosis | undefined;

export function exchangesOf({ server, term, since }: Tenure, stall: Stall): Exchange[] {
  const interval = stall.interval.after(since.atMs - 0.001);
  return stall.available
    .filter((peer) => peer !== server)
    .map((peer) => ({
      leader: server,
      elected: since,
      follower: peer,
      interval,
      appends: interval.find({ server, peer, term, action: "sent", rpc: "AppendEntries" }),
      snapshots: interval.find({ server, peer, term, action: "sent", rpc: "InstallSnapshot" }),
    }));
}

export const explainReplication = (leader: Tenure, stall: Stall) =>
  firstOf([bySnapshots, byRejections, bySilence], leader, stall);

export const explainRejections = (leader: Tenure, stall: Stall) =>
  firstOf([byRejections], leader, stall);

export const explainLaggingFollower = (leader: Tenure, stall: Stall) =>
  firstOf([byLag], leader, stall);

function firstOf(rules: readonly Rule[], leader: Tenure, stall: Stall): Diagnosis | undefined {
  const exchanges = exchangesOf(leader, stall);
  for (const rule of rules)
    for (const exchange of exchanges) {
      const found = rule(exchange, stall);
      if (found === undefined) continue;
      const { follower, appends, snapshots } = exchange;
      // The leader's nextIndex comes from these replies.
      const replies = [appends, snapshots].map((all) => all.findLast((it) => it.reply)?.reply);
      const stalled = { server: leader.server, part: "nextIndex", peer: follower } as const;
      return { stalled, decisions: eventsAt(replies, "reply"), ...found };
    }
  return undefined;
}

/** Counts the leader's requests of one kind after a time. */
function sent({ leader, follower, interval }: Exchange, rpc: string, afterMs?: number): Finding {
  const query = { server: leader, action: "sent", peer: follower, rpc } as const;
  return { kind: "packets", ...query, interval: interval.after(afterMs) };
}

function stepsOf(call: TracedCall | undefined, field: "position" | "end" = "end") {
  return [...eventsAt([call?.sent], field), ...eventsAt([call?.answer, call?.lost], "reply")];
}

/** Explains a snapshot that is sent again and again, or one that is needed and not sent (§7). */
const bySnapshots: Rule = (exchange, stall) => {
  const { leader, follower, appends, snapshots, interval } = exchange;
  const last = snapshots.at(-1);
  const indexOf = (call: TracedCall) => numberOf(call.sent, "lastIncludedIndex");
  const same = snapshots.filter(
    (it) => it.answer && indexOf(it) === indexOf(last!) && fieldOf(it.sent, "done") !== false,
  );
  const isQuiet = interval.after(last?.sent.atMs).durationMs >= 1000;
  const [own, other] = [stall.states[leader], stall.states[follower]];
  const isNeeded = own && other && other.lastIndex < own.firstIndex - 1 && appends.length > 0;
  if (isQuiet ? !isNeeded : same.length < minRepetitions) return undefined;
  return {
    headline: sent(exchange, "InstallSnapshot", isQuiet ? last?.sent.atMs : undefined),
    facts: [join(stateOf(follower, "end", "log"), "and", stateOf(leader, "end", "firstIndex"))],
    steps: [
      ...stepsOf(same.at(-1) ?? last),
      ...(isNeeded ? stepsOf(appends.at(-1), "position") : []),
    ],
    lostAt: isQuiet
      ? eventAt(last?.answer ?? appends.at(-1)!.sent)
      : eventAt(same.at(-1)!.reply ?? same.at(-1)!.answer!),
  };
};

const byRejections: Rule = (exchange, stall) => {
  const { leader, follower, appends, interval } = exchange;
  const { history } = stall;
  const refusals = appends.filter(({ answer }) => resultOf(answer) === false);
  const isRefusing = refusals.at(-1) === appends.findLast(({ answer }) => answer);
  if (refusals.length < minRepetitions || !isRefusing) return undefined;
  const last = refusals.findLast(({ reply }) => reply) ?? refusals.at(-1)!;
  const [first, index] = [refusals[0]!, last].map((it) => history.indexIn(it, "prevLogIndex"));
  // A leader that is lowering prevLogIndex needs some time to find the matching index.
  if (index === undefined || (index < first! && !isSettled(refusals[0]!.answer, stall)))
    return undefined;
  const isAtIndex = (call: TracedCall) => history.indexIn(call, "prevLogIndex") === index;
  const repeated = refusals.slice(refusals.findLastIndex((it) => !isAtIndex(it)) + 1);
  const call = repeated.find(({ reply }) => reply) ?? last;
  const anomaly = impliedLogs(history)?.anomalies.find(({ entry }) => entry.server === follower);
  const refusalOf = ({ answer }: TracedCall) =>
    join(eventAt(answer!, "reply"), "while", stateOf(follower, "before", index));
  const refusal = refusalOf(call);
  const [request] = wrongRequest(history, call);
  // Every log matches at index 0, so the leader can do no more.
  const state = history.stateBefore(follower, call.answer!.event);
  const isWrongRefusal =
    index === 0 || (state && termIn(state, index) === numberOf(call.sent, "prevLogTerm"));
  const [reply] = isWrongRefusal ? [] : eventsAt([call.reply], "reply");
  const rejections: Finding = { kind: "rejections", server: follower, peer: leader, interval };
  // A leader that is stuck at its first index may have initialised its state wrongly.
  const opening = callsTo(history, leader, follower, call.sent.event).find(
    ({ sent }) => sent.event >= exchange.elected.event,
  );
  const isStuckSinceElection = opening !== undefined && isAtIndex(opening);
  return {
    headline: join(rejections, "and", {
      kind: "retries",
      server: leader,
      peer: follower,
      interval,
    }),
    facts: [...(request ? [request] : []), ...(anomaly ? [anomaly] : [])],
    steps: [eventAt(call.sent, "position"), refusal],
    lastRound: [eventAt(last.sent, "position"), refusalOf(last)],
    decisions: isStuckSinceElection ? [changeAt(exchange.elected, "role")] : [],
    lostAt: request ?? reply ?? refusal,
  };
};

const bySilence: Rule = (exchange) => {
  const last = exchange.appends.at(-1)?.sent;
  const silence = exchange.interval.after(last?.atMs);
  if (silence.durationMs < 1000) return undefined;
  const contact = last ? eventAt(last) : changeAt(exchange.elected, "role");
  return {
    headline: sent(exchange, "AppendEntries", last?.atMs),
    facts: [stateOf(exchange.leader, "end", "voters")],
    steps: eventsAt([last]),
    silence: { leader: exchange.leader, sinceEvent: contact.entry.event },
    lostAt: skippingRequest(exchange.leader, exchange.follower, silence) ?? contact,
  };
};

/** Explains a follower that lacks entries which the leader has had for a while. */
const byLag: Rule = (exchange, stall) => {
  const { leader, follower, appends, snapshots, interval } = exchange;
  const { history, states, endMs } = stall;
  const settled = history.entries.findLast((entry) => isSettled(entry, stall))?.event ?? 0;
  const command = interval.entriesOf("command", leader).findLast((it) => it.event <= settled);
  const wanted = Math.max(
    logAfter(history, leader, settled)?.lastIndex ?? 0,
    command?.detail.index ?? 0,
  );
  const last = appends.findLast(({ answer }) => answer) ?? appends.at(-1);
  // The leader goes by the matchIndex of a reply, even if the follower has more.
  const claimed = resultOf(last?.answer) ? numberOf(last?.answer, "matchIndex") : undefined;
  const held = logAfter(history, follower, Infinity)?.lastIndex ?? Infinity;
  if (Math.min(held, (claimed ?? Infinity) + history.indexShift) >= wanted) return undefined;
  const logOf = (server: number): Clause | undefined =>
    states[server] ? stateOf(server, "end", "log") : impliedLogs(history)?.witnessOf(server);
  // A leader may alternate between an index that is refused and one that is accepted.
  const refused = appends.slice(-minRepetitions).findLast((it) => resultOf(it.answer) === false);
  const behind = logOf(follower);
  const ignored = last ? ignoredReply(history, last) : [];
  return {
    headline: sent(exchange, "AppendEntries", endMs - 2000),
    facts: [...(behind ? [join(behind, "and", logOf(leader))] : []), ...ignored],
    lostAt: ignored[0] ?? eventsAt([last?.sent])[0],
    steps: [...stepsOf(snapshots.at(-1)), ...stepsOf(last), ...stepsOf(refused, "position")],
  };
};

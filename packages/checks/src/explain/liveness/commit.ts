// Explains why entries that the followers have are not committed, or not applied.

import { termIn } from "../../invariants/facts/log.ts";
import type { Tenure } from "../campaigns.ts";
import { type Clause, eventAt, eventsAt, join, lastChange, stateOf } from "../finding.ts";
import { logAfter } from "../implied-logs.ts";
import { Interval, receiversOf } from "../interval.ts";
import type { TracedCall } from "../packets.ts";
import { endOf, isAcknowledged, replyBefore } from "../replication-calls.ts";
import { restartedWith } from "../violations/restarts.ts";
import { type Exchange, exchangesOf } from "./replication.ts";
import { type Diagnosis, isSettled, type Stall } from "./stall.ts";

export function explainCommit(leader: Tenure, stall: Stall): Diagnosis | undefined {
  return (
    explainLeaderCommit(leader, stall) ??
    exchangesOf(leader, stall)
      .map((it) => explainLoweredIndex(it, stall))
      .find((found) => found) ??
    explainFollowerCommit(leader, stall) ??
    stall.available.map((server) => explainUnapplied(server, leader, stall)).find((found) => found)
  );
}

function explainLeaderCommit({ server, term }: Tenure, stall: Stall): Diagnosis | undefined {
  const { history, states, members } = stall;
  const interval = Interval.sinceBoot(history, server, Infinity, "success");
  const last = stall.interval.find({ server, term, action: "sent", rpc: "AppendEntries" }).at(-1);
  const committed = states[server]?.commitIndex ?? (last && history.indexIn(last, "leaderCommit"));
  const settled = history.entries.findLast((entry) => isSettled(entry, stall));
  const log = logAfter(history, server, settled?.event ?? 0);
  if (log === undefined || committed === undefined) return undefined;
  // A leader commits only entries of its own term by counting replicas (§5.4.2).
  let index = committed + 1;
  while (index <= log.lastIndex && termIn(log, index) !== term) index++;
  const calls = interval?.acknowledgements(server, term, index) ?? [];
  const holders = receiversOf(calls.filter(({ reply }) => isSettled(reply, stall)));
  if (index > log.lastIndex || !members.isQuorum([server, ...holders])) return undefined;
  // The leader should have committed the entry when this reply completed the majority.
  const firsts = calls.filter((call) => calls.find(({ to }) => to === call.to) === call);
  const decisive = firsts.find((_, i) =>
    members.isQuorum([server, ...receiversOf(firsts.slice(0, i + 1))]),
  );
  const majority = eventsAt([decisive?.reply], "end");
  const shown = states[server] ? [] : [eventAt(last!.sent, "leaderCommit")];
  const acknowledgements: Clause = { kind: "acknowledgements", server, term, index, interval };
  return {
    headline: join(shown[0] ?? stateOf(server, "end", "commitIndex"), "although", acknowledgements),
    steps: shown,
    facts: majority,
    // The code up to the last reply shows what the leader has kept waiting for.
    decisions: eventsAt([calls.at(-1)?.reply]),
    lostAt: majority[0],
    stalled: { server, part: "commitIndex" },
  };
}

/**
 * A follower commits only up to the end of a request. So it stays behind if the leader's requests
 * end before an index that it has acknowledged, as after a late reply has lowered nextIndex.
 */
function explainLoweredIndex(exchange: Exchange, stall: Stall): Diagnosis | undefined {
  const { leader, follower } = exchange;
  const { history } = stall;
  const calls = exchange.appends.filter((call) => isAcknowledged(call));
  const last = calls.at(-1);
  if (last === undefined) return undefined;
  const end = endOf(history, last);
  const higher = calls.findLast((call) => endOf(history, call) > end);
  const interval = Interval.sinceBoot(history, follower);
  const applied = interval?.entriesOf("apply", follower).at(-1)?.detail;
  const isBehind = (history.indexIn(last, "leaderCommit") ?? 0) > end;
  if (!isBehind || !isSettled(higher?.reply, stall)) return undefined;
  if ((applied?.logIndex ?? applied?.index ?? 0) > end) return undefined;
  const first = calls.find(({ sent }) => sent.event > higher!.reply!.event);
  const request = eventAt(last.sent, "end", "leaderCommit");
  return {
    headline: { kind: "applied", server: follower, interval },
    facts: [join(request, "after", eventAt(higher!.reply!, "end"))],
    lostAt: eventsAt([first && replyBefore(history, first)?.reply], "end")[0] ?? request,
    stalled: { server: leader, part: "nextIndex", peer: follower },
  };
}

function explainFollowerCommit(leader: Tenure, stall: Stall): Diagnosis | undefined {
  const settled = stall.history
    .changesOf(leader.server)
    .findLast((it) => isSettled(it.entry, stall));
  const behind = exchangesOf(leader, stall).find(
    (it) =>
      (stall.states[it.follower]?.commitIndex ?? Infinity) < (settled?.after.commitIndex ?? 0),
  );
  if (behind === undefined) return undefined;
  const [own, other] = [behind.follower, behind.leader].map((it) =>
    stateOf(it, "end", "commitIndex"),
  );
  return { headline: join(own!, "although", other), ...missedCommit(behind, stall) };
}

/** Selects the first request that should have raised a follower's commitIndex. */
function missedCommit({ leader, follower, appends }: Exchange, { history, states }: Stall) {
  const known = states[follower]!.commitIndex;
  const arrived = appends.filter(({ arrival }) => arrival !== undefined);
  const isNews = (call: TracedCall) =>
    (history.stateBefore(leader, call.sent.event)?.commitIndex ?? 0) > known &&
    endOf(history, call) > known;
  const call = arrived.find((it) => isAcknowledged(it) && isNews(it)) ?? arrived.at(-1);
  if (call === undefined) return { lostAt: undefined };
  const wasTold = (history.indexIn(call, "leaderCommit") ?? Infinity) > known;
  const step = wasTold
    ? eventAt(call.arrival!, "leaderCommit", "end")
    : eventAt(call.sent, "leaderCommit");
  return { steps: [step], lostAt: step };
}

function explainUnapplied(server: number, leader: Tenure, stall: Stall): Diagnosis | undefined {
  const { history, states } = stall;
  const interval = Interval.sinceBoot(history, server);
  const applied = interval?.entriesOf("apply", server).at(-1)?.detail;
  const headline: Clause = { kind: "applied", server, interval };
  const state = states[server];
  if (state !== undefined) {
    const { compacted = state.firstIndex - 1, committed = state.commitIndex } =
      state.commands ?? {};
    if (Math.max(applied?.index ?? 0, compacted) >= committed) return undefined;
    return {
      headline: join(headline, "although", stateOf(server, "end", "commitIndex")),
      facts: restartedWith(history, server, Infinity),
      decisions: lastChange(history, server, "lastApplied"),
      lostAt: lastChange(history, server, "commitIndex")[0],
      stalled: { server, part: "lastApplied" },
    };
  }
  // The deliveries of some Go labs cannot be observed.
  if (history.last("apply") === undefined) return undefined;
  const isLeader = server === leader.server;
  const commitOf = (call: TracedCall) =>
    Math.min(history.indexIn(call, "leaderCommit") ?? Infinity, endOf(history, call));
  // The first message that told the server of more than it has applied.
  const call = interval
    ?.calls(isLeader ? "request" : "answer", server)
    .filter((it) => isAcknowledged(it) && isSettled(it.reply, stall))
    .find((it) => commitOf(it) > (applied?.logIndex ?? applied?.index ?? 0));
  if (call === undefined) return undefined;
  const told = eventAt(isLeader ? call.sent : call.answer!, "leaderCommit", "end");
  return { headline, facts: [told], lostAt: told, stalled: { server, part: "lastApplied" } };
}

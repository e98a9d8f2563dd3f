// Explains why the available servers elect no leader.

import { isAhead } from "../../invariants/facts/log.ts";
import { type Campaign, splitVotesIn } from "../campaigns.ts";
import {
  type EventFinding,
  eventAt,
  eventsAt,
  type Finding,
  join,
  type Link,
  lastChange,
  stateOf,
} from "../finding.ts";
import { impliedLogs, logAfter } from "../implied-logs.ts";
import { Interval, receiversOf } from "../interval.ts";
import { isVote, methodOf, numberOf, resultOf, type TracedCall, voteTermOf } from "../packets.ts";
import { type Diagnosis, minRepetitions, type Stall } from "./stall.ts";

/** Election timeouts are shorter than this. */
const maxElectionTimeoutMs = 3000;

export function explainNoLeader(stall: Stall): Diagnosis | undefined {
  const { campaigns, interval } = stall;
  const found =
    explainIdleWinner(stall) ??
    explainWinWithoutLeadership(stall) ??
    explainRepeatedTerm(stall) ??
    explainSplitVotes(stall) ??
    explainLostElection(stall) ??
    explainNoCandidate(stall);
  if (found === undefined) return undefined;
  const lastTerm = campaigns.filter(({ term }) => term === campaigns.at(-1)!.term);
  return {
    steps: lastTerm.flatMap(stepsOf),
    ...found,
    facts: [...(found.facts ?? []), { kind: "timing", interval }],
  };
}

function stepsOf({ since, requests }: Campaign) {
  const answers = receiversOf(requests).map(
    (to) => requests.find((it) => it.to === to && it.answer)?.answer,
  );
  return [eventAt(since, "position"), ...eventsAt(answers, "reply")];
}

/** Selects that a candidate did not lead its term, and the votes that it got. */
function resultOfCampaign({ server, term }: Campaign, link: Link, { history }: Stall): Finding {
  const interval = Interval.sinceBoot(history, server, Infinity, "voteGranted");
  const count = { server, term, interval };
  return join({ kind: "noLeadership", ...count }, link, { kind: "votes", ...count });
}

const hasLed = ({ server, term }: Campaign, { leaderships }: Stall) =>
  leaderships.some((it) => it.server === server && it.term === term);

/**
 * Explains a server that starts no election, although its log is at least as up-to-date as those
 * of a majority (§5.4.1).
 */
function explainIdleWinner(stall: Stall): Diagnosis | undefined {
  const { voters, running, members, states, history, campaigns } = stall;
  const logs = states.map((_, server) => logAfter(history, server, Infinity));
  if (voters.some((server) => logs[server] === undefined)) return undefined;
  // A removed server is needed until a voter has the entry that removes it (dissertation, §4.2.2).
  const isNeeded = (server: number) =>
    voters.every((it) => history.votersOf(it).all.includes(server));
  for (const server of [...voters, ...running.filter(isNeeded)]) {
    // Requesting a vote, granting one and following a leader each restart the election timer.
    const asked = stall.interval.calls("request", server).findLast(isVote)?.sent;
    const agreed = stall.interval.calls("answer", server).findLast((it) => resultOf(it.answer));
    const interval = stall.interval.after(asked?.atMs).after(agreed?.answer?.atMs);
    const granting = voters.filter((voter) => !isAhead(logs[voter]!, logs[server]!));
    if (!members.isQuorum(granting) || interval.durationMs < maxElectionTimeoutMs) continue;
    // If it was refused votes against Raft's rules, another election would not help it.
    const own = campaigns.flatMap((it) => (it.server === server ? it.requests : []));
    if (own.some((call) => isWronglyRefused(call, stall))) return undefined;
    // Any request may have restarted its election timer, even one that it refused.
    const requests = { kind: "packets", server, action: "received", interval } as const;
    const isBusy = interval.find(requests).length >= minRepetitions;
    const rival = campaigns.findLast((it) => it.server !== server);
    const [role] = lastChange(history, server, "role");
    const [received] = eventsAt([history.last("arrival", server)], "position");
    return {
      headline: { kind: "elections", server, interval },
      facts: [
        ...(isBusy ? [requests] : []),
        join(
          stateOf(server, "end", "role", "log", "voters"),
          "and",
          rival && stateOf(rival.server, "end", "log"),
        ),
      ],
      steps: isBusy && received ? [received] : [],
      decisions: [role, received].filter((it) => it !== undefined),
      lostAt: isBusy ? received : (role ?? received),
      stalled: { server, part: "currentTerm" },
    };
  }
  return undefined;
}

function explainNoCandidate({
  voters: [server],
  campaigns,
  states,
  interval,
}: Stall): Diagnosis | undefined {
  if (server === undefined || campaigns.length > 0) return undefined;
  // Without inspect(), a request with an unknown name may have been for votes.
  if (!states[server] && interval.calls("request").length > 0) return undefined;
  const refused = interval.calls("answer").findLast((it) => isVote(it) && !resultOf(it.answer));
  const facts = eventsAt([refused?.answer], "position", "reply");
  return {
    headline: { kind: "elections", server, interval },
    facts,
    lostAt: facts[0],
    stalled: { server, part: "currentTerm" },
  };
}

function explainWinWithoutLeadership(stall: Stall): Diagnosis | undefined {
  const { history, campaigns, members, states } = stall;
  for (const campaign of campaigns.toReversed()) {
    const { server, term, requests } = campaign;
    const votes = requests
      .filter(({ reply }) => resultOf(reply))
      .sort((a, b) => a.reply!.event - b.reply!.event);
    const decisive = votes.find((_, i) => {
      const voters = [server, ...receiversOf(votes.slice(0, i + 1))];
      return members.isQuorum(voters) && history.votersOf(server).isQuorum(voters);
    })?.reply;
    if (decisive === undefined || hasLed(campaign, stall)) continue;
    // The votes are worthless if the candidate has left the term by then.
    const latest = campaigns.findLast(
      (it) => it.server === server && it.since.event < decisive.event,
    );
    if ((history.stateBefore(server, decisive.event)?.currentTerm ?? latest?.term) !== term)
      continue;
    const vote = join(eventAt(decisive, "reply"), "and", stateOf(server, "after", "role"));
    return {
      headline: resultOfCampaign(campaign, "although", stall),
      steps: [...stepsOf(campaign), ...(states[server] ? [vote] : [])],
      decisions: lastChange(history, server, "role", decisive.event),
      lostAt: vote,
      stalled: { server, part: "role" },
    };
  }
  return undefined;
}

/** Explains a candidate that keeps requesting votes in one term instead of starting a new one. */
function explainRepeatedTerm({ campaigns, interval }: Stall): Diagnosis | undefined {
  const stuck = campaigns.findLast(({ requests, since }) => {
    const { to, sent } = requests.at(-1)!;
    return requests.filter((it) => it.to === to).length >= 3 && sent.atMs - since.atMs > 2000;
  });
  if (stuck === undefined) return undefined;
  const { server, since, requests } = stuck;
  const repeated = requests.find(({ to, sent }) => to === requests[0]!.to && sent !== since);
  const headline = { kind: "elections", server, interval: interval.after(since.atMs) } as const;
  const lostAt = eventAt(repeated?.sent ?? since);
  return { headline, lostAt, stalled: { server, part: "currentTerm" } };
}

function explainSplitVotes({ interval, campaigns }: Stall): Diagnosis | undefined {
  const { split, terms } = splitVotesIn(interval);
  if (split < 2 || split < terms / 2) return undefined;
  const first = campaigns.find(({ term }) => term === campaigns.at(-1)!.term);
  const [lostAt] = eventsAt([first?.since], "position");
  return { headline: { kind: "splitVotes", interval }, lostAt };
}

/** Explains a lost election, preferably one with a request or a refusal against Raft's rules. */
export function explainLostElection(stall: Stall): Diagnosis | undefined {
  const { history } = stall;
  const lost = stall.campaigns.filter((it) => !hasLed(it, stall));
  const claim = impliedLogs(history)?.anomalies.findLast((it) =>
    lost.some(({ since }) => since === it.entry),
  );
  if (claim !== undefined) {
    const request = eventAt(claim.entry);
    return { headline: claim, steps: [request], lostAt: request };
  }
  const refused = lost.flatMap((it) => it.requests).findLast((it) => isWronglyRefused(it, stall));
  // The run may have ended in the middle of the last election.
  const campaign =
    lost.findLast((it) => it.requests.some((call) => (refused ? call === refused : call.reply))) ??
    lost.at(-1);
  if (campaign === undefined) return undefined;
  const unasked = refused ? undefined : explainUnaskedVoter(lost, stall);
  if (unasked !== undefined) return unasked;
  const { requests, since } = campaign;
  const steps = stepsOf(campaign);
  const headline = resultOfCampaign(campaign, "and", stall);
  const call = refused ?? requests.find((it) => resultOf(it.answer) === false);
  if (call === undefined) return { headline, steps, lostAt: eventAt(since) };
  const refusal = refusalOf(call, refused !== undefined, stall);
  if (refused === undefined) return { headline, facts: [refusal], steps, lostAt: refusal };
  // A wrong refusal says who is at fault, which the result of the election does not.
  const exchange = [eventAt(call.sent, "position"), eventAt(call.answer!, "reply")];
  return { headline: refusal, steps: exchange, lostAt: exchange[1] };
}

/** Explains candidates that often start their next election before they have asked every voter. */
function explainUnaskedVoter(lost: readonly Campaign[], stall: Stall): Diagnosis | undefined {
  const { voters, campaigns, interval } = stall;
  const unaskedIn = ({ server, requests }: Campaign) =>
    voters.find((it) => it !== server && !receiversOf(requests).includes(it));
  const finished = lost.filter(({ server, term }) =>
    campaigns.some((it) => it.server === server && it.term > term),
  );
  const incomplete = finished.filter((it) => unaskedIn(it) !== undefined);
  if (incomplete.length < 2 || incomplete.length < finished.length / 3) return undefined;
  // The first may have begun before the interval.
  const campaign = incomplete[1]!;
  const { server, term, requests, since } = campaign;
  const query = { server, term, peer: unaskedIn(campaign)!, rpc: methodOf(requests[0]!.sent) };
  const request = eventAt(since);
  return {
    headline: { kind: "packets", action: "sent", ...query, interval },
    steps: [request],
    lostAt: request,
  };
}

function refusalOf(call: TracedCall, isWrong: boolean, { history }: Stall): EventFinding {
  const [server, term, answer] = [call.to, voteTermOf(call)!, call.answer!];
  const interval = Interval.of(history, history.entries[0]!.event, answer.event, "voteGranted");
  const isFree = isWrong ? ({ kind: "noVote", server, term, interval } as const) : undefined;
  const refusal = join(eventAt(answer, "reply"), "although", isFree);
  return join(refusal, "and", stateOf(server, "after", "votedFor", "log", "voters"));
}

/** Reports whether a vote was refused although the voter's term, vote and log allowed it. */
function isWronglyRefused(call: TracedCall, { history, calls, voters }: Stall): boolean {
  const { from, to, sent, answer } = call;
  const term = voteTermOf(call)!;
  if (!answer || resultOf(answer) !== false || !voters.includes(to)) return false;
  const replyTerm = numberOf(answer, "term") ?? term;
  if (replyTerm !== term) return replyTerm < term;
  const state = history.stateBefore(to, answer.event);
  const isOtherVote = (it: TracedCall) =>
    it.from === to || (it.to === to && it.from !== from && resultOf(it.answer));
  const hasVoted = state
    ? state.currentTerm === term && (state.votedFor ?? from) !== from
    : calls.some((it) => isOtherVote(it) && voteTermOf(it) === term);
  const log = logAfter(history, to, answer.event - 1);
  const lastIndex = history.indexIn(call, "lastLogIndex")!;
  return (
    !hasVoted && !(log && isAhead(log, { lastIndex, lastTerm: numberOf(sent, "lastLogTerm")! }))
  );
}

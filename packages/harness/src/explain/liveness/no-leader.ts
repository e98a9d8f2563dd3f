import type { ShownEvent } from "../../failure/explanation.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { lastChange, receipt } from "../activity.ts";
import { numberOf, type PacketEntry } from "../packets.ts";
import { duration, stepAt, termList } from "../texts.ts";
import {
  type Campaign,
  campaignsOf,
  isGranted,
  type Refusal,
  refusalReason,
  refusalsOf,
} from "./elections.ts";
import { explainIdleWinner } from "./idle-winner.ts";
import type { Finding, Stall } from "./stall.ts";
import { timingFacts } from "./timing.ts";

/** Servers that start elections within this time have not received each other's requests. */
const simultaneousMs = 5;

/** Explains why the available servers have no leader. */
export function explainNoLeader(stall: Stall): Finding | undefined {
  const campaigns = campaignsOf(stall);
  const last = campaigns.at(-1);
  const idleWinner = explainIdleWinner(stall);
  if (last === undefined) return idleWinner ?? explainNoCandidate(stall);
  // If the idle server was refused votes against Raft's rules, another election would not help it.
  const idleCampaigns = campaigns.filter(({ candidate }) => candidate === idleWinner?.idle);
  const idle = refusalsIn(idleCampaigns, stall).every(({ isLegal }) => isLegal)
    ? idleWinner
    : undefined;
  const found =
    idle ??
    explainWinWithoutLeadership(campaigns, stall) ??
    explainRepeatedTerm(campaigns) ??
    explainSplitVotes(campaigns) ??
    explainMissingRequests(last, stall) ??
    explainWrongLastLog(campaigns, stall) ??
    explainRefusedVotes(campaigns, stall);
  return {
    ...(idle === undefined && { steps: stepsOf(campaigns, stall, found.sentence) }),
    ...found,
    facts: [
      ...(found.facts ?? []),
      ...timingFacts(stall),
      ...lastCampaigns(campaigns, stall, found.sentence),
    ],
  };
}

/** Explains the last election that was lost, such as one after a transfer of leadership. */
export function explainLostElection(stall: Stall): Finding | undefined {
  const lost = campaignsOf(stall).findLast(({ becameLeader }) => !becameLeader);
  return lost && explainRefusedVotes([lost], stall);
}

/** Returns undefined if the trace does not show which servers are candidates. */
function explainNoCandidate(stall: Stall): Finding | undefined {
  const { voters, startMs, endMs } = stall;
  const states = voters.map((server) => stall.states[server]);
  const areKnown = states.every((state) => state !== undefined && state.role !== "leader");
  if (voters.length === 0) return undefined;
  if (!areKnown) {
    if (stall.calls.some(({ sent }) => sent.atMs >= startMs)) return undefined;
    const time = duration(endMs - startMs);
    const stalled = { server: voters[0]!, part: "currentTerm" } as const;
    return { sentence: `no connected server has sent a request for ${time}`, stalled };
  }
  const preVotes = stall.calls.filter(
    ({ method, sent, answer }) => /vote/i.test(method) && sent.atMs >= startMs && answer,
  );
  const refused = preVotes.filter(
    ({ answer }) => !Object.values(answer!.detail.fields).includes(true),
  );
  const last = refused.at(-1);
  return {
    sentence:
      `${serverNames(voters)} had no leader for ${duration(endMs - startMs)}, and none of ` +
      "them started an election",
    facts: last ? [`${refused.length} of ${preVotes.length} pre-votes were refused`] : [],
    steps: last ? [stepAt(last.answer!, `refuses its pre-vote to S${last.from}`)] : [],
  };
}

function explainWinWithoutLeadership(
  campaigns: readonly Campaign[],
  stall: Stall,
): Finding | undefined {
  const { members } = stall;
  const won = campaigns.filter(
    (campaign) =>
      members.isQuorum(campaign.votes) &&
      stall.history.votersOf(campaign.candidate).isQuorum(campaign.votes) &&
      !campaign.becameLeader &&
      reachedMajorityInTerm(campaign, stall),
  );
  const last = won.at(-1);
  if (last === undefined) return undefined;
  const { candidate, term } = last;
  const terms = won.filter((other) => other.candidate === candidate).map((other) => other.term);
  // Without inspect(), a leader that sends nothing looks like a candidate.
  const problem = stall.states[candidate] ? "did not become leader" : "sent no AppendEntries";
  const sentence =
    `S${candidate} received the votes of ${members.count(last.votes)} ` +
    `in ${termList(terms)}, but ${problem}`;
  const stalled = { server: candidate, part: "role" } as const;
  const vote = decisiveVote(last.requests, last.votes, stall);
  const decisions = [
    ...receipt(stall.history, vote),
    ...lastChange(stall.history, candidate, "role", vote?.event ?? 0),
  ];
  const otherTerm = last.requests
    .filter(({ to }) => last.votes.includes(to))
    .map((call) => ({ voter: call.to, replyTerm: numberOf(call.answer, "term") }))
    .find(({ replyTerm }) => replyTerm !== undefined && replyTerm !== term);
  if (otherTerm === undefined) return { sentence, stalled, decisions };
  const { voter, replyTerm } = otherTerm;
  const fact = `S${voter} granted its vote for term ${term} in a reply with term ${replyTerm}`;
  return { sentence, stalled, facts: [fact] };
}

/** Reports whether the candidate was still in its term when the deciding vote arrived. */
function reachedMajorityInTerm({ candidate, term, requests, votes }: Campaign, stall: Stall) {
  const reply = decisiveVote(requests, votes, stall);
  const state = reply && stall.history.stateBefore(candidate, reply.event);
  return state === undefined || state.currentTerm === term;
}

/** Returns the reply that gave the candidate a majority. */
function decisiveVote(
  requests: Campaign["requests"],
  votes: readonly number[],
  { members }: Stall,
): PacketEntry | undefined {
  const replies = requests
    .filter((call) => votes.includes(call.to) && isGranted(call))
    .flatMap(({ reply }) => reply ?? [])
    .toSorted((a, b) => a.event - b.event);
  const [candidate] = votes;
  return replies.find((_, i) => {
    const voters = replies.slice(0, i + 1).map(({ detail }) => detail.peer);
    return members.isQuorum([candidate!, ...voters]);
  });
}

/** A correct candidate starts another election within this time. */
const maxElectionMs = 2000;

/**
 * Explains candidates that keep requesting votes in the same term instead of starting a new one.
 */
function explainRepeatedTerm(campaigns: readonly Campaign[]): Finding | undefined {
  const stuck = campaigns.filter(({ requests }) => retryDurationMs(requests) > maxElectionMs);
  const last = stuck.at(-1);
  if (last === undefined) return undefined;
  const { term, requests } = last;
  const servers = stuck.filter((campaign) => campaign.term === term);
  const names = serverNames(servers.map(({ candidate }) => candidate).toSorted((a, b) => a - b));
  const verb = servers.length === 1 ? "has" : "have";
  return {
    sentence:
      `${names} ${verb} requested votes in term ${term} for ` +
      `${duration(retryDurationMs(requests))} without starting an election in a new term`,
    stalled: { server: last.candidate, part: "currentTerm" },
  };
}

/** Returns how long a candidate has been retrying the same vote request. */
function retryDurationMs(requests: Campaign["requests"]): number {
  const spans = requests.map(({ to }) => {
    const same = requests.filter((call) => call.to === to);
    return same.length < 3 ? 0 : same.at(-1)!.sent.atMs - same[0]!.sent.atMs;
  });
  return Math.max(...spans);
}

/** Explains split votes caused by servers that start their elections at the same time. */
function explainSplitVotes(campaigns: readonly Campaign[]): Finding | undefined {
  const terms = [...new Set(campaigns.map(({ term }) => term))].map((term) =>
    campaigns.filter((campaign) => campaign.term === term),
  );
  const spreads = terms.map((rivals) => {
    const startsMs = rivals.map(({ requests }) => requests[0]!.sent.atMs);
    return rivals.length < 2 ? Infinity : Math.max(...startsMs) - Math.min(...startsMs);
  });
  const splitTerms = terms.filter((_, i) => spreads[i]! <= simultaneousMs);
  if (splitTerms.length < 2 || splitTerms.length < terms.length / 2) return undefined;
  const last = splitTerms.at(-1)!;
  const rivals = last.map(({ candidate }) => candidate).toSorted((a, b) => a - b);
  return {
    sentence:
      `servers started elections within ${simultaneousMs} ms of each other in ` +
      `${splitTerms.length} of ${terms.length} terms`,
    facts: [`the last ones were ${serverNames(rivals)} in term ${last[0]!.term}`],
  };
}

/** Explains a last candidate that did not request votes from all available servers. */
function explainMissingRequests(
  { candidate, term, requests }: Campaign,
  stall: Stall,
): Finding | undefined {
  const receivers = [...new Set(requests.map(({ to }) => to))];
  const others = stall.voters.filter((server) => server !== candidate);
  const missed = others.filter((server) => !receivers.includes(server));
  if (missed.length === 0) return undefined;
  return {
    sentence:
      `S${candidate} started an election in term ${term} but did not request a vote from ` +
      `${serverNames(missed)}, only from ${serverNames(receivers)}`,
  };
}

/** Returns the votes that the candidates did not get, those of the last campaign first. */
function refusalsIn(campaigns: readonly Campaign[], stall: Stall) {
  return campaigns.toReversed().flatMap((campaign) =>
    refusalsOf(campaign)
      .filter(({ to }) => stall.voters.includes(to))
      .map((call) => {
        const { isLegal, text, details } = refusalReason(call, stall);
        const isSettled = (call.answer ?? call.lost) !== undefined;
        return {
          ...campaign,
          isLegal,
          isSettled,
          details,
          text: `no vote from S${call.to}, ${text}`,
        };
      }),
  );
}

/** Finds a candidate whose RequestVote describes a different log than its earlier messages did. */
function explainWrongLastLog(
  campaigns: readonly Campaign[],
  { history }: Stall,
): Finding | undefined {
  const events = new Set(campaigns.map(({ requests }) => requests[0]!.sent.event));
  const claim = history.implied?.anomalies.findLast(({ event }) => events.has(event));
  return (
    claim && {
      sentence: claim.text,
      steps: [{ ...claim, text: `S${claim.server} sent that request` }],
    }
  );
}

function explainRefusedVotes(campaigns: readonly Campaign[], stall: Stall): Finding {
  const last = campaigns.at(-1)!;
  const { candidate, term, votes, becameLeader } = last;
  if (becameLeader)
    return { sentence: `S${candidate} became leader of term ${term} but stepped down` };
  const refusals = refusalsIn(campaigns, stall);
  // A refusal that Raft's rules do not explain is the cause, whichever candidate it concerns.
  const refusal = refusals.find(({ isLegal }) => !isLegal) ??
    // Prefer a completed request, because the run may have ended in the middle of an election.
    refusals.find(({ isSettled }) => isSettled) ??
    refusals[0] ?? {
      candidate,
      term,
      details: [],
      text: `it received the votes of ${stall.members.count(votes)}`,
    };
  const sentence = `S${refusal.candidate} was not elected in term ${refusal.term}: ${refusal.text}`;
  const earlierCampaigns = campaigns.slice(
    0,
    campaigns.findLastIndex((it) => it.term === refusal.term) + 1,
  );
  return { sentence, facts: refusal.details, steps: stepsOf(earlierCampaigns, stall, sentence) };
}

/** Describes the last campaign of each candidate in one sentence, without repeating `headline`. */
function lastCampaigns(campaigns: readonly Campaign[], stall: Stall, headline: string): string[] {
  const candidates = [...new Set(campaigns.map(({ candidate }) => candidate))].toSorted(
    (a, b) => a - b,
  );
  const texts = candidates.map((candidate) => {
    const candidateCampaigns = campaigns.filter((other) => other.candidate === candidate);
    const last = candidateCampaigns.at(-1)!;
    const { term, votes } = last;
    const firstTerm = candidateCampaigns[0]!.term;
    const elections =
      candidateCampaigns.length === 1
        ? `an election in term ${term}`
        : `${candidateCampaigns.length} elections in terms ${firstTerm} to ${term}`;
    const refusals = refusalsText(last, stall, headline);
    return `S${candidate} started ${elections}: votes from ${serverNames(votes)}${refusals}`;
  });
  const idle = stall.voters.filter((server) => !candidates.includes(server));
  return idle.length === 0 ? texts : [...texts, `${serverNames(idle)} started no election`];
}

/** Lists the servers that did not vote for a candidate, with their reasons. */
function refusalsText(campaign: Campaign, stall: Stall, headline: string): string {
  const byReason = new Map<string, number[]>();
  for (const call of refusalsOf(campaign)) {
    const reason = refusalReason(call, stall).text;
    byReason.set(reason, [...(byReason.get(reason) ?? []), call.to]);
  }
  return [...byReason]
    .map(([reason, [first, ...others]]) => {
      if (headline.endsWith(reason))
        return `; no vote from ${serverNames([first!, ...others])}, as above`;
      const same = others.length === 0 ? "" : `; the same for ${serverNames(others)}`;
      return `; no vote from S${first}, ${reason}${same}`;
    })
    .join("");
}

/** Returns the events of the last term's campaigns, including the voters' replies. */
function stepsOf(campaigns: readonly Campaign[], stall: Stall, headline: string): ShownEvent[] {
  const { term } = campaigns.at(-1)!;
  return campaigns
    .filter((campaign) => campaign.term === term)
    .flatMap(({ candidate, requests }) => [
      stepAt(requests[0]!.sent, `starts an election in term ${term}`),
      ...requests
        .filter(({ answer }) => answer !== undefined)
        .map((call) =>
          stepAt(
            call.answer!,
            isGranted(call)
              ? `votes for S${candidate}`
              : refusalText(candidate, refusalReason(call, stall), headline),
          ),
        ),
    ]);
}

/**
 * Describes a refused vote. The reason is added only if it breaks Raft's rules and is not already
 * in `headline`.
 */
function refusalText(candidate: number, { isLegal, text }: Refusal, headline: string): string {
  const remark = isLegal || headline.endsWith(text) ? "" : `, ${text}`;
  return `does not vote for S${candidate}${remark}`;
}

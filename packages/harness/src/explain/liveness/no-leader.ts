import { sets } from "../../action.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import type { ShownEvent } from "../explanation.ts";
import { occasionOf } from "../occasion.ts";
import { numberOf } from "../packets.ts";
import { duration, stepAt, termList } from "../texts.ts";
import {
  type Campaign,
  campaignsOf,
  isGranted,
  type Refusal,
  refusalReason,
  refusalsOf,
} from "./elections.ts";
import { idleWinner } from "./idle-winner.ts";
import { paceOf } from "./pace.ts";
import type { Finding, Standstill } from "./standstill.ts";

/** Servers that start elections within this time have not received each other's requests. */
const simultaneousMs = 5;

/** Explains why the available servers have no leader. */
export function explainNoLeader(standstill: Standstill): Finding | undefined {
  const campaigns = campaignsOf(standstill);
  const last = campaigns.at(-1);
  const quiet = idleWinner(standstill);
  if (last === undefined) return quiet ?? noCandidate(standstill);
  // A server that has been refused for no reason of Raft's could not win by trying again.
  const own = campaigns.filter(({ candidate }) => candidate === quiet?.idle);
  const idle = refusalsIn(own, standstill).every(({ isLegal }) => isLegal) ? quiet : undefined;
  const found =
    idle ??
    wonWithoutLeading(campaigns, standstill) ??
    sameTermAgain(campaigns) ??
    simultaneous(campaigns) ??
    missingRequests(last, standstill) ??
    wrongClaim(campaigns, standstill) ??
    refused(campaigns, standstill);
  return {
    ...(idle === undefined && { steps: stepsOf(campaigns, standstill, found.sentence) }),
    ...found,
    facts: [
      ...(found.facts ?? []),
      ...paceOf(standstill),
      ...lastCampaigns(campaigns, standstill, found.sentence),
    ],
  };
}

/** Explains the last election that was lost, such as one after a transfer of leadership. */
export function lostElection(standstill: Standstill): Finding | undefined {
  const lost = campaignsOf(standstill).findLast(({ hasLed }) => !hasLed);
  return lost && refused([lost], standstill);
}

/** Returns undefined if the trace does not show which servers are candidates. */
function noCandidate(standstill: Standstill): Finding | undefined {
  const { voters, startMs, endMs } = standstill;
  const states = voters.map((server) => standstill.states[server]);
  const areKnown = states.every((state) => state !== undefined && state.role !== "leader");
  if (voters.length === 0) return undefined;
  if (!areKnown) {
    if (standstill.calls.some(({ sent }) => sent.atMs >= startMs)) return undefined;
    const time = duration(endMs - startMs);
    const stalled = { server: voters[0]!, part: "currentTerm" } as const;
    return { sentence: `no connected server has sent a request for ${time}`, stalled };
  }
  const preVotes = standstill.calls.filter(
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
    facts: [
      ...(last === undefined
        ? []
        : [
            `${refused.length} of ${preVotes.length} pre-votes were refused, the last one of ` +
              `S${last.from} by S${last.to}`,
          ]),
      ...voters.map((server) => `S${server} sent ${requestsOf(server, standstill)}`),
    ],
  };
}

/** The numbers of requests that a server sent since the last fault: `14 PreVote`. */
function requestsOf(server: number, { calls, startMs }: Standstill): string {
  const counts = new Map<string, number>();
  for (const { from, method, sent } of calls)
    if (from === server && sent.atMs >= startMs) counts.set(method, (counts.get(method) ?? 0) + 1);
  return [...counts].map(([method, count]) => `${count} ${method}`).join(", ") || "no requests";
}

function wonWithoutLeading(
  campaigns: readonly Campaign[],
  standstill: Standstill,
): Finding | undefined {
  const { members } = standstill;
  const won = campaigns.filter(
    (campaign) =>
      members.isQuorum(campaign.votes) &&
      standstill.history.votersOf(campaign.candidate).isQuorum(campaign.votes) &&
      !campaign.hasLed &&
      isInTime(campaign, standstill),
  );
  const last = won.at(-1);
  if (last === undefined) return undefined;
  const gaveUp = gaveUpIn(last, standstill);
  if (gaveUp !== undefined) return gaveUp;
  const { candidate, term } = last;
  const terms = won.filter((other) => other.candidate === candidate).map((other) => other.term);
  // Without inspect(), a leader that sends nothing looks like a candidate.
  const lack = standstill.states[candidate] ? "did not become leader" : "sent no AppendEntries";
  const sentence =
    `S${candidate} received the votes of ${members.count(last.votes)} ` +
    `in ${termList(terms)}, but ${lack}`;
  const stalled = { server: candidate, part: "role" } as const;
  const vote = decisiveVote(last.requests, last.votes, standstill);
  const doubts = vote
    ? [{ server: candidate, value: "role", event: vote.event, isDue: true } as const]
    : [];
  const otherTerm = last.requests
    .filter(({ to }) => last.votes.includes(to))
    .map((call) => ({ voter: call.to, replyTerm: numberOf(call.answer, "term") }))
    .find(({ replyTerm }) => replyTerm !== undefined && replyTerm !== term);
  return otherTerm === undefined
    ? { sentence, stalled, doubts }
    : {
        sentence,
        stalled,
        facts: [
          `S${otherTerm.voter} granted its vote for term ${term} in a reply with term ` +
            `${otherTerm.replyTerm}`,
        ],
      };
}

/** Reports whether the candidate was still in its term when the vote for a majority arrived. */
function isInTime({ candidate, term, requests, votes }: Campaign, standstill: Standstill) {
  const reply = decisiveVote(requests, votes, standstill);
  const state = reply && standstill.history.stateBefore(candidate, reply.event);
  return state === undefined || state.currentTerm === term;
}

/** Returns the reply with which a majority of the votes had arrived. */
function decisiveVote(
  requests: Campaign["requests"],
  votes: readonly number[],
  { members }: Standstill,
): TraceEntry | undefined {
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

/** The candidate became a follower in its own term before it had the votes of a majority. */
function gaveUpIn({ candidate, term }: Campaign, standstill: Standstill): Finding | undefined {
  const { history, leaderships } = standstill;
  if (leaderships.some((leadership) => leadership.term === term)) return undefined;
  const change = history
    .changesOf(candidate)
    .findLast(
      ({ before, after }) =>
        before.role === "candidate" &&
        after.role === "follower" &&
        before.currentTerm === term &&
        after.currentTerm === term,
    );
  const occasion = change && occasionOf(history, candidate, change.entry.event);
  if (change === undefined || occasion === undefined) return undefined;
  return {
    sentence:
      `S${candidate}, a candidate in term ${term}, became a follower in the same term, although ` +
      "no server led that term",
    facts: [stepAt(change.entry, `became a follower when it ${occasion.text}`, sets("role"))],
    steps: [],
  };
}

/** Time in which a correct candidate has started another election. */
const longestElectionMs = 2000;

/** Candidates that request votes in the same term for a long time cannot win. */
function sameTermAgain(campaigns: readonly Campaign[]): Finding | undefined {
  const stuck = campaigns.filter(({ requests }) => spanMs(requests) > longestElectionMs);
  const last = stuck.at(-1);
  if (last === undefined) return undefined;
  const { term, requests } = last;
  const servers = stuck.filter((campaign) => campaign.term === term);
  const names = serverNames(servers.map(({ candidate }) => candidate).toSorted((a, b) => a - b));
  const verb = servers.length === 1 ? "has" : "have";
  return {
    sentence:
      `${names} ${verb} requested votes in term ${term} for ${duration(spanMs(requests))} ` +
      "without starting an election in a new term",
    stalled: { server: last.candidate, part: "currentTerm" },
  };
}

/** Returns for how long a candidate has requested the same vote again and again. */
function spanMs(requests: Campaign["requests"]): number {
  const spans = requests.map(({ to }) => {
    const same = requests.filter((call) => call.to === to);
    return same.length < 3 ? 0 : same.at(-1)!.sent.atMs - same[0]!.sent.atMs;
  });
  return Math.max(...spans);
}

/** Votes are split if several servers start elections at the same time. */
function simultaneous(campaigns: readonly Campaign[]): Finding | undefined {
  const terms = [...new Set(campaigns.map(({ term }) => term))].map((term) =>
    campaigns.filter((campaign) => campaign.term === term),
  );
  const spreads = terms.map((rivals) => {
    const startsMs = rivals.map(({ requests }) => requests[0]!.sent.atMs);
    return rivals.length < 2 ? Infinity : Math.max(...startsMs) - Math.min(...startsMs);
  });
  const together = terms.filter((_, i) => spreads[i]! <= simultaneousMs);
  if (together.length < 2 || together.length < terms.length / 2) return undefined;
  const last = together.at(-1)!;
  const rivals = last.map(({ candidate }) => candidate).toSorted((a, b) => a - b);
  return {
    sentence:
      `servers started elections within ${simultaneousMs} ms of each other in ` +
      `${together.length} of ${terms.length} terms`,
    facts: [`the last ones were ${serverNames(rivals)} in term ${last[0]!.term}`],
  };
}

/** The last candidate did not request the votes of all available servers. */
function missingRequests(
  { candidate, term, requests }: Campaign,
  standstill: Standstill,
): Finding | undefined {
  const receivers = [...new Set(requests.map(({ to }) => to))];
  const others = standstill.voters.filter((server) => server !== candidate);
  const missed = others.filter((server) => !receivers.includes(server));
  if (missed.length === 0) return undefined;
  return {
    sentence:
      `S${candidate} started an election in term ${term} but did not request a vote from ` +
      `${serverNames(missed)}, only from ${serverNames(receivers)}`,
  };
}

/** Returns the votes that the candidates did not get, those of the last campaign first. */
function refusalsIn(campaigns: readonly Campaign[], standstill: Standstill) {
  return campaigns.toReversed().flatMap((campaign) =>
    refusalsOf(campaign)
      .filter(({ to }) => standstill.voters.includes(to))
      .map((call) => {
        const { isLegal, text, details } = refusalReason(call, standstill);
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

/** Finds a candidate whose request describes another log than its earlier messages did. */
function wrongClaim(campaigns: readonly Campaign[], { history }: Standstill): Finding | undefined {
  const events = new Set(campaigns.map(({ requests }) => requests[0]!.sent.event));
  const claim = history.implied?.mistakes.findLast(({ event }) => events.has(event));
  return (
    claim && {
      sentence: claim.text,
      steps: [{ ...claim, text: `S${claim.server} sent that request` }],
    }
  );
}

function refused(campaigns: readonly Campaign[], standstill: Standstill): Finding {
  const last = campaigns.at(-1)!;
  const { candidate, term, votes, hasLed } = last;
  if (hasLed) return { sentence: `S${candidate} became leader of term ${term} but stepped down` };
  const refusals = refusalsIn(campaigns, standstill);
  // A refusal that Raft's rules do not explain is the cause, whichever candidate it concerns.
  const refusal = refusals.find(({ isLegal }) => !isLegal) ??
    // The run has ended in the middle of the last elections.
    refusals.find(({ isSettled }) => isSettled) ??
    refusals[0] ?? {
      candidate,
      term,
      details: [],
      text: `it received the votes of ${standstill.members.count(votes)}`,
    };
  const sentence = `S${refusal.candidate} was not elected in term ${refusal.term}: ${refusal.text}`;
  const upToThen = campaigns.slice(
    0,
    campaigns.findLastIndex((it) => it.term === refusal.term) + 1,
  );
  return { sentence, facts: refusal.details, steps: stepsOf(upToThen, standstill, sentence) };
}

/** Describes the last campaign of each candidate in a sentence. `said` is the first sentence. */
function lastCampaigns(
  campaigns: readonly Campaign[],
  standstill: Standstill,
  said: string,
): string[] {
  const candidates = [...new Set(campaigns.map(({ candidate }) => candidate))].toSorted(
    (a, b) => a - b,
  );
  const texts = candidates.map((candidate) => {
    const own = campaigns.filter((other) => other.candidate === candidate);
    const last = own.at(-1)!;
    const { term, votes } = last;
    const elections =
      own.length === 1
        ? `an election in term ${term}`
        : `${own.length} elections, the last in term ${term}`;
    const refusals = refusalsText(last, standstill, said);
    return `S${candidate} started ${elections}: votes from ${serverNames(votes)}${refusals}`;
  });
  const idle = standstill.voters.filter((server) => !candidates.includes(server));
  return idle.length === 0 ? texts : [...texts, `${serverNames(idle)} started no election`];
}

/** Lists the servers that did not vote for a candidate, with their reasons. */
function refusalsText(campaign: Campaign, standstill: Standstill, said: string): string {
  const byReason = new Map<string, number[]>();
  for (const call of refusalsOf(campaign)) {
    const reason = refusalReason(call, standstill).text;
    byReason.set(reason, [...(byReason.get(reason) ?? []), call.to]);
  }
  return [...byReason]
    .map(([reason, [first, ...others]]) => {
      if (said.endsWith(reason))
        return `; no vote from ${serverNames([first!, ...others])}, as above`;
      const same = others.length === 0 ? "" : `; the same for ${serverNames(others)}`;
      return `; no vote from S${first}, ${reason}${same}`;
    })
    .join("");
}

/** The campaigns of the last term, with the replies of the voters. */
function stepsOf(
  campaigns: readonly Campaign[],
  standstill: Standstill,
  said: string,
): ShownEvent[] {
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
              : refusalText(candidate, refusalReason(call, standstill), said),
          ),
        ),
    ]);
}

/** Only a refusal that the rules of Raft do not explain is described, and only once. */
function refusalText(candidate: number, { isLegal, text }: Refusal, said: string): string {
  const remark = isLegal || said.endsWith(text) ? "" : `, ${text}`;
  return `does not vote for S${candidate}${remark}`;
}

import { sets } from "../../failure/action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import { requestText } from "../activity.ts";
import { fieldOf, numberOf, voteTermOf } from "../packets.ts";
import { duration, stepAt, times } from "../texts.ts";
import { campaignsOf } from "./elections.ts";
import { type Finding, type LeaderTerm, leadsStep, type Stall } from "./stall.ts";
import { timingFacts } from "./timing.ts";

/** Explains a stall caused by elections that deposed available leaders. */
export function explainDeposed(stall: Stall): Finding | undefined {
  const { leaderships, startMs, available } = stall;
  const recent = leaderships.filter(
    ({ server, since }) => since.atMs >= startMs && available.includes(server),
  );
  // Without a successor, the last leader was deposed by a candidate that did not win.
  const last = recent.at(-1);
  const isDeposed = last !== undefined && stall.states[last.server]?.role === "follower";
  const former = isDeposed ? last : recent.at(-2);
  const successor = isDeposed ? undefined : last;
  if (former === undefined) return undefined;
  const campaign = campaignsOf(stall).find(
    ({ term, candidate }) => term > former.term && candidate !== former.server,
  );
  if (campaign === undefined) return undefined;
  const { candidate, term, requests } = campaign;
  const firstRequest = requests[0]!.sent;
  // The leader may have asked for the election, to transfer its leadership.
  const packet = stall.history.packetOf(firstRequest);
  if (packet?.detail.kind === "arrival" && packet.detail.peer === former.server)
    if (stall.history.callOf(packet)?.kind === undefined) return undefined;
  const contact = lastLeaderContact(candidate, former, firstRequest, stall);
  const started = `S${candidate} started an election in term ${term}`;
  const after =
    contact === undefined
      ? ""
      : `, ${duration(firstRequest.atMs - contact.entry.atMs)} after it last ` +
        contact.description;
  const sentNothing = isSilent(former, stall);
  const leader = `S${former.server}, the leader of term ${former.term},`;
  return {
    sentence: sentNothing
      ? `${leader} sent no AppendEntries`
      : `S${former.server} led term ${former.term}, and ${started}${after}`,
    facts: [
      ...timingFacts(stall),
      ...(sentNothing ? [`${started}${after}`] : []),
      ...describeBlockedLeader(former, candidate, firstRequest, stall),
      ...(recent.length < 2
        ? []
        : [`the leader changed ${times(recent.length - 1)} in ${duration(stall.endMs - startMs)}`]),
    ],
    steps: [
      ...(contact === undefined ? [] : [stepAt(contact.entry, `last ${contact.description}`)]),
      leadsStep(former),
      stepAt(firstRequest, `starts an election in term ${term}`),
      ...(successor === undefined ? [] : [leadsStep(successor)]),
    ],
  };
}

/**
 * Explains members that adopt the terms of a removed server, which keeps starting elections because
 * it no longer hears from the leader (§6).
 */
export function explainRemovedCandidate({ calls, members, history }: Stall) {
  const adopted = calls.filter((call) => {
    const { from, to, answer } = call;
    if (members.all.includes(from) || answer === undefined) return false;
    const leadsAfter = (event: number) => history.stateAfter(to, event)?.role === "leader";
    return voteTermOf(call) && leadsAfter(answer.event - 1) && !leadsAfter(answer.event);
  });
  if (adopted.length < 3) return undefined;
  const { from, to, answer } = adopted.at(-1)!;
  const removed = `S${from}, which is no longer a voter, requested votes`;
  const sentence = `${removed}, and S${to}, the leader, stepped down (§6)`;
  return { sentence, steps: [stepAt(answer!, "steps down", sets("role"))] };
}

/** Whether a leader never sent AppendEntries of its term. */
function isSilent({ server, term }: LeaderTerm, { calls }: Stall): boolean {
  return !calls.some(
    ({ from, kind, sent }) =>
      from === server && kind === rpcKinds.appendEntries && numberOf(sent, "term") === term,
  );
}

/**
 * Finds the last message from the leader that should have restarted the candidate's election timer
 * (Figure 2).
 */
function lastLeaderContact(
  candidate: number,
  { server }: LeaderTerm,
  before: TraceEntry,
  { calls }: Stall,
): { entry: TraceEntry; description: string } | undefined {
  const contact = calls
    .filter(
      ({ from, to, answer }) =>
        from === server && to === candidate && answer !== undefined && answer.event < before.event,
    )
    .flatMap((call) => {
      if (call.kind === rpcKinds.requestVote && fieldOf(call.answer, "voteGranted") === true)
        return [{ entry: call.answer!, description: `voted for S${server}` }];
      if (call.kind === rpcKinds.appendEntries)
        return [{ entry: call.answer!, description: `answered AppendEntries of S${server}` }];
      return [];
    });
  return contact.toSorted((a, b) => a.entry.event - b.entry.event).at(-1);
}

/**
 * Describes a leader that sent the candidate nothing, perhaps while waiting for another follower.
 */
function describeBlockedLeader(
  { server }: LeaderTerm,
  candidate: number,
  before: TraceEntry,
  { calls }: Stall,
): readonly string[] {
  const sent = calls.filter((call) => call.from === server && call.sent.event < before.event);
  const last = sent.findLast(({ to }) => to === candidate);
  const silentMs = before.atMs - (last?.sent.atMs ?? before.atMs);
  // Votes are ignored: once elected, a leader no longer waits for them.
  const pending = sent.findLast(
    ({ to, kind, reply, lost }) =>
      to !== candidate &&
      kind !== rpcKinds.requestVote &&
      ((reply ?? lost)?.event ?? Infinity) > before.event,
  );
  if (silentMs < usualHeartbeatMs) return [];
  const request = pending && `${requestText(pending.sent)} to S${pending.to}`;
  const waits = request === undefined ? "" : `; its ${request} had no reply yet`;
  return [`S${server} had sent S${candidate} nothing for ${duration(silentMs)}${waits}`];
}

/** Leaders send heartbeats more often than this. */
const usualHeartbeatMs = 250;

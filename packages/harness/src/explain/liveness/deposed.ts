import { sets } from "../../action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import { requestText } from "../occasion.ts";
import { fieldOf, numberOf, voteTermOf } from "../packets.ts";
import { duration, stepAt, times } from "../texts.ts";
import { campaignsOf } from "./elections.ts";
import { paceOf } from "./pace.ts";
import { type Finding, type Leadership, leadsStep, type Standstill } from "./standstill.ts";

/** Explains a lack of progress by elections that replaced available leaders. */
export function explainDeposed(standstill: Standstill): Finding | undefined {
  const { leaderships, startMs, available } = standstill;
  const recent = leaderships.filter(
    ({ server, since }) => since.atMs >= startMs && available.includes(server),
  );
  // Without a successor, the last leader was deposed by a candidate that did not win.
  const last = recent.at(-1);
  const isDeposed = last !== undefined && standstill.states[last.server]?.role === "follower";
  const former = isDeposed ? last : recent.at(-2);
  const successor = isDeposed ? undefined : last;
  if (former === undefined) return undefined;
  const campaign = campaignsOf(standstill).find(
    ({ term, candidate }) => term > former.term && candidate !== former.server,
  );
  if (campaign === undefined) return undefined;
  const { candidate, term, requests } = campaign;
  const stands = requests[0]!.sent;
  // The leader may have asked for the election, to transfer its leadership.
  const packet = standstill.history.packetOf(stands);
  if (packet?.detail.kind === "arrival" && packet.detail.peer === former.server)
    if (standstill.history.callOf(packet)?.kind === undefined) return undefined;
  const heard = lastHeard(candidate, former, stands, standstill);
  const started = `S${candidate} started an election in term ${term}`;
  const after =
    heard === undefined
      ? ""
      : `, ${duration(stands.atMs - heard.entry.atMs)} after it last ${heard.did}`;
  const silent = recent.filter((leadership) => isSilent(leadership, standstill));
  const leader = `S${former.server}, the leader of term ${former.term},`;
  return {
    sentence: silent.includes(former)
      ? `${leader} sent no AppendEntries`
      : `${started}, although ${leader} was available`,
    doubts: heard
      ? [{ server: candidate, value: "timer", event: stands.event - 1, isChecked: true }]
      : [],
    facts: [
      ...paceOf(standstill),
      ...(heard || silent.includes(former) ? [`${started}${after}`] : []),
      ...(silent.length < 2
        ? []
        : [`${silent.length} of the last ${recent.length} leaders sent none`]),
      ...waitsForOthers(former, candidate, stands, standstill),
      ...(recent.length < 2
        ? []
        : [
            `the leader changed ${times(recent.length - 1)} in ` +
              `${duration(standstill.endMs - startMs)} without a fault`,
          ]),
    ],
    steps: [
      ...(heard === undefined ? [] : [stepAt(heard.entry, `last ${heard.did}`)]),
      leadsStep(former),
      stepAt(stands, `starts an election in term ${term}`),
      ...(successor === undefined ? [] : [leadsStep(successor)]),
    ],
  };
}

/** Members adopt the terms of a removed server, which hears no leader and starts elections (§6). */
export function explainRemovedCandidate({ calls, members, history }: Standstill) {
  const adopted = calls.filter((call) => {
    const { from, to, answer } = call;
    if (members.all.includes(from) || answer === undefined) return false;
    const leadsAfter = (event: number) => history.stateAfter(to, event)?.role === "leader";
    return voteTermOf(call) && leadsAfter(answer.event - 1) && !leadsAfter(answer.event);
  });
  if (adopted.length < 3) return undefined;
  const { from, to, answer } = adopted.at(-1)!;
  const removed = `S${from}, which is no longer a voter, requested votes`;
  const sentence = `${removed}, and S${to}, the leader, stepped down instead of ignoring it (§6)`;
  return { sentence, steps: [stepAt(answer!, "steps down", sets("role"))] };
}

/** Whether a leader never sent AppendEntries of its term. */
function isSilent({ server, term }: Leadership, { calls }: Standstill): boolean {
  return !calls.some(
    ({ from, kind, sent }) =>
      from === server && kind === rpcKinds.appendEntries && numberOf(sent, "term") === term,
  );
}

/**
 * Finds the last message from the leader that should have restarted the candidate's election timer
 * (Figure 2).
 */
function lastHeard(
  candidate: number,
  { server }: Leadership,
  before: TraceEntry,
  { calls }: Standstill,
): { entry: TraceEntry; did: string } | undefined {
  const heard = calls
    .filter(
      ({ from, to, answer }) =>
        from === server && to === candidate && answer !== undefined && answer.event < before.event,
    )
    .flatMap((call) => {
      if (call.kind === rpcKinds.requestVote && fieldOf(call.answer, "voteGranted") === true)
        return [{ entry: call.answer!, did: `voted for S${server}` }];
      if (call.kind === rpcKinds.appendEntries)
        return [{ entry: call.answer!, did: `answered AppendEntries of S${server}` }];
      return [];
    });
  return heard.toSorted((a, b) => a.entry.event - b.entry.event).at(-1);
}

/** A leader that waits for one follower may send nothing to the others meanwhile. */
function waitsForOthers(
  { server }: Leadership,
  candidate: number,
  before: TraceEntry,
  { calls }: Standstill,
): readonly string[] {
  const sent = calls.filter((call) => call.from === server && call.sent.event < before.event);
  const last = sent.findLast(({ to }) => to === candidate);
  const silentMs = before.atMs - (last?.sent.atMs ?? before.atMs);
  // A leader waits for its latest requests, and no longer for votes.
  const pending = sent.findLast(
    ({ to, kind, reply, lost }) =>
      to !== candidate &&
      kind !== rpcKinds.requestVote &&
      ((reply ?? lost)?.event ?? Infinity) > before.event,
  );
  if (silentMs < usualHeartbeatMs) return [];
  const request = pending && `${requestText(pending.sent)} to S${pending.to}`;
  const waits = request === undefined ? "" : `; its ${request} was still unanswered`;
  return [`S${server} had sent S${candidate} nothing for ${duration(silentMs)}${waits}`];
}

/** Leaders send heartbeats more often than this. */
const usualHeartbeatMs = 250;

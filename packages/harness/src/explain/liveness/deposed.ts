// Explains stalls in which leaders do not last.
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { changeAt, eventAt, eventsAt, type Finding, join, stateOf } from "../finding.ts";
import { resultOf } from "../packets.ts";
import type { Diagnosis, Stall } from "./stall.ts";

/**
 * Explains leaders that step down within their own term, or for a server that was removed (§6).
 * Extensions such as CheckQuorum would not repeatedly apply to an available leader.
 */
export function explainStepDown(stall: Stall): Diagnosis | undefined {
  const { history, available, startMs, members, interval } = stall;
  const stepDowns = available
    .flatMap((server) => history.changesOf(server))
    .filter(({ before, after, hasRestarted, entry }) => {
      if (entry.atMs < startMs || hasRestarted) return false;
      if (before.role !== "leader" || after.role === "leader") return false;
      const sender = history.packetOf(entry)?.detail.peer ?? entry.server;
      return after.currentTerm === before.currentTerm || !members.all.includes(sender);
    })
    .toSorted((a, b) => a.entry.event - b.entry.event);
  const last = stepDowns.at(-1);
  if (last === undefined) return undefined;
  // A single step-down explains the stall only if no other leader was elected afterwards.
  const hasSuccessor = stall.leaderships.some(({ term }) => term > last.before.currentTerm);
  if (stepDowns.length < 2 && hasSuccessor) return undefined;
  const step = changeAt(last.entry, "role");
  return {
    headline: join(step, "although", stateOf(last.entry.server, "before", "role", "voters")),
    facts: hasSuccessor || stepDowns.length > 1 ? [{ kind: "leaders", interval }] : [],
    steps: [step],
  };
}

/** Explains a stall by an election that deposed an available leader. */
export function explainDeposed(stall: Stall): Diagnosis | undefined {
  const { history, leaderships, campaigns, interval, startMs, available } = stall;
  const recent = leaderships.filter(
    ({ server, since }) => since.atMs >= startMs && available.includes(server),
  );
  // Without a successor, the last leader was deposed by a candidate that did not win.
  const last = recent.at(-1);
  const former = last && stall.states[last.server]?.role === "follower" ? last : recent.at(-2);
  if (former === undefined) return undefined;
  const { server, term, since } = former;
  const start = campaigns.find((it) => it.term > term && it.server !== server)?.since;
  if (start === undefined) return undefined;
  // The leader may have asked for the election, to transfer its leadership.
  const packet = history.packetOf(start);
  if (packet?.detail.kind === "arrival" && packet.detail.peer === server)
    if (history.callOf(packet)?.kind === undefined) return undefined;
  // This is the last message that should have restarted the candidate's election timer (Figure 2).
  const contact = interval
    .calls("answer", start.server)
    .filter(({ from, answer }) => from === server && answer!.event < start.event)
    .findLast(({ kind, answer }) => kind === rpcKinds.appendEntries || resultOf(answer))?.answer;
  const election = join(eventAt(start), "after", contact && eventAt(contact));
  const appends = {
    server,
    term,
    peer: start.server,
    action: "sent",
    rpc: "AppendEntries",
  } as const;
  const silence: Finding = { kind: "packets", ...appends, interval: interval.after(since.atMs) };
  const isSilent = interval.find(appends).length === 0;
  // The leader may have been waiting for the reply to its last request.
  const request = interval.calls("request", server).findLast((it) => it.sent.event < start.event);
  const isOpen =
    request?.kind !== rpcKinds.requestVote && (request?.reply ?? start).event >= start.event;
  const open = isOpen ? eventsAt([request?.sent]) : [];
  const elected = changeAt(since, "role");
  return {
    headline: isSilent ? join(silence, "although", elected) : election,
    facts: [...(isSilent ? open : []), { kind: "timing", interval }, { kind: "leaders", interval }],
    steps: [...eventsAt([contact, start]), ...open, elected],
  };
}

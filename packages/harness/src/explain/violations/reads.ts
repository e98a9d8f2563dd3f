import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { termIn } from "../../invariants/facts/log.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { TraceHistory } from "../history.ts";
import { recordedInterval } from "../interval.ts";

/**
 * Explains why readIndex() returned a stale index in an event. §8: a leader must have committed an
 * entry of its own term, and must have heard from a majority after the call.
 */
export function staleRead(history: TraceHistory, server: number, event: number): readonly string[] {
  const read = history.last("read");
  return read === undefined ? [] : [read.text, ...readFacts(history, server, event)];
}

function readFacts(history: TraceHistory, server: number, event: number): readonly string[] {
  const { began = event, index = 0 } = history.last("read")?.detail ?? {};
  const called = history.stateAfter(server, began);
  if (called === undefined && history.implied === undefined) return [];
  const { role = "leader", currentTerm: term } = called ?? {};
  if (role !== "leader") return [`at the call it was a ${role} in term ${term}`];
  if (history.stateAfter(server, event)?.role === "follower")
    return ["when it returned the index, it had stepped down"];
  const committed = called?.commands?.committed ?? called?.commitIndex ?? 0;
  if (committed > index) return [`at the call it had itself committed index ${committed}`];
  if (!recordedInterval(history, { from: began, to: event, replies: "success" })) return [];
  const answered = history.calls
    .filter(({ from, kind }) => from === server && kind === rpcKinds.appendEntries)
    .filter(({ reply }) => reply !== undefined && reply.event > began && reply.event <= event);
  const responders = [
    ...new Set(answered.filter(({ sent }) => sent.event >= began).map(({ to }) => to)),
  ];
  const voters = history.votersOf(server, event);
  const isNew = called !== undefined && termIn(called, called.commitIndex) !== term;
  if (voters.isQuorum([server, ...responders]))
    return isNew ? [`at the call it had not yet committed an entry of its own term ${term}`] : [];
  const count = `with S${server} itself ${voters.count([server, ...responders])}`;
  if (responders.length > 0)
    return [`after the call it had heard only from ${serverNames(responders.sort())}, ${count}`];
  const late =
    "replies to requests sent before the call, which do not prove that it was still the leader";
  if (answered.length > 0) return [`after the call it had received only ${late}`];
  const rate = history.last("clock", server, event)?.detail.rate ?? 1;
  const clock = `its clock ran at ${rate} times the normal rate`;
  const none = "after the call it had received no reply to AppendEntries";
  return rate < 1 ? [none, clock] : [none];
}

import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { isQuorum } from "../../invariants/facts/members.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { ReadDetail } from "../../sim/trace.ts";
import type { Draft } from "../draft.ts";
import type { History } from "../history.ts";
import { termIn } from "../log.ts";
import { countText } from "../texts.ts";

/** Explains why readIndex() returned an old index in an event. */
export function staleRead(history: History, event: number): Partial<Draft> {
  const entry = history.entriesOf(event).find(({ detail }) => detail?.kind === "read");
  if (entry?.detail?.kind !== "read") return {};
  const { server, index, applied } = entry.detail;
  const reason = missedBy(history, event, entry.detail);
  const clock = reason?.includes("had heard") ? slowClock(history, server, event) : [];
  return {
    violation:
      `S${server} returned ${index} from readIndex(), although index ${applied} had been applied ` +
      "before the call",
    circumstances: reason === undefined ? [] : [reason, ...clock],
  };
}

/** A leader may read without messages while it has a lease, which its own clock measures. */
function slowClock({ entries }: History, server: number, event: number): readonly string[] {
  // The rate now, and the lowest one since the last reply.
  let [rate, lowest] = [1, 1];
  for (const { detail, server: by, event: at } of entries) {
    if (at > event) break;
    if (detail?.kind === "clock" && detail.server === server) rate = detail.rate;
    lowest = by === server && detail?.kind === "reply" ? rate : Math.min(lowest, rate);
  }
  if (lowest >= 1) return [];
  return [`Its clock had run at ${lowest} times the normal rate, which extends any lease`];
}

/**
 * §8: to know what is committed, the leader must have committed an entry of its own term; to know
 * that it still leads, it must have heard from a majority after the call.
 */
function missedBy(history: History, event: number, read: ReadDetail): string | undefined {
  const { server, began, index } = read;
  const called = history.stateAfter(server, began);
  if (called === undefined && history.implied === undefined) return undefined;
  const { role = "leader", currentTerm: term } = called ?? {};
  if (role !== "leader") return `At the call it was a ${role} in term ${term}`;
  if (history.stateAfter(server, event)?.role === "follower")
    return "When it returned the index, it had stepped down";
  const committed = called?.commands?.committed ?? called?.commitIndex ?? 0;
  if (committed > index) return `At the call it had itself committed index ${committed}`;
  const answered = history.calls
    .filter(({ from, kind }) => from === server && kind === rpcKinds.appendEntries)
    .filter(({ reply }) => reply !== undefined && reply.event > began && reply.event <= event);
  const heard = answered.filter(({ sent }) => sent.event >= began).map(({ to }) => to);
  const late = "replies to requests from before the call: they do not show that it still led";
  if (heard.length === 0)
    return answered.length > 0
      ? `After the call it had received only ${late}`
      : "After the call it had heard from no server: it could not know whether it still led";
  const members = history.membersOf(server, event);
  const others = [...new Set(heard)].toSorted((a, b) => a - b);
  const count = `with S${server} itself ${countText(history, members, [server, ...others])}`;
  if (!isQuorum(members, [server, ...others]))
    return `After the call it had heard only from ${serverNames(others)}, ${count}`;
  if (called === undefined || termIn(called, called.commitIndex) === term) return undefined;
  return `When it was called, S${server} had not yet committed an entry of its own term ${term}`;
}

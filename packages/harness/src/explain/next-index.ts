import type { ShownEvent } from "../failure/explanation.ts";
import { rpcKinds } from "../invariants/facts/figure2.ts";
import type { TraceHistory } from "./history.ts";
import { fieldOf, numberOf, type TracedCall } from "./packets.ts";
import { stepAt } from "./texts.ts";

/** The calls with which a leader has replicated its log to a follower since its last boot. */
export function callsTo(history: TraceHistory, leader: number, follower: number, event: number) {
  const boot = history.bootOf(leader, event);
  return history.calls.filter(
    ({ from, to, kind, sent }) =>
      from === leader &&
      to === follower &&
      sent.event >= boot &&
      sent.event <= event &&
      (kind === rpcKinds.appendEntries || kind === rpcKinds.installSnapshot),
  );
}

export function termOfCall({ sent }: TracedCall): number | undefined {
  return numberOf(sent, "term");
}

/** The last index of an AppendEntries or InstallSnapshot. */
export function endOf(history: TraceHistory, call: TracedCall): number {
  return history.lastIndexOf(call) ?? history.indexIn(call, "lastIncludedIndex") ?? 0;
}

/** The index that a successful reply acknowledges: its matchIndex, or else the request's end. */
export function acknowledgedIndex(history: TraceHistory, call: TracedCall): number {
  const claimed = numberOf(call.reply, "matchIndex");
  return claimed === undefined ? endOf(history, call) : claimed + history.indexShift;
}

/** Whether the leader has received a successful reply to the call by `event`. */
export function isAcknowledged(call: TracedCall, event: number): boolean {
  const { kind, reply } = call;
  if (reply === undefined || reply.event > event) return false;
  if ((numberOf(reply, "term") ?? termOfCall(call)) !== termOfCall(call)) return false;
  return kind === rpcKinds.installSnapshot || fieldOf(reply, "success") === true;
}

/** Returns the last reply that the leader received before it sent a request, in the same term. */
export function replyBefore(history: TraceHistory, call: TracedCall): TracedCall | undefined {
  const { from, to, sent } = call;
  return callsTo(history, from, to, sent.event)
    .filter((each) => termOfCall(each) === termOfCall(call))
    .filter(({ reply }) => reply !== undefined && reply.event <= sent.event)
    .toSorted((a, b) => a.reply!.event - b.reply!.event)
    .at(-1);
}

/** Finds a prevLogIndex that did not fall after a refusal, or did not rise after a success. */
export function ignoredReply(history: TraceHistory, next: TracedCall): readonly ShownEvent[] {
  const [last, index] = [replyBefore(history, next), history.indexIn(next, "prevLogIndex")];
  if (last === undefined || index === undefined) return [];
  const sent = `sent S${next.to} prevLogIndex ${numberOf(next.sent, "prevLogIndex")}`;
  const end = acknowledgedIndex(history, last);
  if (isAcknowledged(last, next.sent.event))
    return index < end
      ? [stepAt(next.sent, `${sent} after S${next.to} had acknowledged index ${end}`)]
      : [];
  // The names of the fields that tell the leader where to retry are not standardized.
  const hints = Object.entries(last.reply!.detail.fields)
    .filter(([name, value]) => typeof value === "number" && /index|len|next|retry|hint/i.test(name))
    .map((field) => field.join(" "));
  if (fieldOf(last.reply, "success") !== false || hints.length === 0) return [];
  if (index < (history.indexIn(last, "prevLogIndex") ?? 0)) return [];
  return [stepAt(next.sent, `${sent} after a refusal with ${hints.join(" and ")}`)];
}

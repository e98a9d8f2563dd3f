import type { ShownEvent } from "../failure/explanation.ts";
import { rpcKinds } from "../invariants/facts/figure2.ts";
import type { Clue } from "./clues.ts";
import type { TraceHistory } from "./history.ts";
import { fieldOf, numberOf, type TracedCall } from "./packets.ts";
import { stepAt } from "./texts.ts";

/**
 * inspect() exposes neither nextIndex nor matchIndex. However, each request reveals nextIndex, and
 * the preceding messages show where that value may have come from.
 */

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

/** Shows where the prevLogIndex of an AppendEntries may have come from, if its value is unusual. */
export function nextIndexOrigin(history: TraceHistory, call: TracedCall): readonly ShownEvent[] {
  const { from, to, sent } = call;
  const index = history.indexIn(call, "prevLogIndex");
  if (index === undefined) return [];
  const all = callsTo(history, from, to, sent.event);
  const currentTermCalls = all.filter((each) => termOfCall(each) === termOfCall(call));

  const reply = lastRepliedCall(currentTermCalls, sent.event);
  const earlier = all.filter((each) => !currentTermCalls.includes(each));
  return [
    ...(reply === undefined ? [] : ignoredReply(history, reply, call, index)),
    ...ownLastIndexClue(history, currentTermCalls, sent.event, index),
    ...earlierTermClue(history, earlier, currentTermCalls[0] ?? call, index),
  ];
}

function lastRepliedCall(calls: readonly TracedCall[], event: number): TracedCall | undefined {
  return calls
    .filter(({ reply }) => reply !== undefined && reply.event <= event)
    .toSorted((a, b) => a.reply!.event - b.reply!.event)
    .at(-1);
}

/**
 * Finds a leader that did not lower nextIndex after a refusal, or did not raise it after a success.
 */
function ignoredReply(
  history: TraceHistory,
  last: TracedCall,
  next: TracedCall,
  index: number,
): readonly ShownEvent[] {
  const sent = `sent S${next.to} prevLogIndex ${numberOf(next.sent, "prevLogIndex")}`;
  const end = acknowledgedIndex(history, last);
  if (isAcknowledged(last, next.sent.event))
    return index < end
      ? [stepAt(next.sent, `${sent} after S${next.to} had acknowledged index ${end}`)]
      : [];
  const hints = hintsOf(last).map(([name, value]) => `${name} ${value}`);
  if (hints.length === 0 || index < (history.indexIn(last, "prevLogIndex") ?? 0)) return [];
  return [stepAt(next.sent, `${sent} after a refusal with ${hints.join(" and ")}`)];
}

/**
 * Returns the fields of a refusal that tell the leader where to retry. Their names are not
 * standardized.
 */
function hintsOf({ reply }: TracedCall): readonly (readonly [string, number])[] {
  if (fieldOf(reply, "success") !== false) return [];
  return Object.entries(reply!.detail.fields).flatMap(([name, value]) =>
    typeof value === "number" && /index|len|next|retry|hint/i.test(name)
      ? [[name, value] as const]
      : [],
  );
}

/** Finds a leader that may have used its own last index when a shorter request was acknowledged. */
function ownLastIndexClue(
  history: TraceHistory,
  calls: readonly TracedCall[],
  event: number,
  index: number,
): readonly ShownEvent[] {
  const acknowledged = calls.filter((call) => isAcknowledged(call, event));
  if (acknowledged.some((call) => endOf(history, call) >= index)) return [];
  const call = acknowledged.find((each) => leaderLastIndexAtReply(history, each) === index);
  return call === undefined ? [] : [shortAcknowledgement(history, call)];
}

/** The leader's last index when the reply to a call arrived; 0 if it is not known. */
export function leaderLastIndexAtReply(history: TraceHistory, { from, reply }: TracedCall): number {
  return history.stateAfter(from, reply!.event)?.lastIndex ?? 0;
}

export function shortAcknowledgement(history: TraceHistory, call: TracedCall): Clue {
  const subject = call.kind === rpcKinds.installSnapshot ? "the snapshot up to index" : "index";
  const reply = `S${call.to}'s acknowledgement of ${subject} ${acknowledgedIndex(history, call)}`;
  const leaderLastIndex = leaderLastIndexAtReply(history, call);
  const text = `received ${reply} when its own log already ended at ${leaderLastIndex}`;
  return { ...stepAt(call.reply!, text, { kind: "keep", name: "matchIndex" }), call };
}

/** Finds a re-elected leader that may have kept nextIndex or matchIndex from its earlier term. */
function earlierTermClue(
  history: TraceHistory,
  earlier: readonly TracedCall[],
  first: TracedCall,
  index: number,
): readonly ShownEvent[] {
  const call = earlier.findLast(
    (each) => isAcknowledged(each, first.sent.event) && endOf(history, each) === index,
  );
  // It is correct for a new leader to start at the end of its log.
  if (
    call === undefined ||
    index === 0 ||
    index === history.logAfter(first.from, first.sent.event)?.lastIndex
  )
    return [];
  return [formerAcknowledgement(history, call)];
}

export function formerAcknowledgement(history: TraceHistory, call: TracedCall): Clue {
  const subject = `S${call.to}'s acknowledgement of index ${acknowledgedIndex(history, call)}`;
  const text = `had received ${subject} when it led the earlier term ${termOfCall(call)}`;
  return { ...stepAt(call.reply!, text), call };
}

/**
 * Finds values beyond the end of a leader's log that it may have used as a follower's nextIndex.
 */
export function indicesBeyondLog(
  history: TraceHistory,
  leader: number,
  event: number,
): readonly ShownEvent[] {
  const state = history.stateAfter(leader, event);
  if (state?.role !== "leader") return [];
  const { currentTerm, lastIndex } = state;
  const beyond = `beyond the end of its present log at index ${lastIndex}`;
  const found = Array.from({ length: history.servers }, (_, follower) => {
    const all = callsTo(history, leader, follower, event);
    const currentTermCalls = all.filter((call) => termOfCall(call) === currentTerm);
    const refused = lastRepliedCall(currentTermCalls, event);
    const [name, value] =
      (refused && hintsOf(refused).find(([, hint]) => hint > lastIndex + 1)) ?? [];
    if (name !== undefined)
      return [
        stepAt(refused!.reply!, `received S${follower}'s refusal with ${name} ${value}, ${beyond}`),
      ];
    const former = currentTermCalls.length === 0 ? all.at(-1) : undefined;
    if (former === undefined || endOf(history, former) <= lastIndex) return [];
    const sent = `had sent S${follower} its log up to index ${endOf(history, former)}`;
    return [stepAt(former.sent, `${sent} in the earlier term ${termOfCall(former)}, ${beyond}`)];
  });
  return found.flat().slice(0, 1);
}

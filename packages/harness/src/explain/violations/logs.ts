import { handles } from "../../failure/action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { termIn } from "../../invariants/facts/log.ts";
import { entriesText } from "../../invariants/violation.ts";
import type { StateDetail } from "../../sim/trace.ts";
import { contentsText, whenText } from "../activity.ts";
import type { Suspect } from "../draft.ts";
import type { StateChange, TraceHistory } from "../history.ts";
import { fieldOf, numberOf, type TracedCall } from "../packets.ts";
import { stepAt } from "../texts.ts";

/** Finds AppendEntries whose entries are not those of the sender's log. Oldest first. */
export function wrongRequests(history: TraceHistory, event: number): readonly Suspect[] {
  return history.calls.flatMap((call) => {
    const { kind, sent } = call;
    if (kind !== rpcKinds.appendEntries || sent.event > event) return [];
    const problem = describeWrongRequest(history, call);
    return problem === undefined ? [] : [{ ...stepAt(sent, problem), request: call }];
  });
}

function describeWrongRequest(history: TraceHistory, call: TracedCall): string | undefined {
  const { from, sent } = call;
  const senderState = history.stateAfter(from, sent.event);
  const [first, last] = [history.indexIn(call, "prevLogIndex"), history.lastIndexOf(call)];
  // A slow sender may have stepped down since.
  if (senderState === undefined || senderState.currentTerm !== numberOf(sent, "term"))
    return undefined;
  if (first === undefined) return undefined;
  const previousTerm = numberOf(sent, "prevLogTerm");
  const expected = termIn(senderState, first);
  if (expected !== undefined && (previousTerm ?? 0) > 0 && previousTerm !== expected)
    return (
      `sent prevLogTerm ${previousTerm} for index ${first}, ` +
      `${first === 0 ? "where there is no entry" : `but its own entry is of term ${expected}`}`
    );
  for (let index = first + 1; index <= last!; index++) {
    const [term, ownTerm] = [history.termSent(call, index), termIn(senderState, index)];
    if (term !== undefined && ownTerm !== undefined && term !== ownTerm)
      return `sent entry ${index} with term ${term}, but has it with term ${ownTerm} in its log`;
  }
  return undefined;
}

/**
 * Finds AppendEntries that a server accepted although its log did not match the request (§5.3), or
 * did not match it afterwards. Oldest first.
 */
export function wrongAcceptances(
  history: TraceHistory,
  server: number,
  event: number,
): readonly Suspect[] {
  return history.calls.flatMap((call) => {
    const { to, kind, answer } = call;
    if (to !== server || kind !== rpcKinds.appendEntries || answer === undefined) return [];
    if (answer.event > event || fieldOf(answer, "success") !== true) return [];
    const text = describeWrongAcceptance(history, call);
    return text === undefined ? [] : [stepAt(answer, text, handles("log"))];
  });
}

function describeWrongAcceptance(history: TraceHistory, call: TracedCall): string | undefined {
  const { from, to, sent, arrival, answer } = call;
  const after = history.stateAfter(to, answer!.event);
  const previous = history.indexIn(call, "prevLogIndex");
  if (after === undefined || previous === undefined) return undefined;
  // A slow handler may reply after the log has changed.
  if (arrival?.event !== answer!.event && after.currentTerm !== numberOf(sent, "term"))
    return undefined;
  const before = history.stateBefore(to, arrival!.event) ?? after;
  const mismatch = mismatchOf(history, call, before);
  // A request may wait behind others, so it was handled in any of the states up to its reply.
  const meanwhile =
    arrival!.event === answer!.event
      ? []
      : history
          .changesOf(to)
          .filter(({ entry }) => arrival!.event < entry.event && entry.event <= answer!.event)
          .flatMap((change) => [change.before, change.after]);
  if (mismatch !== undefined && meanwhile.every((log) => mismatchOf(history, call, log)))
    return `accepted S${from}'s AppendEntries ${mismatch}`;
  const last = Math.min(history.lastIndexOf(call)!, numberOf(answer, "matchIndex") ?? Infinity);
  for (let index = Math.max(previous + 1, after.firstIndex); index <= last; index++) {
    const [wanted, storedTerm] = [history.termSent(call, index), termIn(after, index)];
    if (wanted === undefined || storedTerm === wanted) continue;
    if (meanwhile.some((log) => termIn(log, index) === wanted)) continue;
    const accepted = `accepted S${from}'s AppendEntries${contentsText(history, call)}`;
    if (storedTerm === undefined)
      return `${accepted}, but its log then ended at index ${after.lastIndex}`;
    const appended =
      after.lastIndex > Math.max(last, before.lastIndex)
        ? " and appended the new ones after it"
        : "";
    return `${accepted}, but kept its own entry ${index} of term ${storedTerm}${appended}`;
  }
  return arrival?.event === answer!.event ? keptTail(history, call, before, after) : undefined;
}

/** Finds entries that were kept after a conflicting entry. §5.3 requires deleting them all. */
function keptTail(
  history: TraceHistory,
  call: TracedCall,
  before: StateDetail,
  after: StateDetail,
): string | undefined {
  const last = history.lastIndexOf(call)!;
  const [former, wanted] = [termIn(before, last), history.termSent(call, last)];
  if (former === undefined || wanted === undefined || former === wanted) return undefined;
  if (after.lastIndex <= last || termIn(after, last + 1) !== termIn(before, last + 1))
    return undefined;
  const tail = entriesText(last + 1, after.lastIndex);
  return `replaced entry ${last} by that of S${call.from}, but kept ${tail} after it`;
}

/** Compares prevLogIndex and prevLogTerm of an AppendEntries with the receiver's log. */
function mismatchOf(history: TraceHistory, call: TracedCall, log: StateDetail): string | undefined {
  const index = history.indexIn(call, "prevLogIndex") ?? 0;
  const term = numberOf(call.sent, "prevLogTerm");
  if (index < log.firstIndex) return undefined;
  if (index > log.lastIndex)
    return (
      `with prevLogIndex ${index}, although its log ` +
      `${log.lastIndex === 0 ? "was empty" : `ended at index ${log.lastIndex}`}`
    );
  const storedTerm = termIn(log, index);
  return storedTerm === undefined || term === undefined || storedTerm === term
    ? undefined
    : `with prevLogIndex ${index} and prevLogTerm ${term}, although its own entry ${index} was ` +
        `of term ${storedTerm}`;
}

/**
 * Finds how this event modified or deleted the server's existing entries. Returns undefined if it
 * did not.
 */
export function lossAt(history: TraceHistory, server: number, event: number): Suspect | undefined {
  const change = history.changesOf(server).find(({ entry }) => entry.event === event);
  const loss = change && lossOf(change);
  if (change === undefined || loss === undefined) return undefined;
  const packet = history.packetOf({ server, event });
  const call = packet && history.callOf(packet);
  const isRequest = packet?.detail.kind === "arrival" && call?.kind === rpcKinds.appendEntries;
  const contents = isRequest ? contentsText(history, call) : "";
  return stepAt(
    change.entry,
    `${loss}${whenText(history, server, event)}${contents}`,
    handles("log"),
  );
}

function lossOf({ before, after }: StateChange): string | undefined {
  // The log's start moved backwards, so the same entries now have different indices.
  if (after.firstIndex < before.firstIndex) return undefined;
  const first = Math.max(before.firstIndex, after.firstIndex);
  for (let index = first; index <= before.lastIndex; index++) {
    const [former, present] = [termIn(before, index), termIn(after, index)];
    if (former === undefined || former === present) continue;
    return present === undefined
      ? `deleted ${entriesText(index, before.lastIndex)} from its log`
      : `replaced its entry ${index} of term ${former} by one of term ${present}`;
  }
  return undefined;
}

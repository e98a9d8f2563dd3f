import type { ShownEvent } from "../../failure/explanation.ts";
import { formatSeconds } from "../../failure/wording.ts";
import { numberOf, type TracedCall } from "../packets.ts";
import { duration, stepAt } from "../texts.ts";
import type { Finding, Stall } from "./stall.ts";

/** A handler that takes longer is blocked: by a lock, or by a call that it makes itself. */
const blockedAfterMs = 1000;

/** Explains a stall caused by request handlers that never return. */
export function explainWaiting(stall: Stall): Finding | undefined {
  const unanswered = oldestOfEachLink(stall.calls.filter((call) => isStuck(call, stall)));
  const oldest = unanswered[0];
  if (oldest === undefined) return undefined;
  const { from, to, method } = oldest;
  const blocker = describeBlockingCall(oldest, stall) || lastActionText(oldest, stall);
  return {
    sentence: `S${to} has not answered ${method} of S${from} for ${waitingTime(oldest, stall)}`,
    facts: blocker === "" ? [] : [blocker],
    steps: stepsOf(unanswered, stall),
  };
}

function isStuck(
  { from, to, sent, arrival, answer }: TracedCall,
  { available, endMs, history }: Stall,
): boolean {
  if (arrival === undefined || answer !== undefined) return false;
  if (!available.includes(to) || !available.includes(from) || endMs - arrival.atMs < blockedAfterMs)
    return false;
  // After a crash or a disconnection of either server, the trace may lack the answer.
  const isInterrupted = history.entries.some(
    ({ event, detail }) =>
      event >= sent.event &&
      (detail?.kind === "crash" || detail?.kind === "disconnect" || detail?.kind === "pause") &&
      detail.servers.some((server) => server === from || server === to),
  );
  if (isInterrupted) return false;
  const { readAs, isStandalone } = sent.detail;
  if (readAs === undefined) return true;
  if (readAs === "unreadable" || readAs === "Other") return !isStandalone;
  // A one-way request may legitimately be ignored, so the server counts as blocked only if it has
  // sent nothing since.
  const isStale = numberOf(sent, "term")! < (history.stateAfter(to, Infinity)?.currentTerm ?? 0);
  const last = history.entries.findLast(
    ({ server, detail }) =>
      server === to && (detail?.kind === "request" || detail?.kind === "answer"),
  );
  return readAs === "AppendEntries" && !isStale && (last?.event ?? 0) < arrival.event;
}

/** Keeps the oldest unanswered call of each pair of servers. */
function oldestOfEachLink(calls: readonly TracedCall[]): TracedCall[] {
  return calls.filter(
    (call) => calls.find(({ from, to }) => from === call.from && to === call.to) === call,
  );
}

function waitingTime({ arrival }: TracedCall, { endMs }: Stall): string {
  return duration(endMs - arrival!.atMs);
}

/** The last thing that a server did, up to an event. */
function lastAction(server: number, event: number, { history }: Stall) {
  return history.entries.findLast(
    (entry) =>
      entry.server === server &&
      entry.event <= event &&
      ["request", "answer", "deliver", "snapshot"].includes(entry.detail?.kind ?? ""),
  );
}

/**
 * Finds a call that may be blocking the handler of an unanswered request: the server's last action
 * before the request arrived, if that call still had no reply. A call that failed long ago cannot
 * explain a server that is still silent.
 */
function findBlockingCall({ to: server, arrival }: TracedCall, stall: Stall) {
  const last = lastAction(server, arrival!.event, stall)?.event;
  const isSilent = lastAction(server, Infinity, stall)?.event === last;
  return stall.calls.find(
    ({ from, sent, reply, lost }) =>
      from === server &&
      sent.event === last &&
      reply === undefined &&
      (lost === undefined ||
        (lost.event > arrival!.event && (!isSilent || stall.endMs - lost.atMs < blockedAfterMs))),
  );
}

function describeBlockingCall(unanswered: TracedCall, stall: Stall): string {
  const blocking = findBlockingCall(unanswered, stall);
  if (blocking === undefined) return "";
  const state = stall.available.includes(blocking.to) ? "" : ", which is unavailable";
  return (
    `S${blocking.from} itself received no reply to its ${blocking.method} ` +
    `to S${blocking.to}${state}`
  );
}

/** States since when the server has sent nothing, if that is before it received the request. */
function lastActionText({ to, arrival }: TracedCall, stall: Stall): string {
  const last = lastAction(to, Infinity, stall);
  if (last === undefined || last.event >= arrival!.event) return "";
  const time = formatSeconds(last.atMs);
  return last.detail?.kind === "snapshot"
    ? `S${to} has sent nothing since its service called snapshot(${last.detail.index}) at ${time}`
    : `S${to} has sent nothing since ${time}`;
}

function stepsOf(unanswered: readonly TracedCall[], stall: Stall): ShownEvent[] {
  const steps = unanswered
    .slice(0, 5)
    .map(({ from, method, arrival }) =>
      stepAt(arrival!, `receives ${method} of S${from}, and has not answered it`),
    );
  const blocking = findBlockingCall(unanswered[0]!, stall);
  if (blocking !== undefined)
    steps.push(
      stepAt(blocking.sent, `sends ${blocking.method} to S${blocking.to} and receives no reply`),
    );
  return steps;
}

import { serverNames } from "../../sim/sim-event.ts";
import type { ShownEvent } from "../explanation.ts";
import { numberOf, type TracedCall } from "../packets.ts";
import { duration, seconds, stepAt } from "../texts.ts";
import type { Finding, Standstill } from "./standstill.ts";

/** A handler that takes longer is blocked: by a lock, or by a call that it makes itself. */
const longMs = 1000;

/** Explains a lack of progress by requests whose handlers do not return. */
export function explainWaiting(standstill: Standstill): Finding | undefined {
  const unanswered = oldestOfEachLink(standstill.calls.filter((call) => isStuck(call, standstill)));
  const oldest = unanswered[0];
  if (oldest === undefined) return undefined;
  const cycle = findCycle(unanswered);
  const { to } = oldest;
  const blocker = cycle
    ? ""
    : ownCallText(oldest, standstill) || lastActionText(oldest, standstill);
  const sentence =
    cycle === undefined
      ? `S${to} has not answered ${oldest.method} of S${oldest.from} for ` +
        waited(oldest, standstill)
      : `${serverNames(cycle)} wait for each other: each has sent a request that ` +
        `${cycle.length === 2 ? "the other" : "another of them"} has not answered`;
  return {
    sentence,
    idle: to,
    facts: [
      ...(blocker === "" ? [] : [blocker]),
      ...unanswered.slice(0, 4).map((call) => factOf(call, standstill)),
    ],
    steps: stepsOf(unanswered, standstill),
  };
}

function isStuck(
  { from, to, sent, arrival, answer }: TracedCall,
  { available, endMs, history }: Standstill,
): boolean {
  if (arrival === undefined || answer !== undefined) return false;
  if (!available.includes(to) || !available.includes(from) || endMs - arrival.atMs < longMs)
    return false;
  const { readAs, isStandalone } = sent.detail;
  if (readAs === undefined) return true;
  if (readAs === "unreadable" || readAs === "Other") return !isStandalone;
  // A one-way request may rightly be ignored. Only a server that has fallen silent is blocked.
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

function waited({ arrival }: TracedCall, { endMs }: Standstill): string {
  return duration(endMs - arrival!.atMs);
}

function factOf(call: TracedCall, standstill: Standstill): string {
  return (
    `S${call.to} received ${call.method} of S${call.from} ${waited(call, standstill)} before ` +
    "the end and has not answered it"
  );
}

/** Finds servers that wait for each other: each has an unanswered request to the next one. */
function findCycle(unanswered: readonly TracedCall[]): number[] | undefined {
  const search = (path: readonly number[]): number[] | undefined => {
    for (const { from, to } of unanswered) {
      if (from !== path.at(-1)) continue;
      const start = path.indexOf(to);
      const found = start >= 0 ? path.slice(start) : search([...path, to]);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  for (const { from } of unanswered) {
    const cycle = search([from]);
    if (cycle !== undefined) return cycle.toSorted((a, b) => a - b);
  }
  return undefined;
}

/** The last thing that a server did, up to an event. */
function lastAction(server: number, event: number, { history }: Standstill) {
  return history.entries.findLast(
    (entry) =>
      entry.server === server &&
      entry.event <= event &&
      ["request", "answer", "deliver", "snapshot"].includes(entry.detail?.kind ?? ""),
  );
}

/**
 * Finds a call that may block the handler of an unanswered request: the last thing that the server
 * did before the request arrived, if it still had no reply. It does not block a server that has
 * remained silent long after it failed.
 */
function ownCall({ to: server, arrival }: TracedCall, standstill: Standstill) {
  const last = lastAction(server, arrival!.event, standstill)?.event;
  const isSilent = lastAction(server, Infinity, standstill)?.event === last;
  return standstill.calls.find(
    ({ from, sent, reply, lost }) =>
      from === server &&
      sent.event === last &&
      reply === undefined &&
      (lost === undefined ||
        (lost.event > arrival!.event && (!isSilent || standstill.endMs - lost.atMs < longMs))),
  );
}

function ownCallText(unanswered: TracedCall, standstill: Standstill): string {
  const own = ownCall(unanswered, standstill);
  if (own === undefined) return "";
  const state = standstill.available.includes(own.to) ? "" : ", which is unavailable";
  return `S${own.from} itself received no reply to its ${own.method} to S${own.to}${state}`;
}

/** States since when the server has sent nothing, if that is before it received the request. */
function lastActionText({ to, arrival }: TracedCall, standstill: Standstill): string {
  const last = lastAction(to, Infinity, standstill);
  if (last === undefined || last.event >= arrival!.event) return "";
  const at = seconds(last.atMs);
  return last.detail?.kind === "snapshot"
    ? `S${to} has sent nothing since its service called snapshot(${last.detail.index}) at ${at}`
    : `S${to} has sent nothing since ${at}`;
}

function stepsOf(unanswered: readonly TracedCall[], standstill: Standstill): ShownEvent[] {
  const steps = unanswered
    .slice(0, 5)
    .map(({ from, method, arrival }) =>
      stepAt(arrival!, `receives ${method} of S${from} and never answers it`),
    );
  const own = ownCall(unanswered[0]!, standstill);
  if (own !== undefined)
    steps.push(stepAt(own.sent, `sends ${own.method} to S${own.to} and receives no reply`));
  return steps;
}

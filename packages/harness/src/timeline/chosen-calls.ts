// Finds the calls that ran in some events, and those that caused them.
import {
  type Call,
  isSameActor,
  outermost,
  positionsIn,
  type Statement,
  statementsOf,
  stepOf,
} from "./calls.ts";
import { isEffect, lastChanges } from "./code-notes.ts";
import { nameOf, type Timeline, type TimelineEntry } from "./timeline.ts";

export interface ChosenCall {
  readonly call: Call;
  /** The entry for which it was chosen. */
  readonly position: number;
  /** The events for which it is shown, with their weights. */
  readonly events: Map<number, number>;
  /** From 0 to 1. Calls with less weight are left out or folded first. */
  readonly weight: number;
  /** Names the message that it handles, or the call that started its goroutine. */
  readonly origin: string | undefined;
  /** Whether it is chosen only as the origin of another call. */
  readonly isOrigin: boolean;
  /** False if it, or the message that it handles, began before the recorded steps. */
  readonly isWhole: boolean;
}

/** The share of its weight that an event passes on to the next one, and a call to its origins. */
const shares = {
  nextWrite: 0.93,
  nextEvent: 0.85,
  starter: 0.97,
  sender: 0.75,
  writer: 0.6,
  idleCall: 0.3,
};

/** Of the fields that the first event reads, the writers of so many are offered. */
const maxWriters = 2;

/** Enough for the sender of a message, and the call that started the sender's goroutine. */
const maxOrigins = 2;

/** `events` are in the order of their importance. */
export function chooseCalls(timeline: Timeline, events: readonly number[]): readonly ChosenCall[] {
  const owners = statementsOf(timeline);
  const { entries } = timeline;
  const chosen = new Map<Call, ChosenCall>();
  const choose = (position: number, weight: number, follows: number) => {
    const [outer, { event }] = [outermost(owners.get(position)!, position), entries[position]!];
    const [call, origin] = [withoutWrappers(timeline, outer), originOf(timeline, outer, position)];
    const known = chosen.get(call);
    const all = known?.events ?? new Map<number, number>();
    all.set(event, Math.max(weight, all.get(event) ?? 0));
    if (known && known.weight >= weight) return;
    const source = origin && follows > 0 ? stepNear(timeline, owners, origin.position) : undefined;
    // A loop may have run since the server started.
    const hasStart = call.args !== undefined || call.statements.some(({ loopEnd }) => loopEnd);
    const [isWhole, isOrigin] = [hasStart && origin?.position !== -1, follows < maxOrigins];
    chosen.set(call, {
      call,
      position,
      events: all,
      weight,
      origin: origin?.text,
      isWhole,
      isOrigin,
    });
    if (source !== undefined) choose(source, weight * origin!.share, follows - 1);
  };
  for (const [i, event] of events.entries()) {
    const { own, near } = stepsIn(timeline, event);
    const byCall = new Map<Call, number[]>();
    for (const position of near) {
      const call = outermost(owners.get(position)!, position);
      byCall.get(call)?.push(position) ?? byCall.set(call, [position]);
    }
    // Beside a handler, an event may wake a loop that finds nothing to do.
    const groups = [...byCall.values()];
    const isBusy = (positions: number[]) =>
      positions.length >= Math.max(...groups.map(({ length }) => length)) ||
      positions.some((position) => isEffect(entries[position]!));
    for (const positions of groups) {
      const isWrite = positions.some((it) => entries[it]!.changes && isEffect(entries[it]!));
      const weight = (isWrite ? shares.nextWrite : shares.nextEvent) ** i;
      choose(positions.at(-1)!, weight * (isBusy(positions) ? 1 : shares.idleCall), maxOrigins);
    }
    // In Go, a handler's answer is an event of its own.
    const read =
      own.length > 0 ? own : [...byCall.keys()].flatMap((it) => positionsIn(it.statements));
    const writes = i > 0 ? [] : [...lastChanges(timeline, read).keys()];
    for (const position of writes.filter((it) => owners.has(it)).slice(0, maxWriters))
      choose(position, shares.writer, 0);
  }
  return [...chosen.values()];
}

/** Returns the positions of an event's steps. If it has none, `near` has those next to it. */
export function stepsIn(timeline: Timeline, event: number) {
  const [{ entries }, owners] = [timeline, statementsOf(timeline)];
  const inEvent = [...entries.keys()].filter((position) => entries[position]!.event === event);
  const own = inEvent.filter((position) => owners.has(position));
  const near = own.length > 0 ? own : inEvent.flatMap((it) => stepNear(timeline, owners, it) ?? []);
  return { own, near };
}

/** A function such as `(args) => this.appendEntries(args)` only passes its call on. */
function withoutWrappers(timeline: Timeline, call: Call): Call {
  const [statement, other] = call.statements;
  if (!statement || other || statement.lastLine > statement.line) return call;
  const [inner, second] = statement.calls;
  const decides = statement.positions.some(
    (it) => stepOf(timeline.entries[it]!)?.step === "condition",
  );
  const target = inner && !second && !decides ? withoutWrappers(timeline, inner) : undefined;
  return target?.statements[1] ? target : call;
}

/** A message arrives before its handler begins, and is answered after the handler has returned. */
function stepNear(
  timeline: Timeline,
  owners: ReadonlyMap<number, Statement>,
  position: number,
): number | undefined {
  const { entries } = timeline;
  const entry = entries[position];
  if (entry === undefined || (entry.server < 0 && entry.goroutine === undefined)) return undefined;
  const { detail } = entry;
  // A TypeScript service applies a command in an event of its own.
  if (detail?.kind === "apply" && entry.goroutine === undefined) {
    const isDelivery = ({ detail: other, server }: TimelineEntry, i: number) =>
      i < position &&
      server === entry.server &&
      other?.kind === "deliver" &&
      other.index === detail.index;
    return stepNear(timeline, owners, entries.findLastIndex(isDelivery));
  }
  const direction = packetOf(entry)?.stage === "arrival" ? 1 : -1;
  for (let i = position; entries[i] !== undefined; i += direction) {
    if (entry.goroutine === undefined && entries[i]!.event !== entry.event) break;
    if (owners.has(i) && isSameActor(entries[i]!, entry)) return i;
  }
  return undefined;
}

function packetOf({ content }: TimelineEntry) {
  return typeof content !== "string" && content.kind === "message" ? content : undefined;
}

/** A function may return the promise of another one, which goes on after it. */
function handlerOf(call: Call): Call {
  const isReturned =
    call.caller?.results?.[0] && call.caller.statements.at(-1)!.calls.includes(call);
  return isReturned ? handlerOf(call.caller!) : call;
}

/** Returns the last message that a call has got up to a position, or else its `go` statement. */
function originOf(timeline: Timeline, call: Call, position: number) {
  const { entries } = timeline;
  const entry = entries[position]!;
  const received = entries.findLastIndex(
    (it, i) =>
      i <= position &&
      isSameActor(it, entry) &&
      (entry.goroutine !== undefined || it.event === entry.event) &&
      /^(?:arrival|reply)$/.test(packetOf(it)?.stage ?? ""),
  );
  // A handler that has awaited something got its request in its first event.
  const first = entries[handlerOf(call).start]!;
  const isRequest = (it: TimelineEntry) =>
    it.event === first.event && isSameActor(it, first) && packetOf(it)?.stage === "arrival";
  const message = entries[received] ?? entries.find(isRequest);
  const packet = message && packetOf(message);
  if (packet) {
    const stage = packet.stage === "arrival" ? "request" : "answer";
    const isSent = (it: TimelineEntry) =>
      packetOf(it)?.stage === stage && packetOf(it)!.call === packet.call;
    const sent = entries.findLastIndex((it, i) => i < position && isSent(it));
    const sender = entries[sent] ?? packet.peer;
    const what = stage === "request" ? packet.method : `the reply to ${packet.method}`;
    const from = sender ? ` from ${nameOf(timeline, sender)}` : "";
    const when = entries[sent] ? `, sent in #${entries[sent].event}` : "";
    const isEarlier = stage === "answer" && message.atMs < entry.atMs - 1;
    const verb = isEarlier ? `had received in #${message.event}` : "receives";
    return { position: sent, text: `${verb} ${what}${from}${when}`, share: shares.sender };
  }
  // The start of a goroutine says little about a later round of its loop.
  if (call.statements.some(({ loopEnd, start }) => loopEnd && entries[start]!.event > first.event))
    return undefined;
  const started = entries.findLastIndex(
    ({ content, server }) =>
      typeof content !== "string" &&
      content.kind === "statement" &&
      server === entry.server &&
      content.child === (entry.goroutine ?? -1),
  );
  return (
    entries[started] && {
      position: started,
      text: `started in #${entries[started].event}`,
      share: shares.starter,
    }
  );
}

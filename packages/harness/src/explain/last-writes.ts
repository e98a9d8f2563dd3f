// A failure shows where a wrong value is used. These steps show the event that made the value, or
// the one that should have changed it.
import type { StatePart } from "../action.ts";
import { type Doubt, type Fact, stepsIn } from "./draft.ts";
import type { ShownEvent } from "./explanation.ts";
import type { History } from "./history.ts";
import { callsTo, endOf, isAcknowledged, termOfCall } from "./next-index.ts";
import { whenText } from "./occasion.ts";
import { numberOf } from "./packets.ts";
import { times } from "./texts.ts";
import type { Write, WriteLog } from "./variables.ts";

/** `writes` is undefined unless the run was repeated to watch the variables of a user's Raft. */
export function lastWrites(
  history: History,
  writes: WriteLog | undefined,
  doubts: readonly Doubt[],
): readonly Fact[] {
  const facts = doubts.flatMap((doubt): readonly Fact[] => {
    const { server, value, peer, event } = doubt;
    if (value === "timer") return writes ? ofTimer(history, writes, doubt) : [];
    if (value !== "nextIndex" && value !== "matchIndex") return ofPart(history, value, doubt);
    if (writes === undefined) return [];
    if (!doubt.isChecked) {
      const write = writes.last(server, `${value}[${peer}]`, event);
      return write ? [stepOf(history, write, doubt)] : [];
    }
    const wrong = wrongIndex(history, writes, doubt);
    return wrong.length === 0 && doubt.isCounted ? allMatches(history, writes, doubt) : wrong;
  });
  // One wrong value often makes the next one in the same event.
  const steps = stepsIn(facts);
  return facts.filter(
    (fact) => typeof fact === "string" || steps.find(({ event }) => event === fact.event) === fact,
  );
}

function allMatches({ servers }: History, writes: WriteLog, { server, event }: Doubt) {
  const known = [...Array(servers).keys()].flatMap((peer) => {
    const write = writes.last(server, `matchIndex[${peer}]`, event);
    return write === undefined ? [] : [`${write.value} for S${peer}`];
  });
  return known.length === 0 ? [] : [`S${server} had matchIndex ${known.join(", ")}`];
}

/** A timer's event has no occasion that the trace shows. */
function when(history: History, server: number, event: number): string {
  const state = history.stateAfter(server, event);
  const role = state === undefined ? "" : ` as a ${state.role} in term ${state.currentTerm}`;
  return whenText(history, server, event) || role;
}

function stepOf(history: History, write: Write, { event, isDue }: Doubt, remark = ""): ShownEvent {
  const { server, name, value } = write;
  const due = isDue && write.event < event ? history.entriesOf(event)[0] : undefined;
  const { event: at, atMs } = due ?? write;
  const did = due ? `left ${name} at ${value}` : `set ${name} to ${value}`;
  const text = `S${server} ${did}${when(history, server, at)}${remark}`;
  return { event: at, atMs, server, text, action: { kind: due ? "keep" : "write", name } };
}

function ofPart(
  history: History,
  name: Exclude<StatePart, "log">,
  doubt: Doubt,
): readonly ShownEvent[] {
  const { server, event, isDue } = doubt;
  const changes = history.changesOf(server).filter(({ entry }) => entry.event <= event);
  // A value that has never changed has only the event that should have changed it.
  const change =
    changes.findLast(({ before, after }) => before[name] !== after[name]) ??
    (isDue ? changes[0] : undefined);
  if (change === undefined || (change.hasRestarted && !isDue)) return [];
  return [stepOf(history, { ...change.entry, name, value: change.after[name] }, doubt)];
}

/** Finds a nextIndex beyond the leader's log, or a matchIndex other than what was acknowledged. */
function wrongIndex(history: History, writes: WriteLog, doubt: Doubt): readonly ShownEvent[] {
  const { server, value, event } = doubt;
  const state = history.stateAfter(server, event);
  const term = state?.currentTerm ?? ledTerm(history, server, event);
  if (term === undefined || (state !== undefined && state.role !== "leader")) return [];
  const peers = doubt.peer === undefined ? [...Array(history.servers).keys()] : [doubt.peer];
  const steps = peers.flatMap((peer) => {
    const write = peer === server ? undefined : writes.last(server, `${value}[${peer}]`, event);
    if (write === undefined || write.event < history.bootOf(server, event)) return [];
    const index = (write.value as number) + history.indexShift;
    if (value === "nextIndex") {
      if (state === undefined || index <= state.lastIndex + 1) return [];
      const end = `its log in term ${term} ended at index ${state.lastIndex - history.indexShift}`;
      return [stepOf(history, write, doubt, `, but ${end}`)];
    }
    const highest = acknowledged(history, { server, peer, term, event });
    if (index === highest || (index < highest && !doubt.isDue)) return [];
    const only = index > highest ? "only " : "";
    const what = highest === 0 ? "no entry" : `${only}index ${highest - history.indexShift}`;
    return [
      stepOf(history, write, doubt, `, but S${peer} had acknowledged ${what} in term ${term}`),
    ];
  });
  // The others were probably made by the same line.
  return steps.toSorted((a, b) => a.event - b.event).slice(-1);
}

function ledTerm(history: History, server: number, event: number): number | undefined {
  const call = history.calls.findLast(({ from, sent }) => from === server && sent.event <= event);
  return call && history.lastIndexOf(call) !== undefined ? termOfCall(call) : undefined;
}

/** Returns the highest index that the replies of a follower in a term have acknowledged. */
function acknowledged(history: History, of: Record<"server" | "peer" | "term" | "event", number>) {
  return callsTo(history, of.server, of.peer, of.event)
    .filter((call) => termOfCall(call) === of.term && isAcknowledged(call, of.event))
    .reduce((highest, call) => {
      const named = (numberOf(call.reply, "matchIndex") ?? -1) + history.indexShift;
      return Math.max(highest, endOf(history, call), named);
    }, 0);
}

function ofTimer(history: History, writes: WriteLog, doubt: Doubt): readonly Fact[] {
  const { server, event, isChecked } = doubt;
  const all = writes.ofTimer(server).filter((write) => write.event <= event);
  const last = all.at(-1);
  if (last === undefined) return [];
  const { name, atMs } = last;
  const later = history.calls.filter(
    (call) =>
      call.to === server &&
      history.lastIndexOf(call) !== undefined &&
      call.answer !== undefined &&
      call.answer.event > last.event &&
      call.answer.event <= event &&
      numberOf(call.answer, "term") === termOfCall(call),
  );
  if (isChecked && later.length === 0) return [];
  if (all.length === 1 || last.event <= history.bootOf(server, event))
    return [`S${server} has not set ${name} since it started`];
  const since = later.length > 0 ? `, and answered its leader ${times(later.length)} since` : "";
  const text = `S${server} last set ${name}${when(history, server, last.event)}${since}`;
  return [{ event: last.event, atMs, server, text, action: { kind: "write", name } }];
}

import { handles } from "../../action.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { Failure } from "../../run-types.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import type { ShownEvent } from "../explanation.ts";
import type { History, StateChange } from "../history.ts";
import { occasionOf, packetText, whenText } from "../occasion.ts";
import { isPacket, numberOf } from "../packets.ts";
import { duration, logEnd, stepAt } from "../texts.ts";

/** Things that came late are other faults than things that never came. */

/** Reports whether what a failure has missed may happen after it. */
export function mayComeLate({ symptom }: Failure): boolean {
  const kind = symptom?.kind;
  return kind === "writeAhead" || kind === "durableQuorum" || kind === "applyOrder";
}

/** Returns what a server did from an event on, until it crashed. */
function entriesFrom({ entries }: History, server: number, event: number): readonly TraceEntry[] {
  const later = entries.filter((entry) => entry.event >= event);
  const crash = later.findIndex(
    ({ detail }) => detail?.kind === "crash" && detail.servers.includes(server),
  );
  return later.slice(0, crash < 0 ? undefined : crash).filter((entry) => entry.server === server);
}

/** States when a server saved after the event in which it had relied on a save. */
export function lateSave(sequel: History, server: number, event: number): readonly string[] {
  const own = entriesFrom(sequel, server, event);
  const isSent = (entry: TraceEntry) =>
    entry.event === event && isPacket(entry) && ["request", "answer"].includes(entry.detail.kind);
  const isSave = ({ detail }: TraceEntry) => detail?.kind === "save";
  const sent = own.findIndex(isSent);
  const save = own.slice(sent + 1).find(isSave);
  if (save === undefined || own[0]?.event !== event) return [];
  if (save.event === event)
    return sent < 0
      ? []
      : [`S${server} saved in the same event, but after it had sent the message`];
  const later = `${duration(save.atMs - own[0].atMs)} later`;
  const operation = save.detail?.kind === "save" && save.detail.fileOperation;
  if (operation)
    return [
      `if the run continues, S${server} next changes a file in event ${save.event} (${operation})`,
    ];
  const occasion = occasionOf(sequel, server, save.event);
  if (occasion === undefined)
    return [`if the run continues, S${server} saves its state ${later}, without a new message`];
  // After a save in the event itself, the contents are wrong and not the time.
  return own.find(isSave) === save
    ? [`if the run continues, S${server} does not save until it has ${occasion.text}, ${later}`]
    : [];
}

/** States that a server passed an index to env.apply() after a higher one, in `early`. */
export function lateDelivery(sequel: History, early: TraceEntry, index: number): readonly string[] {
  const indexOf = ({ detail }: TraceEntry) =>
    detail?.kind === "deliver" && !detail.isSnapshot ? detail.index : -1;
  const own = entriesFrom(sequel, early.server, early.event);
  const higher = own.findIndex((entry) => indexOf(entry) === indexOf(early));
  const late = own.slice(higher + 1).find((entry) => indexOf(entry) === index);
  if (late === undefined || indexOf(early) <= index) return [];
  const when =
    late.event === early.event ? "in the same event" : `${duration(late.atMs - early.atMs)} later`;
  return [`S${early.server} does not skip index ${index}: it passes it to env.apply() ${when}`];
}

/** Shows how the term or the log changed while the handler that answered in an event waited. */
export function slowHandler(
  history: History,
  server: number,
  event: number,
): readonly ShownEvent[] {
  const packet = history.handledIn({ server, event });
  const { arrival, answer } = (packet && history.callOf(packet)) ?? {};
  if (arrival === undefined || answer === undefined || answer !== packet) return [];
  const change = history
    .changesOf(server)
    .findLast(
      (each) =>
        each.entry.event > arrival.event &&
        each.entry.event < event &&
        (hasNewEnd(each) || each.before.currentTerm !== each.after.currentTerm),
    );
  if (change === undefined) return [];
  const waited = `and answered it only ${duration(answer.atMs - arrival.atMs)} later`;
  const when = whenText(history, server, change.entry.event);
  const { lastIndex, lastTerm, currentTerm } = change.after;
  return [
    stepAt(arrival, `received ${packetText(history, arrival)}, ${waited}`),
    hasNewEnd(change)
      ? stepAt(
          change.entry,
          `meanwhile got a log that ${logEnd(lastIndex, lastTerm)}${when}`,
          handles("log"),
        )
      : stepAt(change.entry, `meanwhile entered term ${currentTerm}`),
  ];
}

/** Finds the event until which the log had the end that a RequestVote of a later event names. */
export function formerLogEnd(
  history: History,
  server: number,
  event: number,
): readonly ShownEvent[] {
  const call = history.calls.find(
    ({ from, kind, sent }) =>
      from === server && kind === rpcKinds.requestVote && sent.event === event,
  );
  if (call === undefined) return [];
  const [index, term] = [history.indexIn(call, "lastLogIndex"), numberOf(call.sent, "lastLogTerm")];
  const change = history
    .changesOf(server)
    .findLast((each) => each.entry.event <= event && hasNewEnd(each));
  if (change === undefined || change.before.lastIndex !== index || change.before.lastTerm !== term)
    return [];

  const when = whenText(history, server, change.entry.event);
  return [stepAt(change.entry, `had such a log earlier, but changed it${when}`, handles("log"))];
}

function hasNewEnd({ before, after }: StateChange): boolean {
  return before.lastIndex !== after.lastIndex || before.lastTerm !== after.lastTerm;
}

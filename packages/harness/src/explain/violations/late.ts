import { handles } from "../../failure/action.ts";
import type { ShownEvent } from "../../failure/explanation.ts";
import type { Failure } from "../../failure/run-failure.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import type { TraceEntry } from "../../sim/trace.ts";
import { activityIn, packetText, whenText } from "../activity.ts";
import type { StateChange, TraceHistory } from "../history.ts";
import { isPacket, numberOf } from "../packets.ts";
import { duration, logEnd, stepAt } from "../texts.ts";

/**
 * Distinguishes actions that came late from actions that never happened, since they point to
 * different bugs.
 */

/** Reports whether the action whose absence caused a failure may still happen later. */
export function mayHappenLater({ symptom }: Failure): boolean {
  const kind = symptom?.kind;
  return kind === "writeAhead" || kind === "durableQuorum" || kind === "applyOrder";
}

/** Returns what a server did from an event on, until it crashed. */
function entriesFrom(
  { entries }: TraceHistory,
  server: number,
  event: number,
): readonly TraceEntry[] {
  const later = entries.filter((entry) => entry.event >= event);
  const crash = later.findIndex(
    ({ detail }) => detail?.kind === "crash" && detail.servers.includes(server),
  );
  return later.slice(0, crash < 0 ? undefined : crash).filter((entry) => entry.server === server);
}

/**
 * Describes when a server saved its state, if that was after the event that depended on the save.
 */
export function lateSave(
  continuation: TraceHistory,
  server: number,
  event: number,
): readonly string[] {
  const serverEntries = entriesFrom(continuation, server, event);
  const isSent = (entry: TraceEntry) =>
    entry.event === event && isPacket(entry) && ["request", "answer"].includes(entry.detail.kind);
  const isSave = ({ detail }: TraceEntry) => detail?.kind === "save";
  const sent = serverEntries.findIndex(isSent);
  const save = serverEntries.slice(sent + 1).find(isSave);
  if (save === undefined || serverEntries[0]?.event !== event) return [];
  if (save.event === event)
    return sent < 0
      ? []
      : [`S${server} saved in the same event, but after it had sent the message`];
  const later = `${duration(save.atMs - serverEntries[0].atMs)} later`;
  const operation = save.detail?.kind === "save" && save.detail.fileOperation;
  if (operation)
    return [
      `if the run continues, S${server} next changes a file in event ${save.event} (${operation})`,
    ];
  const activity = activityIn(continuation, server, save.event);
  if (activity === undefined)
    return [`if the run continues, S${server} saves its state ${later}, without a new message`];
  // If the server also saved in the event itself, the problem is what it saved, not when.
  return serverEntries.find(isSave) === save
    ? [`if the run continues, S${server} does not save until it has ${activity.text}, ${later}`]
    : [];
}

/**
 * Reports that `index` was delivered late rather than skipped: the server passed it to env.apply()
 * after the higher index in `early`.
 */
export function lateDelivery(
  continuation: TraceHistory,
  early: TraceEntry,
  index: number,
): readonly string[] {
  const indexOf = ({ detail }: TraceEntry) =>
    detail?.kind === "deliver" && !detail.isSnapshot ? detail.index : -1;
  const serverEntries = entriesFrom(continuation, early.server, early.event);
  const higher = serverEntries.findIndex((entry) => indexOf(entry) === indexOf(early));
  const late = serverEntries.slice(higher + 1).find((entry) => indexOf(entry) === index);
  if (late === undefined || indexOf(early) <= index) return [];
  const when =
    late.event === early.event ? "in the same event" : `${duration(late.atMs - early.atMs)} later`;
  return [`S${early.server} does not skip index ${index}: it delivers it ${when}`];
}

/**
 * Describes how the term or log changed while the handler that replied in this event was suspended.
 */
export function slowHandler(
  history: TraceHistory,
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

/**
 * Finds the log change that made a RequestVote's last index and term stale: they match the log as
 * it was before that change.
 */
export function formerLogEnd(
  history: TraceHistory,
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

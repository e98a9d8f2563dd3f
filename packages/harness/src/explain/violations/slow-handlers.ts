import { handles } from "../../failure/action.ts";
import type { ShownEvent } from "../../failure/explanation.ts";
import { packetText, whenText } from "../activity.ts";
import type { StateChange, TraceHistory } from "../history.ts";
import { duration, logEnd, stepAt } from "../texts.ts";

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

function hasNewEnd({ before, after }: StateChange): boolean {
  return before.lastIndex !== after.lastIndex || before.lastTerm !== after.lastTerm;
}

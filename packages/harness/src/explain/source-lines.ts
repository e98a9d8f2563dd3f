// Adds source lines to the steps of an explanation, from a timeline of the steps' events.
import type { ShownEvent } from "../failure/explanation.ts";
import { type Scope, windowsAround } from "../timeline/scope.ts";
import { placesOf, type Timeline } from "../timeline/timeline.ts";
import { EventLines, type SourceLine } from "./event-lines.ts";
import type { TraceHistory } from "./history.ts";

interface Recording {
  /** It includes conditions and returns. */
  readonly timeline: Timeline;
  /** The lines of its stacks, by their places. */
  readonly lines: ReadonlyMap<string, SourceLine>;
}

/** Replays the run to the end of the scope. */
export type RecordRun = (scope: Scope) => Promise<Recording>;

export async function withSourceLines(
  steps: readonly ShownEvent[],
  history: TraceHistory,
  record: RecordRun,
): Promise<readonly ShownEvent[]> {
  const events = steps.flatMap(({ action, event }) => (action === undefined ? [] : event));
  if (events.length === 0) return steps;
  const { timeline, lines } = await record({ windows: windowsAround(events, 0, 0) });
  return steps.map((step) => {
    const { event, atMs, server, action } = step;
    if (action === undefined || server === undefined) return step;
    // Compare the time too: if inspect() has side effects, the replay may differ.
    const entries = timeline.entries
      .filter((entry) => entry.event === event && entry.atMs === atMs && entry.stack !== undefined)
      .map((entry) => ({ ...entry, lines: placesOf(timeline, entry).map((it) => lines.get(it)!) }));
    const [line, caller] = new EventLines(entries, history, { event, server }).linesOf(action);
    if (line === undefined) return step;
    const isOther = caller !== undefined && caller !== line;
    return { ...step, place: line.place, ...(isOther && { caller: caller.place }) };
  });
}

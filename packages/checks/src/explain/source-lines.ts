// Adds source lines to the steps of an explanation, from a timeline of the steps' events.
import type { ShownEvent } from "@raft-stress/results";
import {
  placesOf,
  type Scope,
  type Timeline,
  type TimelineEntry,
  windowsAround,
} from "@raft-stress/timeline";
import { EventLines, type SourceLine } from "./event-lines.ts";
import type { TraceHistory } from "./history.ts";
import type { OpenAwait, Waiting } from "./open-awaits.ts";
import { isPacket, type PacketEntry } from "./packets.ts";

interface Recording {
  /** It includes conditions and returns. */
  readonly timeline: Timeline;
  /** The lines of its stacks, by their places. */
  readonly lines: ReadonlyMap<string, SourceLine>;
  /** As they were before the last event of the scope. */
  readonly awaits?: readonly OpenAwait[];
}

/** Replays the run to the end of the scope. */
export type RecordRun = (scope: Scope) => Promise<Recording>;

/** Names the kind of message that an entry sends; undefined for other entries. */
function sentKind({ detail }: Pick<TimelineEntry, "detail">): string | undefined {
  const isSent = detail?.kind === "request" || detail?.kind === "answer";
  return isSent ? `${detail.kind} ${detail.readAs ?? detail.method}` : undefined;
}

/** Returns the first message of each kind up to an event. */
function firstMessages({ entries }: TraceHistory, last: number): readonly PacketEntry[] {
  const sent = entries.filter(isPacket).filter((it) => it.event <= last && sentKind(it));
  return [...new Map(sent.toReversed().map((it) => [sentKind(it), it])).values()];
}

/** Returns the places that sent several kinds of messages, which say little about any of them. */
function transportOf(timeline: Timeline): ReadonlySet<string> {
  const kinds = new Map<string, string>();
  const shared = new Set<string>();
  for (const entry of timeline.entries) {
    const kind = sentKind(entry);
    if (kind === undefined) continue;
    for (const place of placesOf(timeline, entry)) {
      if ((kinds.get(place) ?? kind) !== kind) shared.add(place);
      kinds.set(place, kind);
    }
  }
  return shared;
}

/** The replay continues to `lastEvent`, if one is given, and returns the awaits open there. */
export async function withSourceLines(
  steps: readonly ShownEvent[],
  history: TraceHistory,
  record: RecordRun,
  lastEvent?: number,
): Promise<{ steps: readonly ShownEvent[]; waiting?: Waiting }> {
  const acts = steps.flatMap(({ action, event }) => (action === undefined ? [] : event));
  const events = lastEvent === undefined ? acts : [...acts, lastEvent];
  if (events.length === 0) return { steps };
  const samples = firstMessages(history, Math.max(...events)).map(({ event }) => event);
  const recording = await record({ windows: windowsAround([...events, ...samples], 0, 0) });
  const { timeline, lines, awaits = [] } = recording;
  const transport = transportOf(timeline);
  const located = steps.map((step) => {
    const { event, atMs, server, action } = step;
    if (action === undefined || server === undefined) return step;
    // Compare the time too: if inspect() has side effects, the replay may differ.
    const entries = timeline.entries
      .filter((entry) => entry.event === event && entry.atMs === atMs && entry.stack !== undefined)
      .map((entry) => ({ ...entry, lines: placesOf(timeline, entry).map((it) => lines.get(it)!) }));
    const found = new EventLines(entries, history, { event, server }, transport);
    const [line, caller] = found.linesOf(action);
    if (line === undefined) return step;
    const isOther = caller !== undefined && caller !== line;
    return { ...step, place: line.place, ...(isOther && { caller: caller.place }) };
  });
  if (lastEvent === undefined) return { steps: located };
  const appends = timeline.entries.filter((entry) => sentKind(entry) === "request AppendEntries");
  const sendingPlaces = appends.flatMap((entry) => placesOf(timeline, entry));
  return { steps: located, waiting: { awaits, sendingPlaces } };
}

// Decides which events `logs --code` is about, and records their steps.

import { UserError } from "@raft-stress/system/exit-codes";
import { wrap } from "@raft-stress/system/text";
import {
  affordableMargin,
  codeView,
  codeWindows,
  type EventWindow,
  hasWholeCalls,
  isChosen,
  margins,
  matcher,
  type PinnedLine,
  type Query,
  type Scope,
  select,
  stepAtLine,
  type Timeline,
  type TimelineEntry,
  textOf,
  unexplainedFields,
  windowsAround,
  withPinnedLines,
} from "@raft-stress/timeline";
import { type Format, noMatch } from "./answer.ts";
import { callJson, callLines, keyLineRows, readSources, whyNoSource } from "./code-answer.ts";
import { eventOf, lastEventOf, type Question } from "./question.ts";

/** Of a run with at most so many events, all writes are recorded, to say where fields were set. */
export const maxShortRun = 3000;

/** The lines of an answer. Only the decisions of the first event may fill the screen. */
const screen = { alone: { room: 42, roomForFirst: 54 }, besideState: { room: 30 } };

/** An answer with more rows may not fit a terminal, so it begins with its key lines. */
const firstScreen = 22;

/** A search shows the calls of this many events. */
const maxFound = 4;

export interface CodeTimeline extends Timeline {
  readonly asked?: readonly number[];
}

/** `length` is the number of events according to the log. */
export async function codeTimeline<Recorded extends Timeline>(
  question: Question,
  record: (scope: Scope) => Promise<Recorded>,
  length = 0,
): Promise<Recorded & CodeTimeline> {
  const asked = await askedEvents(question, record);
  const query = length <= maxShortRun ? { topics: ["SETS"] } : undefined;
  const scopeOf = (code: readonly EventWindow[]) => ({ windows: code, code, query });
  return { ...(await recordCode(asked, question, record, scopeOf)), asked };
}

/**
 * Replays the run at most twice. The second time adds the start of the first event's call, and the
 * writes of what pinned lines have read.
 */
export async function recordCode<Recorded extends Timeline>(
  asked: readonly number[],
  { pinned = [] }: Question,
  record: (scope: Scope) => Promise<Recorded>,
  scopeOf: (code: readonly EventWindow[]) => Scope,
): Promise<Recorded> {
  const narrow = codeWindows(asked, margins.before[0]!);
  const first = await record(scopeOf(narrow));
  // Even the smallest margin has more steps than the memory should hold.
  if (first.cutAt !== undefined) {
    const windows = windowsAround(asked, 1, 1);
    return record({ windows, code: windows });
  }
  const startsEarlier = narrow[0]![0] > 0 && !hasWholeCalls(first, asked.slice(0, 1));
  const before = startsEarlier ? affordableMargin(first, asked) : margins.before[0]!;
  const anyField = unexplainedFields(first, pinned);
  if (before === margins.before[0] && anyField.length === 0) return first;
  const wider = scopeOf(codeWindows(asked, before));
  const query = anyField.length > 0 ? { topics: ["SETS"], anyField } : wider.query;
  const second = await record({ ...wider, query });
  return second.cutAt === undefined ? second : first;
}

/** A search and `end` need a recording. */
export async function askedEvents(
  { code = [], pinned = [], field, grep, servers }: Question,
  record: (scope: Scope) => Promise<Timeline>,
): Promise<readonly number[]> {
  const query = (field ?? grep) === undefined ? undefined : { field, grep, servers };
  if (query === undefined && code.every((moment) => moment !== "end")) return code;
  const found = await record({ windows: [], query });
  const events = code.map((moment) => eventOf(found, moment));
  if (query === undefined) return events;
  const matches = lastMatches(found, query, events[0]!);
  return [...new Set([...pinned.map(({ event }) => event), ...matches])];
}

/** Returns the last events up to `end` that match, and prefers those in which something changed. */
function lastMatches(timeline: Timeline, query: Query, end: number): number[] {
  const found = select(timeline, query).filter(
    ({ event, server }) => event <= end && (server >= 0 || timeline.hasObjects),
  );
  if (found.length === 0) throw noMatch(timeline, query);
  const changing = found.filter(({ changes }) => changes !== undefined);
  const events = (changing.length > 0 ? changing : found).map(({ event }) => event);
  return [...new Set(events.reverse())].slice(0, maxFound);
}

/** In a search, an event stands for what matches in it. */
function anchoredAt(entries: readonly TimelineEntry[], matches: (entry: TimelineEntry) => boolean) {
  return entries.map((entry) => {
    const isAnchor = entry.stack !== undefined && matches(entry);
    return isAnchor || entry.isAnchor ? { ...entry, isAnchor } : entry;
  });
}

/** A line that is searched for must be shown once, however many calls lie above it. */
function searchedLine(grep: string | undefined, [event]: readonly number[]): readonly PinnedLine[] {
  if (grep === undefined || event === undefined) return [];
  return /^\S+\.go:\d+$/.test(grep) ? [{ event, place: grep }] : [];
}

/** Returns the lines of the answer, or else why the code cannot be shown. */
export function codeAnswer(timeline: CodeTimeline, question: Question, format: Format) {
  const [{ asked = [] }, { field, grep, servers }] = [timeline, question];
  const last = lastEventOf(timeline);
  const late = asked.find((event) => event > last);
  if (late !== undefined)
    throw new UserError(`logs: the last recorded event is ${last}, got ${late}`);
  const isWhole = format.isWhole || format.isJson;
  const lines = format.sharesScreen ? screen.besideState : screen.alone;
  const size = isWhole ? { room: Infinity } : { ...lines, isBrief: true };
  const isWanted = (field ?? grep) === undefined ? undefined : matcher(timeline, { field, grep });
  const isKept = (it: TimelineEntry) => it.topic !== "CODE" || isChosen(servers, it);
  const kept = servers ? timeline.entries.filter(isKept) : timeline.entries;
  const isSearch = isWanted !== undefined && timeline.hasObjects;
  const entries = isSearch ? anchoredAt(kept, matcher(timeline, { field, grep, servers })) : kept;
  const { pinned = [] } = question;
  const exact = [...pinned, ...searchedLine(grep, asked)];
  const view = codeView(withPinnedLines({ ...timeline, entries }, exact), asked, {
    ...size,
    isWanted,
    isRanked: !format.isJson,
  });
  if (asked.length === 0)
    return `the log itself does not have the code of event ${question.code![0]}`;
  if (timeline.whyNoCode !== undefined) return `the code of event ${asked[0]} is not recorded`;
  if (view.calls.length === 0) return `no line of your code was seen to run in event ${asked[0]}`;
  const sources = readSources();
  const why = whyNoSource(view, sources);
  if (why !== undefined) return why;
  if (format.isJson) return view.calls.map((call) => callJson(call, sources));
  // A goroutine can be delayed before its first step.
  const delays = kept.filter((it) => it.topic === "SLOW" && view.withoutCode.includes(it.event));
  const empty = view.withoutCode.filter((event) => !delays.some((it) => it.event === event));
  const rest = [
    ...delays.map((entry) => `#${entry.event} g${entry.goroutine}: ${textOf(entry)}.`),
    ...pinned
      .filter((line) => stepAtLine(timeline, line) === undefined)
      .map((line) => unrecordedLineText(timeline, line)),
    empty.length > 0 && `No step of your code was recorded in #${empty.join(", #")}.`,
    view.related[0] !== undefined && `For related calls, use --code ${view.related.slice(0, 4)}.`,
    view.isFolded && "To unfold all calls and loops, add --topics all",
  ].filter((it) => it !== false);
  const rows = [
    ...view.calls.flatMap((call, i) => [
      ...(i > 0 ? [""] : []),
      ...callLines(call, sources, format),
    ]),
    ...(rest[0] ? wrap(rest.join(" "), format.width, "").map((row) => format.paint.dim(row)) : []),
  ];
  if (rows.length <= firstScreen || view.keyLines.length === 0) return rows;
  return [...view.keyLines.flatMap((key) => keyLineRows(key, sources, format)), "", ...rows];
}

/** A slow line has no step if it is in a dependency, or is the case of a `select` not taken. */
function unrecordedLineText(timeline: Timeline, { place, event }: PinnedLine): string {
  const delay = timeline.entries.find((entry) => entry.event === event && entry.topic === "SLOW");
  if (delay === undefined) return `${place} was not seen to run in #${event}.`;
  return `${place} has no recorded step in #${event}, where ${textOf(delay)}.`;
}

// Decides how much of a run to record for a question of `logs`.
import {
  endless,
  endOfEvent,
  eventsAround,
  matcher,
  type PinnedLine,
  type Query,
  type Scope,
  stateAt,
  type Timeline,
  wholeRun,
  windowsAround,
} from "@raft-stress/timeline";

export interface Question extends Omit<Query, "around"> {
  readonly around?: Moment | undefined;
  /** The event after which to show the servers' fields. */
  readonly state?: Moment | undefined;
  /** The events whose code to show, the most important first. */
  readonly code?: readonly Moment[] | undefined;
  /** An event of the operation to follow, or a text in its call. */
  readonly operation?: number | string | undefined;
  /** The lines that must be shown of some of those events. */
  readonly pinned?: readonly PinnedLine[] | undefined;
}

/** `end` is the event of the failure. */
export type Moment = number | "end";

/** The events that are recorded on each side of a moment, at first. Most have few entries. */
export const firstMargin = 400;

const hookTopics = ["SETS", "COND", "CHAN", "LINE"];
const codeTopics = [...hookTopics, "SLOW"];

export function asksAboutCode({ code, field, grep, topics = [] }: Question): boolean {
  return (code ?? field ?? grep) !== undefined || topics.some((it) => codeTopics.includes(it));
}

/** Reports whether a plain Go test has nothing that a question asks for, unless it has hooks. */
export function needsCodeHooks({ code, field, topics }: Question): boolean {
  return (code ?? field) !== undefined || topics?.every((it) => hookTopics.includes(it)) === true;
}

export function namesEvent({ state, around, code = [] }: Question): boolean {
  return [state, around, ...code].some((moment) => typeof moment === "number");
}

/** `events` is the length of the run according to its log, and only a guess at its `end`. */
export async function timelineFor<Recorded extends Timeline>(
  { state, around, code: _, pinned: __, ...query }: Question,
  record: (scope: Scope) => Promise<Recorded>,
  events = 0,
): Promise<Recorded> {
  const moment = state ?? around;
  const isSearch = state === undefined && (query.field ?? query.grep ?? query.topics) !== undefined;
  const isOutline = !asksAboutCode(query);
  if (isSearch || (moment === undefined && query.servers))
    return record({ windows: [], query, isOutline });
  if (moment === undefined) return record({ ...wholeRun, isOutline });
  // Beside events, a state says when each server last sent a request, which may be long ago.
  const outside = state !== undefined && around !== undefined ? { topics: ["SEND"] } : undefined;
  let centre = moment === "end" ? events : moment;
  for (let margin = firstMargin; ; margin *= 16) {
    const first = Math.max(centre - margin, 0);
    const last = moment === "end" ? endless : Math.min(centre + margin, endless);
    const waits = state !== undefined;
    const timeline = await record({ windows: [[first, last]], query: outside, waits });
    // Events with long computations may fill a timeline before it reaches the moment.
    const isTooWide = timeline.cutAt !== undefined && timeline.cutAt < centre;
    if (isTooWide) return record(await narrowScope(moment, record, waits));
    centre = eventOf(timeline, moment);
    const isEnough = state === undefined ? hasEventsAround : hasStateAt;
    if (timeline.cutAt !== undefined || isEnough(timeline, centre, query)) return timeline;
  }
}

async function narrowScope(
  moment: Moment,
  record: (scope: Scope) => Promise<Timeline>,
  waits: boolean,
): Promise<Scope> {
  const event = moment === "end" ? eventOf(await record({ windows: [] }), moment) : moment;
  return { windows: windowsAround([event], eventsAround, 1), waits };
}

const windowOf = ({ scope = wholeRun }: Timeline) => scope.windows[0]!;
export const lastEventOf = ({ entries, cutAt, lastEvent }: Timeline) =>
  cutAt ?? lastEvent ?? entries.at(-1)?.event ?? 0;

/** The fields of a server are unknown until it has done something in the window. */
function hasStateAt(timeline: Timeline, event: number): boolean {
  const [first] = windowOf(timeline);
  if (first === 0 || event > lastEventOf(timeline)) return true;
  const states = stateAt(timeline, endOfEvent(timeline, event));
  return first <= event && states.every((it) => it.isDown || Object.keys(it.fields).length > 0);
}

function hasEventsAround(timeline: Timeline, event: number, query: Query): boolean {
  const [[first, last], end] = [windowOf(timeline), lastEventOf(timeline)];
  const events = new Set(timeline.entries.filter(matcher(timeline, query)).map((it) => it.event));
  const areMany = (from: number, to: number) =>
    [...events].filter((each) => from < each && each < to).length >= eventsAround;
  return (
    event > end || ((first === 0 || areMany(first, event)) && (last >= end || areMany(event, last)))
  );
}

/** A test takes at most this long to stop its servers. */
const shutDownMs = 50;

export function eventOf(timeline: Timeline, moment: Moment): number {
  if (moment !== "end") return moment;
  const { entries } = timeline;
  const failure = entries.findLastIndex(({ topic }) => topic === "FAIL");
  const isUp = failure !== -1 && stateAt(timeline, failure).some(({ isDown }) => !isDown);
  const { event = 0, atMs: endMs = 0 } = entries.at(failure) ?? {};
  // A test that passes stops its servers first, and so does one that a data race fails.
  const stop = entries.find(
    ({ topic, detail, atMs }) =>
      (topic === "KILL" || detail?.kind === "crash") && atMs >= endMs - shutDownMs,
  );
  return Math.min(stop && !isUp ? stop.event - 1 : event, event, lastEventOf(timeline));
}

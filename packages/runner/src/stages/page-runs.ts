// The recorded runs that report.html holds.

import { explainingSteps, type RunFailure, type ShownEvent } from "@raft-stress/results";
import {
  affordableMargin,
  codeWindows,
  type EventWindow,
  excerptOf,
  getterUses,
  hasWholeCalls,
  machineName,
  margins,
  type Scope,
  sourceRows,
  type Timeline,
  type TimelineEntry,
  wholeRun,
  windowAt,
  windowsAround,
  withPinnedLines,
} from "@raft-stress/timeline";
import { hasSameHashes } from "../results/run-result.ts";
import { untilAborted } from "../running/budget.ts";
import type { Investigation } from "../running/reduction.ts";
import type { Backend } from "../running/suite.ts";

/** The events that a page holds in full, and the entries of its diagrams, for all of its runs. */
const maxSize = { events: 6000, diagram: 60_000 };
/** Selects the entries that a diagram draws. */
const diagramQuery = { topics: ["SEND", "RECV", "ANSW", "REPL", "DROP", "LEAD", "CALL"] };

/** The events around a key event whose steps the timeline of a long run has. */
const codeMargin = { before: 20, after: 3 };
const maxCodeLines = 200;
const tooManySteps = "the run has too many steps";

export const stepsOf = ({ run: { failure, entries = [] }, leads = [] }: Investigation) => [
  ...explainingSteps(failure),
  ...(failure?.findings.story?.steps ?? rejectedAnswers(entries, failure?.observed)),
  ...leads,
];

const pinnedLinesOf = ({ leads = [] }: Investigation) =>
  leads.flatMap(({ event, place }) => (event && place ? { event, place } : []));

const keyEventsOf = (found: Investigation) => stepsOf(found).flatMap(({ event }) => event || []);

/** A view scans its timeline many times, and needs only the part that has steps. */
function partWithSteps(timeline: Timeline, found: Investigation, windows: readonly EventWindow[]) {
  const first = windows[0]?.[0] ?? 0;
  const last = windows.at(-1)?.[1] ?? 0;
  const entries = timeline.entries.filter(({ event }) => first <= event && event <= last);
  return withPinnedLines({ ...timeline, entries }, pinnedLinesOf(found));
}

const byKeyEvent = <T>(found: Investigation, valueAt: (event: number) => T) =>
  Object.fromEntries([...new Set(keyEventsOf(found))].map((event) => [event, valueAt(event)]));

/** Returns, by key event, the lines that ran in its calls. */
function codeOf(part: Timeline, found: Investigation): NonNullable<Investigation["code"]> {
  return byKeyEvent(found, (event) => sourceRows(part, event, maxCodeLines));
}

/** Keeps what the page needs. The getters must be found while the timeline has its steps. */
function forPage(timeline: Timeline, scope: Scope, found: Investigation) {
  const part = partWithSteps(timeline, found, scope.code!);
  const getters = byKeyEvent(found, (event) => getterUses(part, event - codeMargin.before, event));
  const excerpt = { ...excerptOf(timeline, scope), getters };
  const shown = { timeline: excerpt, code: codeOf(part, found) };
  if (!isLong(scope)) return { ...shown, widerWindows: widerWindowsOf(timeline, found) };
  // A long run is recorded only once.
  if (hasWholeCalls(part, keyEventsOf(found))) return shown;
  return { ...shown, whyNarrowCode: "the run is long; raft-stress logs shows more" };
}

/** Of a long run, the page has the first election and what surrounds the key events and the end. */
export function scopeOf(found: Investigation, runs: number): Scope {
  const { entries = [] } = found.run;
  const [end, events] = [entries.at(-1)?.event ?? 0, maxSize.events / runs];
  const steps = stepsOf(found);
  const codeWithin = (before: number) =>
    windowsAround(keyEventsOf(found), before, codeMargin.after);
  if (end <= events) return { ...wholeRun, code: codeWithin(codeMargin.before) };
  // Include the first request, because the fields at that event show how the log is numbered.
  const first = entries.find(({ detail }) => detail?.kind === "request");
  const failed = entries.findLast(({ topic }) => topic === "FAIL");
  const centres = [first, ...steps, failed, entries.at(-1)].flatMap((it) => it?.event ?? []);
  // Most of a window lies before its event, because the causes matter more than what follows.
  const share = events / windowsAround(centres, 100, 0).length;
  const before = Math.max(Math.ceil(0.8 * share), codeMargin.before);
  const windows = windowsAround(
    centres,
    before,
    Math.max(Math.ceil(0.2 * share), codeMargin.after),
  );
  return {
    windows,
    code: codeWithin(Math.min(before, margins.before[0]!)),
    query: entries.length <= maxSize.diagram / runs ? diagramQuery : undefined,
  };
}

const isLong = ({ windows }: Scope) => windows !== wholeRun.windows;

/** Outside a lab, a few events can have so many entries that the failure would be cut off. */
function scopesToTry(found: Investigation, runs: number): readonly Scope[] {
  const events = keyEventsOf(found);
  const usual = scopeOf(found, runs);
  const windows = windowsAround([...events, found.run.entries!.at(-1)!.event], 3, 1);
  const smallest = { windows, code: windows, query: diagramQuery };
  if (isLong(usual)) return [usual, smallest];
  // A run that is recorded whole usually needs no second replay for the waits of its calls.
  return [{ ...usual, code: codeWindows(events, margins.before[0]!) }, usual, smallest];
}

/** Returns the windows that `logs --code` would record, unless a timeline has them already. */
function widerWindowsOf(timeline: Timeline, found: Investigation) {
  const windows = timeline.scope?.code;
  if (windows === undefined || !timeline.entries.some(({ topic }) => topic === "CODE"))
    return undefined;
  const events = keyEventsOf(found);
  const before = hasWholeCalls(timeline, events)
    ? margins.before[0]!
    : affordableMargin(timeline, events);
  const end = timeline.entries.at(-1)!.event;
  const isRecorded = ([first, last]: EventWindow) =>
    (windowAt({ windows }, first)?.[1] ?? -1) >= Math.min(last, end);
  const wider = codeWindows(events, before);
  return wider.every(isRecorded) ? undefined : wider;
}

function recorderOf({ run }: Investigation, backend: Backend, signal: AbortSignal) {
  const { backend: owner = backend, test = run.job.test } = backend.partOf?.(run.job.test) ?? {};
  if (owner.recordTimeline === undefined) return undefined;
  return (scope: Scope) =>
    untilAborted(
      owner.recordTimeline!({ ...run, job: { ...run.job, test } }, scope, signal),
      signal,
    );
}

/** Records the fields and source lines of a cause's run. `causes` is how many share the page. */
export async function withTimeline(
  found: Investigation,
  backend: Backend,
  causes: number,
  signal: AbortSignal,
): Promise<Investigation> {
  const { run } = found;
  if (!run.entries?.length) return found;
  const record = recorderOf(found, backend, signal);
  if (record === undefined) return found;
  const scopes = scopesToTry(found, causes);
  let scope = scopes[0]!;
  try {
    signal.throwIfAborted();
    let recording = await record(scope);
    for (const smaller of scopes.slice(1)) {
      if (recording.timeline?.cutAt === undefined) break;
      scope = smaller;
      recording = await record(scope);
    }
    const { timeline } = recording;
    signal.throwIfAborted();
    if (timeline === undefined || !hasSameHashes(run, recording))
      return { ...found, whyNoTimeline: "the recording was another run" };
    const narrowed = scope !== scopes[0] && {
      widerWindows: undefined,
      whyNarrowCode: tooManySteps,
    };
    return { ...found, ...forPage(timeline, scope, found), ...narrowed };
  } catch (error) {
    // The verdict and the diagram are valid without a timeline, so the error is only noted.
    return {
      ...found,
      whyNoTimeline: signal.aborted
        ? "there was no time left; raft-stress logs shows them"
        : String(error),
    };
  }
}

/**
 * Records the calls of the key events again, with what changed while they waited. That is a
 * recording of its own, because its windows would make the timeline too large for a page.
 */
export async function withWiderCode(
  { widerWindows: windows, ...found }: Investigation,
  backend: Backend,
  signal: AbortSignal,
): Promise<Investigation> {
  if (windows === undefined) return found;
  const record = recorderOf(found, backend, signal)!;
  try {
    signal.throwIfAborted();
    const recording = await record({ windows, code: windows });
    signal.throwIfAborted();
    const { timeline } = recording;
    if (timeline === undefined || !hasSameHashes(found.run, recording))
      return { ...found, whyNarrowCode: "the recording was another run" };
    const why = timeline.cutAt === undefined ? timeline.whyNoCode : tooManySteps;
    if (why !== undefined) return { ...found, whyNarrowCode: why };
    return { ...found, code: codeOf(partWithSteps(timeline, found, windows), found) };
  } catch (error) {
    return { ...found, whyNarrowCode: signal.aborted ? "there was no time left" : String(error) };
  }
}

type Traced = Pick<TimelineEntry, "event" | "atMs" | "server" | "detail">;

/** Returns the answers to the operations that contradict each other. */
export function rejectedAnswers(
  entries: readonly Traced[],
  { calls = [] }: RunFailure["observed"] = {},
): readonly ShownEvent[] {
  return calls.flatMap(({ client, atMs: calledMs, returnMs }) => {
    const reply = entries.findLast(
      ({ detail, server, atMs }) =>
        detail?.kind === "reply" && atMs === returnMs && machineName(server) === client,
    )?.detail;
    const answer = entries.find(
      ({ detail }) =>
        detail?.kind === "answer" && reply?.kind === "reply" && detail.call === reply.call,
    );
    if (answer === undefined) return [];
    const { event, atMs, server } = answer;
    const began = `${(calledMs / 1000).toFixed(3)} s`;
    const text = `${machineName(server)} answered the operation that ${client} began at ${began}`;
    return { event, atMs, server, text };
  });
}

// Chooses the injected delays at which report.html and `next:` open a plain test.
import { isDelayedStart } from "@raft-stress/go";
import type { ShownEvent } from "@raft-stress/harness";
import type { InjectedStall } from "@raft-stress/harness/failure";
import {
  placesOf,
  type Scope,
  type Timeline,
  type TimelineEntry,
  textOf,
} from "@raft-stress/harness/timeline";
import { sourceAt } from "../../../results/proven-sources.ts";
import { remainingStalls } from "../../../results/stalls.ts";

/** Of the delays that may matter, the last so many are key events. */
const shownDelays = 3;
/** The numbers of events after its delay in which a goroutine's first step is sought, in turn. */
const startWindows = [300, 10_000];

export interface DelayedRun {
  readonly outline: Timeline;
  readonly stalls: readonly InjectedStall[];
  /** The event from which the run hangs. */
  readonly stuckAt: number;
  record(scope: Scope): Promise<Timeline | undefined>;
}

export function shownEventOf(timeline: Timeline, entry: TimelineEntry): ShownEvent {
  const { event, atMs, server } = entry;
  const [place] = placesOf(timeline, entry);
  const text = textOf(entry);
  return { event, atMs, text, ...(server >= 0 && { server }), ...(place && { place }) };
}

export async function keyDelaysOf(run: DelayedRun): Promise<readonly ShownEvent[]> {
  const { outline, stalls, stuckAt } = run;
  const end = outline.entries.findIndex(({ topic }) => topic === "FAIL");
  const all = outline.entries.slice(0, end).filter(({ topic }) => topic === "SLOW");
  const remaining = remainingStalls(stalls);
  const tested = remaining && entryOfLast(remaining, all);
  // Without an experiment, a delay after the test has begun to wait is the less likely cause.
  const last = tested ?? all.findLast(({ event }) => event <= stuckAt);
  if (last === undefined) return [];

  const delays = all.slice(0, all.indexOf(last) + 1).slice(-shownDelays);
  const events = delays.map((it): ShownEvent => ({ ...shownEventOf(outline, it), isDelay: true }));
  const start = await lateStartOf(last, outline.entries.at(end)!.event, run);
  if (start !== undefined) events.push(start);
  const isNeeded = tested !== undefined && remaining?.at(-1)?.isNeeded;
  return isNeeded ? events.with(-1, { ...events.at(-1)!, isCause: true }) : events;
}

/** Stalls have no event numbers, so they are found by their time and their order within it. */
function entryOfLast(stalls: readonly InjectedStall[], delays: readonly TimelineEntry[]) {
  const isSimultaneous = ({ atMs }: { readonly atMs: number }) => atMs === stalls.at(-1)?.atMs;
  return delays.filter(isSimultaneous)[stalls.filter(isSimultaneous).length - 1];
}

/**
 * A delay before a goroutine's first step has no code. Returns what the goroutine then did, if it
 * ran before the failure.
 */
async function lateStartOf(delay: TimelineEntry, failedAt: number, run: DelayedRun) {
  if (!isDelayedStart(delay) || run.outline.whyNoCode !== undefined) return undefined;
  for (const length of startWindows) {
    const lastEvent = Math.min(delay.event + length, failedAt);
    const windows = [[delay.event, lastEvent]] as const;
    const timeline = await run.record({ windows, code: windows });
    if (timeline === undefined) break;
    const step = firstDecisionOf(delay.goroutine, timeline);
    if (step !== undefined) {
      const text = `g${delay.goroutine} gets here after its start was delayed in #${delay.event}`;
      return { ...shownEventOf(timeline, step.entry), place: step.place, text, isLateStart: true };
    }
    if (lastEvent === failedAt) break;
  }
  return undefined;
}

/**
 * A goroutine often begins in a wrapper, whose lines say little. Its lateness shows in the case
 * that its first select takes, or else in its first condition.
 */
function firstDecisionOf(goroutine: number | undefined, { entries }: Timeline) {
  const files = new Map<number, string>();
  const firstSteps = new Map<string, { entry: TimelineEntry; place: string }>();
  const checked = new Set<string>();
  for (const entry of entries.filter((each) => each.goroutine === goroutine)) {
    const { content } = entry;
    if (typeof content === "string" || content.kind !== "code") continue;
    if (content.step === "enter") files.set(content.call, content.function.file);
    const place = `${files.get(content.call)}:${content.line}`;
    if (!firstSteps.has(content.step)) firstSteps.set(content.step, { entry, place });
    if (content.step !== "statement" || checked.has(place)) continue;
    checked.add(place);
    if (/^case\b.*<-/.test(sourceAt(place) ?? "")) return { entry, place };
  }
  return firstSteps.get("condition") ?? firstSteps.get("statement");
}

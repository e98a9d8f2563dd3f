// Finds the events of the delays that experiments have shown a plain test to need.

import type { InjectedStall, Lead, RunFailure } from "@raft-stress/results";
import { codeAt } from "@raft-stress/system/files";
import { type Scope, splitPlace, type Timeline, type TimelineEntry } from "@raft-stress/timeline";
import { leadOfEntry } from "../../kind/slice/leads.ts";
import { isDelayedStart } from "../../recorder/code-timeline.ts";

/** The numbers of events after its delay in which a goroutine's first step is sought, in turn. */
const startWindows = [300, 10_000];

interface DelayedRun {
  readonly outline: Timeline;
  readonly failure: RunFailure;
  /** The event in which it has failed, or has begun to hang. */
  readonly failedAt: number;
  readonly hasSlowLines: boolean;
  record(scope: Scope): Promise<Timeline | undefined>;
}

export async function delayLeads(run: DelayedRun): Promise<readonly Lead[]> {
  const { outline, failure, failedAt, hasSlowLines } = run;
  const [{ proof }, { stalls = [] }] = [failure, failure.context];
  const delays = outline.entries.filter(({ topic }) => topic === "SLOW");
  const needed = stalls.findIndex(({ isNeeded }) => isNeeded);
  // With slow lines, a run has no other delays.
  const delay = hasSlowLines
    ? (delays.findLast(({ event }) => event <= failedAt) ?? delays[0])
    : entryOfLast(stalls.slice(0, needed + 1), delays);
  if (delay === undefined) return [];
  const lead = leadOfEntry("experiment", outline, delay);
  // The event of a late start has no code to ask for.
  if (isDelayedStart(delay))
    return [{ ...lead, event: undefined }, ...(await lateStartLeads(delay, run))];

  // The entry of a deferred call has the line of the return.
  const [named, ...others] = proof?.lines ?? stalls.slice(needed, needed + 1);
  const fileOf = (place = "") => splitPlace(place).file;
  const isNamed = named && others.length === 0 && fileOf(named.place) === fileOf(lead.place);
  return [isNamed ? { ...lead, place: named.place } : lead];
}

/** Stalls have no event numbers, so they are found by their time and their order within it. */
function entryOfLast(stalls: readonly InjectedStall[], delays: readonly TimelineEntry[]) {
  const isSimultaneous = ({ atMs }: { readonly atMs: number }) => atMs === stalls.at(-1)?.atMs;
  return delays.filter(isSimultaneous)[stalls.filter(isSimultaneous).length - 1];
}

/** Returns what a goroutine did after its late start, if it ran at all. */
async function lateStartLeads(delay: TimelineEntry, run: DelayedRun): Promise<readonly Lead[]> {
  if (run.outline.whyNoCode !== undefined) return [];
  for (const length of startWindows) {
    const lastEvent = delay.event + length;
    const windows = [[delay.event, lastEvent]] as const;
    const timeline = await run.record({ windows, code: windows });
    if (timeline === undefined) break;
    const step = firstDecisionOf(delay.goroutine, timeline);
    if (step !== undefined) {
      const text = `g${delay.goroutine} got here after its start was delayed in #${delay.event}`;
      return [{ ...leadOfEntry("experiment", timeline, step.entry), place: step.place, text }];
    }
    if (lastEvent >= run.failedAt) break;
  }
  return [];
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
    if (/^case\b.*<-/.test(codeAt(place) ?? "")) return { entry, place };
  }
  return firstSteps.get("condition") ?? firstSteps.get("statement");
}

// Finds the events of the delays that experiments have shown a plain test to need.
import { leadOfEntry } from "@raft-stress/go";
import type { InjectedStall, Lead, RunFailure } from "@raft-stress/harness/failure";
import type { Timeline, TimelineEntry } from "@raft-stress/harness/timeline";

interface DelayedRun {
  readonly outline: Timeline;
  readonly failure: RunFailure;
  /** The event in which it has failed, or has begun to hang. */
  readonly failedAt: number;
  readonly hasSlowLines: boolean;
}

export function delayLeads({
  outline,
  failure,
  failedAt,
  hasSlowLines,
}: DelayedRun): readonly Lead[] {
  const { stalls = [], proof } = failure;
  const delays = outline.entries.filter(({ topic }) => topic === "SLOW");
  const needed = stalls.findIndex(({ isNeeded }) => isNeeded);
  // With slow lines, a run has no other delays.
  const delay = hasSlowLines
    ? (delays.findLast(({ event }) => event <= failedAt) ?? delays[0])
    : entryOfLast(stalls.slice(0, needed + 1), delays);
  if (delay === undefined) return [];

  // The entry of a deferred call has the line of the return, and that of a dependency its caller's.
  const lead = leadOfEntry("experiment", outline, delay);
  const [named, ...others] = proof?.lines ?? stalls.slice(needed, needed + 1);
  return [named && others.length === 0 ? { ...lead, place: named.place } : lead];
}

/** Stalls have no event numbers, so they are found by their time and their order within it. */
function entryOfLast(stalls: readonly InjectedStall[], delays: readonly TimelineEntry[]) {
  const isSimultaneous = ({ atMs }: { readonly atMs: number }) => atMs === stalls.at(-1)?.atMs;
  return delays.filter(isSimultaneous)[stalls.filter(isSimultaneous).length - 1];
}

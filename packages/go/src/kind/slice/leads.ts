// Goes backwards from the failed check of a plain test, to what other goroutines did or missed.
import type { Lead, LeadBasis } from "@raft-stress/results";
import {
  filesIn,
  placesOf,
  type Scope,
  shortPlace,
  type Timeline,
  type TimelineEntry,
  textOf,
  windowsAround,
} from "@raft-stress/timeline";
import { frequencyPenalty, searchBackwards } from "./backward-search.ts";
import { type Dependence, dependencesOf } from "./dependences.ts";
import { type Step, Steps } from "./steps.ts";

const maxDistance = 3.5;
const maxLeads = 3;
/** The events around a check whose code is recorded at first. */
const margin = { before: 100, after: 30 };
/** A second recording aims at so many entries, which take about two seconds. */
const affordableEntries = 60_000;
const maxWriteLength = 60;

export function leadOfEntry(basis: LeadBasis, timeline: Timeline, entry: TimelineEntry): Lead {
  const { event, atMs, server } = entry;
  const [place] = placesOf(timeline, entry);
  return { basis, event, atMs, place, text: textOf(entry), ...(server >= 0 && { server }) };
}

/**
 * `checks` are where the test has failed, hangs, or has taken the wrong branch. `provenPlaces` are
 * the lines that experiments have named.
 */
export async function sliceLeads(
  checks: readonly Lead[],
  record: (scope: Scope) => Promise<Timeline | undefined>,
  provenPlaces: readonly string[] = [],
): Promise<readonly Lead[]> {
  const events = checks.flatMap(({ event }) => event ?? []);
  const recordCode = (windows: Scope["windows"]) => record({ windows, code: windows });
  const near = await recordCode(windowsAround(events, margin.before, margin.after));
  if (near === undefined) return [];
  const windows = widerWindows(near, events);
  const wide = windows && (await recordCode(windows));
  const timeline = wide === undefined || wide.cutAt !== undefined ? near : wide;
  const steps = new Steps(timeline);
  const dependences = slice(steps, checks).map((found) => leadOf(timeline, steps, found));
  return [...dependences, ...visitsOf(timeline, steps, provenPlaces)];
}

/**
 * Returns the whole run if that is affordable, and otherwise its start and its end: a long run has
 * mostly polled in vain. Returns undefined if that would add little to `near`.
 */
function widerWindows(near: Timeline, events: readonly number[]): Scope["windows"] | undefined {
  if (Math.min(...events) <= margin.before) return undefined;
  const half = Math.floor((margin.before * affordableEntries) / near.entries.length / 2);
  if (half < 2 * margin.before) return undefined;
  return windowsAround([Math.min(half, ...events), ...events], half, margin.after);
}

/** Returns the steps of other goroutines that are worth showing, the most relevant first. */
function slice(steps: Steps, checks: readonly Lead[]): readonly Dependence[] {
  const starts = checks.flatMap(({ event = 0, place = "" }): Dependence[] => {
    const step = steps.at(place).findLast(({ entry }) => entry.event <= event);
    return step === undefined ? [] : [{ step, distance: 0, kind: "path" }];
  });
  const reached = searchBackwards(starts, {
    identityOf: ({ step }) => step.position,
    dependencesOf: ({ step }) => dependencesOf(steps, step),
    maxDistance,
  });
  const scoreOf = ({ step, distance }: Dependence) =>
    distance + frequencyPenalty(steps.at(step.place).length);
  return reached
    .filter(({ kind }) => kind !== "path")
    .sort((a, b) => scoreOf(a) - scoreOf(b))
    .filter((each, _, all) => each === all.find(({ step }) => step.place === each.step.place))
    .slice(0, maxLeads);
}

/** Fields are matched by name, so the reader may have used that of another object. */
function mayBeOtherObject(steps: Steps, { step, reader, key }: Dependence): boolean {
  const { object } = step;
  if (object === undefined || object === reader!.statement.call.object) return false;
  return steps.changing(key!).some((other) => other.object && other.object !== object);
}

function leadOf(timeline: Timeline, steps: Steps, dependence: Dependence): Lead {
  const { step, kind, reader, key } = dependence;
  const { entry, place } = step;
  const name = key!.replaceAll(/^local |@\d+$/g, "").replace(/^chan /, "a $&");
  const usedAt = shortPlace(reader!.place, filesIn(timeline.stacks));
  const user = `g${reader!.entry.goroutine}`;
  const use =
    kind === "late"
      ? `, but ${user} had already used ${name} at ${usedAt}`
      : `, and later ${user} used ${name} at ${usedAt}`;
  const [, caller] = placesOf(timeline, entry);
  const text = `g${entry.goroutine} ${actionOf(step, name)}${use}`;
  // Channels are matched only by their type.
  const isVague = key!.startsWith("chan ") || mayBeOtherObject(steps, dependence);
  const basis = isVague ? "guess" : "dependence";
  return { ...leadOfEntry(basis, timeline, entry), place, caller, text };
}

function actionOf({ entry, condition }: Step, name: string): string {
  const write = entry.topic === "SETS" ? textOf(entry) : undefined;
  if (write !== undefined && write.length <= maxWriteLength)
    return write.startsWith("delete ") ? write.replace("delete", "deleted") : `wrote ${write}`;
  return condition
    ? `found \`${condition.source}\` ${condition.isTrue}`
    : `may have changed ${name}`;
}

/** Gives an event to each line that an experiment has named: the last in which that line ran. */
function visitsOf(timeline: Timeline, steps: Steps, places: readonly string[]): readonly Lead[] {
  return places.flatMap((place) => {
    const step = steps.at(place).at(-1);
    if (step === undefined) return [];
    const text = `g${step.entry.goroutine} ran this line`;
    return { ...leadOfEntry("guess", timeline, step.entry), place, text };
  });
}

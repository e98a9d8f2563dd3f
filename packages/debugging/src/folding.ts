// Chooses the entries that a text answer shows. JSON and `--topics all` have all of them.

import { pluralise } from "@raft-stress/results";
import {
  type Change,
  nameResolver,
  type Origin,
  placesOf,
  type Query,
  type Timeline,
  type TimelineEntry,
  typeOfObject,
} from "@raft-stress/timeline";

export interface Folded {
  readonly entries: readonly TimelineEntry[];
  /** Says what is left out, and how to see it. */
  readonly remark: string | undefined;
}

/** The entries around an event that fit on a screen, and how many of them may follow the event. */
const screen = { entries: 44, besideState: 28, later: 8 };

/** Says why an entry is left out, if it is. */
type Reason = (entry: TimelineEntry) => string | undefined;

/** `found` are the entries that the query selects. What it names by topic or by line is shown. */
export function fold(
  timeline: Timeline,
  found: readonly TimelineEntry[],
  { topics, field, grep, around }: Query,
  isBesideState = false,
): Folded {
  const room = isBesideState ? screen.besideState : screen.entries;
  const counts = new Map<string, number>();
  let shown = found;
  const leaveOut = (reasonFor: Reason) => {
    const reasons = shown.map(reasonFor);
    if (!reasons.includes(undefined)) return;
    for (const reason of reasons) if (reason) counts.set(reason, (counts.get(reason) ?? 0) + 1);
    shown = shown.filter((_, i) => reasons[i] === undefined);
  };
  const focus =
    found.find(({ event, isAnchor }) => event === around && isAnchor) ??
    found.findLast(({ event, stack }) => event <= (around ?? -1) && stack !== undefined);
  const namesLine = /\.\w+:\d/.test(grep ?? "");
  if (!topics && !namesLine) leaveOut(routine(timeline, focus));
  if (around !== undefined && topics === undefined) {
    const isCrowded = () => shown.length > room && (field ?? grep) === undefined;
    if (isCrowded()) leaveOut(initialValue);
    if (isCrowded() && focus && !timeline.hasObjects)
      leaveOut(belowService(timeline, found, focus));
    if (isCrowded() && timeline.hasObjects) leaveOut(withoutEffect(shown, focus));
    if (isCrowded()) leaveOut(repeats(shown, around));
    const isValueSearch = grep !== undefined && field === undefined && !namesLine;
    if (isValueSearch && timeline.hasObjects && shown.length > room) leaveOut(innerMatches(shown));
    const next = 1 + shown.findLastIndex(({ event }) => event <= around);
    const end = Math.min(Math.max(next + screen.later, room), shown.length);
    const start = Math.max(end - room, 0);
    const failure = shown.slice(end).filter(({ topic }) => topic === "FAIL");
    counts.set("earlier line", start).set("later line", shown.length - end - failure.length);
    shown = [...shown.slice(start, end), ...failure];
  }
  const parts = [...counts].flatMap(([what, count]) => (count > 0 ? pluralise(count, what) : []));
  return {
    entries: shown,
    remark: parts[0] && `Left out: ${parts.join(", ")}. To see them, add --topics all`,
  };
}

const maxNamedLines = 4;

/** Says where the goroutines of some entries went on to repeat their lines without a record. */
export function omittedVisits(timeline: Timeline, entries: readonly TimelineEntry[]) {
  const keyOf = (it: Origin) => `${it.group} ${it.server} ${it.goroutine} ${it.stack}`;
  const earliest = new Map(entries.toReversed().map((entry) => [keyOf(entry), entry]));
  const eventByPlace = new Map<string, number>();
  for (const visit of timeline.omittedVisits ?? []) {
    const entry = earliest.get(keyOf(visit));
    if (entry === undefined || visit.event < entry.event) continue;
    const [place] = placesOf(timeline, entry);
    if (place !== undefined && !eventByPlace.has(place)) eventByPlace.set(place, visit.event);
  }
  if (eventByPlace.size === 0) return undefined;
  const places = [...eventByPlace].map(([place, event]) => `${place} from #${event} on`);
  const others = places.splice(maxNamedLines);
  if (others.length > 0) places.push(`and ${pluralise(others.length, "other line")}`);
  return `repeated visits of ${places.join(", ")}`;
}

/** What is rarely wanted, except in the goroutine or the event that the question is about. */
function routine(timeline: Timeline, focus: TimelineEntry | undefined): Reason {
  const resolve = nameResolver(timeline);
  const objects = new Set(
    timeline.entries.map(({ changes }) => typeOfObject(changes?.[0]?.path[0] ?? "")),
  );
  // A write to a reply changes no field either, but is news.
  const isField = (target: string) =>
    /^(?:this\.|[\w$]+$)/.test(target) || objects.has(resolve(target)[0]!);
  // If a server fails while it starts, its fields have never been read, so no write has changes.
  const failed = timeline.entries.findLast(({ topic }) => topic === "FAIL")?.event;
  const isFailedStart = timeline.entries.some((it) => it.topic === "BOOT" && it.event === failed);
  return ({ event, goroutine, content, changes, isKilled }) => {
    if (isFailedStart && event === failed) return undefined;
    const isInFocus = goroutine ? goroutine === focus?.goroutine : event === focus?.event;
    if (typeof content === "string" || isInFocus) return undefined;
    if (content.kind === "statement") return "plain statement";
    if (content.kind === "condition") return content.isResult ? "helper condition" : undefined;
    // The fields of a killed server are not read.
    const isUnchanged =
      content.kind === "write" &&
      !changes &&
      !isKilled &&
      !content.mayHaveChanged &&
      isField(content.target ?? "");
    return isUnchanged ? "unchanged write" : undefined;
  };
}

const initialValue: Reason = ({ topic, changes }) =>
  topic === "SETS" && changes?.every(isFirstValue) ? "initial value" : undefined;

const isFirstValue = ({ path, value, old }: Change) =>
  path.length === 2 && value !== undefined && old === undefined;

/** The work of Raft's own goroutines, if the question is about an event of a lab's service. */
function belowService(timeline: Timeline, all: readonly TimelineEntry[], focus: TimelineEntry) {
  const isOfRaft = (entry: TimelineEntry) =>
    /(?:^|[\\/])raft1?[\\/][^\\/]+\.go:/.test(placesOf(timeline, entry).at(-1) ?? "");
  const goroutines = new Set(isOfRaft(focus) ? [] : all.filter(isOfRaft).map((it) => it.goroutine));
  return ({ goroutine }: TimelineEntry) =>
    goroutine && goroutines.has(goroutine) ? "Raft line" : undefined;
}

/** So many entries before the one in question say how its goroutine got there. */
const leadingEntries = 6;

/** Outside a lab, the conditions of transports and storage would crowd out all else. */
function withoutEffect(all: readonly TimelineEntry[], focus: TimelineEntry | undefined): Reason {
  const leading = all
    .slice(0, focus ? all.indexOf(focus) + 1 : 0)
    .filter(({ goroutine, server }) => goroutine === focus!.goroutine && server === focus!.server)
    .slice(-leadingEntries);
  return (entry) => {
    if (leading.includes(entry)) return undefined;
    if (entry.topic === "COND") return "condition";
    const isPlain = entry.topic === "LINE" || (entry.topic === "SETS" && !entry.changes);
    return isPlain ? "plain statement" : undefined;
  };
}

/** Each retry handles a value again, which would push the clients' operations off the screen. */
function innerMatches(all: readonly TimelineEntry[]): Reason {
  const keyOf = ({ server, stack }: TimelineEntry) => `${server} ${stack}`;
  const last = new Map(all.map((entry) => [keyOf(entry), entry]));
  const first = new Map(all.toReversed().map((entry) => [keyOf(entry), entry]));
  const kept = new Set([...first.values(), ...last.values()]);
  return (entry) =>
    entry.goroutine === undefined || kept.has(entry) ? undefined : "further visit";
}

/** Of the entries in which a line does the same and changes nothing, the nearest one stays. */
function repeats(all: readonly TimelineEntry[], around: number): Reason {
  const keyOf = ({ content, stack, server, changes, detail, goroutine }: TimelineEntry) => {
    // Outside of a lab, messages and saves are the outline of the run, so all of them stay.
    const isOutline = goroutine === undefined && (detail !== undefined || stack === undefined);
    if (typeof content === "string" || changes || isOutline) return undefined;
    const ignored = { call: 0, operands: 0, child: 0, encoded: 0 };
    return JSON.stringify([
      stack,
      content.kind === "message" && server,
      { ...content, ...ignored },
    ]);
  };
  const nearest = new Map<string | undefined, TimelineEntry>();
  for (const entry of all)
    if (entry.event <= around || !nearest.has(keyOf(entry))) nearest.set(keyOf(entry), entry);
  return (entry) => (keyOf(entry) && nearest.get(keyOf(entry)) !== entry ? "repeat" : undefined);
}

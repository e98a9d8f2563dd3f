// Chooses the entry and the source lines that stand for an event.
import { endOfEvent, pathEndsWith, placesOf, type TimelineEntry } from "@raft-stress/timeline";
import type { PackedRun } from "../data.ts";
import { hasNamedPeer, packetOf } from "./messages.ts";
import { placeInFull } from "./places.ts";
import type { KeyEvent, RunModel } from "./run-model.ts";

/** A line that the source pane offers. The label says what it is to the event, such as `from`. */
export interface Frame {
  readonly label: string;
  readonly place: string;
  /** Whether the line matters in itself, even if its function looks like a getter. */
  readonly isMain?: boolean;
}

const isAt = (place: string | undefined, wanted: string | undefined) =>
  place !== undefined && wanted !== undefined && pathEndsWith(place, wanted);

/**
 * Returns the entry of an event at the line of its key event or in a call from it, or else its last
 * one. Several real servers may have entries in one event.
 */
export function positionOf(model: RunModel, event: number, keyEvent: KeyEvent | undefined): number {
  const { entries } = model;
  const { place, server } = keyEvent ?? {};
  const isOfServer = (it: TimelineEntry) => it.event === event && it.server === server;
  const isShared = entries.some(isOfServer) && entries.some(isOfOtherServer(event, server));
  // A leader sends to all its peers in one event, and from the same line.
  const named = entries.find((it) => it.event === event && hasNamedPeer(it, keyEvent?.text));
  const isOtherMessage = (it: TimelineEntry) =>
    named !== undefined && packetOf(it) !== undefined && !hasNamedPeer(it, keyEvent?.text);
  const isOwn = (it: TimelineEntry) =>
    (isShared ? isOfServer(it) : it.event === event) && !isOtherMessage(it);
  const isAtLine = (it: TimelineEntry) => isOwn(it) && isAt(placesOf(model, it)[0], place);
  const found = [
    entries.findIndex((it) => it.isAnchor && isAtLine(it)),
    entries.findLastIndex(isAtLine),
    entries.findIndex((it) => isOwn(it) && placesOf(model, it).some((each) => isAt(each, place))),
    isShared || named ? entries.findLastIndex(isOwn) : -1,
  ];
  return found.find((position) => position !== -1) ?? endOfEvent(model, event);
}

const isOfOtherServer = (event: number, server: number | undefined) => (it: TimelineEntry) =>
  it.event === event && it.server >= 0 && it.server !== server;

const stackOf = (places: readonly string[]): readonly Frame[] =>
  places.map((place, i) => ({ label: i > 0 ? "from" : "", place }));

/** Returns the line of the entry at a position with its callers, or the nearest substitute. */
export function framesOf(
  run: PackedRun,
  model: RunModel,
  position: number,
  keyEvent: KeyEvent | undefined,
): readonly Frame[] {
  const { entries, failedAt } = model;
  const entry = entries[position];
  const own = entry ? placesOf(model, entry) : [];
  const { place, caller } = keyEvent ?? {};
  if (place !== undefined && !isAt(own[0], place))
    return stackOf((caller ? [place, caller] : [place]).map((each) => placeInFull(run, each)));
  if (own.length > 0 || entry === undefined) return stackOf(own);
  const isFailure = entry.event === failedAt && entry.server < 0;
  if (isFailure && run.failureLines?.length) return run.failureLines;
  const main = run.code?.[entry.event]?.findLast(({ isMain }) => isMain);
  if (keyEvent && main && "file" in main)
    return [{ label: "", place: `${main.file}:${main.line}`, isMain: true }];
  // A message has no line when it arrives or is answered, but its handler has.
  const isRelated = ({ goroutine, event }: TimelineEntry) =>
    goroutine ? goroutine === entry.goroutine : event === entry.event;
  const hasLine = ({ stack }: TimelineEntry) => stack !== undefined;
  const before = entries.slice(0, position).filter(hasLine);
  const related = before.findLast(isRelated) ?? entries.find((it) => hasLine(it) && isRelated(it));
  if (related !== undefined) return stackOf(placesOf(model, related));
  const last = before.findLast(({ server }) => entry.server < 0 || server === entry.server);
  if (last === undefined || (keyEvent === undefined && !isFailure)) return [];
  const label = `no line here; last seen in #${last.event}:`;
  return stackOf(placesOf(model, last)).map((it, i) => (i === 0 ? { ...it, label } : it));
}

// Chooses the events of an explanation. It goes back from the failed check along the values that
// it has read (a dynamic slice; Korel and Laski, 1988), and keeps the closest and rarest notes.

import { isOfDependency } from "../../../verdict/frames.ts";
import { isField, isTransient, type Key } from "../../notes/code.ts";
import type { Note, Value } from "../../notes/notes.ts";
import { type Dependence, dependencesOf } from "./causes.ts";
import type { Clues } from "./clues.ts";
import { changes, type Hints, setsUnknown } from "./state.ts";
import { frameOf, idOf, isInRaftPackage, isOfRaft, type Story } from "./story.ts";
import { contentOf, isStruct, leavesOf, snapshotIndexOf, structsIn } from "./values.ts";
import { dull, far, farthest, worthTelling } from "./weights.ts";

/** A note on the way back. Its distance is that from the failed check. */
export interface Reached extends Dependence {
  /** The fields of it that were asked for. */
  readonly keys: Set<Key>;
}

export interface WayBack {
  readonly reached: ReadonlyMap<Note, Reached>;
  /** Those that are worth a step, the most telling first. */
  readonly telling: readonly Reached[];
}

const mostVisits = 300;

export function goBack(story: Story, clues: Clues, isStandstill: boolean): WayBack {
  const { starts = [], values = [], results = [] } = clues;
  const outlines = new Set(results.filter(contentOf).map(outlineOf));
  // On its way from the applier to the handler, a result goes through tables and channels.
  const isCopy = (note: Note) =>
    note.kind === "set" &&
    !note.indices.some((index) => values.includes(index)) &&
    [...structsIn(note.value), ...leavesOf(note.value)].some((it) => outlines.has(outlineOf(it)));
  const reached = new Map<Note, Reached>();
  const open = [...starts];
  for (let visits = 0; open.length > 0 && visits < mostVisits; ) {
    const cause = open.sort((a, b) => b.distance - a.distance).pop()!;
    const { note, key = "", distance } = cause;
    const known = reached.get(note);
    if (known && (known.keys.has(key) || note.kind === "set" || note.kind === "test")) continue;
    reached.set(note, known ?? { ...cause, keys: new Set() });
    reached.get(note)!.keys.add(key);
    visits++;
    const question = { story, hints: hintsAt(story, note, values), isStandstill };
    const passesOn = note.kind === "make" || isCopy(note);
    const causes = dependencesOf(question, cause);
    // Then the other values that the statement has read only say when the result was ready.
    const aside = causes.some((it) => isCopy(it.note)) ? far.besideCopy : 0;
    for (const next of causes) {
      const isValue = passesOn && next.note.kind !== "test";
      const isOfService = frameOf(note) && !isInRaftPackage(note);
      const isAcross = isOfService && isInRaftPackage(next.note) && next.note.kind !== "start";
      const detour = (isCopy(next.note) ? 0 : aside) + (isAcross ? far.onRaft : 0);
      const sum = distance + next.distance * (isValue ? far.copied : 1) + detour;
      if (sum <= farthest) open.push({ ...next, distance: sum });
    }
  }
  const candidates = [...reached.values()].filter((it) => isTelling(story, it) && !isCopy(it.note));
  return { reached, telling: ranked(story, candidates) };
}

/** Returns what the note of an assignment has of a value: no lists, and the beginning of a text. */
function outlineOf(value: Value): string {
  const simple = leavesOf(value).filter((it) => typeof it !== "object");
  return JSON.stringify([
    isStruct(value) && value["#type"],
    simple.map((it) => `${it}`.slice(0, 100)),
  ]);
}

/** A statement reads the elements that it writes, and those of its peer or request. */
function hintsAt(story: Story, note: Note, values: readonly Value[]): Hints {
  const sent =
    note.kind === "make" ? story.wayFrom(note).find(({ kind }) => kind === "call") : undefined;
  const occasion = note.kind === "call" ? note : (sent ?? story.occasionOf(note));
  const rpc = story.rpcOf(occasion);
  const hints = [...values, ...(note.kind === "set" ? note.indices : [])];
  if (rpc && isOfRaft(rpc.call)) hints.push(rpc.handle?.server?.[2] ?? -1);
  else if (rpc) hints.push(...leavesOf(rpc.call.message));
  if (occasion?.kind === "apply") hints.push(...leavesOf(occasion.message.Command ?? null));
  return new Set(hints.map(contentOf));
}

/**
 * A faulty statement is often in a branch that few runs take, or the tests would always fail. So a
 * note counts as farther away the more often its line has done the same in this run.
 */
function ranked(story: Story, candidates: readonly Reached[]): readonly Reached[] {
  const partOf = (note: Note) => {
    const { file, line } = frameOf(note) ?? {};
    if (note.kind === "apply" && snapshotIndexOf(note) !== undefined) return "snapshot";
    const text = note.kind === "test" ? note.text : note.kind === "set" && note.target;
    return `${note.kind} ${file} ${line} ${text || story.rpcOf(note)?.call.method}`;
  };
  // How often each has been false, and how often it has been true or has happened.
  const counts = new Map(candidates.map(({ note }) => [partOf(note), [0, 0]]));
  const resultOf = (note: Note) => Number(note.kind !== "test" || note.isTrue);
  const lines = new Set(candidates.map(({ note }) => frameOf(note)?.line));
  for (const note of story.notes) {
    const count = lines.has(frameOf(note)?.line) && counts.get(partOf(note));
    if (count) count[resultOf(note)]!++;
  }
  const score = ({ note, distance, isSkip }: Reached) => {
    // In a run without progress, it is true again and again.
    if (isSkip) return distance;
    const count = counts.get(partOf(note))!;
    const [same, other] = [count[resultOf(note)]!, count[1 - resultOf(note)]!];
    const isUsual = note.kind === "test" && same >= other && distance > 1;
    const frequent = Math.log2(same || 1) * dull.perDoubling + (isUsual ? dull.usualResult : 0);
    return distance + frequent + dullness(story, note);
  };
  const seen = new Set<string>();
  return candidates
    .filter((each) => score(each) <= worthTelling)
    .toSorted((a, b) => score(a) - score(b))
    .filter(({ note }) => {
      const key = note.kind === "boot" ? idOf(note.server) : partOf(note) + resultOf(note);
      return !seen.has(key) && seen.add(key);
    });
}

function isTelling(story: Story, { note, keys, isSkip }: Reached): boolean {
  // A library, such as a logger, has called back.
  if (note.kind === "test" && note.callers.some(isOfDependency)) return false;
  // That `ok` or `msg.CommandValid` is true says nothing.
  if (note.kind === "test" && isSkip) return !/^ok$|Valid$/.test(note.text);
  if (note.kind === "test")
    return !!story.siteOf(note)?.reads.length && !/^\w+$|\.Call\(|Valid$|eply\)$/.test(note.text);
  // Every constructor assigns a Raft and channels, whose values are not noted.
  if (setsUnknown(note) && story.occasionOf(note)?.kind === "boot") return false;
  // The step of a message shows what was put into it.
  if (note.kind === "set")
    return note.owner !== "reply" && (note.owner !== "local" || !!note.server);
  if (note.kind === "boot") return story.of(note.server)[0] !== note;
  if (note.kind === "apply") return [...keys].some((key) => isField(key) && !isTransient(key));
  return ["call", "answer", "save", "snapshot", "pick"].includes(note.kind);
}

function dullness(story: Story, note: Note): number {
  if (note.kind === "boot" || note.kind === "apply") return dull.restart;
  if (note.kind !== "test" && note.kind !== "set") return 0;
  const { reads = [], writes = [] } = story.siteOf(note) ?? {};
  // It only finds out what kind of message or peer it has, as `op.Kind == "Get"` does.
  const isState = (key: Key) => isField(key) && !isTransient(key) && changes(story, note, key);
  if (note.kind === "test") return reads.some(isState) ? dull.condition : dull.routine;
  const occasion = story.occasionOf(note);
  // A constructor only says that nothing else has assigned the field.
  if (note.server ? occasion && occasion === story.of(note.server)[0] : !occasion)
    return dull.routine;
  // A handler registers the channel on which it waits for its result.
  const isChannel = setsUnknown(note) && note.indices.length > 0;
  if (isChannel && occasion?.kind === "handle") return dull.routine;
  const counts = typeof note.value === "number" && reads.every((key) => writes.includes(key));
  return counts && reads.length > 0 ? dull.counter : 0;
}

// Chooses the events of an explanation. It goes back from the failed check along the values that
// it has read (a dynamic slice; Korel and Laski, 1988), and keeps the closest and rarest notes.
import { isField, isPassing, type Key } from "../../notes/code.ts";
import type { Note, Value } from "../../notes/notes.ts";
import { type Cause, causesOf } from "./causes.ts";
import type { Hints } from "./state.ts";
import { frameOf, idOf, isOfRaft, type Story } from "./story.ts";
import { contentOf, leavesOf } from "./values.ts";

/** A note on the way back. */
export interface Reached {
  readonly note: Note;
  /** The fields of it that were asked for. */
  readonly keys: Set<Key>;
  /** From the failed check. */
  readonly distance: number;
  readonly outdates?: Note<"test"> | undefined;
}

export interface WayBack {
  readonly reached: ReadonlyMap<Note, Reached>;
  /** Those that are worth a step, the most telling first. */
  readonly telling: readonly Reached[];
}

/** Beyond this, nearly the whole run would be reached. */
const farthest = 5.5;
/** Of what is farther, also by its rarity, a reader would ask what it has to do with the failure. */
const worthTelling = 4.5;
const mostVisits = 300;

/** `values`: those that the failure is about, such as a key. */
export function goBack(
  story: Story,
  starts: readonly Cause[],
  values: readonly Value[],
  isStandstill: boolean,
): WayBack {
  const reached = new Map<Note, Reached>();
  const open = [...starts];
  for (let visits = 0; open.length > 0 && visits < mostVisits; ) {
    const cause = open.sort((a, b) => b.distance - a.distance).pop()!;
    const { note, key = "", distance, outdates } = cause;
    const known = reached.get(note);
    if (known && (known.keys.has(key) || note.kind === "set" || note.kind === "test")) continue;
    reached.set(note, known ?? { note, keys: new Set(), distance, outdates });
    reached.get(note)!.keys.add(key);
    visits++;
    const question = { story, hints: hintsAt(story, note, values), isStandstill };
    for (const next of causesOf(question, cause))
      if (distance + next.distance <= farthest)
        open.push({ ...next, distance: distance + next.distance });
  }
  return { reached, telling: ranked(story, [...reached.values()]) };
}

/** A statement reads the elements that it writes, and those of the peer or request that it serves. */
function hintsAt(story: Story, note: Note, values: readonly Value[]): Hints {
  const occasion = note.kind === "call" ? note : story.occasionOf(note);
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
function ranked(story: Story, all: readonly Reached[]): readonly Reached[] {
  const lineOf = (note: Note) => {
    const { file, line } = frameOf(note) ?? {};
    return `${note.kind} ${file} ${line} ${note.kind === "test" ? note.text + note.isTrue : note.kind === "set" && note.target}`;
  };
  const counts = new Map<string, number>();
  const candidates = all.filter((each) => isTelling(story, each));
  for (const { note } of candidates) counts.set(lineOf(note), 0);
  const lines = new Set(candidates.map(({ note }) => frameOf(note)?.line));
  for (const note of story.notes)
    if (lines.has(frameOf(note)?.line) && counts.has(lineOf(note)))
      counts.set(lineOf(note), counts.get(lineOf(note))! + 1);
  const score = ({ note, distance }: Reached) =>
    distance + Math.log2(counts.get(lineOf(note)) || 1) / 6 + (isRoutine(story, note) ? 1.5 : 0);
  const seen = new Set<string>();
  return candidates
    .filter((each) => score(each) <= worthTelling)
    .toSorted((a, b) => score(a) - score(b))
    .filter(({ note }) => {
      const key = note.kind === "boot" ? idOf(note.server) : lineOf(note);
      return !seen.has(key) && seen.add(key);
    });
}

function isTelling(story: Story, { note, keys }: Reached): boolean {
  // That `ok` or `msg.CommandValid` is true says nothing.
  if (note.kind === "test") return !/^\w+$|\.Call\(|Valid$|eply\)$/.test(note.text);
  // The step of a message shows what was put into it.
  if (note.kind === "set") return note.owner !== "reply";
  if (note.kind === "boot") return story.of(note.server)[0] !== note;
  if (note.kind === "apply") return [...keys].some((key) => isField(key) && !isPassing(key));
  return ["call", "answer", "save", "snapshot"].includes(note.kind);
}

/** Such a condition only finds out what kind of message it has, as `op.Kind == "Get"` does. */
function isRoutine(story: Story, note: Note): boolean {
  return note.kind === "test" && (story.siteOf(note)?.reads.every(isPassing) ?? true);
}

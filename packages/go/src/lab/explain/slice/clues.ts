import type { Explanation, TraceEntry } from "@raft-stress/harness/explain";
import type { RunFailure } from "@raft-stress/harness/failure";
import type { Goroutine } from "../../../verdict/goroutines.ts";
import type { Key } from "../../notes/code.ts";
import type { Note, Value } from "../../notes/notes.ts";
import type { Dependence } from "./causes.ts";
import { skipsAmong } from "./state.ts";
import type { Story } from "./story.ts";
import { fieldsOf, isStruct } from "./values.ts";
import { begins } from "./weights.ts";

export type ShownEvent = Explanation["steps"][number];

/** All that is known of a failed run. */
export interface Evidence {
  readonly failure: RunFailure;
  readonly story: Story;
  readonly entries: readonly TraceEntry[];
  readonly startMs?: number | undefined;
  /** The process and the goroutine that has panicked or called log.Fatal. */
  readonly crash?: readonly [number, Goroutine] | undefined;
  /** The goroutines of each process at the failure, and those of a run that passes. */
  readonly processes: readonly (readonly Goroutine[])[];
  readonly usual?: readonly Goroutine[] | undefined;
}

/** What the failed check has seen. The way back begins there. */
export interface Clues {
  /** Replaces the message of the test. */
  readonly sentence?: string;
  readonly facts?: readonly string[];
  /** Notes that always get a step. */
  readonly shown?: readonly Shown[];
  /** Steps that have no note. */
  readonly steps?: readonly ShownEvent[];
  readonly starts?: readonly Dependence[];
  /** The values that the failure is about, such as a key or a peer. They select elements. */
  readonly values?: readonly Value[];
  /** What the test has been told. Statements that only pass it on are of no interest. */
  readonly results?: readonly Value[];
}

interface Shown {
  readonly note: Note;
  readonly keys?: readonly Key[];
  /** Replaces the usual words. */
  readonly text?: string;
}

/** A text is a fact. The first one with a sentence gives it. */
export function together(...given: readonly (Clues | string | false | undefined)[]): Clues {
  const all = given.map(
    (each): Clues => (typeof each === "string" ? { facts: [each] } : each || {}),
  );
  const sentence = all.find((each) => each.sentence)?.sentence;
  return {
    ...(sentence && { sentence }),
    facts: all.flatMap((each) => each.facts ?? []),
    shown: all.flatMap((each) => each.shown ?? []),
    steps: all.flatMap((each) => each.steps ?? []),
    starts: all.flatMap((each) => each.starts ?? []),
    values: all.flatMap((each) => each.values ?? []),
    results: all.flatMap((each) => each.results ?? []),
  };
}

/** Shows a note, and goes back from some of its fields, or else from its statement. */
export function from(
  note: Note | undefined,
  keys: readonly Key[] = [],
  distance = 0,
  text?: string,
): Clues {
  if (note === undefined) return {};
  const starts = (keys.length > 0 ? keys : [undefined]).map((key) => ({ note, key, distance }));
  return { shown: [{ note, keys, ...(text && { text }) }], starts };
}

/** Goes back from some notes, which get a step only if they are close enough. */
export function near(notes: readonly Note[], distance = 0): Clues {
  return { starts: notes.map((note, i) => ({ note, distance: distance + begins.close * i })) };
}

/** Goes back from the conditions among some notes that have kept one of the keys from happening. */
export function skipping(
  story: Story,
  notes: readonly Note[],
  keys: readonly Key[],
  distance = 0,
): Clues {
  const skips = skipsAmong(story, notes, (key) => keys.includes(key)).slice(0, 2);
  return { starts: near(skips, distance).starts!.map((start) => ({ ...start, isSkip: true })) };
}

/** Returns the keys of some fields of a message. */
export function keysIn(message: Value, isWanted: (name: string, value: Value) => boolean): Key[] {
  if (!isStruct(message)) return [];
  const wanted = fieldsOf(message).filter(([name, value]) => isWanted(name, value));
  return wanted.map(([name]) => `~${message["#type"]}.${name}`);
}

/** Reports whether a field of a reply says if the request has succeeded. */
export const isStatus = (name: string): boolean => /err|wrong|status|ok|succ/i.test(name);

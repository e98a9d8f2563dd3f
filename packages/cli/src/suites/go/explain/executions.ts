// Says what a service has done with a command, and what became of the fields that it set.
import type { Note, ServerLabel } from "@raft-stress/go";
import {
  type Assignment,
  assignmentStep,
  assignmentText,
  type Condition,
  conditionsText,
  fieldOf,
  forksOf,
  frameOf,
  governing,
  latest,
  lifeUntil,
  targetOf,
} from "./paths.ts";
import {
  type Findings,
  indexOf,
  lineOf,
  placeOf,
  requestText,
  type Step,
  type Story,
} from "./story.ts";
import { hasField, keyOf, textsIn } from "./values.ts";

type Applied = Note<"apply">;

const isOfService = (note: Note): note is Assignment =>
  note.kind === "set" && (note.values[1] === "object" || note.values[1] === "local");

/** A service may copy its keys when it makes a snapshot. */
const isOfSnapshot = (note: Note) =>
  note.callers.some(({ name }) => /snapshot|persist|encode/i.test(name.split(".").at(-1)!));

const indicesOf = ({ values: [, , , , ...indices] }: Assignment) => indices;

/** Returns the assignment that has stored a command's value: it has the key as an index. */
export function writeOf(story: Story, applied: Applied): Assignment | undefined {
  const texts = textsIn(applied.values[0].Command).filter((text) => text !== "");
  return story
    .wayFrom(applied)
    .filter(isOfService)
    .find((note) => texts.includes(indicesOf(note).at(-1) as string) && !isOfSnapshot(note));
}

/** `what`: the command, in words. */
export function appliedStep(story: Story, applied: Applied, what: string): Step {
  const received = `received ${what} at index ${indexOf(applied)}`;
  const write = writeOf(story, applied);
  const conditions = write ? guardsOf(story, write) : whyNotWritten(story, applied);
  const frame = (write ?? conditions.at(-1)) && frameOf((write ?? conditions.at(-1))!);
  const did = write ? ` and set ${targetOf(write)}` : "";
  const why = conditions.length === 0 ? "" : `; ${conditionsText(conditions)}`;
  const step = story.step(applied, `${received}${did}${why}`);
  return frame ? { ...step, place: lineOf(frame) } : step;
}

/** Returns the conditions that have let a write happen. */
function guardsOf(story: Story, write: Assignment): readonly Condition[] {
  const around = governing(story, write).filter(isAboutState);
  return (around.length > 0 ? around : latest(story.wayTo(write)).filter(isAboutState)).slice(-2);
}

/** Compares the way for a command with that for a recent one which was written. */
function whyNotWritten(story: Story, applied: Applied): readonly Condition[] {
  const near = story
    .all("apply")
    .filter(({ position, server }) => position < applied.position && server !== null)
    .slice(-200);
  const other = near.findLast((note) => writeOf(story, note) !== undefined);
  const own = latest(story.wayFrom(applied)).filter(isAboutState);
  if (other === undefined) return own.slice(0, 2);
  const forks = forksOf(own, latest(story.wayTo(writeOf(story, other)!)));
  return forks.map(([mine]) => mine).slice(-2);
}

/** Leaves out the conditions that every applier has, and that only select the kind of command. */
export const isAboutState = ({ values: [text] }: Condition) =>
  !/Valid\b|raftstate|statesize|snapshot|kill|^\w+\.(?:op\w*|\w*type|kind|method) [=!]= /i.test(
    text,
  );

/** Reports whether a later assignment replaces the element of an earlier one, or what holds it. */
function replaces(later: Assignment, earlier: Assignment): boolean {
  const [own, other] = [later, earlier].map((note) => note.values[2].replace(/^\w+/, ""));
  const key = indicesOf(earlier).at(-1);
  // Another variable may lead to the same map.
  if (indicesOf(later).at(-1) === key && typeof key === "string") return true;
  return (
    own !== "[]" &&
    (other === own || other!.startsWith(`${own}[`) || other!.startsWith(`${own}.`)) &&
    indicesOf(later).every((index, i) => keyOf(index) === keyOf(indicesOf(earlier)[i]))
  );
}

/**
 * Says what the server of a second execution knew of the first one: the other elements that were
 * set then, such as the last request of a clerk.
 */
export function memoryAt(story: Story, first: Applied, second: Applied): Findings {
  const write = writeOf(story, first);
  if (write === undefined || writeOf(story, second) === undefined) return {};
  const marks = story
    .wayFrom(first)
    .filter(isOfService)
    .filter((note) => note.values[0] === "set" && indicesOf(note).length > 0)
    .filter((note) => fieldOf(note) !== fieldOf(write));
  const name = story.name(second.server);
  const mark = marks[0];
  if (mark === undefined)
    return { facts: [`at index ${indexOf(first)}, no other element of a map was assigned`] };
  const life = lifeUntil(story, second.server!, second.position).filter(isOfService);
  const last = life.findLast((note) => replaces(note, mark));
  const fact = `at index ${indexOf(first)}, ${story.name(first.server)} ${assignmentText(mark)}`;
  // The server may have got the key from a snapshot or from another group since then.
  const origin = originOf(story, second.server!, write, second.position);
  const source = origin && origin.position > first.position ? origin : undefined;
  const isCarried =
    source && [...story.wayTo(source), ...story.wayFrom(source)].includes(last as Note);
  const without =
    source && !isCarried && story.hasDetails(source)
      ? [`when ${name} got the key (${placeOf(source)}), it did not set ${targetOf(mark)}`]
      : [];
  const notes = isCarried ? [last] : [last, source];
  return {
    facts: [`${fact} (${placeOf(mark)})`, ...without],
    steps: notes.flatMap((note) => (note ? [assignmentStep(story, note)] : [])),
  };
}

/** Returns the last assignment before a position that gave a server a key in another way. */
export function originOf(story: Story, server: ServerLabel, write: Assignment, position: number) {
  const isWrite = (note: Assignment) => {
    const applied = story.around(note)[0].findLast((each) => each.kind === "apply");
    return (
      applied !== undefined && hasField(applied.values[0].Command, indicesOf(note).at(-1) as string)
    );
  };
  return lifeUntil(story, server, position)
    .filter(isOfService)
    .findLast((note) => replaces(note, write) && note.values[1] === "object" && !isWrite(note));
}

/** A test checks what it has just asked for. */
const recentMs = 1000;

/** Shows the last command that a clerk has sent to change something, and where that was done. */
export function lastChange(story: Story): Findings {
  const endMs = story.notes.at(-1)?.atMs ?? 0;
  const { request, applied } =
    story
      .handlings()
      .findLast((each) => each.applied && !/^(?:Get|Query)/.test(each.request.values[0])) ?? {};
  if (!request || !applied || request.atMs < endMs - recentMs) return {};
  // Testers have messages of their own for the values of keys.
  if (writeOf(story, applied) !== undefined) return {};
  const sets = story
    .wayFrom(applied)
    .filter(isOfService)
    .filter((note) => note.values[0] === "set" && !isOfSnapshot(note));
  const byFunction = new Map(sets.map((note) => [frameOf(note)?.name, note]));
  return {
    steps: [
      story.step(request, `got ${requestText(request)}`),
      ...[...byFunction.values()].slice(0, 4).map((note) => assignmentStep(story, note)),
    ],
  };
}

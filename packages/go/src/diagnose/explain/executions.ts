// Says what a service has done with a command, and what became of the fields that it set.
import type { Note, ServerLabel } from "../../notes/notes.ts";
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
  type Handling,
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

/** Returns the assignment that has stored a command's value: it has the key or the value. */
export function writeOf(story: Story, applied: Applied): Assignment | undefined {
  const texts = textsIn(applied.values[0].Command).filter((text) => text !== "");
  const isWrite = (note: Assignment) =>
    texts.includes(indicesOf(note).at(-1) as string) ||
    (note.values[1] === "object" &&
      /^val/i.test(fieldOf(note)) &&
      texts.includes(note.values[3] as string));
  return story
    .wayFrom(applied)
    .filter(isOfService)
    .find((note) => isWrite(note) && !isOfSnapshot(note));
}

/** `what`: the command, in words. */
export function appliedStep(story: Story, applied: Applied, what: string): Step {
  const received = `received ${what} at index ${indexOf(applied)}`;
  const write = writeOf(story, applied);
  const conditions = write ? guardsOf(story, write) : whyNotWritten(story, applied);
  const frame = (write ?? conditions.at(-1)) && frameOf((write ?? conditions.at(-1))!);
  const did = write ? ` and set ${targetOf(write)}` : "";
  const why = conditions.length === 0 ? "" : `; ${conditionsText(conditions, write)}`;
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

/** A request that is older than this at the failure is unlikely to be what the test checked. */
const recentMs = 1000;

/** Shows the last command that a clerk has sent to change something, and where that was done. */
export function lastChange(story: Story): Findings {
  const endMs = story.notes.at(-1)?.atMs ?? 0;
  const recent = story
    .handlings()
    .filter(({ applied }) => applied)
    .slice(-30);
  const setsOf = ({ applied }: Handling) =>
    story
      .wayFrom(applied!)
      .filter(isOfService)
      .filter((note) => !isOfSnapshot(note));
  // Every command, also one that only reads, advances an index.
  const places = recent.map((each) => new Set(setsOf(each).map(placeOf)));
  const isSpecial = (note: Assignment) => !places.every((own) => own.has(placeOf(note)));
  const last = recent.findLast((each) =>
    setsOf(each).some(
      (note) => isSpecial(note) && note.values[0] === "set" && note.values[3] !== null,
    ),
  );
  // Testers have messages of their own for the values of keys.
  if (!last || last.request.atMs < endMs - recentMs || writeOf(story, last.applied!)) return {};
  const { request } = last;
  const sets = setsOf(last).filter(isSpecial);
  const byPlace = new Map(sets.map((note) => [placeOf(note), note]));
  return {
    steps: [
      story.step(request, `got ${requestText(request)}`),
      ...[...byPlace.values()]
        .slice(-6)
        .map((note) => story.step(note, assignmentText(note), true)),
    ],
  };
}

/** Returns the last decisions about a command, such as whether a handler waits for it. */
export function applierSteps(story: Story, applied: Note<"apply">): readonly Step[] {
  const conditions = latest(story.wayFrom(applied)).filter(isAboutState);
  const last = conditions.at(-1);
  if (last === undefined) return [];
  return [
    story.step(last, `received index ${indexOf(applied)}; ${conditionsText(conditions)}`, true),
  ];
}

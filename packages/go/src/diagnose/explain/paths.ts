// Words for what a goroutine has done: its assignments, and the conditions that led to them.
import type { Note, ServerLabel } from "../../notes/notes.ts";
import { isSame, lineOf, listed, ownFrames, type Step, type Story, sourceOf } from "./story.ts";
import { isStruct, shown } from "./values.ts";

export type Assignment = Note<"set">;
export type Condition = Note<"true" | "false">;

export const isCondition = (note: Note): note is Condition =>
  note.kind === "true" || note.kind === "false";

/** Reports whether a note is of a field that outlasts the call that assigns it. */
export const isLasting = (note: Note): note is Assignment =>
  note.kind === "set" && (note.values[1] === "raft" || note.values[1] === "object");

export const frameOf = (note: Note) => ownFrames(note.callers)[0];

/** Returns `nextIndex` for `rf.nextIndex[]`, and `seq` for `kv.clients[].seq`. */
export const fieldOf = ({ values }: Assignment): string =>
  values[2]
    .replace(/\[.*?\]+/g, "")
    .split(".")
    .at(-1)!;

/** Returns `rf.nextIndex[2]`. */
export function targetOf({ values: [, , target, , ...indices] }: Assignment): string {
  let at = 0;
  return target.replaceAll("[]", () => `[${shown(indices[at++])}]`);
}

/** Returns `set rf.nextIndex[2] to 7`. */
export function assignmentText(note: Assignment): string {
  const [how, , , value] = note.values;
  if (how !== "set") return `${how}d ${targetOf(note)}`;
  // Notes have only the beginning of a long text.
  const isUnknown = value === null || (typeof value === "string" && value.length > 24);
  if (isUnknown) return `set ${targetOf(note)}`;
  const isSize = isStruct(value) && "#length" in value;
  return `set ${targetOf(note)} to ${isSize ? `length ${value["#length"]}` : shown(value)}`;
}

/** Returns `` `a < b` is true (3, 5) ``. */
export function conditionText({ kind, values: [text, , left, right] }: Condition): string {
  const isLiteral = /[<>=] -?\d+$/.test(text);
  const operands = (isLiteral ? [left] : [left, right]).map((each) => shown(each)).join(", ");
  return `\`${text}\` is ${kind}${left === undefined ? "" : ` (${operands})`}`;
}

const mostConditions = 3;

/** Names the line of a condition that is not in the function of `note`. */
export function conditionsText(conditions: readonly Condition[], note?: Note): string {
  const home = frameOf(note ?? conditions.at(-1)!)?.name;
  return listed(
    conditions.slice(-mostConditions).map((each) => {
      const frame = frameOf(each);
      return `${conditionText(each)}${frame && frame.name !== home ? ` at ${lineOf(frame)}` : ""}`;
    }),
  );
}

/** Returns the conditions on a way, without those of earlier rounds of a loop. */
export function latest(notes: readonly Note[]): readonly Condition[] {
  const kept: Condition[] = [];
  const keys: string[] = [];
  for (const note of notes.filter(isCondition)) {
    const key = `${ownFrames(note.callers).map(({ line }) => line)} ${note.values[0]}`;
    if (keys.includes(key)) kept.length = keys.length = keys.indexOf(key);
    kept.push(note);
    keys.push(key);
  }
  return kept;
}

/** Returns the conditions that have different results on two ways. */
export function forksOf(own: readonly Condition[], others: readonly Condition[]) {
  return own.flatMap((mine) =>
    others
      .filter(({ kind, values }) => values[0] === mine.values[0] && kind !== mine.kind)
      .filter((theirs) => frameOf(theirs)?.line === frameOf(mine)?.line)
      .map((theirs) => [mine, theirs] as const),
  );
}

/** Returns the conditions of the statements around a note and its callers, the innermost last. */
export function governing(story: Story, note: Note): readonly Condition[] {
  const frames = ownFrames(note.callers);
  const way = latest(story.wayTo(note));
  const around = way.filter((condition) => {
    const own = frameOf(condition);
    return frames.some(
      ({ name, line }) => name === own?.name && line >= own.line && line <= condition.values[1],
    );
  });
  // What a predicate has returned says more than its name.
  return around.map((condition) => {
    const inner = way[way.indexOf(condition) - 1];
    const isResult =
      inner?.values[1] === 0 &&
      condition.values[0].endsWith(")") &&
      ownFrames(inner.callers)[1]?.line === frameOf(condition)?.line;
    return isResult ? inner : condition;
  });
}

/** The statement that has decided how some work ended, and the conditions that led there. */
export interface Decision {
  readonly note: Note;
  readonly conditions: readonly Condition[];
}

/** Finds where a handler has made its reply. */
export function decisionIn(story: Story, way: readonly Note[]): Decision | undefined {
  const depthOf = (note: Note) => ownFrames(note.callers).length;
  const isReply = (note: Note) => note.kind === "set" && note.values[1] === "reply";
  const repliers = new Set(way.filter(isReply).map((note) => frameOf(note)?.name));
  // The helpers of a service return its result. Those of Raft return indices and names.
  const isExit = (note: Note) =>
    note.kind === "leave" &&
    (!story.isInRaft(note) || depthOf(note) === 1 || repliers.has(frameOf(note)?.name));
  const ends = way.filter((note) => isReply(note) || isExit(note));
  const decisions = ends.map((note) => ({ note, conditions: governing(story, note) }));
  // An exit of a helper decides less than a statement of its caller.
  const outermost = Math.min(
    ...decisions
      .filter(({ note, conditions }) => conditions.length > 0 || note.kind === "leave")
      .map(({ note }) => depthOf(note)),
  );
  return (
    decisions.findLast(
      ({ note, conditions }) =>
        depthOf(note) <= outermost && (conditions.length > 0 || note.kind === "leave"),
    ) ?? decisions.at(-1)
  );
}

/** Adds to a step the line of a decision and its conditions. */
export function withDecision(step: Step, decision: Decision | undefined): Step {
  const frame = decision && frameOf(decision.note);
  if (decision === undefined || frame === undefined) return step;
  const why =
    decision.conditions.length === 0
      ? ""
      : `; ${conditionsText(decision.conditions, decision.note)}`;
  return { ...step, text: `${step.text}${why}`, place: lineOf(frame) };
}

/** Returns the step of an assignment, with the conditions around it or the message it was for. */
export function assignmentStep(story: Story, note: Assignment, hasOccasion = true): Step {
  const occasion = !hasOccasion
    ? ""
    : isAtBoot(story, note)
      ? "at its start"
      : story.occasion(note);
  const conditions = governing(story, note)
    .filter(({ values }) => !values[0].endsWith("Valid"))
    .slice(-2);
  const why = conditions.length === 0 ? "" : `; ${conditionsText(conditions, note)}`;
  const [next] = story.wayFrom(note);
  const exit = next?.kind === "leave" && note.values[1] === "raft" && frameOf(next);
  const then = exit && exit.name === frameOf(note)?.name ? `; then \`${sourceOf(exit)}\`` : "";
  return story.step(note, `${assignmentText(note)} ${occasion}`.trim() + why + then, true);
}

/** Returns the step of a condition, with its neighbours in the same function. */
export function conditionsStep(story: Story, note: Condition): Step {
  const way = [...story.wayTo(note), note, ...story.wayFrom(note)];
  const near = latest(way.filter(({ atMs }) => Math.abs(atMs - note.atMs) < 1)).filter(
    (each) => frameOf(each)?.name === frameOf(note)?.name,
  );
  return story.step(near.at(-1)!, `last found that ${conditionsText(near)}`, true);
}

/** Reports whether a server's constructor has made a note. */
export function isAtBoot(story: Story, note: Note): boolean {
  const boot = story.all("boot").findLast(({ position }) => position < note.position);
  return boot?.goroutine === note.goroutine && note.atMs - boot.atMs < 100;
}

/** Returns the notes of a server since its last start before a position. */
export function lifeUntil(story: Story, server: ServerLabel, position = Infinity): readonly Note[] {
  const own = story.notes.filter((note) => note.position < position && isSame(note.server, server));
  return own.slice(
    Math.max(
      0,
      own.findLastIndex(({ kind }) => kind === "boot"),
    ),
  );
}

/** Returns the last assignments to the fields that conditions have read. */
export function writersOf(story: Story, conditions: readonly Condition[]): readonly Assignment[] {
  const last = conditions.at(-1);
  if (!last?.server) return [];
  const text = conditions.map(({ values }) => values[0]).join(" ");
  const names = new Set(text.match(/(?<!\b(?:args|reply|op|msg))\.\w+/g));
  const byField = new Map<string, Assignment>();
  for (const note of lifeUntil(story, last.server, last.position))
    if (isLasting(note) && names.has(`.${fieldOf(note)}`)) byField.set(fieldOf(note), note);
  return [...byField.values()];
}

// Compares the servers of a group. They must get the same commands, and do the same for each.
import type { Note, Value } from "../../notes/notes.ts";
import {
  type Assignment,
  assignmentStep,
  assignmentText,
  conditionText,
  fieldOf,
  forksOf,
  frameOf,
  isLasting,
  latest,
  targetOf,
  writersOf,
} from "./paths.ts";
import { notFilled } from "./snapshots.ts";
import { type Findings, groupOf, indexOf, isSame, lineOf, placeOf, type Story } from "./story.ts";
import { isFilled, isStruct, keyOf, shown } from "./values.ts";

type Applied = Note<"apply">;
/** The first message with an index in a group, and a later one. */
type Pair = readonly [first: Applied, later: Applied];

/** Finds the first index at which two servers differ. */
export function divergence(story: Story): Findings {
  const pairs = pairsIn(story);
  return otherCommand(story, pairs) ?? otherEffect(story, pairs) ?? {};
}

/** Finds two calls of Start that a server has answered with the same index in one term. */
export function sameIndex(story: Story): Findings {
  const given = new Map<string, Note<"start">>();
  for (const note of story.notes) {
    if (note.kind === "boot") given.clear();
    if (note.kind !== "start" || !note.values[3] || note.server === null) continue;
    const [command, index, term] = note.values;
    const other = given.get(`${note.server} ${index} ${term}`);
    if (other && keyOf(other.values[0]) !== keyOf(command)) {
      const frame = frameOf(note);
      const both = `${shown(other.values[0])} and for ${shown(command)}`;
      const start = `Start of ${story.name(note.server)}`;
      return {
        facts: [`${start} returned index ${index} in term ${term} for ${both}`],
        steps: [
          { ...story.step(note, "returned from Start"), ...(frame && { place: lineOf(frame) }) },
        ],
      };
    }
    given.set(`${note.server} ${index} ${term}`, note);
  }
  return {};
}

function pairsIn(story: Story): readonly Pair[] {
  const groups = new Map<string, Map<number, Applied>>();
  const pairs: Pair[] = [];
  for (const note of story.notes) {
    if (note.server === null) continue;
    // A test may make a new cluster with the same numbers.
    if (note.kind === "boot" && !Object.values(note.values[0] ?? {}).some(isFilled))
      groups.delete(groupOf(note.server));
    if (note.kind !== "apply" || indexOf(note) === undefined) continue;
    const firsts = groups.get(groupOf(note.server)) ?? new Map<number, Applied>();
    const first = firsts.get(indexOf(note)!);
    if (first) pairs.push([first, note]);
    else groups.set(groupOf(note.server), firsts.set(indexOf(note)!, note));
  }
  return pairs;
}

/** Returns a text that is the same for values that gob does not tell apart. */
function contentOf(value: Value | undefined): string {
  if (Array.isArray(value)) return value.length === 0 ? "" : `[${value.map(contentOf)}]`;
  if (!isStruct(value)) return value ? JSON.stringify(value) : "";
  if ("#map" in value) return (value["#map"] as Value[]).map(contentOf).toSorted().join();
  return Object.entries(value)
    .map(([name, each]) => [name, contentOf(each)])
    .flatMap(([name, content]) => (content ? `${name}:${content};` : []))
    .join("");
}

/** Returns the innermost field in which two values differ, and its values. */
function differenceOf(a: Value, b: Value, path = "Command"): readonly [string, Value, Value] {
  if (!isStruct(a) || !isStruct(b) || "#map" in a || "#int" in a) return [path, a, b];
  const name = Object.keys(a).find((each) => contentOf(a[each]) !== contentOf(b[each]));
  return name && name in b ? differenceOf(a[name]!, b[name]!, `${path}.${name}`) : [path, a, b];
}

const commandOf = ({ values }: Applied) => values[0].Command ?? null;

function otherCommand(story: Story, pairs: readonly Pair[]): Findings | undefined {
  const differences = pairs
    .filter(([a, b]) => contentOf(commandOf(a)) !== contentOf(commandOf(b)))
    .map((pair) => ({ pair, parts: differenceOf(commandOf(pair[0]), commandOf(pair[1])) }));
  // Gob leaves out a field with a small letter, and some labs keep a channel or a time in one.
  const found = differences.find(({ parts }) => !/\.[a-z_]/.test(parts[0])) ?? differences[0];
  if (found === undefined) return undefined;
  const [first, later] = found.pair;
  const [path, a, b] = found.parts;
  const who = isSame(first.server, later.server) ? "later" : `at ${story.name(later.server)}`;
  const start = `in the command with index ${indexOf(first)}, ${path}`;
  const isShared = [a, b].some((each) => Array.isArray(each) || (isStruct(each) && "#map" in each));
  if (!isShared || flatKey(first) !== flatKey(later))
    return {
      facts: [`${start} is ${shown(a)} at ${story.name(first.server)}, but ${shown(b)} ${who}`],
    };
  const kept = [first, later]
    .flatMap((note) => story.wayFrom(note).filter(isLasting))
    .find(({ values: [, , , value] }) => isStruct(value));
  return {
    facts: [
      `${start} has other elements ${who} than it had at ${story.name(first.server)}: ` +
        "the map or list in the log entry has changed",
    ],
    steps: kept ? [assignmentStep(story, kept)] : [],
  };
}

const flatKey = (note: Applied) => keyOf(commandOf(note)).replace(/\[.*?\]/g, "");

/** Returns the last assignment to each element that a service has made for a command. */
function effectsOf(story: Story, applied: Applied): ReadonlyMap<string, Assignment> {
  const elements = story
    .wayFrom(applied)
    .filter(
      (note): note is Assignment =>
        note.kind === "set" &&
        note.values[0] === "set" &&
        note.values[1] !== "raft" &&
        note.values[3] !== null &&
        (note.values.length > 4 || Array.isArray(note.values[3])),
    );
  return new Map(elements.map((note) => [targetOf(note), note]));
}

/** A field that only the leader assigns, such as a table of waiting clerks, agrees less often. */
const leastAgreement = 0.8;

function otherEffect(story: Story, pairs: readonly Pair[]): Findings | undefined {
  const counts = new Map<string, { all: number; agreed: number }>();
  const differences: { own: Assignment; other: Applied; rival: Assignment | undefined }[] = [];
  // The end of the run or a crash may have cut the work for the last command short.
  const isFinished = (note: Applied) => story.around(note)[1].some(({ kind }) => kind === "apply");
  for (const pair of pairs) {
    if (!pair.every((note) => story.hasDetails(note) && isFinished(note))) continue;
    const effects = pair.map((note) => effectsOf(story, note));
    for (const side of [1, 0])
      for (const [target, own] of effects[side]!) {
        const rival = effects[1 - side]!.get(target);
        const count = counts.get(fieldOf(own)) ?? { all: 0, agreed: 0 };
        const agrees = rival !== undefined && keyOf(rival.values[3]) === keyOf(own.values[3]);
        counts.set(fieldOf(own), { all: count.all + 1, agreed: count.agreed + Number(!!rival) });
        if (!agrees) differences.push({ own, other: pair[1 - side]!, rival });
      }
  }
  const found = differences.find(({ own, rival }) => {
    const { all, agreed } = counts.get(fieldOf(own))!;
    // A text differs because of something earlier.
    return rival ? /^[-\d[](?!len)/.test(shown(rival.values[3])) : agreed >= leastAgreement * all;
  });
  return found && describe(story, found.own, found.other, found.rival);
}

function describe(story: Story, own: Assignment, other: Applied, rival?: Assignment): Findings {
  const [name, otherName] = [own, other].map(({ server }) => story.name(server));
  const who =
    name !== otherName
      ? otherName
      : `${name} ${other.position > own.position ? "after" : "before"} its restart`;
  const start = `for the command with index ${indexOf(other)}, ${name}`;
  if (rival !== undefined) {
    const to = `${targetOf(own)} to ${shown(own.values[3])} (${placeOf(own)})`;
    return { facts: [`${start} set ${to}, but ${who} to ${shown(rival.values[3])}`] };
  }
  const forks = forksOf(latest(story.wayTo(own)), latest(story.wayFrom(other)));
  const [mine, theirs] = forks.at(-1) ?? [];
  const fork =
    mine && theirs ? `: there ${conditionText(theirs)} at ${lineOf(frameOf(theirs)!)}` : "";
  const [writer] = theirs
    ? writersOf(story, [theirs])
        .filter((note) => !/^(?:me|g?id)$/.test(fieldOf(note)))
        .slice(-1)
    : [];
  return {
    facts: [`${start} ${assignmentText(own)} (${placeOf(own)}), but ${who} did not${fork}`],
    // Earlier commands have had the same effects on both servers.
    steps: [
      ...(notFilled(story, other, own).steps ?? []),
      ...(writer && !isForCommand(story, writer) ? [assignmentStep(story, writer)] : []),
    ],
  };
}

function isForCommand(story: Story, note: Note): boolean {
  const applied = story.around(note)[0].findLast((each) => each.kind === "apply");
  return applied !== undefined && indexOf(applied) !== undefined;
}

// Tells the life of the operation that wrote a text. The text is searched in all messages and
// commands, so nothing needs to be known about the service.
import type { Note, Value } from "@raft-stress/go";
import { differenceText, occurrences, type WrongValue } from "../../output/wrong-value.ts";
import {
  type Findings,
  groupOf,
  type Handling,
  indexOf,
  isOfRaft,
  isSame,
  listed,
  requestText,
  type Step,
  type Story,
  snapshotIndexOf,
} from "./story.ts";
import { hasField, keyOf, shown, textsIn } from "./values.ts";

export function wrongValueStory(story: Story, wrong: WrongValue): Findings {
  const { expected = "", received, difference } = wrong;
  const read = story
    .handlings()
    .findLast(({ answer }) => textsIn(answer?.values[1]).includes(received));
  const reading = read && received !== "" ? answerSteps(story, read) : [];
  // Then the fault is in the Get, and the writes may be in order.
  const isOddRead = reading.length > 1;
  const part = isOddRead ? undefined : (wrong.part ?? wrongPart(story, wrong));
  if (part === undefined) {
    let at = 0;
    while (at < expected.length && expected[at] === received[at]) at++;
    const [want, got] = [expected, received].map((text) => shown(text.slice(at)));
    const sentence = wrong.part
      ? `${differenceText(wrong)}: ${shown(wrong.part)}.`
      : `From character ${at + 1} on, ${want} was expected and ${got} received.`;
    const asked =
      read && reading.length > 0
        ? [story.step(read.request, `got ${requestText(read.request)}`)]
        : [];
    return { sentence, steps: [...asked, ...reading] };
  }
  const count = occurrences(received, part);
  const state =
    difference === "order"
      ? "is out of order"
      : difference === "twice"
        ? `occurs ${count > 2 ? `${count} times` : "twice"}`
        : count === 0
          ? "is missing"
          : "should not be in the value";
  return { ...lifeOf(story, part), sentence: `${shown(part)} ${state}.` };
}

/** Returns the first text that a clerk has sent and that is not in the value as it should be. */
function wrongPart(story: Story, { expected = "", received, difference }: WrongValue) {
  const calls = story.all("call", null).filter((call) => !isOfRaft(call));
  const sent = [...new Set(calls.flatMap(({ values }) => textsIn(values[1])))];
  // A shorter text, such as a key, is in a value by chance.
  const parts = sent.filter((text) => text.length >= 4);
  const wanted = parts
    .filter((part) => occurrences(expected, part) === 1)
    .toSorted((a, b) => expected.indexOf(a) - expected.indexOf(b));
  if (difference === "order")
    return wanted.find((part) => received.indexOf(part) !== expected.indexOf(part));
  if (difference === "twice") return wanted.find((part) => occurrences(received, part) > 1);
  return (
    wanted.find((part) => !received.includes(part)) ??
    parts.find((part) => received.includes(part) && !expected.includes(part))
  );
}

/** `key`: a text that the request must have, too. */
export function lifeOf(story: Story, text: string, key = text): Findings {
  const has = (value: Value | undefined) => [text, key].every((each) => hasField(value, each));
  const sent = story.all("call", null).find(({ values }) => has(values[1]));
  if (sent === undefined) return {};
  const handlings = story
    .handlings()
    .filter(
      ({ request }) => sent.values[0].endsWith(`.${request.values[0]}`) && has(request.values[1]),
    );
  const accepted = handlings.filter(({ start }) => start !== undefined);
  // A command that moves a shard may have the same text.
  const commands = new Set(accepted.map(({ start }) => keyOf(start!.values[0])));
  const applies = story
    .all("apply")
    .filter((note) => note.server && indexOf(note) !== undefined && has(note.values[0].Command))
    .filter((note) => commands.size === 0 || commands.has(keyOf(note.values[0].Command)));
  const slotOf = (note: Note<"apply">) => `${groupOf(note.server!)} ${indexOf(note)}`;
  const firsts = applies.filter(
    (note) => applies.find((each) => slotOf(each) === slotOf(note)) === note,
  );
  const shownApplies = firsts.length > 2 ? [firsts[0]!, firsts.at(-1)!] : firsts;
  const last = handlings.findLast(({ answer }) => answer !== undefined);
  const moves = firsts.length > 0 ? carriers(story, text, firsts) : [];
  const steps = [
    story.step(sent, `sent ${requestText(sent)}`),
    ...shownApplies.map((note, i) => {
      const isOther = keyOf(note.values[0].Command) !== keyOf(firsts[0]!.values[0].Command);
      const what = isOther ? shown(note.values[0].Command) : "it";
      return story.step(
        note,
        `received ${what} from Raft${i > 0 ? " again," : ""} at index ${indexOf(note)}`,
      );
    }),
    ...(last ? answerSteps(story, last) : []),
    ...moves,
    // A restart does not concern a value that has left its group.
    ...(firsts.length > 0 && moves.length === 0 ? restores(story, firsts) : []),
  ];
  return { facts: story.all("apply").length === 0 ? [] : [logFact(firsts)], steps };
}

function logFact(firsts: readonly Note<"apply">[]): string {
  if (firsts.length === 0) return "no server has received it from Raft as a committed command";
  const hasGroups = new Set(firsts.map(({ server }) => groupOf(server!))).size > 1;
  const slots = firsts.map(
    (note) => `${indexOf(note)}${hasGroups ? ` of ${groupOf(note.server!)}` : ""}`,
  );
  return firsts.length === 1
    ? `it was committed once, at index ${slots[0]}`
    : `it was committed at index ${listed(slots)}; a service must execute only one of these`;
}

/** The last answer is the one with which the clerk was content. */
function answerSteps(story: Story, { start, applied, answer }: Handling): readonly Step[] {
  const reply = `answered ${shown(answer!.values[1])}`;
  if (start === undefined) return [story.step(answer!, reply)];
  const [command, index, term] = start.values;
  const began = story.step(start, `got index ${index} in term ${term} for it from Start`, true);
  if (applied === undefined || applied.atMs > answer!.atMs)
    return [began, story.step(answer!, `${reply} before it had received index ${index} from Raft`)];
  const other = applied.values[0].Command;
  if (keyOf(other) === keyOf(command)) return [story.step(answer!, reply)];
  const instead = story.step(
    applied,
    `received another command at index ${index}: ${shown(other)}`,
  );
  return [began, instead, story.step(answer!, reply)];
}

/** Returns where a server restarted or received a snapshot after the first apply. */
function restores(story: Story, firsts: readonly Note<"apply">[]): readonly Step[] {
  const [first, last] = [firsts[0]!, firsts.at(-1)!];
  const own = story.notes.filter(({ server }) => isSame(server, last.server));
  const isRestore = (note: Note) =>
    note.kind === "boot" || (note.kind === "apply" && snapshotIndexOf(note) !== undefined);
  const later = own.filter((note) => note.atMs > first.atMs && isRestore(note));
  const note = first === last ? later[0] : later.findLast(({ atMs }) => atMs <= last.atMs);
  if (note === undefined) return [];
  if (note.kind === "apply")
    return [story.step(note, `received a snapshot up to index ${snapshotIndexOf(note)}`)];
  const made = own
    .slice(0, own.indexOf(note))
    .findLast((each) => snapshotIndexOf(each) !== undefined);
  const restarted = story.step(note, "restarted");
  if (made === undefined) return [restarted];
  const verb = made.kind === "snapshot" ? "made" : "received";
  const text = `${verb} its last snapshot before the restart, up to index ${snapshotIndexOf(made)}`;
  return [story.step(made, text, made.kind === "snapshot"), restarted];
}

/** Returns the first messages with which servers passed the text on, as in a shard. */
function carriers(story: Story, text: string, [first]: readonly Note<"apply">[]): readonly Step[] {
  const carries = (value: Value) => textsIn(value).some((each) => each.includes(text));
  const later = story.notes.filter(({ atMs }) => atMs >= first!.atMs);
  const clerks = new Set(story.all("call", null).map(({ values }) => values[0].split(".").at(-1)));
  const steps = new Map<string, Step>();
  for (const note of later) {
    if (note.kind !== "call" && note.kind !== "answer") continue;
    const method = note.values[0].split(".").at(-1);
    if (note.server === null || clerks.has(method) || !carries(note.values[1])) continue;
    const how = note.kind === "call" ? "" : "the reply to ";
    const step = story.step(
      note,
      `passed it on in ${how}${method} ${shown(note.values[1])}`,
      how === "",
    );
    if (!steps.has(groupOf(note.server))) steps.set(groupOf(note.server), step);
  }
  return [...steps.values()].slice(0, 2);
}

// Tells the life of the operation that wrote a text. The text is searched in all messages and
// commands, so nothing needs to be known about the service.
import type { Note, Value } from "../../notes/notes.ts";
import { differenceText, occurrences, type WrongValue } from "../output/wrong-value.ts";
import { appliedStep, memoryAt, originOf, writeOf } from "./executions.ts";
import { assignmentStep, decisionIn, governing, withDecision } from "./paths.ts";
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
import { carriers } from "./transfers.ts";
import { hasField, isRefusal, keyOf, shown, textsIn } from "./values.ts";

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
  return {
    ...lifeOf(story, part, part, count === 0 ? read?.answer : undefined),
    sentence: `${shown(part)} ${state}.`,
  };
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

/** `key`: a text that the request must have, too. `lacking`: a later answer without the text. */
export function lifeOf(story: Story, text: string, key = text, lacking?: Note): Findings {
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
  // Of many, those that were executed matter.
  const executed = firsts.flatMap(
    (first) => applies.find((note) => slotOf(note) === slotOf(first) && writeOf(story, note)) ?? [],
  );
  const told = executed.length > 1 ? executed : firsts;
  const shownApplies = told.length > 2 ? [told[0]!, told.at(-1)!] : told;
  const memory = executed.length > 1 ? memoryAt(story, executed[0]!, executed.at(-1)!) : {};
  const write = executed[0] && writeOf(story, executed[0]);
  const origin =
    write && lacking?.server ? originOf(story, lacking.server, write, lacking.position) : undefined;
  const last = handlings.findLast(({ answer }) => answer !== undefined);
  const moves =
    firsts.length > 0
      ? carriers(story, text, firsts[0]!, lacking ?? told.at(-1)!, lacking !== undefined)
      : [];
  const steps = [
    story.step(sent, `sent ${requestText(sent)}`),
    ...shownApplies.map((note, i) => {
      const isOther = keyOf(note.values[0].Command) !== keyOf(firsts[0]!.values[0].Command);
      const what = isOther ? shown(note.values[0].Command) : "it";
      return appliedStep(story, note, `${what} from Raft${i > 0 ? " again," : ""}`);
    }),
    ...(last ? [...answerSteps(story, last), ...clerkSteps(story, sent)] : []),
    ...(memory.steps ?? []),
    ...(origin && origin.position > write!.position ? [assignmentStep(story, origin)] : []),
    ...moves,
    // A restart does not concern a value that has left its group.
    ...(firsts.length > 0 && moves.length === 0 ? restores(story, told) : []),
  ];
  const facts = story.all("apply").length === 0 ? [] : [logFact(firsts), ...(memory.facts ?? [])];
  return { facts, steps };
}

/** Says what a clerk did if the last reply to a request was a refusal. */
function clerkSteps(story: Story, { values }: Note<"call">): readonly Step[] {
  const call = story
    .all("call", null)
    .findLast((each) => keyOf(each.values[1]) === keyOf(values[1]));
  const [reply] = story.around(call!)[1];
  if (reply?.kind !== "return" || (reply.values[1] && !isRefusal(reply.values[2]))) return [];
  const got = reply.values[1] ? `got ${shown(reply.values[2])}` : "got no reply";
  const exit = story.wayFrom(reply).find(({ kind }) => kind === "leave");
  const decision = exit && { note: exit, conditions: governing(story, exit) };
  return [withDecision(story.step(reply, `${got} and did not send it again`), decision)];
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
function answerSteps(story: Story, { request, start, applied, answer }: Handling): readonly Step[] {
  const reply = `answered ${shown(answer!.values[1])}`;
  const answered = (text: string) =>
    withDecision(story.step(answer!, text), decisionIn(story, story.wayFrom(request)));
  if (start === undefined) return [answered(reply)];
  const [command, index, term] = start.values;
  const began = story.step(start, `got index ${index} in term ${term} for it from Start`, true);
  if (applied === undefined || applied.atMs > answer!.atMs)
    return [began, answered(`${reply} before it had received index ${index} from Raft`)];
  const other = applied.values[0].Command;
  if (keyOf(other) === keyOf(command)) return [answered(reply)];
  const instead = story.step(
    applied,
    `received another command at index ${index}: ${shown(other)}`,
  );
  return [began, instead, answered(reply)];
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

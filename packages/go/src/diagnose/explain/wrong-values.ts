// Finds the operation whose value a Get has returned twice or not at all, and follows it.
import { overlap } from "../../notes/code.ts";
import type { Note, Value } from "../../notes/notes.ts";
import { differenceText, occurrences, type WrongValue } from "../output/wrong-value.ts";
import { type Clues, from, isStatus, keysIn, near, together } from "./clues.ts";
import {
  type Attempt,
  type Operation,
  operationText,
  type Requests,
  writeOf,
} from "./operations.ts";
import { type Assignment, isLasting, keysOf, skipsAmong } from "./state.ts";
import { nameOf } from "./steps.ts";
import { groupOf, isSame, type Story } from "./story.ts";
import { contentOf, indexOf, isEqual, isStruct, leavesOf, listed, shown } from "./values.ts";

export function wrongValue(story: Story, requests: Requests, wrong: WrongValue): Clues {
  const { expected = "", received, difference } = wrong;
  const read = requests.operations.findLast(({ end }) => end?.results.includes(received));
  const values = read?.begin.args ?? [];
  // Then the fault is in the Get, and the writes may be in order.
  const isOddRead = read && oddAnswer(story, acceptedBy(read)) !== undefined;
  const part = isOddRead ? undefined : (wrong.part ?? wrongPart(requests, wrong));
  if (part === undefined) {
    const isShort = Math.max(expected.length, received.length) <= 20;
    let at = 0;
    while (at < expected.length && expected[at] === received[at]) at++;
    const [want, got] = [expected, received].map((text) => shown(text.slice(at)));
    const sentence = wrong.part
      ? `${differenceText(wrong)}: ${shown(wrong.part)}.`
      : isShort
        ? `Get returned ${shown(received)} instead of ${shown(expected)}.`
        : `From character ${at + 1} on, ${want} was expected and ${got} received.`;
    // A Put of the expected value has had no effect, or another one has come after it.
    const put = requests.operations.findLast(
      ({ begin }) => !isOddRead && [...values, expected].every((it) => begin.args.includes(it)),
    );
    return together({ sentence, values }, lifeOf(story, put, read));
  }
  const count = occurrences(received, part);
  const times = count > 2 ? `${count} times` : "twice";
  const states = { order: "is out of order", twice: `occurs ${times}` };
  const state =
    states[difference as "order"] ?? (count === 0 ? "is missing" : "should not be in the value");
  // Another round of the test may have written the same text, also to another key.
  const writes = requests.operations.filter(({ begin }) => begin.args.includes(part));
  const write =
    writes.findLast(({ begin }) => values.every((it) => begin.args.includes(it))) ?? writes.at(-1);
  // A Put should have removed what an earlier round has left.
  const isLeftOver = ({ begin }: Operation) =>
    begin.method === "Put" &&
    count > 0 &&
    begin.args[0] === values[0] &&
    begin.position >
      (writes.find((it) => it.begin.args[0] === values[0])?.begin.position ?? Infinity);
  const put = requests.operations.findLast(isLeftOver);
  const isOnce =
    write &&
    (write.begin.position < (put?.begin.position ?? 0) ||
      new Set(appliesOf(story, write).map(indexOf)).size <= 1);
  return together(
    { sentence: `${shown(part)} ${state}.` },
    lifeOf(story, put && isOnce ? put : write, read),
  );
}

/** Returns the first text that a clerk was given and that is not in the value as it should be. */
function wrongPart({ operations }: Requests, { expected = "", received, difference }: WrongValue) {
  // A shorter text, such as a key, is in a value by chance.
  const parts = [...new Set(operations.flatMap(({ begin }) => begin.args))].filter(
    (text): text is string => typeof text === "string" && text.length >= 4,
  );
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

/** The last answer is the one with which the clerk was content. */
const acceptedBy = ({ attempts, end }: Operation) =>
  attempts.findLast(
    ({ rpc }) => rpc.return?.hasReply && rpc.return.position < (end?.position ?? Infinity),
  );

/** Says so if a server has answered without having applied the command that it had started. */
function oddAnswer(story: Story, attempt: Attempt | undefined): Clues | undefined {
  const { rpc, start, applied } = attempt ?? {};
  if (!rpc?.answer || !start) return undefined;
  const name = story.name(start.server);
  if (applied === undefined || applied.position > rpc.answer.position)
    return together(
      { facts: [`${name} answered before it had received index ${start.index} from Raft`] },
      { shown: [{ note: start }] },
    );
  if (isEqual(applied.message.Command, start.message)) return undefined;
  const text = `${name} received another command at index ${start.index}`;
  return { shown: [{ note: start }, { note: applied, text }] };
}

/** Goes back from the reply that an operation has returned. */
export function answerTo(story: Story, operation: Operation | undefined, distance: number): Clues {
  const attempt = operation && acceptedBy(operation);
  const { answer, return: returned } = attempt?.rpc ?? {};
  if (!operation?.end) return {};
  if (!answer || !returned) {
    const text = `${operationText(operation)} returned before any reply had come`;
    return returned ? {} : from(operation.end, [], distance, text);
  }
  const results = (operation.end?.results ?? []).map(contentOf);
  const keys = keysIn(answer.message, (name, value) =>
    results.length === 0 ? isStatus(name) : results.includes(contentOf(value)),
  );
  // gob leaves a field of a reply that is used again as it is if the new value is zero.
  const stale = isEqual(answer.message, returned.message)
    ? {}
    : from(
        returned,
        [],
        3,
        `${story.name(returned.server)} read the reply as ${shown(returned.message)}: ` +
          `gob leaves out empty fields`,
      );
  const odd = oddAnswer(story, attempt);
  const told = operation.end?.results.filter((it) => typeof it === "string" || isStruct(it)) ?? [];
  return together({ results: told }, odd, stale, from(answer, keys, odd ? 0 : distance));
}

/** Returns where servers have received the commands of an operation. */
function appliesOf(story: Story, write: Operation): readonly Note<"apply">[] {
  const { begin, end, attempts } = write;
  const commands = new Set(
    attempts.flatMap(({ start }) => (start ? contentOf(start.message) : [])),
  );
  // A service may call Start in a goroutine that no handler has started. Then the texts must do.
  const isUnknown = (start: Note<"start">) =>
    start.position > begin.position &&
    start.position < (end?.position ?? Infinity) &&
    story.occasionOf(start)?.kind !== "handle" &&
    begin.args.slice(0, 2).every((it) => leavesOf(start.message).includes(it));
  if (commands.size === 0)
    for (const start of story.all("start").filter(isUnknown))
      commands.add(contentOf(start.message));
  const isOwn = ({ message, server, position }: Note<"apply">) =>
    server && position > begin.position && commands.has(contentOf(message.Command));
  return story.all("apply").filter(isOwn);
}

/** Follows a write from its clerk to the state of the servers, and on to a later `read`. */
export function lifeOf(story: Story, write: Operation | undefined, read?: Operation): Clues {
  if (write === undefined) return answerTo(story, read, 0);
  const values: readonly Value[] = write.begin.args;
  const applies = appliesOf(story, write);
  const slotOf = (note: Note<"apply">) =>
    `${indexOf(note)}${story.hasGroups ? ` of ${groupOf(note.server!)}` : ""}`;
  const name = operationText(write);
  if (applies.length === 0) {
    const facts = story.all("boot").length > 0 ? [`no server has received ${name} from Raft`] : [];
    return together({ facts, values }, answerTo(story, write, 0));
  }
  const executed = applies.filter((note) => writeOf(story, note));
  const [first] = executed;
  const facts = [`${name} was committed at index ${listed(applies.map(slotOf))}`];
  if (first === undefined) {
    // The write of another command shows which field this one should have written.
    const like = story.all("apply").findLast((note) => writeOf(story, note));
    const keys = like ? keysOf(story, writeOf(story, like)!) : [];
    const skips = skipsAmong(story, story.wayFrom(applies[0]!), (key) => keys.includes(key));
    return together(
      { facts, values },
      from(applies[0], keys.slice(-1), 1),
      { starts: skips.slice(0, 2).map((note) => ({ note, distance: 0, isSkip: true })) },
      answerTo(story, write, 1),
    );
  }
  const reader = (read && acceptedBy(read)?.rpc.answer?.server) ?? null;
  const others = executed.filter((note) => slotOf(note) !== slotOf(first));
  const second = others.find(({ server }) => isSame(server, reader)) ?? others[0];
  if (second === undefined)
    return together(
      { facts, values },
      { shown: [{ note: writeOf(story, first)! }] },
      answerTo(story, read ?? write, 0),
    );
  const before = write.attempts.find(({ start }) => start?.index === indexOf(first))?.rpc.return;
  const got = before?.hasReply ? shown(before.message) : "no reply";
  const isResent = write.attempts.some(({ rpc }) => before && rpc.call.position > before.position);
  return together(
    { facts, values, shown: [{ note: writeOf(story, first)! }] },
    before && isResent
      ? from(before, [], 3, `${story.name(before.server)} got ${got} and sent it again`)
      : {},
    from(writeOf(story, second)),
    unchecked(story, first, second),
  );
}

/** Says so if a service has not looked at its record of a request before it executed it again. */
function unchecked(story: Story, first: Note<"apply">, second: Note<"apply">): Clues {
  const write = writeOf(story, second)!;
  const isRecord = (note: Note): note is Assignment =>
    isLasting(note) &&
    note.how === "set" &&
    note.indices.length > 0 &&
    note.target !== write.target;
  const record = story.wayFrom(first).find(isRecord);
  const keys = record ? keysOf(story, record) : [];
  const tests = story.wayTo(write).filter((note) => note.kind === "test");
  const reads = tests.flatMap((note) => story.siteOf(note)?.reads ?? []);
  if (keys.length === 0 || second.position < story.detailsFrom) return {};
  if (reads.some((read) => keys.some((key) => overlap(key, read)))) return near([record!], 1.5);
  const name = nameOf(story, write, keys.at(-1)!);
  const fact = `no condition has read ${name} between receiving it again and executing it`;
  return together({ facts: [fact] }, near([record!], 1.5));
}

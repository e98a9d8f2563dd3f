// Finds the operation whose value a Get has returned twice or not at all.
import { differenceText, occurrences, type WrongValue } from "../../../verdict/wrong-value.ts";
import { type Clues, together } from "../slice/clues.ts";
import type { Story } from "../slice/story.ts";
import { indexOf, shown } from "../slice/values.ts";
import { acceptedBy, oddAnswer } from "./answers.ts";
import type { Operation, Requests } from "./operations.ts";
import { appliesOf, lifeOf } from "./writes.ts";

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

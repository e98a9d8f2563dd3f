// Finds the write whose value is duplicated in, or missing from, the result of a Get.
import { occurrences, type WrongValue } from "../../../verdict/wrong-value.ts";
import { type Clues, mergeClues } from "../slice/clues.ts";
import type { RecordedRun } from "../slice/recorded-run.ts";
import { indexOf } from "../slice/values.ts";
import type { ClerkOperation, Requests } from "./operations.ts";
import { acceptedAttempt, prematureReply } from "./replies.ts";
import { appliesOf, traceWrite } from "./writes.ts";

export function wrongValue(run: RecordedRun, requests: Requests, wrong: WrongValue): Clues {
  const { expected = "", received } = wrong;
  const read = requests.operations.findLast(({ end }) => end?.results.includes(received));
  const values = read?.begin.args ?? [];
  // If the Get was answered prematurely, the bug is in the Get and the writes may be correct.
  const isPrematureRead = read && prematureReply(run, acceptedAttempt(read)) !== undefined;
  const part = wrong.part ?? wrongPart(requests, wrong);
  const finding = { kind: "wrongValue", wrong, part } as const;
  if (part === undefined || isPrematureRead) {
    // A Put of the expected value had no effect, or was overwritten by another one.
    const put = requests.operations.findLast(
      ({ begin }) =>
        !isPrematureRead && [...values, expected].every((it) => begin.args.includes(it)),
    );
    return mergeClues(finding, { values }, traceWrite(run, put, read));
  }
  const count = occurrences(received, part);
  // Another round of the test may have written the same value, possibly to a different key.
  const writes = requests.operations.filter(({ begin }) => begin.args.includes(part));
  const write =
    writes.findLast(({ begin }) => values.every((it) => begin.args.includes(it))) ?? writes.at(-1);
  // A Put should have overwritten what an earlier round left.
  const isLeftOver = ({ begin }: ClerkOperation) =>
    begin.method === "Put" &&
    count > 0 &&
    begin.args[0] === values[0] &&
    begin.position >
      (writes.find((it) => it.begin.args[0] === values[0])?.begin.position ?? Infinity);
  const put = requests.operations.findLast(isLeftOver);
  const isCommittedOnce =
    write &&
    (write.begin.position < (put?.begin.position ?? 0) ||
      new Set(appliesOf(run, write)?.found.map(indexOf)).size <= 1);
  return mergeClues(finding, traceWrite(run, put && isCommittedOnce ? put : write, read));
}

/**
 * Returns the first string that a clerk wrote and that is missing, repeated or misplaced in the
 * value.
 */
function wrongPart({ operations }: Requests, { expected = "", received, difference }: WrongValue) {
  // A shorter string, such as a key, may occur in a value by chance.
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

// Reads the messages of a failed Go test, and chooses the one that is its failure.

import {
  causeOf,
  lastError,
  lastErrorLine,
  type NewFailure,
  type Site,
  unspecificCause,
} from "@raft-stress/harness/failure";
import { assertionLines } from "./assertions.ts";
import { type FailingCall, failingCall, reasonOf } from "./failing-call.ts";
import { lineOf, moduleFrames } from "./frames.ts";
import { stackSites } from "./sites.ts";
import { differenceText, wrongValueIn } from "./wrong-value.ts";

/**
 * Reports whether a position in a test, such as `lab_test.go:17`, calls `t.Log`. Undefined if its
 * source is not known.
 */
export type IsLog = (place: string) => boolean | undefined;

/** A message of a Go test. */
interface Message {
  readonly test: string | undefined;
  readonly place: string;
  readonly text: string;
  /** Its offset in the output. */
  readonly at: number;
  /** For a failure without a message, the last one before it. */
  readonly earlier?: Message;
  /** Whether `text` only says that the test gave no message. */
  readonly isOurs?: boolean;
}

/** The lines that Go prints for tests, and their messages with the lines that continue them. */
const testLine = new RegExp(
  /^=== (?:RUN|CONT|NAME) +(?<running>\S+)$/.source +
    /|^(?<outer>[ \t]*)--- (?<result>FAIL|PASS|SKIP): (?<name>\S+) \(.*\)$/.source +
    /|^(?<indent>[ \t]+)(?<place>[^\s:]+\.go:\d+): (?<text>.*(?:\n\k<indent> {4}.*)*)/.source,
  "gm",
);

/** Go adds this to a subtest if a helper has called FailNow of another test. */
const ofOtherTest = /subtest may have called FailNow on a parent test/;

/**
 * Returns the messages of the failed tests. With `-test.v`, Go prints them when they occur, and
 * names the test before. Otherwise they are indented below the result of the test.
 */
function messagesOf(output: string): readonly Message[] {
  const isVerbose = /^=== RUN /m.test(output);
  const failed = new Set<string>();
  const outer: { readonly name: string; readonly indent: number }[] = [];
  const messages: Message[] = [];
  let running: string | undefined;
  for (const { groups = {}, index: at } of output.matchAll(testLine)) {
    const { name, result, indent, place, text } = groups;
    running = groups.running ?? running;
    if (name !== undefined) {
      outer.push({ name, indent: groups.outer!.length });
      if (result === "FAIL") failed.add(name);
    } else if (place !== undefined && (isVerbose || outer.length > 0)) {
      const test = outer.findLast((each) => each.indent < indent!.length)?.name;
      messages.push({ test: isVerbose ? running : test, place, text: text!, at });
    }
  }
  return messages.filter(({ test, text }) => failed.has(test ?? "") && !ofOtherTest.test(text));
}

const exampleOutputs =
  /^--- FAIL: (Example\S*) .*\ngot:\n([\s\S]*?)\nwant( \(unordered\))?:\n([\s\S]*?)\nFAIL$/m;

/** Returns the first line in which the output of an Example differs from that in its comment. */
function exampleFailure(output: string): NewFailure | undefined {
  const [, name, printed, isUnordered, expected] = exampleOutputs.exec(output) ?? [];
  if (name === undefined) return undefined;
  const linesOf = (text: string) => text.trim().split("\n");
  const [got, want] = [linesOf(printed!), linesOf(expected!)];
  const firstOnlyIn = (own: string[], other: string[]) => {
    const line = own.find((each, i) => (isUnordered ? !other.includes(each) : each !== other[i]));
    return line === undefined ? "nothing more" : `\`${line}\``;
  };
  const [seen, wanted] = [firstOnlyIn(got, want), firstOnlyIn(want, got)];
  const id = { ...causeOf(`${seen} ${wanted}`).id, check: "example-output" };
  return { ...causeOf(`${name} printed ${seen}, expected ${wanted}`), id };
}

/** Returns the message with which a Go test has failed first. */
export function goTestFailure(output: string, isLog?: IsLog): NewFailure | undefined {
  if (!/^\s*--- FAIL: /m.test(output)) return undefined;
  const example = exampleFailure(output);
  if (example !== undefined) return example;
  const messages = messagesOf(output);
  const call = failingCall(output);
  const known = call && messageOf(call, messages, output);
  const found = known ?? guessedMessage(messages, isLog);
  if (!found) return lastError(output) ?? unspecificCause("the test failed without a message");
  const { id, cause, reason, excerpt } = causeOfMessage(found);
  const alike = messages.filter(({ place }) => place === found.place).slice(0, mostSubtests);
  const tests = [found, ...alike.filter((each) => causeOfMessage(each).cause === cause)];
  const subtests = [...new Set(tests.flatMap(({ test }) => (test?.includes("/") ? [test] : [])))];
  const sites = known ? sitesOf(known, call) : [];
  return {
    id,
    cause,
    reason: found.test?.includes("/") ? `${reason} in ${found.test}` : reason,
    ...(excerpt.length > 0 && { excerpt }),
    ...(subtests.length > 0 && { subtests }),
    ...(sites.length > 0 && { sites }),
  };
}

const mostSubtests = 100;

/** Returns the message that belongs to a call; undefined if the output lacks it. */
function messageOf(call: FailingCall, all: readonly Message[], output: string) {
  const { test, method, at, frames } = call;
  // A test may run tests of its own that are meant to fail.
  if (!output.includes(`--- FAIL: ${test} (`)) return undefined;
  const own = all.filter((message) => message.test === test);
  const count = call.messages ?? own.filter((message) => message.at < at).length;
  const before = own.slice(0, count);
  // Another goroutine may have logged between the message of t.Error and its call of Fail.
  const isOnStack = ({ place }: Message) => frames.some((frame) => lineOf(frame) === place);
  if (!method.startsWith("Fail")) return before.findLast(isOnStack) ?? before.at(-1);
  const [frame] = moduleFrames(frames);
  if (frame === undefined) return undefined;
  const where = reasonOf(call);
  const logged = where === "before" ? before.at(-1) : where === "after" ? own[count] : undefined;
  const printed = where === "none" ? undefined : lastErrorLine(lastLine(output.slice(0, at)));
  const text = printed ?? `t.${method} was called without a message`;
  const earlier = printed === undefined ? before.at(-1) : undefined;
  const isOurs = printed === undefined;
  return logged ?? { test, place: lineOf(frame), text, at, isOurs, ...(earlier && { earlier }) };
}

const lastLine = (text: string) => text.slice(text.trimEnd().lastIndexOf("\n") + 1);

/**
 * In real time, failures look like other messages. Returns the first that `t.Log` has not made;
 * without `isLog` the last, unless one is known to be of a failed assertion.
 */
function guessedMessage(messages: readonly Message[], isLog?: IsLog): Message | undefined {
  return (
    messages.find(({ text }) => /^\s*Error Trace:/m.test(text)) ??
    (isLog &&
      (messages.find(({ place }) => isLog(place) === false) ??
        messages.findLast(({ place }) => isLog(place) === undefined))) ??
    messages.at(-1)
  );
}

/** Returns the lines of a message, the headline first. */
export function messageLines(text: string): readonly string[] {
  const wrong = wrongValueIn(text);
  return wrong ? [differenceText(wrong)] : assertionLines(text);
}

const mostExcerptLines = 4;

export function excerptOf(lines: readonly string[]): readonly string[] {
  const more = lines.length - mostExcerptLines;
  const excerpt = lines.slice(0, mostExcerptLines).map((line) => line.slice(0, 200));
  return more > 0 ? [...excerpt, `... ${more} more in the log`] : excerpt;
}

/** One assertion in a table has one cause, so that lacks the subtest's name. */
function causeOfMessage({ test = "", place, text, earlier, isOurs }: Message) {
  const [first = "", ...others] = messageLines(text);
  const name = test.includes("/") ? test.slice(test.lastIndexOf("/") + 1) : undefined;
  // Go writes the spaces in a name as underscores.
  const general = [name, name?.replaceAll("_", " ")].reduce<string>(
    (line, each) =>
      each === undefined
        ? line
        : (line.startsWith(`${each}:`) ? `#${line.slice(each.length)}` : line).replaceAll(
            `"${each}"`,
            '"#"',
          ),
    first,
  );
  if (earlier) others.push(`after ${earlier.place}: ${assertionLines(earlier.text)[0]}`);
  const { id, cause } = causeOf(general);
  return {
    id: isOurs ? { location: place } : { ...id, location: place },
    cause: `${place}: ${cause}`,
    reason: `${place}: ${causeOf(first).reason}`,
    excerpt: excerptOf(others),
  };
}

/** Returns the line of a message and its callers. Those of helpers with `t.Helper` are left out. */
function sitesOf({ place }: Message, { frames }: FailingCall): readonly Site[] {
  const start = frames.findIndex((frame) => lineOf(frame) === place);
  return stackSites(frames.slice(Math.max(0, start))).map((site, i) =>
    // The message says what a call of t.Errorf has in its text.
    i === 0 && start !== -1 && /\.(?:Error|Fatal)f?\(/.test(site.source ?? "")
      ? { role: site.role, place: site.place }
      : site,
  );
}

// Parses the messages of a failed Go test, and chooses the one that reports its failure.

import {
  causeOf,
  keptMessage,
  lastError,
  lastErrorLine,
  type NewFailure,
  nonEmpty,
  type Site,
  unspecificCause,
  withFormer,
} from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import { assertionLines, errorTrace } from "./assertions.ts";
import { type FailingCall, failingCall, reasonPosition } from "./failing-call.ts";
import { type GoFrame, lineOf, moduleFrames } from "./frames.ts";
import { stackSites } from "./sites.ts";
import { differenceText, wrongValueIn } from "./wrong-value.ts";

/**
 * Reports whether a position in a test, such as `lab_test.go:17`, calls `t.Log`. Undefined if its
 * source is not known. A `call` is matched against that line and the next, instead of `t.Log`.
 */
export type IsLog = (place: string, call?: RegExp) => boolean | undefined;

/** A message of a Go test. */
interface Message {
  readonly test: string | undefined;
  readonly place: string;
  /** The line that Go has printed, if that is in a library and `place` is the user's call. */
  readonly libraryPlace?: string;
  readonly text: string;
  /** Its offset in the output. */
  readonly offset: number;
  /** For a failure without a message, the last message logged before it. */
  readonly earlier?: Message;
  /** Whether `text` is a placeholder that says the test gave no message. */
  readonly isPlaceholder?: boolean;
}

/** Matches Go's status lines for tests, and test messages with their continuation lines. */
const testLine = new RegExp(
  /^=== (?:RUN|CONT|NAME) +(?<running>\S+)$/.source +
    /|^(?<outer>[ \t]*)--- (?<result>FAIL|PASS|SKIP): (?<name>\S+) \(.*\)$/.source +
    /|^(?<indent>[ \t]+)(?<place>[^\s:]+\.go:\d+): (?<text>.*(?:\n\k<indent> {4}.*)*)/.source,
  "gm",
);

/** Go adds this message to a subtest if a helper called FailNow of another test. */
const parentFailNow = /subtest may have called FailNow on a parent test/;

/**
 * Returns the messages of the failed tests. With `-test.v`, Go prints them as they occur, after a
 * line that names the test. Otherwise they are indented below the result of the test.
 */
function messagesOf(output: string): readonly Message[] {
  const isVerbose = /^=== RUN /m.test(output);
  const failed = new Set<string>();
  const outer: { readonly name: string; readonly indent: number }[] = [];
  const messages: Message[] = [];
  let running: string | undefined;
  for (const { groups = {}, index: offset } of output.matchAll(testLine)) {
    const { name, result, indent, place, text } = groups;
    running = groups.running ?? running;
    if (name !== undefined) {
      outer.push({ name, indent: groups.outer!.length });
      if (result === "FAIL") failed.add(name);
    } else if (place !== undefined && (isVerbose || outer.length > 0)) {
      const test = outer.findLast((each) => each.indent < indent!.length)?.name;
      const message = { test: isVerbose ? running : test, place, text: text!, offset };
      const stack = errorTrace(text!).map((line) => ({ ...line, name: "" }));
      messages.push(atUsersCall(message, stack));
    }
  }
  return messages.filter(({ test, text }) => failed.has(test ?? "") && !parentFailNow.test(text));
}

/** Go prints the line of an assertion library unless all its functions call `t.Helper`. */
function atUsersCall(message: Message, stack: readonly GoFrame[]): Message {
  const { place } = message;
  const own = moduleFrames(stack).map(lineOf);
  const isUsers = own.length === 0 || own.includes(place) || place.includes("_test.go:");
  return isUsers ? message : { ...message, place: own[0]!, libraryPlace: place };
}

const exampleOutputs =
  /^--- FAIL: (Example\S*) .*\ngot:\n([\s\S]*?)\nwant( \(unordered\))?:\n([\s\S]*?)\nFAIL$/m;

/** Returns the first line in which an Example's output differs from its output comment. */
function exampleFailure(output: string): NewFailure | undefined {
  const [, name, printed, isUnordered, expected] = exampleOutputs.exec(output) ?? [];
  if (name === undefined) return undefined;
  const linesOf = (text: string) => text.trim().split("\n");
  const [got, want] = [linesOf(printed!), linesOf(expected!)];
  const firstOnlyIn = (lines: string[], other: string[]) => {
    const line = lines.find((each, i) => (isUnordered ? !other.includes(each) : each !== other[i]));
    return line === undefined ? "nothing more" : `\`${line}\``;
  };
  const [seen, wanted] = [firstOnlyIn(got, want), firstOnlyIn(want, got)];
  const id = { ...causeOf(`${seen} ${wanted}`).id, check: "example-output" };
  return { ...causeOf(`${name} printed ${seen}, expected ${wanted}`), id };
}

/** Returns the first failure message of a Go test. */
export function goTestFailure(output: string, isLog?: IsLog): NewFailure | undefined {
  if (!/^\s*--- FAIL: /m.test(output)) return undefined;
  const example = exampleFailure(output);
  if (example !== undefined) return example;
  const messages = messagesOf(output);
  const call = failingCall(output);
  const known = call && messageOf(call, messages, output);
  const found = known ?? guessedMessage(messages, isLog);
  if (!found) return lastError(output) ?? unspecificCause("the test failed without a message");
  const { cause } = causeOfMessage(found);
  const samePlace = messages.filter(({ place }) => place === found.place).slice(0, maxSubtests);
  const repeats = samePlace.filter((each) => causeOfMessage(each).cause === cause);
  const frames = known ? call.frames : [];
  const isCall = frames.some((frame) => lineOf(frame) === found.place);
  const first = isCall ? atUsersCall(found, frames) : found;
  const sites = known ? sitesOf(first, call) : [];
  return { ...failureOf([first, ...repeats]), sites: nonEmpty(sites) };
}

/** The messages have one cause. */
function failureOf(messages: readonly Message[]): NewFailure {
  const first = messages[0]!;
  const { id, cause, reason, rest } = causeOfMessage(first);
  const subtests = [...new Set(messages.flatMap(({ test }) => (test?.includes("/") ? test : [])))];
  const former = first.libraryPlace && causeOfMessage({ ...first, place: first.libraryPlace });
  const failure: NewFailure = {
    id,
    cause,
    reason: first.test?.includes("/") ? `${reason} in ${first.test}` : reason,
    ...rest(),
    subtests: nonEmpty(subtests),
  };
  return former ? withFormer(failure, "assertionLibrary", former) : failure;
}

/** Matches `t.Log` or a helper such as `debugf`, unless the test fails on this line or the next. */
const loggingCall = new RegExp(
  /^(?!.*\b[tb]\.(?:Error|Fatal)|[\s\S]*\.Fail(?:Now)?\()/.source +
    /(?:.*\.Logf?\(|\s*(?:\w+\.)*(?:logger|(?:log|debug|trace|info|warn|d?print)(?:f|ln)?)[.(])/
      .source,
  "i",
);

/** Returns a failure for each cause among the errors of the failed Go tests. */
export function goTestErrors(output: string, isLog: IsLog): readonly NewFailure[] {
  if (!/^\s*--- FAIL: /m.test(output)) return [];
  const messages = messagesOf(output);
  const call = failingCall(output);
  const first = call && messageOf(call, messages, output);
  const byPlace = groupBy(messages, ({ place }) => place);
  // Nothing before the first failing call is an error, nor are later messages of the same lines.
  const isBeforeFirst = ({ test, offset, place }: Message) =>
    first !== undefined && test === first.test && offset < first.offset && place !== first.place;
  return [...byPlace]
    .filter(([place, all]) => isLog(place, loggingCall) === false && !all.some(isBeforeFirst))
    .flatMap(([, all]) => [
      ...groupBy(all.slice(0, maxSubtests), (each) => causeOfMessage(each).cause).values(),
    ])
    .map(failureOf);
}

const maxSubtests = 100;

/** Returns the message that belongs to a call; undefined if the output lacks it. */
function messageOf(call: FailingCall, all: readonly Message[], output: string) {
  const { test, method, offset, frames } = call;
  // A test may run nested tests that are expected to fail.
  if (!output.includes(`--- FAIL: ${test} (`)) return undefined;
  const testMessages = all.filter((message) => message.test === test);
  const count = call.messages ?? testMessages.filter((message) => message.offset < offset).length;
  const before = testMessages.slice(0, count);
  // Another goroutine may have logged between the message of t.Error and its call of Fail.
  const isOnStack = ({ place }: Message) => frames.some((frame) => lineOf(frame) === place);
  if (!method.startsWith("Fail")) return before.findLast(isOnStack) ?? before.at(-1);
  const [frame] = moduleFrames(frames);
  if (frame === undefined) return undefined;
  const position = reasonPosition(call);
  const logged =
    position === "before" ? before.at(-1) : position === "after" ? testMessages[count] : undefined;
  const printed =
    position === "none" ? undefined : lastErrorLine(lastLine(output.slice(0, offset)));
  const text = printed ?? `t.${method} was called without a message`;
  const earlier = printed === undefined ? before.at(-1) : undefined;
  const isPlaceholder = printed === undefined;
  return (
    logged ?? {
      test,
      place: lineOf(frame),
      text,
      offset,
      isPlaceholder,
      ...(earlier && { earlier }),
    }
  );
}

const lastLine = (text: string) => text.slice(text.trimEnd().lastIndexOf("\n") + 1);

/**
 * Guesses the failure message in a real-time run, where failures look like log messages. Prefers a
 * testify assertion, then the first message that `isLog` rules out as `t.Log`, then the last one.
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

const maxExcerptLines = 4;

export function excerptOf(lines: readonly string[]): readonly string[] {
  const more = lines.length - maxExcerptLines;
  const excerpt = lines.slice(0, maxExcerptLines).map((line) => line.slice(0, 200));
  return more > 0 ? [...excerpt, `... ${more} more in the log`] : excerpt;
}

/** Returns the fields of a failure for the lines that follow the headline of its message. */
export function restOfMessage(
  headline: string,
  lines: readonly string[],
): Pick<NewFailure, "excerpt" | "wholeMessage"> {
  const excerpt = excerptOf(lines);
  const isCut = excerpt.some((line, i) => line !== lines[i]);
  return {
    excerpt: nonEmpty(excerpt),
    wholeMessage: isCut ? keptMessage([headline, ...lines].join("\n")) : undefined,
  };
}

/**
 * The cause omits the subtest's name, so that one assertion in a table-driven test has one cause.
 */
function causeOfMessage({ test = "", place, text, earlier, isPlaceholder }: Message) {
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
    id: isPlaceholder ? { location: place } : { ...id, location: place },
    cause: `${place}: ${cause}`,
    reason: `${place}: ${causeOf(first).reason}`,
    rest: () => restOfMessage(first, others),
  };
}

/** Returns the line of a message and its callers, without helpers that call `t.Helper`. */
function sitesOf({ place }: Message, { frames }: FailingCall): readonly Site[] {
  const start = frames.findIndex((frame) => lineOf(frame) === place);
  return stackSites(frames.slice(Math.max(0, start))).map((site, i) =>
    // The source of a t.Errorf call would only repeat the message.
    i === 0 && start !== -1 && /\.(?:Error|Fatal)f?\(/.test(site.source ?? "")
      ? { role: site.role, place: site.place }
      : site,
  );
}

import { shortAssertion } from "./assertions.ts";
import { type Cause, causeOf, lastErrorLine, normalised } from "./cause.ts";
import { callsIn, innermostText } from "./frames.ts";
import { differenceText, wrongValueIn } from "./wrong-value.ts";

/**
 * Returns `panic: MESSAGE` or `fatal error: MESSAGE` of a Go program, with the innermost function
 * that is not Go's own.
 */
export function goPanic(output: string): Cause | undefined {
  const at = goPanicAt(output);
  if (at === -1) return undefined;
  const text = output.slice(at);
  const line = text.slice(0, text.search(/$/m));
  return causeOf(
    line.replace(/ \[recovered(?:, repanicked)?\]$/, ""),
    innermostText(callsIn(text)),
  );
}

/**
 * Returns the offset of the panic or fatal error that ended the program; -1 if there is none.
 * Stacks follow it. A program may print the same line for a panic that it has recovered from.
 */
export function goPanicAt(output: string): number {
  const stacksAt = output.lastIndexOf("\ngoroutine ");
  if (stacksAt === -1 && output.includes("--- FAIL: ")) return -1;
  const before = stacksAt === -1 ? output : output.slice(0, stacksAt);
  const at = [...before.matchAll(/^(?:panic|fatal error): /gm)].at(-1)?.index ?? -1;
  // Other goroutines of a test that has failed often fail in the same way a moment later.
  const isEcho = /^panic: (?:Fail|Log) in goroutine after /.test(before.slice(at));
  return isEcho && before.slice(0, at).includes("--- FAIL: ") ? -1 : at;
}

/**
 * Returns the two accesses of the first data race. They are in alphabetical order, because Go may
 * report either one first.
 */
export function goRace(output: string): Cause | undefined {
  const at = output.indexOf("WARNING: DATA RACE");
  if (at === -1) return undefined;
  const report = output.slice(at, output.indexOf("==================", at) + 1 || undefined);
  const accesses = report
    .split(/\n\n/)
    .slice(0, 2)
    .map((stack) => innermostText(callsIn(stack)));
  const frames = [...new Set(accesses.filter((frame) => frame !== undefined))].toSorted();
  return causeOf("data race", frames.length === 0 ? undefined : frames.join(" and "));
}

/**
 * Parses `Fatal: no leader` and the positions below, as the labs since 2025 print them. The last
 * position is in the test.
 */
export function labFatal(output: string): Cause | undefined {
  const [lines, text, last] =
    /^(Fatal: .*)(?:\n[ \t]+(?:\S*\/)?(\S+\.go:\d+))+$/m.exec(output) ?? [];
  if (text !== undefined) {
    // A check of the tester finds the same fault from many lines of many tests.
    const isOfTester = !lines!.split("\n")[1]!.includes("_test.go:");
    const cause = causeOf(text, last);
    return isOfTester ? { ...cause, cause: causeOf(text, undefined).cause } : cause;
  }
  // See runtime/library/testing in packages/go.
  const place = /^raft-stress: .* after FailNow at (?:.*\/)?(\S+)$/m.exec(output)?.[1];
  const message = place && /^Fatal: .*/m.exec(output)?.[0];
  return message ? causeOf(message, place) : undefined;
}

/** Reports whether a Go test has failed by itself in this output. */
export function hasFailed(output: string): boolean {
  return labFatal(output) !== undefined || /^\s*--- FAIL: |^WARNING: DATA RACE/m.test(output);
}

/** Parses the first `[FAILED] MESSAGE` of Ginkgo, and the position below it. */
export function ginkgoFailure(output: string): Cause | undefined {
  const at = output.search(/^ {2}\[(?:FAILED|PANICKED|TIMEDOUT)\] (?!in \[)/m);
  const rest = at === -1 ? "" : output.slice(at);
  const found = /^ {2}In \[[^\]]*\] at: (?:.*\/)?([^/]+\.go:\d+)/m.exec(rest);
  if (!found) return undefined;
  const message = rest.slice(rest.indexOf("] ") + 2, found.index).replaceAll(/\s+/g, " ");
  return causeOf(message.trim(), found[1]);
}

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
  for (const { groups = {} } of output.matchAll(testLine)) {
    const { name, result, indent, place, text } = groups;
    running = groups.running ?? running;
    if (name !== undefined) {
      outer.push({ name, indent: groups.outer!.length });
      if (result === "FAIL") failed.add(name);
    } else if (place !== undefined && (isVerbose || outer.length > 0)) {
      const test = outer.findLast((each) => each.indent < indent!.length)?.name;
      messages.push({ test: isVerbose ? running : test, place, text: text! });
    }
  }
  return messages.filter(({ test, text }) => failed.has(test ?? "") && !ofOtherTest.test(text));
}

const exampleOutputs =
  /^--- FAIL: (Example\S*) .*\ngot:\n([\s\S]*?)\nwant( \(unordered\))?:\n([\s\S]*?)\nFAIL$/m;

/** Returns the first line in which the output of an Example differs from that in its comment. */
function exampleFailure(output: string): Cause | undefined {
  const [, name, printed, isUnordered, expected] = exampleOutputs.exec(output) ?? [];
  if (name === undefined) return undefined;
  const linesOf = (text: string) => text.trim().split("\n");
  const [got, want] = [linesOf(printed!), linesOf(expected!)];
  const firstOnlyIn = (own: string[], other: string[]) => {
    const line = own.find((each, i) => (isUnordered ? !other.includes(each) : each !== other[i]));
    return line === undefined ? "nothing more" : `\`${line}\``;
  };
  const sentence = `${name} printed ${firstOnlyIn(got, want)}, expected ${firstOnlyIn(want, got)}`;
  return causeOf(sentence, undefined);
}

/**
 * Returns the first message of `t.Error` or `t.Fatal` in a failed Go test. Without `isLog`, the
 * last message is returned, unless one is known to be of a failed assertion.
 */
export function goTestFailure(output: string, isLog?: IsLog): Cause | undefined {
  if (!/^\s*--- FAIL: /m.test(output)) return undefined;
  const example = exampleFailure(output);
  if (example !== undefined) return example;
  const messages = messagesOf(output);
  const found =
    messages.find(({ text }) => /^\s*Error Trace:/m.test(text)) ??
    (isLog &&
      (messages.find(({ place }) => isLog(place) === false) ??
        messages.findLast(({ place }) => isLog(place) === undefined))) ??
    messages.at(-1);
  if (!found)
    return causeOf(lastErrorLine(output) ?? "the test failed without a message", undefined);
  const { place, test, text } = found;
  const suffix = test?.includes("/") ? ` in ${test}` : "";
  const wrong = wrongValueIn(text);
  const { reason } = causeOf(wrong ? differenceText(wrong) : shortAssertion(text), undefined);
  return {
    cause: `${place}: ${normalised(reason)}${suffix}`,
    reason: `${place}: ${reason}${suffix}`,
  };
}

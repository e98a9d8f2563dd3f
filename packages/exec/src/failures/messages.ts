// Extracts the messages and stack traces from a runner's output for one failed test.
import { fileURLToPath } from "node:url";
import { sourceLocationsIn } from "@raft-stress/results";
import { sections } from "../runner-report.ts";

export interface SourceLocation {
  readonly file: string;
  readonly line: number;
}

export interface RunnerMessage {
  /** The first line is the headline. */
  readonly text: string;
  /** The stack frames, innermost first. */
  readonly stack: readonly SourceLocation[];
  /** Set unless it is in the format of Rust or Python, whose headlines are known to matter. */
  readonly isFreeText?: boolean;
}

/** Returns the errors that the runner has caught. `summary` is its short form of the message. */
export function outerErrors(text: string, summary: string): readonly RunnerMessage[] {
  return rustPanics(text) ?? pythonError(text) ?? [errorWithStack(text, summary)];
}

/**
 * Returns the errors inside a group or wrapper error, whose own message is the same for all of
 * them. Undefined if the error is not of this kind.
 */
export function innerErrors(
  text: string,
  outer: RunnerMessage,
): readonly RunnerMessage[] | undefined {
  return exceptionGroup(text) ?? failedAssertions(text, outer) ?? rootCause(text, outer);
}

/**
 * Returns the first panic, which usually causes the others, and the last, because the first may be
 * expected.
 */
function rustPanics(text: string): readonly RunnerMessage[] | undefined {
  const panics = sections(text, /^ *thread '.*' (?:\(\d+\) )?panicked at (.+:\d+):\d+:\n/gm);
  if (panics.length === 0) return undefined;
  return [panics[0]!, panics.at(-1)!].map(({ title, body }) => ({
    text: `panic: ${body.split(/^(?:stack backtrace:|note: run with|$)/m, 1)[0]}`,
    stack: matchLocations(title, /^(.+):(\d+)$/g),
  }));
}

const chainedException = /^(?:During handling of the above|The above exception was).*:$/m;

/** Reads the last exception in a traceback of pytest, or in one of Python itself. */
function pythonError(chain: string): readonly RunnerMessage[] | undefined {
  const text = chain.split(chainedException).at(-1)!;
  const marked = [...text.matchAll(/^E {3,}(.*)$/gm)].map(([, line]) => line);
  if (marked.length > 0) {
    const stack = matchLocations(text, /^(?!E )([^\s>].*?\.py):(\d+):(?: |$)/gm).toReversed();
    return [{ text: marked.join("\n"), stack }];
  }
  const [, trace] = text.split(/^Traceback \(most recent call last\):\n/m);
  if (trace === undefined) return undefined;
  return [{ text: trace.slice(trace.search(/^\S/m)), stack: pythonStack(trace) }];
}

const pythonStack = (text: string) =>
  matchLocations(text, /^ {2}File "(.+)", line (\d+)/gm).toReversed();

/** Returns the exceptions in a Python `ExceptionGroup`, as a `TaskGroup` raises it. */
export function exceptionGroup(text: string): readonly RunnerMessage[] | undefined {
  const start = text.search(/^ *\+ Exception Group Traceback /m);
  if (start === -1) return undefined;
  const [group = "", ...members] = text
    .slice(start)
    .split(/^ *\+[-+]+ (?:\d+|\.\.\.) -+$/m)
    .map((part) => [...part.matchAll(/^ *\| (.*)$/gm)].map(([, line]) => line).join("\n"));
  const leaves = members
    .filter((member) => !/ \(\d+ sub-exceptions?\)$|^and \d+ more exception/m.test(member))
    .flatMap((member) => pythonError(member) ?? { text: member, stack: [] })
    .map(({ text, stack }) => ({ text, stack: [...stack, ...pythonStack(group)] }));
  return leaves.length > 0 ? leaves : undefined;
}

/** JUnit's `assertAll` attaches each failure to one error. */
function failedAssertions(
  text: string,
  outer: RunnerMessage,
): readonly RunnerMessage[] | undefined {
  if (!/^.*\(\d+ failures?\)$/m.test(outer.text)) return undefined;
  const failures = text.split(/^\tSuppressed: /m).slice(1);
  return failures.length > 0 ? failures.map((each) => errorWithStack(each, "")) : undefined;
}

/** Adds the root cause to an error of Python, Java or JavaScript whose message lacks it. */
function rootCause(text: string, outer: RunnerMessage): readonly RunnerMessage[] | undefined {
  const [before, after] = text.split(/^The above exception was the direct cause.*$/m);
  const causes = text.split(
    /^(?:Caused by| *(?:\[cause\]|cause)): (?=[\w.$]+(?: \[\w+\])?(?::|$))/m,
  );
  const root =
    after !== undefined
      ? pythonError(before!)?.[0]
      : causes.length > 1
        ? errorWithStack(causes.at(-1)!, "")
        : undefined;
  if (root === undefined) return undefined;
  const [headline = "", ...rest] = outer.text.split("\n");
  const [cause = ""] = root.text.split("\n");
  if (headline.includes(cause.replace(/^.*?: /, ""))) return undefined;
  return [{ ...outer, text: [`${headline}, caused by ${cause}`, ...rest].join("\n") }];
}

/** A frame of Node, vitest or Java: `at f (a.js:1:2)`, `❯ f a.ts:1:2`, `at A.f(A.java:1)`. */
const frame = /^[ \t]*(?:at|❯) (.+\.\w+):(\d+)(?::\d+)?(\))?(?: \{)?$/gm;

function framesIn(text: string): readonly SourceLocation[] {
  return [...text.matchAll(frame)].map(([, start, line, parenthesis]) => {
    // A path may contain spaces, and an absolute path may also contain parentheses.
    const absolute = /(?<=^|[ (])(?:file:\/\/|\/|[A-Za-z]:[\\/]).*/.exec(start!)?.[0];
    const file = absolute ?? start!.replace(parenthesis ? /.*\(/ : /.* /, "");
    return { file: pathOf(file), line: Number(line) };
  });
}

/** Node names an ES module by its URL. */
function pathOf(file: string): string {
  try {
    return file.startsWith("file://") ? fileURLToPath(file) : file;
  } catch {
    // The URL is not valid on this platform, so it came from another operating system.
    return file.slice("file://".length);
  }
}

/** Some runners give every failure the same summary. */
export const isGenericSummary = (summary: string) =>
  /^(?:(?:test )?(?:fail\w*|error))?\W*$/i.test(summary);

function errorWithStack(text: string, summary: string): RunnerMessage {
  const stack = framesIn(text);
  const message = (
    stack.length > 0 ? text.slice(0, text.search(/^[ \t]*(?:at|❯) /m)) : text
  ).trim();
  // Node's summary has its line breaks removed, so compare only the first 30 characters.
  const repeatsSummary = message.split("\n", 1)[0]!.includes(/^.{0,30}/.exec(summary)![0]);
  const isGeneric = isGenericSummary(summary) && message !== "";
  return {
    text: repeatsSummary || isGeneric ? message : `${summary}\n${message}`,
    stack: stack.length > 0 ? stack : sourceLocationsIn(text.slice(0, 10_000)),
    isFreeText: true,
  };
}

/** Returns each error in a text that begins with the name of its class, and has a stack trace. */
export function printedErrors(output: string): readonly RunnerMessage[] {
  const headline = /^[ \t]*(?:error: |Uncaught )?((?:[\w.$]*(?:Error|Exception)\b|error:).*)$/gm;
  return sections(output, headline).flatMap(({ title, body }) => {
    // Frames after the first trace belong to something else.
    const [upToTrace = ""] = /^(?:.*\n){1,100}?(?:[ \t]*at .*\n?)+/.exec(body) ?? [];
    return framesIn(upToTrace).length > 0 ? errorWithStack(title + upToTrace, "") : [];
  });
}

/** `a.cc:7: Failure` of GoogleTest, `a.cc:7: FAILED:` of Catch2, `a: a.c:7: f: Assertion ...` */
const failedCheck = new RegExp(
  /^(?:\S+: )?((?:[A-Za-z]:)?\S[^:\n]*\.(?:c|cc|cpp|cxx|h|hpp))[:(](\d+)\)?: /.source +
    /(?:Failure$|FAILED:|(?:FATAL |fatal )?(?:ERROR|error):|.*: (?=Assertion ))/.source,
  "gm",
);

/** Returns the failed assertions that a test in C or C++ has printed. */
export function printedAssertions(output: string): readonly RunnerMessage[] {
  return [...output.matchAll(failedCheck)].map(({ 0: start, 1: file, 2: line, index }) => ({
    text: output
      .slice(index + start.length)
      .trimStart()
      .split(/\n\n|\n\[ /, 1)[0]!,
    stack: [{ file: file!, line: Number(line) }],
  }));
}

function matchLocations(text: string, pattern: RegExp): readonly SourceLocation[] {
  return [...text.matchAll(pattern)].map(([, file, line]) => ({ file: file!, line: Number(line) }));
}

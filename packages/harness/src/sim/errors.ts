import { inspect } from "node:util";
import { type ErrorDetails, InvariantViolation } from "@raft-stress/checks/invariants";
import { normalised } from "@raft-stress/results";
import { withoutMiddle } from "@raft-stress/system/without-middle";
import { machineName } from "@raft-stress/timeline";

/**
 * The errors that end a run before its test passes. The message includes all actual values. The
 * cause is one sentence without the numbers that vary between runs: runs are grouped by it.
 */

/** What a test expected and what it saw instead. */
export interface Expectation extends ErrorDetails {
  readonly expected: string;
  readonly seen: string;
}

abstract class FailureWithoutStack extends Error {
  readonly details: ErrorDetails;

  constructor(message: string, details: Partial<ErrorDetails> = {}) {
    super(message);
    this.details = { cause: message, ...details };
    // The stack would only show the code of the test or the event loop.
    delete this.stack;
  }
}

/** An assertion of a test failed: the implementation is wrong or too slow. */
export class TestFailure extends FailureWithoutStack {
  override readonly name = "TestFailure";

  /** Returns a failure whose message consists of its details. */
  static of(details: Expectation): TestFailure {
    const { cause, expected, seen } = details;
    return new TestFailure(`${cause}: expected ${expected}, got ${seen}`, details);
  }
}

/** The run cannot finish: it reached a limit, or no events are left. */
export class StuckError extends FailureWithoutStack {
  override readonly name = "StuckError";
}

/** The implementation under test threw, or broke the contract of the API. */
export class ImplementationError extends Error {
  override readonly name = "ImplementationError";
  readonly details: ErrorDetails;

  /**
   * Wraps a thrown value in an ImplementationError. Errors of the harness and of the test that
   * passed through user code are returned unchanged.
   */
  static of(server: number, activity: string, thrown: unknown): Error {
    if (isRunError(thrown) || isHarnessFault(thrown)) return thrown;
    return new ImplementationError(server, activity, thrown);
  }

  /**
   * `activity` names the code that failed, e.g. `the handler of AppendEntries`. `problem` says what
   * the server did wrong, and defaults to the thrown error.
   */
  constructor(server: number | undefined, activity: string, thrown: unknown, problem?: string) {
    const text = problem === undefined ? textOf(thrown) : "";
    const sentenceWith = (message: string) => problem ?? `threw in ${activity}: ${message}`;
    const who = server === undefined ? "a server" : machineName(server);
    super(`${who} ${sentenceWith(shortened(text))}`, { cause: thrown });
    const message = problem ?? identifyingPart(text);
    const source = problem
      ? { check: "interface" }
      : { check: "thrown", component: normalised(activity) };
    this.details = {
      id: { ...source, message: normalised(message) },
      cause: normalised(sentenceWith(message)),
      ...(text.length > maxThrownLength && { wholeMessage: text }),
      ...(server === undefined ? {} : { server }),
    };
    const stack = stackOf(thrown);
    // If the thrown value has no stack, show none: this error's own stack begins at the catch.
    if (stack === undefined) delete this.stack;
    else this.stack = stack;
  }
}

/** A bug in the harness or in how it was called. Never reported as a run's outcome. */
export class HarnessFault extends Error {
  override readonly name: string = "HarnessFault";

  /** Converts a thrown value, keeping its message and stack. */
  static of(thrown: unknown): HarnessFault {
    const fault = new HarnessFault(
      thrown instanceof Error ? thrown.message : describeThrown(thrown),
      { cause: thrown },
    );
    if (thrown instanceof Error && thrown.stack !== undefined) fault.stack = thrown.stack;
    return fault;
  }
}

/**
 * The simulation cannot run the user's code, which says nothing about the Raft. It ends the command
 * instead of failing a run. The message continues a sentence that begins with the code's name.
 */
export class CannotSimulate extends HarnessFault {
  override readonly name = "CannotSimulate";

  constructor(why: string) {
    super(`cannot be simulated: ${why}`);
  }
}

export function isHarnessFault(thrown: unknown): thrown is HarnessFault {
  return isOfClass(thrown, HarnessFault);
}

/** The errors that end a run with an outcome. */
export type RunError = TestFailure | StuckError | InvariantViolation | ImplementationError;

export function isRunError(thrown: unknown): thrown is RunError {
  return [TestFailure, StuckError, InvariantViolation, ImplementationError].some((type) =>
    isOfClass(thrown, type),
  );
}

/** An implementation may put its whole log into an error message. */
const maxThrownLength = 2000;
const maxStackLines = 50;

/** Reads from a value that user code threw. Its getters and proxies may throw again. */
function attempt<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

/** Reports whether a thrown value is an instance of a class. Never throws. */
export function isOfClass(
  thrown: unknown,
  type: abstract new (...args: never[]) => unknown,
): boolean {
  return attempt(() => thrown instanceof type, false);
}

/** Describes any thrown value. Never throws. */
function textOf(thrown: unknown): string {
  return attempt(() => {
    if (thrown instanceof Error) return `${thrown.name}: ${thrown.message}`;
    if (typeof thrown === "string") return thrown;
    return (
      "a value that is not an Error " +
      `(${inspect(thrown, { depth: 1, breakLength: Number.POSITIVE_INFINITY })})`
    );
  }, "a value that cannot be described: inspecting it throws");
}

const shortened = (text: string) => printable(withoutMiddle(text, maxThrownLength));
const describeThrown = (thrown: unknown) => shortened(textOf(thrown));

/** Stored identities have only the start of a long message. */
function identifyingPart(text: string): string {
  return printable(
    text.length > maxThrownLength
      ? `${text.slice(0, maxThrownLength)}... (${text.length} characters)`
      : text,
  );
}

/** Escapes control characters, which a terminal would execute. */
function printable(text: string): string {
  return text.replaceAll(
    controlCharacters,
    (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
}

/** Control characters except tabs and line ends. */
const controlCharacters = /[^\P{Cc}\t\n\r]/gu;

/** The longest chain of `cause` properties that is shown. */
const maxCauses = 4;

/**
 * Returns the shortened message and the stack of a thrown value and of its causes; undefined if it
 * has no stack. Never throws.
 */
function stackOf(thrown: unknown, causes = 0): string | undefined {
  const stack = ownStackOf(thrown);
  const cause = attempt(() => (thrown instanceof Error ? thrown.cause : undefined), undefined);
  if (stack === undefined || cause === undefined || causes === maxCauses) return stack;
  return `${stack}\n  caused by: ${stackOf(cause, causes + 1) ?? describeThrown(cause)}`;
}

function ownStackOf(thrown: unknown): string | undefined {
  const stack = attempt(() => (thrown instanceof Error ? thrown.stack : undefined), undefined);
  if (typeof stack !== "string") return undefined;
  const firstFrame = stack.search(/\n {4}at /);
  const frames =
    firstFrame < 0
      ? ""
      : stack
          .slice(firstFrame)
          .split("\n", maxStackLines + 1)
          .join("\n");
  return `${describeThrown(thrown)}${frames}`;
}

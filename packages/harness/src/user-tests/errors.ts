// Decides whether an error in a user's test is caused by the test or by the Raft, and finds its
// line in the test.
import { inspect } from "node:util";
import type { ErrorDetails } from "@raft-stress/checks/invariants";
import {
  type Aspect,
  blamedCallSite,
  blamedPosition,
  type FailureId,
  formatCallSites,
  lineOf,
  normalised,
  outermostUserPosition,
  testMistakeCheck,
  withSourcePositions,
} from "@raft-stress/results";
import { withoutMiddle } from "@raft-stress/system/without-middle";
import { captureCallSites } from "../sim/call-sites.ts";
import { ImplementationError, type RunError, TestFailure } from "../sim/errors.ts";

type Stack = { readonly stack?: string | undefined } | (() => readonly NodeJS.CallSite[]);

/** A position in the test's code, with its callers. */
export class CallSite {
  /** An error or a captured stack. It is read on demand, and most are never read. */
  readonly #source: Stack;

  constructor(source: Stack) {
    this.#source = source;
  }

  /** Returns the call site of `callee`. */
  static of(callee: (...args: never[]) => unknown): CallSite {
    return new CallSite(captureCallSites(callee));
  }

  get frames(): string {
    const source = this.#source;
    if (typeof source === "function") return formatCallSites(source());
    const lines = String(source.stack).split("\n");
    return lines.filter((line) => /^ {4}at /.test(line)).join("\n");
  }

  /** Whether the user's code has made the call, and not JavaScript or a simulated timer. */
  get isInUserCode(): boolean {
    return /^ {4}at (?!async ).*raft-stress:\//.test(this.frames);
  }

  /**
   * The location, e.g. `figure8.ts:12`. The directory is omitted, so that it is the same on all
   * machines.
   */
  get line(): string | undefined {
    const source = this.#source;
    if (typeof source === "function") return lineOf(blamedCallSite(source()));
    return lineOf(blamedPosition(withSourcePositions(this.frames)));
  }

  /**
   * Creates a failure at this call site. `summary` is a fixed raft-stress message, and `detail`
   * holds whatever varies between runs.
   */
  failure(
    aspect: Aspect,
    id: FailureId,
    summary: string,
    detail = "",
    extraDetails = {},
  ): TestFailure {
    const { line, frames } = this;
    // Include the caller, because a helper function fails at the same line for all its callers.
    const outermost = lineOf(outermostUserPosition(frames));
    const caller = outermost === line ? undefined : outermost;
    const start = line === undefined ? "" : `${line}: `;
    const from = caller === undefined ? "" : ` (called at ${caller})`;
    const location = [line, caller].filter(Boolean).join(", ");
    const failure = new TestFailure(`${start}${summary}${from}${detail && `: ${detail}`}`, {
      ...extraDetails,
      id: { ...id, ...(location && { location }) },
      cause: `${start}${normalised(summary)}${from}`,
      aspect,
    });
    if (frames !== "") failure.stack = frames;
    return failure;
  }

  /** Creates the failure for a failed assertion. `message` comes from the test. */
  assertion(
    message: string,
    detail?: string,
    extraDetails: Partial<ErrorDetails> = {},
  ): TestFailure {
    return this.failure(
      "assertion",
      { message: normalised(message) },
      message,
      detail,
      extraDetails,
    );
  }

  /**
   * Creates the failure for a scenario step that did not happen. `kind` distinguishes it from
   * others at the same line.
   */
  scenario(kind: string, summary: string, detail?: string): TestFailure {
    return this.failure("scenario", { check: `scenario/${kind}` }, summary, detail);
  }

  mistake(summary: string, detail?: string): TestFailure {
    const id = { check: testMistakeCheck };
    return this.failure("mistake", id, `mistake in the test: ${summary}`, detail);
  }
}

/** An incorrect use of the API. The facade adds the call site. */
export class UsageError extends Error {}

export function show(value: unknown): string {
  const text = inspect(value, { depth: 3, breakLength: Infinity, compact: true });
  return text.length > 200 ? `${text.slice(0, 200)}...` : text;
}

/** Reports whether the innermost frame of user code in an error's stack is in a script. */
export function isThrownIn(thrown: unknown, scriptName: string): boolean {
  return innermostScript(thrown) === scriptName;
}

function innermostScript(thrown: unknown): string | undefined {
  if (!(thrown instanceof Error)) return undefined;
  return /raft-stress:\/[^\s():]+/.exec(new CallSite(thrown).frames)?.[0];
}

const programmingErrors = [TypeError, ReferenceError, SyntaxError, RangeError];

/**
 * Reports whether an uncaught error in an event of the test is a bug of the harness. The stack of
 * the test's error may lack the test too, if Node or a simulated function has rejected a promise.
 */
export function isHarnessBug(thrown: unknown): boolean {
  if (!(thrown instanceof Error) || "code" in thrown || innermostScript(thrown)) return false;
  const innermost = /^.*:\d+:\d+\)?$/m.exec(new CallSite(thrown).frames)?.[0];
  return innermost !== undefined && !/[ (]node:/.test(innermost);
}

/**
 * Converts a value that a test's code has thrown. `scriptName` is the test's script, and `fallback`
 * is the call site to report if the value has no stack.
 */
export function classifyTestError(
  thrown: unknown,
  scriptName: string,
  fallback: CallSite,
): RunError {
  if (!(thrown instanceof Error)) return fallback.assertion(`threw ${show(thrown)}`);
  const script = innermostScript(thrown);
  if (script !== undefined && script !== scriptName)
    return new ImplementationError(undefined, "a call by the test", thrown);
  const site = script === undefined ? fallback : new CallSite(thrown);
  const wholeMessage = String(thrown.message).trim();
  const [first = "", ...rest] = wholeMessage.split("\n");
  const headline = first.replace(/:$/, "") || thrown.name;
  const summary = headline.slice(0, maxShownLength);
  if (programmingErrors.some((type) => thrown instanceof type))
    return site.mistake(`${thrown.name}: ${summary}`);
  const values = comparedValues(thrown);
  const others = rest.flatMap((line) => line.trim() || []).join(" ");
  const detail = values
    ? `expected ${values.expected}, got ${values.seen}`
    : withoutMiddle(others, maxShownLength);
  const isChanged = headline.length > maxShownLength || others !== "";
  const details = { ...values, ...(isChanged && { wholeMessage }) };
  // Chai puts the values into its message. Leave them out of the id, so that it is the same in all
  // runs.
  const isChai = "showDiff" in thrown && /^expected /.test(summary);
  const shown = withoutMiddle(headline, maxShownLength);
  if (isChai) return site.assertion("assertion failed", shown, details);
  const failure = site.assertion(summary, detail, details);
  // Stored identities have only the start of a long line.
  failure.message = failure.message.replace(summary, () => shown);
  return failure;
}

/** For the first line of a test's error, and for all others together. */
const maxShownLength = 300;

interface Comparison {
  readonly operator?: string;
  readonly actual?: unknown;
  readonly expected?: unknown;
}

/**
 * Extracts the expected and actual values from a failed equality assertion of node:assert, chai or
 * Jest.
 */
function comparedValues(error: Error): { expected: string; seen: string } | undefined {
  const { matcherResult } = error as { readonly matcherResult?: Comparison };
  const { operator = "equal", actual, expected } = matcherResult ?? (error as Comparison);
  const isEquality = /^(deep|strict)*equal$/i.test(operator);
  if (!isEquality || expected === undefined || show(actual) === show(expected)) return undefined;
  return { expected: show(expected), seen: show(actual) };
}

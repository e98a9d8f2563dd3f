// Decides whose fault an error in a user's test is, and at which line of the test it occurred.
import { inspect } from "node:util";
import { type FailureId, testMistakeCheck } from "../failure/id.ts";
import {
  type Aspect,
  type Details,
  ImplementationError,
  type RunError,
  TestFailure,
} from "../failure.ts";
import { firstPlace, lastPlace, withSourcePositions } from "../source-positions.ts";

// Code under test may replace it.
const { captureStackTrace } = Error;

/** A place in the test's code, with its callers. */
export class Site {
  /** V8 formats a stack when it is first read, and most are never read. */
  readonly #holder: { readonly stack?: string | undefined };

  constructor(holder: { readonly stack?: string | undefined }) {
    this.#holder = holder;
  }

  /** Returns the place from which `callee` was called. */
  static of(callee: (...args: never[]) => unknown): Site {
    const holder = {};
    captureStackTrace(holder, callee);
    return new Site(holder);
  }

  get frames(): string {
    const lines = String(this.#holder.stack).split("\n");
    return lines.filter((line) => /^ {4}at /.test(line)).join("\n");
  }

  /** `figure8.ts:12`. Without the directory, so that it is the same on all machines. */
  get line(): string | undefined {
    return lineOf(firstPlace(withSourcePositions(this.frames)));
  }

  /** `summary`, a sentence of our own, is the same in all runs, and `detail` has what varies. */
  failure(aspect: Aspect, id: FailureId, summary: string, detail = "", more = {}): TestFailure {
    const { line, frames } = this;
    // A helper fails at one line for all its callers.
    const outermost = lineOf(lastPlace(frames));
    const caller = outermost === line ? undefined : outermost;
    const start = line === undefined ? "" : `${line}: `;
    const from = caller === undefined ? "" : ` (called at ${caller})`;
    const location = [line, caller].filter(Boolean).join(", ");
    const failure = new TestFailure(`${start}${summary}${from}${detail && `: ${detail}`}`, {
      ...more,
      id: { ...id, ...(location && { location }) },
      cause: `${start}${masked(summary)}${from}`,
      aspect,
    });
    if (frames !== "") failure.stack = frames;
    return failure;
  }

  /** A failed assertion. `message` is the test's. */
  assertion(message: string, detail?: string, more: Partial<Details> = {}): TestFailure {
    return this.failure("assertion", { message: masked(message) }, message, detail, more);
  }

  /** A step of the scenario has not happened. `kind` tells it from others at the same line. */
  scenario(kind: string, summary: string, detail?: string): TestFailure {
    return this.failure("scenario", { check: `scenario/${kind}` }, summary, detail);
  }

  mistake(summary: string, detail?: string): TestFailure {
    const id = { check: testMistakeCheck };
    return this.failure("mistake", id, `mistake in the test: ${summary}`, detail);
  }
}

function lineOf(place = ""): string | undefined {
  return /([^\\/]+:\d+):\d+(?: \(.*\))?$/.exec(place)?.[1];
}

/** Digits within a name, as in v8, stay. The numbers of servers vary between runs. */
export function masked(text: string): string {
  return text.replaceAll(/(?<=^|[^\w$]|\bS)\d+(\.\d+)?/g, "#");
}

/** A wrong use of the API. The facade adds the place of the call. */
export class Misuse extends Error {}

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
  return /raft-stress:\/[^\s():]+/.exec(new Site(thrown).frames)?.[0];
}

const programmingErrors = [TypeError, ReferenceError, SyntaxError, RangeError];

/**
 * Converts what the code of a test has thrown. `scriptName`: the test's. `fallback`: the place to
 * report for a value without a stack.
 */
export function errorOfTest(thrown: unknown, scriptName: string, fallback: Site): RunError {
  if (!(thrown instanceof Error)) return fallback.assertion(`threw ${show(thrown)}`);
  const script = innermostScript(thrown);
  if (script !== undefined && script !== scriptName)
    return new ImplementationError(undefined, "a call by the test", thrown);
  const site = script === undefined ? fallback : new Site(thrown);
  const [first = "", ...rest] = thrown.message.trim().split("\n");
  const summary = first.replace(/:$/, "").slice(0, 300) || thrown.name;
  if (programmingErrors.some((type) => thrown instanceof type))
    return site.mistake(`${thrown.name}: ${summary}`);
  const values = comparedValues(thrown);
  const detail = values
    ? `expected ${values.expected}, got ${values.seen}`
    : rest.join(" ").replaceAll(/\s+/g, " ").trim().slice(0, 300);
  // A message of chai has the values. Without them, it is the same in all runs.
  const isChai = "showDiff" in thrown && /^expected /.test(summary);
  return isChai
    ? site.assertion("assertion failed", summary, values)
    : site.assertion(summary, detail, values);
}

interface Comparison {
  readonly operator?: string;
  readonly actual?: unknown;
  readonly expected?: unknown;
}

/** Returns the values of a failed check of equality, from node:assert, chai or Jest's expect. */
function comparedValues(error: Error): { expected: string; seen: string } | undefined {
  const { matcherResult } = error as { readonly matcherResult?: Comparison };
  const { operator = "equal", actual, expected } = matcherResult ?? (error as Comparison);
  const isEquality = /^(deep|strict)*equal$/i.test(operator);
  if (!isEquality || expected === undefined || show(actual) === show(expected)) return undefined;
  return { expected: show(expected), seen: show(actual) };
}

// Chooses a line that the lab's own code has printed. Students print when they give up.
import { shorten } from "@raft-stress/timeline";
import type { Print } from "../../../recorder/prints.ts";
import type { ExecutionRecord } from "../../../recorder/records.ts";
import { lineOf } from "../../../verdict/frames.ts";
import { stepOf } from "../describe/steps.ts";
import { goroutineOf, type RecordedRun } from "../run/recorded-run.ts";
import type { Clues } from "./clues.ts";

const maxLength = 100;
/** A test checks a result with a few requests, which an unreliable network makes it repeat. */
const maxLaterCalls = 10;

function textOf(run: RecordedRun, { server, text }: Print): string {
  const line = shorten(text.replace(/\s+/g, " "), maxLength);
  return `${server ? run.name(server) : "your code"} printed: ${line}`;
}

/** A helper such as DPrintf is not where a line comes from. */
const atStatement = (print: Print): Print => ({
  ...print,
  callers: print.callers.slice(print.callers.indexOf(print.frame)),
});

/**
 * Finds the last line of the goroutine that got a wrong result, and the condition that led to it.
 * A statement that has printed before is routine, and an old line is about another operation.
 */
export function unusualPrint(run: RecordedRun, result: ExecutionRecord): Clues {
  const print = run.prints.findLast((it) => goroutineOf(it) === goroutineOf(result));
  const isSameStatement = (it: Print) => lineOf(it.frame) === lineOf(print!.frame);
  if (print === undefined || run.prints.find(isSameStatement) !== print) return {};
  const since = run.ofGoroutine(print).filter(({ position }) => position > print.position);
  if (since.filter(({ kind }) => kind === "call").length > maxLaterCalls) return {};
  const [condition] = run.before(print);
  if (condition?.kind !== "test") return {};
  const shown = [
    { record: condition, isDeciding: true },
    { record: atStatement(print), text: textOf(run, print), isDeciding: true },
  ];
  return { shown };
}

/**
 * Finds the last line of the clerks and of the servers that `isFollowed` accepts, since those last
 * applied a command. It prefers statements that had not printed before; others count only from
 * `sinceEvent`, where the operation that hangs began.
 */
export function lastPrint(
  run: RecordedRun,
  isFollowed: (record: ExecutionRecord) => boolean,
  sinceEvent = 0,
): Clues {
  const progress = run.all("apply").findLast(isFollowed)?.position ?? -1;
  const earlier = run.prints.filter(({ position }) => position < progress);
  const routine = new Set(earlier.map(({ frame }) => lineOf(frame)));
  const own = run.prints.slice(earlier.length).filter((it) => !it.server || isFollowed(it));
  const print =
    own.findLast(({ frame }) => !routine.has(lineOf(frame))) ??
    own.findLast(({ event }) => event >= sinceEvent);
  if (print === undefined) return {};
  return {
    steps: [{ ...stepOf(run, atStatement(print), [], textOf(run, print)), isLogged: true }],
  };
}

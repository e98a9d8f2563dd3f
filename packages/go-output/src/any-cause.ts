import {
  lastError,
  type NewFailure,
  pytestError,
  pythonTraceback,
  runFailure,
  rustPanic,
  sanitizerSummary,
  stackWithAt,
  withFormer,
  withFurtherFailures,
} from "@raft-stress/results";
import { plainText } from "@raft-stress/system/plain-text";
import { ginkgoFailure, goPanic, goRace } from "./failure.ts";
import { fatalOfOneLine, labFatal } from "./lab-fatal.ts";
import { goTestErrors, goTestFailure, type IsLog } from "./messages.ts";

/** Parsers for the output of common languages. The first cause found is used. */
const parsers: readonly ((output: string, isLog?: IsLog) => NewFailure | undefined)[] = [
  goRace,
  goPanic,
  rustPanic,
  sanitizerSummary,
  pytestError,
  pythonTraceback,
  labFatalWithFormer,
  ginkgoFailure,
  goTestFailure,
  stackWithAt,
];

/**
 * Returns the cause in the output of a failed command; undefined if the output is empty. See
 * `goTestFailure` for `isLog`.
 */
export function anyCause(printed: string, isLog?: IsLog): NewFailure | undefined {
  // Colours would hide the failure markers, and a carriage return would end a line.
  const plain = plainText(printed);
  // Collapse runs of empty lines, on which some patterns take quadratic time. A single empty line
  // keeps its indentation, which shows that it is part of a Go test message.
  const output = plain.replaceAll(/\n[^\S\n]*\n\s*\n/g, "\n\n");
  for (const parse of parsers) {
    const found = parse(output, isLog);
    if (found) return isLog ? withOtherErrors(found, goTestErrors(output, isLog)) : found;
  }
  return messageBeforeStacks(output) ?? lastError(output);
}

/** Each error of a Go test is a cause, so that accepting one failure does not hide the others. */
function withOtherErrors(found: NewFailure, errors: readonly NewFailure[]): NewFailure {
  const notes = [`the first cause of this run is: ${found.reason.split("\n", 1)[0]}`];
  const others = errors
    .filter(({ cause }) => cause !== found.cause)
    .map((each) => runFailure({ ...each, kind: "failed", isSecondary: true, notes }));
  return withFurtherFailures(found, others);
}

function labFatalWithFormer(output: string, isLog?: IsLog): NewFailure | undefined {
  const found = labFatal(output);
  if (found === undefined) return undefined;
  const former = fatalOfOneLine(output) ?? goTestFailure(output, isLog) ?? lastError(output);
  return former?.cause === found.cause ? found : withFormer(found, "fatalOfSeveralLines", former);
}

/** Matches the heading of a goroutine, or a call with its position. */
const stackPart = /^(?:goroutine \d+ [^\n]*|[^\n]*\n\t[^\n]+\.(?:go|s):\d+[^\n]*)$/gm;
const endsWithStack = /\.(?:go|s):\d+(?: \+0x[\da-f]+)?(?:\s*\n(?:exit status \d+|FAIL.*))*\s*$/;

/** Returns the last lines that a program printed before it exited, without stacks. */
export function lastWords(output: string): readonly string[] {
  const text = plainText(output.slice(-100_000)).replace(stackPart, "");
  const lines = text.split("\n").filter((line) => /\S/.test(line) && !line.startsWith("=== "));
  // go-deadlock follows its message with a heading for each stack.
  const start = lines.findLastIndex((line) => /\bDEADLOCK\b/.test(line));
  return start === -1 ? lines.slice(-3) : lines.slice(start, start + 2);
}

/** Finds the message of a program, such as a lock checker, that prints stacks and then exits. */
function messageBeforeStacks(output: string): NewFailure | undefined {
  const frame = lastError(output);
  if (!frame || !endsWithStack.test(output.slice(-1000))) return undefined;
  const rest = output.replace(stackPart, "");
  if (rest === output) return undefined;
  // go-deadlock follows its message with a heading for each stack.
  const found = lastError(rest.match(/^.*\bDEADLOCK\b.*$/gm)?.at(-1) ?? rest);
  return found && found.cause !== frame.cause
    ? withFormer(found, "messageBeforeStacks", frame)
    : undefined;
}

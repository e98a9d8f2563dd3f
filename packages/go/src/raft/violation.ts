import { basename } from "node:path";
import {
  type InvariantViolation,
  type ViolationDetails,
  violatedInvariant,
} from "@raft-stress/checks/invariants";
import { callsIn, lineOf, ownFrames } from "@raft-stress/go-output";
import { runFailure, type Verdict, type ViolatedInvariant, withRule } from "@raft-stress/results";
import type { FinishedRun } from "../verdict/checker.ts";

/** A violation of an invariant of Raft. */
export interface FoundViolation extends ViolationDetails {
  readonly sentence: string;
  /**
   * Whether it was detected after its last event, so the program did not stop where it occurred.
   */
  readonly isLate: boolean;
}

/** `events` is the number of the report that has revealed the violation. */
export function foundViolation(
  { details, message }: InvariantViolation,
  events: number,
): FoundViolation {
  const sentence = message.slice(`${details.property}: `.length);
  return { ...details, sentence, isLate: details.evidence.every(({ event }) => event < events) };
}

/** Judges a run that an invariant violation ended, by panicking where the message was sent. */
export function checkViolation({
  violation,
  output,
}: FinishedRun & { readonly violation?: FoundViolation | undefined }): Verdict | undefined {
  if (violation === undefined) return undefined;
  const { sentence, isLate, ...details } = violation;
  const stack = output.slice(output.indexOf("panic: an invariant of Raft is violated"));
  // Deferred functions run on top of the panic, and may have panicked, too.
  const panicked = stack.slice(stack.lastIndexOf("\npanic(") + 1);
  // A reply is sent after its handler has returned, so the handler is not on the stack.
  const [, handler, position] =
    /^panic: .* by the reply of (\S+) \((\S+\.go:\d+)\)/.exec(stack) ?? [];
  const [own] = ownFrames(callsIn(panicked));
  const place =
    handler === undefined
      ? own && `${lineOf(own)} (${basename(own.name)})`
      : `${basename(position!)} (${basename(handler)})`;
  const detected: ViolatedInvariant = {
    ...violatedInvariant(details, sentence, "go"),
    ...(details.symptom && withRule(details, details.symptom)),
    place: isLate ? undefined : place,
  };
  return { outcome: "fail", failure: runFailure(detected, { server: details.server }) };
}

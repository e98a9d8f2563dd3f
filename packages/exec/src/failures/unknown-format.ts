// Identities for messages of unknown formats. One that is too narrow costs a second `accept`, but
// one that is too broad hides a bug.

import { createHash } from "node:crypto";
import {
  causeOf,
  isSpecific,
  messageOf,
  normalised,
  type RunFailure,
  withFormer,
} from "@raft-stress/results";

/** A failure that belongs to a test of a runner has at least that kind. */
export const asFailedTest = (failure: RunFailure): RunFailure =>
  failure.kind === "other" ? { ...failure, kind: "failed" } : failure;

/** Marks a failure as a more specific version of `broad`. */
export function replacing(broad: RunFailure, failure: RunFailure): RunFailure {
  return withFormer(asFailedTest(failure), "wholeMessage", broad);
}

/** Some converters give every failure the same words. */
const saysNothing = /^(?:assert\w*|expectation)(?: fail\w*| error)?\W*$/i;

/** Identifies a failure by all lines of its message, instead of one. */
export function withWholeMessage(failure: RunFailure, message: string): RunFailure {
  const { id = {}, excerpt: _, ...rest } = failure;
  if (saysNothing.test(message) && !id.location) return replacing(failure, { ...rest, id: {} });
  // How often a line repeats varies between runs.
  const lines = new Map(message.split("\n").map((line) => [normalised(line), line.trim()]));
  for (const filler of ["", "^", "+ expected - actual"]) lines.delete(filler);
  if (lines.size <= 1 || !isSpecific(id)) return failure;
  const text = [...lines.values()].join(" | ");
  const whole = causeOf(text, { location: id.location });
  // `causeOf` leaves out the middle of a long message.
  const suffix = whole.id.message === normalised(text) ? "" : ` [${digestOf(text)}]`;
  return replacing(failure, {
    ...rest,
    id: { ...whole.id, message: whole.id.message + suffix },
    cause: whole.cause + suffix,
    reason: whole.reason,
  });
}

/** Uses only the letters g to v, because hexadecimal digits would be masked. */
function digestOf(text: string): string {
  const bytes = createHash("sha256")
    .update(messageOf(normalised(text)))
    .digest();
  return String.fromCharCode(...bytes.subarray(0, 8).map((byte) => 103 + (byte & 15)));
}

/** Returns a line of the output with the more indented lines that follow it. */
export function withContinuation(output: string, line: string): string {
  const lines = output.slice(output.lastIndexOf("\n", output.lastIndexOf(line)) + 1).split("\n");
  const indent = (text: string) => text.search(/\S/);
  const end = lines.findIndex((each, i) => i > 0 && indent(each) <= indent(lines[0]!));
  return [line, ...lines.slice(1, end === -1 ? undefined : end)].join("\n");
}

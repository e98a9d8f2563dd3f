// Parses the first call that failed a test. On the virtual clock, package testing prints it; see
// failure.go in runtime/library/testing.
import { readLines } from "@raft-stress/system/files";
import type { GoFrame } from "./frames.ts";
import { callsIn, moduleFrames } from "./frames.ts";

export interface FailingCall {
  readonly test: string;
  /** `Errorf`, `FailNow` and so on. */
  readonly method: string;
  /** How many messages the test had logged, including this call's; undefined with `-test.v`. */
  readonly messages: number | undefined;
  /** The offset in the output at which the call was made. */
  readonly offset: number;
  /** Its callers, the innermost first. */
  readonly frames: readonly GoFrame[];
}

const failingCallPattern = new RegExp(
  /raft-stress: (\S+) calls t\.(\w+)(?: \(messages so far: (\d+)\))?:\n/.source +
    /((?:.*\(\.\.\.\)\n\t.*\n)*)/.source,
);

export function failingCall(output: string): FailingCall | undefined {
  const found = failingCallPattern.exec(output);
  if (found === null) return undefined;
  const [, test, method, count, stack] = found;
  const messages = count === undefined ? undefined : Number(count);
  return { test: test!, method: method!, messages, offset: found.index, frames: callsIn(stack!) };
}

/**
 * Returns where the reason for a failing call is logged. `Fail` and `FailNow` have no message, so
 * it is in an adjacent statement: `t.Log(reason); t.FailNow()`. A much earlier message is
 * unrelated.
 */
export function reasonPosition({
  method,
  frames,
}: FailingCall): "before" | "after" | "printed" | "none" {
  if (!method.startsWith("Fail")) return "before";
  for (const frame of moduleFrames(frames)) {
    const lines = readLines(frame.file).map((line) => line.replace(/(?:^|\s)\/\/.*/, "").trim());
    if (lines.length === 0) return "before";
    const current = lines[frame.line - 1] ?? "";
    const previous = lines.slice(0, frame.line - 1).findLast((line) => line !== "") ?? "";
    // If a helper does nothing but fail, look at its caller.
    if (current.startsWith("func ") || /^func .*\{$|\.Helper\(\)$/.test(previous)) continue;
    if (/^(?:fmt|log)\.F?[Pp]rint/.test(previous)) return "printed";
    if (!current.startsWith("if ") && previous.endsWith(")")) return "before";
    return /\.(?:Log|Error|Fatal)f?\(/.test(lines[frame.line] ?? "") ? "after" : "none";
  }
  return "none";
}

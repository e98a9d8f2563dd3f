// Verdicts for runs in which a server, a process that the test has started, is at fault.

import { type Verdict, verdict } from "../verdict.ts";
import { type Cause, causeOf } from "./cause.ts";
import { goPanic, hasFailed } from "./failure.ts";
import { goroutinesIn, type ProcessStacks, processStacks } from "./processes.ts";
import { topGoFrame } from "./stacks.ts";
import { lockDeadlock, parseGoroutines } from "./waits.ts";

/** A server that has waited for a lock for so many virtual milliseconds is in a deadlock. */
const deadlockMs = 4000;

/** The same fault has the same cause in any server, so only the reason has the name. */
export function inServer(server: string | undefined, found: Verdict): Verdict {
  const { failure } = found;
  if (server === undefined || failure === undefined) return found;
  return { ...found, failure: { ...failure, reason: `${failure.reason}, in ${server}` } };
}

/**
 * Returns the verdict for the first panic of a server or call of log.Fatal, unless the test had
 * failed before. What the test reports afterwards usually follows from it.
 */
export function crashVerdict(output: string): Verdict | undefined {
  for (const crash of processStacks(output)) {
    const found = crash.kind === "STACKS" ? undefined : causeOfCrash(crash);
    if (found === undefined) continue;
    if (hasFailed(crash.before)) break;
    const kind = crash.kind === "FATAL" ? "failed" : "panic";
    return inServer(crash.server, verdict(kind, found.cause, found.reason));
  }
  return undefined;
}

function causeOfCrash({ kind, before, text }: ProcessStacks): Cause | undefined {
  const [stack = ""] = goroutinesIn(text);
  if (kind === "CRASH") return goPanic(text.slice(0, text.indexOf(stack) + stack.length));
  const line = before.trimEnd().slice(before.trimEnd().lastIndexOf("\n") + 1);
  return causeOf(
    line.replace(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)? /, ""),
    topGoFrame(stack),
  );
}

/** Returns the verdict for a server that was stuck when the run reached its time limit. */
export function stuckVerdict(output: string): Verdict | undefined {
  const servers = processStacks(output).filter(({ kind }) => kind === "STACKS");
  // A loop comes first, because it may hold the lock that others wait for.
  for (const { server, text } of servers) {
    // Loops sleep in this function once in 20,000 rounds.
    const busy = goroutinesIn(text).find((stack) => stack.includes(".raftStressLoop("));
    if (busy) return inServer(server, verdict("spinning", `busy loop in ${topGoFrame(busy)}`));
  }
  for (const { server, text } of servers) {
    const deadlock = lockDeadlock(parseGoroutines(text), deadlockMs);
    if (deadlock !== undefined) return inServer(server, verdict("deadlock", deadlock));
  }
  return undefined;
}

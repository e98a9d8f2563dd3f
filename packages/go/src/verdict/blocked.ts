// Reads what the runtime knows at the time limit; see blocked.go in runtime/library/runtime.
import type { FinishedRun } from "./checker.ts";
import { processStacks, withoutServerStacks } from "./processes.ts";

const blockedLine = /^raft-stress: no goroutine of this process can run/m;

/** Reports whether nothing in any process of a run could have continued with more time. */
export function isAllBlocked({ run, output }: Omit<FinishedRun, "context">): boolean {
  if (!blockedLine.test(withoutServerStacks(output))) return false;
  const servers = processStacks(output).filter(({ kind, server }) => kind === "STACKS" && server);
  // The clock jumps to the limit only if no message between processes is under way.
  if (servers.length > 0 && run.lastWaitMs === 0) return false;
  return servers.every(({ text }) => blockedLine.test(text));
}

// Finds the goroutines on which all progress of a server depends, if they are blocked at the end of
// a run. Any wait counts: a loop that blocks briefly in each round makes no progress either.

import { processStacks } from "@raft-stress/go/diagnose";
import { handWrittenFrames } from "@raft-stress/go/recorder";
import {
  type GoFrame,
  type Goroutine,
  isInHashicorp,
  moduleFrames,
  parseGoroutines,
  siteOf,
  type Waiter,
} from "@raft-stress/go-output";
import { readLines } from "@raft-stress/system/files";
import type { ClusterRecord } from "./record.ts";

export interface BlockedLoop {
  readonly server: number;
  readonly role: "Raft loop" | "applier";
  /** Its calls in the user's code, the innermost first. */
  readonly frames: readonly GoFrame[];
  readonly sinceMs: number;
  readonly waiter: Waiter;
}

/** Returns the longest wait first. */
export function blockedLoops({ processes, end }: ClusterRecord, output: string): BlockedLoop[] {
  const loops = processStacks(output).flatMap(({ kind, process, text }) => {
    const server = processes.get(process);
    if (kind !== "STACKS" || server === undefined) return [];
    return parseGoroutines(text).flatMap((goroutine, _, all) => {
      const frames = handWrittenFrames(goroutine.frames);
      const role = frames.length > 0 && isBlocked(goroutine) ? roleOf(goroutine) : undefined;
      if (role === undefined) return [];
      const sinceMs = end!.atMs - goroutine.waitedMs;
      return { server, role, frames, sinceMs, waiter: { goroutine, all } };
    });
  });
  return loops.sort((a, b) => a.sinceMs - b.sinceMs);
}

/** The delays of the schedule and of the disk are sleeps too. */
function isBlocked({ state, frames }: Goroutine): boolean {
  if (state === "sleep")
    return siteOf("", moduleFrames(frames)[0]!).source?.includes("Sleep(") === true;
  return /^(?:chan |select|sync\.|semacquire|IO wait)/.test(state);
}

/** The goroutines of hashicorp/raft are in the user's code only while they have work. */
function roleOf(goroutine: Goroutine): BlockedLoop["role"] | undefined {
  if (isInHashicorp(goroutine, "(*Raft).runFSM")) return "applier";
  const isInLoop =
    isInHashicorp(goroutine, "(*Raft).run") || moduleFrames(goroutine.frames).some(followsReady);
  return isInLoop ? "Raft loop" : undefined;
}

/** With etcd-io/raft, an idle loop waits at or above the line that receives from `Ready()`. */
function followsReady({ file, line }: GoFrame): boolean {
  const above = readLines(file).slice(0, line - 1);
  const ownFunction = above.slice(above.findLastIndex((text) => /\bfunc\b.*\{$/.test(text)) + 1);
  return ownFunction.some((text) => /(?:<-|range )\s*[\w.]+\.Ready\(\)/.test(text));
}

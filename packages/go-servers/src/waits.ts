// Finds goroutines that wait where those of healthy servers do not.

import { processStacks } from "@raft-stress/go/diagnose";
import {
  callText,
  followLocks,
  holderOf,
  innermostText,
  isGoFrame,
  isPausedInLoop,
  parseGoroutines,
  type StackCall,
} from "@raft-stress/go-output";
import type { ClusterRecord } from "./record.ts";

/** Matches goroutines that wait for another goroutine, as opposed to a timer or a socket. */
const blockedStatePattern = /^(?:chan |select|sync\.|semacquire)/;

/** Returns the goroutines that wait for others at the end of a run, the longest wait first. */
export function waitsIn({ processes, end }: ClusterRecord, output: string) {
  return processStacks(output)
    .filter(({ kind, process }) => kind === "STACKS" && processes.has(process))
    .flatMap(({ process, text }) =>
      parseGoroutines(text).flatMap((waiter, _, all) => {
        if (!blockedStatePattern.test(waiter.state)) return [];
        // The waiters for a lock vary from run to run, but the defect is in its holder.
        const { links, end: chainEnd, other } = followLocks(waiter, all);
        const holder = waiter.holders.length > 0 && chainEnd === "busy" ? other : undefined;
        const frame = (holder ?? waiter).frames.find((each) => !isGoFrame(each));
        if (frame === undefined) return [];
        return {
          server: processes.get(process)!,
          frame,
          waiter: { goroutine: holder ?? waiter, all },
          frames: (holder ?? waiter).frames,
          place: callText(frame),
          sinceMs: end!.atMs - Math.max(waiter.waitedMs, holder?.waitedMs ?? 0),
          // The holder may have got the lock long after other goroutines began to wait for it.
          holderSinceMs: holder && end!.atMs - holder.waitedMs,
          isSelect: waiter.state === "select",
          isSend: waiter.state.startsWith("chan send"),
          heldLock: holder && holderOf(links.at(-1)!).line,
        };
      }),
    )
    .sort((a, b) => a.sinceMs - b.sinceMs);
}

export type Wait = ReturnType<typeof waitsIn>[number];

/** An idle goroutine waits to receive, and holds no lock. */
export const blocksOthers = ({ heldLock, isSend }: Wait) => heldLock !== undefined || isSend;

/** The goroutines of one server that wait at one place. */
export interface WaitGroup {
  readonly server: number;
  readonly frame: StackCall;
  readonly place: string;
  /** Whether they wait for other goroutines. */
  readonly isBlocked: boolean;
  readonly count: number;
}

/** Groups the goroutines at the end of a run. `isCounted` gets the time at which a wait began. */
export function groupedWaits(
  { processes, end }: ClusterRecord,
  output: string,
  isCounted: (sinceMs: number) => boolean,
): WaitGroup[] {
  return processStacks(output).flatMap(({ kind, process, text }) => {
    const server = processes.get(process);
    if (kind !== "STACKS" || server === undefined) return [];
    const groups = new Map<string, WaitGroup>();
    for (const { frames, state, waitedMs } of parseGoroutines(text)) {
      const frame = frames.find((each) => !isGoFrame(each));
      if (frame === undefined || !isCounted(end!.atMs - waitedMs)) continue;
      const place = callText(frame);
      const count = (groups.get(place)?.count ?? 0) + 1;
      const isBlocked = blockedStatePattern.test(state);
      groups.set(place, { server, frame, place, isBlocked, count });
    }
    return [...groups.values()];
  });
}

/** Returns the location of a busy loop in an idle server, from the stacks at the end of a run. */
export function busyLoopIn(output: string): string | undefined {
  const busy = processStacks(output)
    .filter(({ kind }) => kind === "STACKS")
    .flatMap(({ text }) => parseGoroutines(text))
    .find((each) => /^runn/.test(each.state) || isPausedInLoop(each));
  return busy && innermostText(busy.frames);
}

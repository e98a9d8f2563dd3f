// Finds goroutines that wait where those of healthy servers do not.

import { callText, isOfGo } from "../verdict/frames.ts";
import { parseGoroutines } from "../verdict/goroutines.ts";
import { processStacks } from "../verdict/processes.ts";
import type { ClusterRecord } from "./record.ts";

/** A goroutine that sleeps or reads a socket waits for something outside of its server. */
const forGoroutine = /^(?:chan |select|sync\.|semacquire)/;

/** Returns the goroutines that wait for others at the end of a run, the longest wait first. */
export function waitsIn({ processes, end }: ClusterRecord, output: string) {
  return processStacks(output)
    .filter(({ kind, process }) => kind === "STACKS" && processes.has(process))
    .flatMap(({ process, text }) =>
      parseGoroutines(text).flatMap(({ state, frames, waitedMs }) => {
        const frame = frames.find((each) => !isOfGo(each));
        if (frame === undefined || !forGoroutine.test(state)) return [];
        const [server, sinceMs] = [processes.get(process)!, end!.atMs - waitedMs];
        return { server, frame, place: callText(frame), sinceMs, isSelect: state === "select" };
      }),
    )
    .sort((a, b) => a.sinceMs - b.sinceMs);
}

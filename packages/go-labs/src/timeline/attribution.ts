// Says which of a lab's servers has made a record.

import type { Attribution, ExecutionRecord } from "@raft-stress/go/recorder";
import type { ServerLabel } from "@raft-stress/go-output";
import { ownFrames } from "@raft-stress/go-output";
import { testerEntry } from "@raft-stress/timeline/trace";

export function labAttribution(): Attribution {
  /** By goroutine, the server on which it has last called `Kill`. */
  const killed = new Map<number, ServerLabel>();

  /** The test's goroutine keeps its label within `Kill`, so that a deadlock there is reported. */
  function labelOf({ kind, server, goroutine, callers }: ExecutionRecord, isInKill: boolean) {
    if (kind === "+kill" && server) killed.set(goroutine, { ...server, isKilled: true });
    if (server || !killed.has(goroutine)) return server;
    const isKilling = isInKill || callers.some(({ name }) => name.endsWith(".Kill"));
    return isKilling ? killed.get(goroutine) : undefined;
  }

  return {
    userFrames: ownFrames,
    actorOf(record, isInKill) {
      const label = labelOf(record, isInKill);
      if (!label) return { server: testerEntry };
      const group = String(label.group || label.kind);
      return { server: label.me, group, isKilled: label.isKilled || undefined };
    },
  };
}

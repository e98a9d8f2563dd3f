// Detects state corruption, after which a service can fail in arbitrary ways. A correct lab has
// none.

import { type RecordedRun, serverId } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { isEqual } from "../run/values.ts";
import { type Clues, mergeClues, show } from "./clues.ts";

/** Finds two calls of Start for which a server returned the same index in the same term. */
export function duplicateIndex(run: RecordedRun): Clues {
  const startsByIndex = new Map<string, ExecutionRecord<"start">>();
  for (const record of run.records) {
    if (record.kind === "boot") startsByIndex.clear();
    if (record.kind !== "start" || !record.isLeader || record.server === null) continue;
    const { message, index, term, server } = record;
    const other = startsByIndex.get(`${serverId(server)} ${index} ${term}`);
    if (other && !isEqual(other.message, message))
      return mergeClues({ kind: "duplicateIndex", start: record }, show(record));
    startsByIndex.set(`${serverId(server)} ${index} ${term}`, record);
  }
  return {};
}

// Detects state corruption, after which a service can fail in arbitrary ways. A correct lab has
// none.
import type { ExecutionRecord } from "../../../recorder/records.ts";
import { type Clues, mergeClues, showAndSlice } from "../slice/clues.ts";
import { groupOf, isSameServer, type RecordedRun, serverId } from "../slice/recorded-run.ts";
import type { AssignmentRecord } from "../slice/state.ts";
import { indexOf, isEqual } from "../slice/values.ts";

/** Finds two calls of Start for which a server returned the same index in the same term. */
export function duplicateIndex(run: RecordedRun): Clues {
  const startsByIndex = new Map<string, ExecutionRecord<"start">>();
  for (const record of run.records) {
    if (record.kind === "boot") startsByIndex.clear();
    if (record.kind !== "start" || !record.isLeader || record.server === null) continue;
    const { message, index, term, server } = record;
    const other = startsByIndex.get(`${serverId(server)} ${index} ${term}`);
    if (other && !isEqual(other.message, message))
      return mergeClues({ kind: "duplicateIndex", start: record }, showAndSlice(record));
    startsByIndex.set(`${serverId(server)} ${index} ${term}`, record);
  }
  return {};
}

/**
 * Finds the first command after which two servers of a group hold different numeric values in the
 * same map or slice element.
 */
export function divergence(run: RecordedRun, isRead: (key: string) => boolean): Clues {
  const firstApplies = new Map<string, ExecutionRecord<"apply">>();
  const effectsOf = (applied: ExecutionRecord<"apply">) => {
    const sets = run
      .pathFrom(applied)
      .filter(
        (it): it is AssignmentRecord =>
          it.kind === "set" &&
          it.owner !== "raft" &&
          (Array.isArray(it.value) || (it.indices.length > 0 && typeof it.value === "number")),
      );
    return new Map(
      sets.map((record) => [`${record.target} ${JSON.stringify(record.indices)}`, record]),
    );
  };
  // The end of the run or a crash may have interrupted the handling of the last command.
  const isFinished = (record: ExecutionRecord) =>
    run.isPathComplete(record) &&
    run.ofGoroutine(record).findLast(({ kind }) => kind === "apply") !== record;
  for (const record of run.all("apply")) {
    if (!record.server || indexOf(record) === undefined || record.position < run.detailsFrom)
      continue;
    const slot = `${groupOf(record.server)} ${indexOf(record)}`;
    const first = firstApplies.get(slot);
    if (!first || !isEqual(first.message, record.message)) firstApplies.set(slot, record);
    if (!first || firstApplies.get(slot) === record || isSameServer(first.server, record.server))
      continue;
    const firstEffects = effectsOf(first);
    for (const [target, assignment] of effectsOf(record)) {
      const other = firstEffects.get(target);
      if (
        !other ||
        isEqual(other.value, assignment.value) ||
        !run.siteOf(assignment)?.writes?.some(isRead)
      )
        continue;
      if (!isFinished(first) || !isFinished(record)) continue;
      return mergeClues(
        { kind: "divergence", applied: record, write: assignment, other },
        showAndSlice(assignment),
      );
    }
  }
  return {};
}

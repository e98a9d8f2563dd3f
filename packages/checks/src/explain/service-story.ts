// Adds the story of the guilty operation to the failure of a TypeScript service.
import { type Failure, type ThrownFailure, withNotes } from "@raft-stress/results";
import { allOperations, type Operation, type ServiceHistory } from "@raft-stress/timeline";
import type { Anomaly } from "../operations/anomaly.ts";
import { isOverdue, pendingAnomaly } from "../operations/pending.ts";
import { withStory } from "../operations/story.ts";
import { anomalyBehind } from "../operations/wrong-results.ts";
import type { RecordRun } from "./source-lines.ts";

/** Attempts within this time may be refused for a good reason. */
const electionMs = 2000;

export async function withServiceStory(failure: Failure, record: RecordRun): Promise<Failure> {
  if (failure.kind !== "error") return failure;
  if (failure.aspect !== "safety" && failure.aspect !== "progress") return failure;
  try {
    const { timeline } = await record(allOperations);
    const lastEvent = timeline.cutAt ?? timeline.entries.at(-1)!.event;
    if (lastEvent < failure.context.event)
      throw new Error(`the recording ends at event ${lastEvent}`);
    return withStory(failure, timeline.service!, anomalyOf(failure, timeline.service!));
  } catch (error) {
    const note = `raft-stress could not follow the operations of this run: ${error}`;
    return withNotes(failure, [note]);
  }
}

function anomalyOf(failure: ThrownFailure, history: ServiceHistory): Anomaly | undefined {
  const { operations } = history;
  if (failure.aspect === "progress") {
    // A client that has crashed leaves its operation behind.
    const latest = new Map(operations.map((operation) => [operation.client, operation]));
    const overdue = operations
      .filter((it) => isOverdue(history, it))
      .filter((it) => it.access === "other" || it === latest.get(it.client));
    const lastReplyMs = operations.reduce((ms, { reply }) => Math.max(ms, reply?.atMs ?? 0), 0);
    return pendingAnomaly(history, overdue, lastReplyMs + electionMs);
  }
  const { calls } = failure.observed ?? {};
  const isRejected = ({ client, begin, reply }: Operation) =>
    calls === undefined
      ? reply?.atMs === failure.context.atMs
      : calls.some((call) => call.client === client && call.atMs === begin.atMs);
  return anomalyBehind(history, operations.filter(isRejected));
}

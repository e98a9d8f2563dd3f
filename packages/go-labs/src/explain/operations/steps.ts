// Converts between a lab's records and the steps of its operations.

import {
  countBefore,
  frameOf,
  framesOf,
  groupOf,
  isSameServer,
  type RecordedRun,
} from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import type { ServerLabel } from "@raft-stress/go-output";
import { packageOf } from "@raft-stress/go-output";
import type { Replica, ServerStep, Step } from "@raft-stress/timeline";
import { stepOf } from "../describe/steps.ts";

export function stepAt(
  run: RecordedRun,
  record: ExecutionRecord,
  fields: readonly string[] = [],
): Step {
  const { event, atMs, place, caller } = stepOf(run, record, fields, "");
  return { order: record.position, event, atMs, place, caller };
}

export function serverStepAt(...located: Parameters<typeof stepAt>): ServerStep {
  const [run, { server }] = located;
  return { ...stepAt(...located), replica: replicaOf(run, server) };
}

/** A server without Raft has no label. */
export function replicaOf(run: RecordedRun, label: ServerLabel | null): Replica {
  if (label === null) return { name: "the server", group: "the server", numbers: {} };
  const numbers = { server: label.me, ...(run.hasGroups && { group: label.group }) };
  return { name: run.name(label), group: groupOf(label), numbers };
}

/**
 * A service whose constructor has no hook may get the label of an unrelated server. Its handlers
 * are then in another package than that server's constructor.
 */
export function handlingReplica(run: RecordedRun, handle: ExecutionRecord<"handle">): Replica {
  const { server } = handle;
  const packagesOf = (record?: ExecutionRecord) => (record ? framesOf(record).map(packageOf) : []);
  const ofHandler = packagesOf([handle, ...run.pathFrom(handle)].find(frameOf));
  const ofServer = packagesOf(run.all("boot").find((it) => isSameServer(it.server, server)));
  const isKnown = ofHandler.length > 0 && ofServer.length > 0;
  const isForeign = isKnown && !ofHandler.some((it) => ofServer.includes(it));
  return replicaOf(run, isForeign ? null : server);
}

export function recordAt({ records }: RecordedRun, { order }: Step): ExecutionRecord {
  return records[countBefore(records, { position: order })]!;
}

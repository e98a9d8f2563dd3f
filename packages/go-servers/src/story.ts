// Adds the story of the guilty operation to a failure of real servers.

import { type Anomaly, anomalyBehind, minWaitMs, withStory } from "@raft-stress/checks/operations";
import {
  type Lead,
  leadAt,
  type RunFailure,
  withFindings,
  withObserved,
} from "@raft-stress/results";
import {
  appliesOf,
  isAt,
  type Operation,
  type Progress,
  progressBefore,
  type ServiceHistory,
} from "@raft-stress/timeline";
import { noAnswer } from "./checkers.ts";
import type { FailureHints } from "./failure.ts";
import type { ClusterOperations } from "./operations.ts";
import type { ClusterRecord } from "./record.ts";

/** Only a recorded run has `operations`. */
export function withOperationStory(
  { rejectedCalls = [], ...failure }: RunFailure & FailureHints,
  operations: ClusterOperations | undefined,
  record: ClusterRecord,
): RunFailure & FailureHints {
  if (operations === undefined) return failure;
  const { history, byCall } = operations;
  const rejected = rejectedCalls.flatMap((call) => byCall.get(call) ?? []);
  const anomaly = anomalyOf(failure, history, rejected, record);
  const told = withStory(failure, history, anomaly);
  const leads = [
    ...(told.findings.leads ?? []),
    ...(anomaly ? [] : [...restoreLeads(history, rejected), ...replyLeads(rejected)]),
    ...(failure.id?.check === "replica-divergence" ? outlierLeads(history, failure) : []),
  ];
  if (leads.length === 0) return failure;
  return withFindings(withObserved(told, { hasCode: true }), { leads });
}

function anomalyOf(
  { id }: RunFailure,
  history: ServiceHistory,
  rejected: readonly Operation[],
  { checkStartMs }: ClusterRecord,
): Anomaly | undefined {
  switch (id?.check) {
    case "refused-write": {
      // This check has already found the guilty operation.
      const [operation, read] = rejected;
      return operation && read && { kind: "refusedButRead", operation, read };
    }
    case "liveness/write":
    case "liveness/majority":
    case "liveness/progress":
      return unansweredWrite(history, checkStartMs);
    default:
      return anomalyBehind(history, rejected);
  }
}

/** The driver gives each call up after a while, so none is still pending at the end of a run. */
function unansweredWrite(history: ServiceHistory, sinceMs: number): Anomaly | undefined {
  for (const operation of history.operations) {
    const { begin, reply, attempts } = operation;
    if (begin.atMs < sinceMs || reply?.text !== noAnswer) continue;
    const attempt = attempts[0]!;
    const apply = appliesOf(operation).find((it) => isAt(it, attempt.proposals[0]?.replica));
    if (apply === undefined || apply.atMs > reply.atMs - minWaitMs) continue;
    // Only a later call of Apply shows that this one has returned.
    const hasReturned = history.progress.some(
      (it) => it.kind === "apply" && isAt(it, apply.replica) && it.order > reply.order,
    );
    if (hasReturned) return { kind: "unanswered", operation, attempt, apply };
  }
  return undefined;
}

/** A bad snapshot can also spoil later entries, and those that could not be linked. */
function restoreLeads(history: ServiceHistory, rejected: readonly Operation[]): readonly Lead[] {
  const read = rejected.findLast(({ access }) => access === "read");
  if (read?.reply === undefined) return [];
  const { answer } = read.attempts[0]!;
  const earlier = answer ? progressBefore(history, answer) : history.progress;
  const snapshot = earlier.findLast(
    ({ kind, order }) => kind === "snapshot" && order < read.reply!.order,
  );
  return snapshot?.place === undefined ? [] : [snapshotLead(snapshot)];
}

/** Finds the last snapshot of each replica that differs, since it last agreed with another. */
function outlierLeads({ progress }: ServiceHistory, { suspectDisks = [] }: FailureHints) {
  return suspectDisks.flatMap(({ server, sinceMs }) => {
    const snapshot = progress.findLast(
      (it) => it.kind === "snapshot" && it.replica.numbers.server === server && it.atMs > sinceMs,
    );
    return snapshot ? snapshotLead(snapshot) : [];
  });
}

function snapshotLead(snapshot: Progress): Lead {
  const { replica, index } = snapshot;
  const text = `${replica.name} got a snapshot up to entry ${index}`;
  return leadAt("dependence", { ...snapshot, ...replica.numbers, text });
}

/** Without a story, the code that answered the last read and write is all there is to show. */
function replyLeads(rejected: readonly Operation[]): readonly Lead[] {
  return ["read", "put"].flatMap((access) => {
    const operation = rejected.findLast((it) => it.access === access);
    if (operation?.reply === undefined) return [];
    const { call, reply, attempts } = operation;
    const text = `${call} returned ${reply.text}`;
    return leadAt("dependence", { ...reply, ...attempts[0]!.target!.numbers, text });
  });
}

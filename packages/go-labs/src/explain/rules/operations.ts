// Tells the story of the guilty operation, and adds the condition at which it went wrong.
import {
  type Anomaly,
  anomalyBehind,
  isOverdue,
  pendingAnomaly,
  tell,
} from "@raft-stress/checks/operations";
import { frameOf, isInRaftPackage, type RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import type { GoFrame } from "@raft-stress/go-output";
import {
  type Apply,
  type Attempt,
  appliesOf,
  type Operation,
  type ServiceHistory,
} from "@raft-stress/timeline";
import { isRepeated } from "../operations/feed.ts";
import { recordAt } from "../operations/steps.ts";
import { snapshotIndexOf } from "../run/values.ts";
import { type AssignmentRecord, fieldNamesOf, isStateWrite, sinceBoot } from "../run/writes.ts";
import {
  type Clues,
  fieldNamesIn,
  isStatus,
  mergeClues,
  type RunEvidence,
  show,
  showDeciding,
} from "./clues.ts";
import { acceptedRpc, replyClues } from "./replies.ts";

/** `rejected` are the operations whose results the test has found wrong, the main one last. */
export function wrongResult(
  run: RecordedRun,
  history: ServiceHistory,
  rejected: readonly Operation[],
): Clues {
  const anomaly = anomalyBehind(history, rejected);
  if (anomaly !== undefined) return storyClues(run, history, anomaly);
  const last = rejected.at(-1);
  return last ? replyClues(run, last) : {};
}

/** Finds the request that has still not succeeded at the end of a run. */
export function pendingRequest({ run, processes }: RunEvidence, history: ServiceHistory): Clues {
  const pending = history.operations.filter((operation) => {
    const last = operation.attempts.at(-1);
    if (last === undefined || operation.reply) return false;
    if (!run.isTruncated && !isOverdue(history, operation)) return false;
    // A restart ends a server's requests.
    const { server } = recordAt(run, last.sent);
    return !server || (run.last(server, "boot")?.position ?? -1) < last.sent.order;
  });
  const isBetweenServers = ({ begin }: Operation) => recordAt(run, begin).kind === "call";
  const isInner = (operation: Operation) =>
    pending.findLast((it) => it.attempts.at(-1) === operation.attempts.at(-1)) === operation;
  // A clerk that waits for a blocked server says less than what that server waits for.
  const repeated = pending.filter((it) => isBetweenServers(it) && isRepeated(run, it));
  const ofClerks = pending.filter((it) => !isBetweenServers(it) && isInner(it));
  // Other clerks may be meant to wait, as in the minority of a partition.
  const test = processes[0]?.find(({ frames }) => isInTest(frames));
  const ofTest = ofClerks.filter(({ begin }) => recordAt(run, begin).goroutine === test?.id);
  const awaited = ofTest.length > 0 ? ofTest : ofClerks;
  const anomaly = pendingAnomaly(history, [...repeated, ...awaited], run.hangsSinceMs);
  if (anomaly === undefined) return {};
  // Raft cannot be why a request fails that reaches no server.
  const isBlocked = anomaly.kind === "unreachable" || anomaly.kind === "serversDown";
  return mergeClues(storyClues(run, history, anomaly), { isBlocked });
}

const isInTest = (frames: readonly GoFrame[]) => frames.some(({ name }) => /\.Test\w+$/.test(name));

function storyClues(run: RecordedRun, history: ServiceHistory, anomaly: Anomaly): Clues {
  return mergeClues({ told: tell(history, anomaly) }, decisionsOf(run, history, anomaly));
}

function decisionsOf(run: RecordedRun, history: ServiceHistory, it: Anomaly): Clues {
  const { operation } = it;
  switch (it.kind) {
    case "refusedButRead":
    case "refusedButApplied":
      return showDeciding(run.conditionBefore(recordAt(run, operation.reply!)));
    case "appliedTwice":
      return repeatedWrite(run, it);
    case "noEffect":
      return showDeciding(skippingCondition(run, history, it.apply));
    case "lostWrite":
      return mergeClues(replyClues(run, it.read), tableAtAnswer(run, operation, it.read));
    case "unanswered":
      return missedWakeUp(run, it.attempt, it.apply);
    case "unreachable":
    case "serversDown":
      return {};
    case "waiting":
    case "retrying":
      return handlerClues(run, it.attempt);
    default:
      return replyClues(run, operation);
  }
}

/** Returns the conditions that a service has evaluated for a command. */
function conditionsAfter(run: RecordedRun, apply: Apply): readonly ExecutionRecord[] {
  const path = run.pathFrom(recordAt(run, apply));
  return path.filter((record) => record.kind === "test" && !isInRaftPackage(record));
}

/** Returns the assignments with which some operations have taken effect. */
function effectsOf(run: RecordedRun, operations: readonly Operation[]) {
  const changes = operations.flatMap(appliesOf).flatMap(({ change }) => change ?? []);
  return changes.map((change) => recordAt(run, change) as AssignmentRecord);
}

/**
 * Shows the check for duplicates, and what may have defeated it: a start or a snapshot that reset
 * its table, or else a request that differs from the first.
 */
function repeatedWrite(
  run: RecordedRun,
  { operation, first, second }: Anomaly & { kind: "appliedTwice" },
): Clues {
  const write = recordAt(run, second.change!);
  const isLoad = (it: ExecutionRecord) =>
    it.kind === "boot" || (it.kind === "apply" && snapshotIndexOf(it) !== undefined);
  const load = run
    .ofServer(write.server)
    .filter(({ position }) => first.order < position && position < write.position)
    .find(isLoad);
  const retry = operation.attempts
    .slice(1)
    .find(({ entries }) => entries.some(({ applies }) => applies.includes(second)));
  const suspect = load ?? (retry && recordAt(run, retry.sent));
  return mergeClues(showDeciding(suspect), showDeciding(run.conditionBefore(write)));
}

/** Prefers a condition that had the other result when a command did take effect. */
function skippingCondition(run: RecordedRun, { operations }: ServiceHistory, apply: Apply) {
  const [effect] = effectsOf(run, operations);
  const passed = effect ? run.pathTo(effect) : [];
  const isOpposite = (a: ExecutionRecord, b: ExecutionRecord) =>
    a.kind === "test" && b.kind === "test" && a.text === b.text && a.isTrue !== b.isTrue;
  const conditions = conditionsAfter(run, apply);
  return (
    conditions.findLast((it) => passed.some((each) => isOpposite(it, each))) ?? conditions.at(-1)
  );
}

/** Shows where the server that answered a read last replaced the table of a lost write. */
function tableAtAnswer(run: RecordedRun, write: Operation, read: Operation): Clues {
  const [effect] = effectsOf(run, [write]);
  const answer = acceptedRpc(run, read)?.answer;
  if (effect === undefined || !answer?.server) return {};
  const replaces = (it: ExecutionRecord) =>
    isStateWrite(it) &&
    it.indices.length < effect.indices.length &&
    fieldNamesOf(it)[0] === fieldNamesOf(effect)[0];
  const replacement = sinceBoot(run, answer).findLast(replaces);
  return showDeciding(
    replacement && replacement.position > effect.position ? replacement : undefined,
  );
}

/** Shows what a caller set up only after its command was applied, and what the applier found. */
function missedWakeUp(run: RecordedRun, { proposals }: Attempt, apply: Apply): Clues {
  const caller = run.pathFrom(recordAt(run, proposals.at(-1)!));
  const registration = caller.find((it) => isStateWrite(it) && it.operation === "set");
  const isLate = registration !== undefined && registration.position > apply.order;
  return showDeciding(isLate ? registration : conditionsAfter(run, apply).at(-1));
}

/** Shows a refusal with its condition, or where the handler has stopped. */
function handlerClues(run: RecordedRun, { sent }: Attempt): Clues {
  const call = recordAt(run, sent);
  const { handle, answer } = run.rpcOf(call) ?? { handle: call };
  if (answer === undefined) return show(handle && run.ofGoroutine(handle).findLast(frameOf));
  return mergeClues(
    showDeciding(run.conditionBefore(answer)),
    show(answer, { fields: fieldNamesIn(answer.message, isStatus) }),
  );
}

// For each category of failure, chooses the records that explain it.

import type { ToldStory } from "@raft-stress/checks/operations";
import {
  type FailureCategory,
  isInGroup,
  overdueCalls,
  stuckGoroutines,
} from "@raft-stress/go/explain";
import { type ExecutionRecord, isPanicOfTestedCode } from "@raft-stress/go/recorder";
import { occurrences, ownFrames, type WrongValue } from "@raft-stress/go-output";
import { symptomOf } from "@raft-stress/results";
import { appliesOf } from "@raft-stress/timeline";
import { triggerText } from "../describe/steps.ts";
import { operationsIn } from "../operations/feed.ts";
import { recordAt } from "../operations/steps.ts";
import { indexOf, isEqual, snapshotIndexOf } from "../run/values.ts";
import { type Clues, mergeClues, type RunEvidence, show, showDeciding } from "./clues.ts";
import { duplicateIndex } from "./corruption.ts";
import { contradictionIn } from "./history.ts";
import { endlessLoop } from "./loops.ts";
import { pendingRequest, wrongResult } from "./operations.ts";
import { labelOf, loweredTerm, showDelivery, traceClues, unsavedState } from "./raft.ts";
import { latencyBreakdown } from "./slowness.ts";
import { lastCompaction, unreadSnapshot } from "./snapshots.ts";
import { busiestSender, missedHeartbeat, stalledField, stallFromRecords } from "./stall.ts";
import { lostVote } from "./votes.ts";

/** A test that rejects a result fails within this time. */
const maxCheckMs = 5;

export function cluesFor(category: FailureCategory, evidence: RunEvidence): Clues {
  const clues = mergeClues(loweredTerm(evidence), observedBy(category, evidence));
  return mergeClues(clues, overdueCalls(category, evidence, clues.steps));
}

function observedBy(category: FailureCategory, evidence: RunEvidence): Clues {
  const { run, crash, endpoints } = evidence;
  if (category.kind === "violation") return violationClues(evidence);
  const history = operationsIn(run, endpoints);
  const returned = history.operations.filter(({ reply }) => reply);
  returned.sort((a, b) => a.reply!.order - b.reply!.order);
  const findCorruption = () => mergeClues(duplicateIndex(run), unreadSnapshot(run));
  switch (category.kind) {
    case "outOfOrder":
    case "otherCommand":
    case "otherIndex":
    case "wrongSnapshot":
      return commandClues(evidence, category);
    case "noProgress":
    case "noAnswer": {
      const pending = pendingRequest(evidence, history);
      if (pending.isBlocked && category.kind === "noAnswer") return pending;
      const traced = traceClues(evidence);
      const waits = missedHeartbeat(run, traced.shown?.map(({ record }) => record) ?? []);
      if (waits.shown) return mergeClues(waits, traced, pending);
      const stuck = stuckGoroutines(evidence, { hasPendingRequest: !!pending.told, isStall: true });
      const isKnown = evidence.failure.findings.explanation || pending.told;
      const stall = category.kind === "noProgress" && !isKnown && stallFromRecords(evidence);
      // An applier that waits for entries is a result of the stall, not its cause.
      if (stall && stuck.isIdle) return stall;
      if (stuck.steps?.length) {
        // The messages only show consequences of the blocked goroutine, so it is reported first.
        return mergeClues(
          stuck,
          { told: pending.told && withoutRows(pending.told) },
          { isBlocked: !stuck.isIdle },
        );
      }
      const loop = isKnown ? {} : endlessLoop(evidence);
      if (loop.shown?.length) return loop;
      // Operations are still completing, so the test simply ran out of time.
      if (!isKnown) return latencyBreakdown(evidence, history);
      const field = stalledField(evidence);
      return field.findings
        ? mergeClues(field, traced, pending)
        : mergeClues(traced, field, pending);
    }
    case "tooManyRpcs":
    case "tooManyBytes":
    case "tooManyIdleRpcs":
      return busiestSender(run);
    case "tooSlow":
      return latencyBreakdown(evidence, history);
    case "notTrimmed": {
      const stuck = stuckGoroutines(evidence);
      return stuck.steps?.length && !stuck.isIdle ? stuck : lastCompaction(run);
    }
    case "largeSnapshot": {
      const snapshot = run.all("snapshot").at(-1);
      return mergeClues(showDeciding(snapshot && run.conditionBefore(snapshot)), show(snapshot));
    }
    case "notLinearizable":
      return mergeClues(findCorruption(), contradictionIn(run, history, evidence.startMs));
    case "wrongCount": {
      const reads = returned.filter(({ access }) => access === "read");
      return mergeClues(findCorruption(), wrongResult(run, history, reads.slice(-1)));
    }
    case "wrongValue": {
      const { wrong } = category;
      const reads = returned.filter(({ reply }) => isRejectedValue(reply!.value, wrong));
      const clues = wrongResult(run, history, reads.slice(-1));
      return mergeClues(findCorruption(), !clues.told && { kind: "wrongValue", wrong }, clues);
    }
  }
  if (crash && ownFrames(crash[1].frames).length > 0) return crashClues(evidence, crash);
  // The tester's goroutine that receives from applyCh has rejected a message.
  const received =
    crash &&
    run
      .ofGoroutine({ process: crash[0], goroutine: crash[1].id })
      .findLast(({ kind }) => kind !== "panic");
  if (received?.kind === "apply") return showDelivery(run, received);
  // Testers word a lack of progress in many different ways, so check for it here too.
  const stuck = stuckGoroutines(evidence);
  if (stuck.steps?.length) return stuck;
  const corruption = findCorruption();
  if (corruption.findings?.length) return corruption;
  // A test usually fails on the last result that it received.
  const last = run.records.findLast(
    (record) =>
      (record.kind === "end" && !record.server) ||
      (record.kind === "start" && record.callers.some(({ file }) => file.endsWith("_test.go"))),
  );
  const pending = pendingRequest(evidence, history);
  if (last === undefined || last.atMs < run.endMs - 1000) return pending;
  // Another clerk may be waiting meanwhile, for a partition to heal or for a lock.
  const isChecked = last.kind === "end" && last.atMs > run.endMs - maxCheckMs;
  if (pending.told && !isChecked) return pending;
  if (last.kind === "start") return last.isLeader ? show(last) : {};
  const rejected = returned.filter(({ reply }) => reply!.order === last.position);
  const clues = wrongResult(run, history, rejected);
  // Otherwise the result may be wrong because of the last update, such as a Join.
  const update = returned.findLast(({ access }) => access === "update");
  const applies = update && !clues.told ? appliesOf(update) : [];
  const step = applies[0]?.change ?? applies[0];
  return mergeClues(step && { shown: [{ record: recordAt(run, step) }] }, clues);
}

/** Some messages name only the part that is wrong, and not the value. */
function isRejectedValue(value: string | undefined, wrong: WrongValue): boolean {
  const { received, part, difference } = wrong;
  if (value === undefined || received !== "" || part === undefined) return value === received;
  const count = occurrences(value, part);
  if (difference === "twice") return count > 1;
  return difference === "missing" ? count === 0 : count > 0;
}

const withoutRows = ({ story }: ToldStory): ToldStory => ({
  story: { ...story, steps: [] },
  leads: [],
  steps: [],
});

function violationClues(evidence: RunEvidence): Clues {
  const symptom = symptomOf(evidence.failure);
  const me = symptom?.server ?? evidence.failure.context.server;
  switch (symptom?.kind) {
    case "writeAhead": {
      const unsaved = unsavedState(evidence, me, ["currentTerm", "votedFor", "log"]);
      return mergeClues(unsaved, traceClues(evidence, unsaved.findings !== undefined));
    }
    case "stableStorage":
      return traceClues(evidence, true);
    case "durableQuorum": {
      // Disks are not checked in a lab that persists nothing yet.
      const server = labelOf(evidence, me);
      const persists = server !== undefined && evidence.run.last(server, "save") !== undefined;
      // A leader may have unsaved entries, so these need not be why it lacks a quorum.
      return mergeClues(persists && unsavedState(evidence, me, ["log"]), traceClues(evidence));
    }
    case "oneVote":
      return mergeClues(traceClues(evidence), lostVote(evidence));
    default:
      return traceClues(evidence);
  }
}

/** Returns the clues for an ApplyMsg that the tester rejected. */
function commandClues(
  evidence: RunEvidence,
  { kind, server: me, index }: Extract<FailureCategory, { index: number }>,
): Clues {
  const { run, failure } = evidence;
  const server = labelOf(evidence, me);
  if (failure.findings.explanation || server === undefined) return traceClues(evidence);
  const indexIn = kind === "wrongSnapshot" ? snapshotIndexOf : indexOf;
  const applied = run
    .ofServer(server)
    .findLast(
      (record): record is ExecutionRecord<"apply"> =>
        record.kind === "apply" && indexIn(record) === index,
    );
  if (applied === undefined) return {};
  if (kind === "wrongSnapshot") return showDelivery(run, applied);
  if (kind === "otherIndex") {
    const start = run
      .all("start")
      .findLast(({ isLeader, message }) => isLeader && isEqual(message, applied.message.Command));
    return mergeClues(show(start), showDelivery(run, applied));
  }
  const isOrder = kind === "outOfOrder";
  const isPrevious = (it: ExecutionRecord) =>
    it.position < applied.position && (it.kind === "apply" || it.kind === "boot");
  const differs = (it: ExecutionRecord<"apply">) =>
    isInGroup(it, server) &&
    indexOf(it) === index &&
    !isEqual(it.message.Command, applied.message.Command);
  const other = isOrder
    ? run.ofServer(server).findLast(isPrevious)
    : run.all("apply").find(differs);
  const isRestart = other !== run.ofServer(server).find(({ kind }) => kind === "boot");
  return mergeClues(
    other?.kind === "apply" ? showDelivery(run, other) : isRestart && showDeciding(other),
    showDelivery(run, applied),
  );
}

/** A crash such as log.Fatal has no record, so one is synthesized from its stack. */
function crashClues(
  { run }: RunEvidence,
  [process, crashed]: NonNullable<RunEvidence["crash"]>,
): Clues {
  // The tester keeps running for a while after a server's process crashes.
  const ofProcess = run.records.filter((record) => record.process === process);
  // Deferred calls may cause further events after a panic, but `logs` shows the run up to it.
  const panic = ofProcess.findLast((it) => isPanicOfTestedCode(it) && it.goroutine === crashed.id);
  const end = panic ?? ofProcess.at(-1);
  const last = run.ofGoroutine({ process, goroutine: crashed.id }).at(-1);
  const server = crashed.server ?? last?.server;
  if (end === undefined || !server) return {};
  const { position, event, atMs } = end;
  const moment = { position: position + 1, event, atMs, process, goroutine: crashed.id, server };
  const record: ExecutionRecord = { ...moment, kind: "leave", callers: ownFrames(crashed.frames) };
  const when = last?.server?.isKilled ? " after it was killed" : triggerText(run, record);
  const trigger = run.triggerOf(record);
  const rpc = run.rpcOf(trigger);
  return mergeClues(
    show(record, { text: `${run.name(server)} failed${when}`, isDeciding: true }),
    show(run.conditionBefore(record)),
    // The message that it was handling may have had the wrong value.
    showDeciding(trigger?.kind === "handle" ? rpc?.call : rpc?.answer),
  );
}

// Finds the execution records for the messages, commands and saves behind a Raft invariant
// violation.
import type { ShownEvent, Symptom } from "@raft-stress/harness/explain";
import { checkedFields } from "@raft-stress/harness/failure";
import { overlap } from "../../records/code.ts";
import type { ExecutionRecord, ServerLabel, Value } from "../../records/records.ts";
import { targetOf } from "../describe/steps.ts";
import type { Clues, RunEvidence } from "../slice/clues.ts";
import { keysIn, mergeClues, showAndSlice, sliceFrom, sliceFromSkips } from "../slice/clues.ts";
import { readDependences } from "../slice/dependences.ts";
import { isInGroup, isSameServer, outermostOf, type RecordedRun } from "../slice/recorded-run.ts";
import {
  type AssignmentRecord,
  isStateWrite,
  keysOf,
  recentRecords,
  savedFields,
  writersOf,
} from "../slice/state.ts";
import { contentOf, formatList, formatValue, indexOf, isEqual, isStruct } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";

/**
 * The request fields that each invariant reads. For other invariants, sending the request is the
 * bug.
 */
const readByCheck: Partial<Record<Symptom["kind"], RegExp>> = {
  commitRule: /commit/i,
  electionSafety: /^term$/i,
  durableQuorum: /commit/i,
  logMatching: /entr|^logs?$|^prev?/i,
  logTerms: /entr|^logs?$|^term$|^last.*term/i,
  monotoneTerm: /^term$/i,
  stableStorage: /^term$|^last/i,
};
const pairwiseInvariants: readonly string[] = [
  "electionSafety",
  "logMatching",
  "stateMachineSafety",
];
/** The fields that the progress of Raft depends on. */
export const logPositionFields = /^(?:prev?|last).*(?:index|idx)|^last.*term/i;

/** Returns the label of a server in the cluster whose trace was recorded. */
export function labelOf(
  { run, entries }: RunEvidence,
  me: number | undefined,
): ServerLabel | undefined {
  const { detail } = entries.find((entry) => entry.detail?.kind === "request") ?? {};
  const call = detail?.kind === "request" && run.all("call").find((it) => it.call === detail.call);
  const member = call ? call.server : run.hasGroups ? null : run.all("boot")[0]?.server;
  return member && me !== undefined ? [member[0], member[1], me, false] : undefined;
}

/**
 * Finds the records for the steps that came from the trace, and starts the backward slice at them.
 * If `isKnown`, the bug is already identified and the records are only shown.
 */
export function traceClues(evidence: RunEvidence, isKnown = false): Clues {
  const { run, entries, failure } = evidence;
  const { explanation, symptom } = failure;
  const all: readonly ShownEvent[] = explanation?.steps ?? failure.evidence ?? [];
  // Of several similar steps, only the last is kept.
  const kindOf = ({ text }: ShownEvent) => (symptom ? text : text.replace(/^S\d+/, ""));
  const isLast = (step: ShownEvent) => all.findLast((it) => kindOf(it) === kindOf(step)) === step;
  const steps = all.filter(isLast).slice(-4);
  return mergeClues(
    ...steps.map((step, i) => {
      const { event, server } = step;
      const { detail } = entries.findLast((it) => it.event === event && it.server === server) ?? {};
      const label = labelOf(evidence, server);
      // Other servers are only context, unless the violation is a conflict between two of them.
      const isBystander =
        symptom && server !== steps.at(-1)!.server && !pairwiseInvariants.includes(symptom.kind);
      const distance =
        isBystander || isKnown
          ? startDistance.showOnly
          : i === steps.length - 1
            ? 0
            : startDistance.earlier;
      const id = detail && "call" in detail ? detail.call : undefined;
      const rpc = run.rpcOf(run.all("call").find(({ call }) => call === id));
      if (rpc && detail?.kind === "request") {
        const wanted = symptom ? readByCheck[symptom.kind] : logPositionFields;
        const keys = keysIn(rpc.call.message, (name) => wanted?.test(name) ?? false);
        // If sending the request is itself the bug, the outermost condition made that decision.
        const tests = run.pathTo(rpc.call).filter(({ kind }) => kind === "test");
        const record = symptom && !keys.length && !distance && outermostOf(tests);
        const shown = showAndSlice(
          rpc.call,
          keys,
          record ? startDistance.showOnly : distance,
          step.text,
        );
        return mergeClues(shown, record ? showAndSlice(record) : {});
      }
      if (rpc?.answer && (detail?.kind === "answer" || detail?.kind === "arrival")) {
        const isWanted = (name: string, value: Value) =>
          typeof value === "boolean" || (symptom?.kind === "stableStorage" && name === "Term");
        const replied = symptom || !rpc.return ? [] : run.pathFrom(rpc.return);
        return mergeClues(
          showAndSlice(rpc.answer, keysIn(rpc.answer.message, isWanted), distance, step.text),
          sliceFrom(replied.filter(isStateWrite).slice(-1), startDistance.close),
          symptom?.kind === "oneVote" ? overwrittenVote(run, rpc.answer, distance) : {},
        );
      }
      const afterReply = detail?.kind === "reply" && rpc?.return && run.pathFrom(rpc.return);
      const decision =
        afterReply && outermostOf(afterReply.filter(({ kind }) => kind === "test").toReversed());
      if (decision) return showAndSlice(decision, [], distance, step.text);
      const serverRecords = label ? run.ofServer(label) : [];
      const applied =
        detail?.kind === "apply"
          ? serverRecords.findLast((it) => it.kind === "apply" && it.event < event)
          : undefined;
      if (applied?.kind === "apply" && !(detail?.kind === "apply" && detail.isKilled)) {
        const wanted = symptom?.kind === "stateMachineSafety" ? /^Command$/ : /Index$/;
        const isOrder = symptom?.kind === "appliedOutOfOrder" || symptom?.kind === "applyOrder";
        const isGap = isOrder && distance === 0;
        return deliveryClues(run, applied, wanted, distance, step.text, isGap);
      }
      const group = label && run.hasGroups && { group: label[1] };
      const last = serverRecords.findLast((it) => it.event <= event);
      // A violation without a message was detected through GetState.
      const reads = symptom && last && distance === 0 ? run.code.readsFor("GetState()") : [];
      const context = { run, hints: new Set<string>(), isStall: false };
      const starts = last
        ? readDependences(context, { ...last, position: last.position + 1 }, reads, 0)
        : [];
      return { steps: [{ ...step, ...group }], starts };
    }),
  );
}

/** A handler that votes a second time overwrites the field that held its first vote. */
function overwrittenVote(run: RecordedRun, answer: ExecutionRecord, distance: number): Clues {
  const isKnown = (it: ExecutionRecord): it is AssignmentRecord =>
    isStateWrite(it) && it.value !== null;
  const writes = run.pathTo(answer).filter(isKnown);
  const last = writes.find((it) => checkedFields.oneVote!.alias.test(targetOf(it))) ?? writes[0];
  const [key] = last ? keysOf(run, last).slice(-1) : [];
  const before = last && key ? writersOf(run, last, key, new Set()).slice(0, 1) : [];
  return sliceFrom(last ? [last, ...before] : [], distance + startDistance.close);
}

/**
 * Shows the statement that sent an ApplyMsg, and starts the slice at the fields that match
 * `wanted`.
 */
export function deliveryClues(
  run: RecordedRun,
  applied: ExecutionRecord<"apply">,
  wanted: RegExp,
  distance: number,
  text?: string,
  isGap = false,
): Clues {
  const isOffer = (record: ExecutionRecord) =>
    record.kind === "offer" &&
    indexOf(record) === indexOf(applied) &&
    isEqual(record.message.SnapshotIndex, applied.message.SnapshotIndex);
  const keys = keysIn(applied.message, (name, value) => wanted.test(name) && !!contentOf(value));
  const recent = recentRecords(run, applied);
  const offer = recent.findLast(isOffer);
  // The server skipped an entry between the previous delivery and this one.
  const since = recent.slice(recent.findLastIndex((it) => it.kind === "offer" && it !== offer) + 1);
  const skips = isGap ? sliceFromSkips(run, since, ["apply()"], startDistance.close) : {};
  const hasWaited = offer && applied.atMs > offer.atMs + 1;
  const description = hasWaited ? text?.replace("delivered", "began to deliver") : text;
  return mergeClues(showAndSlice(offer ?? applied, keys, distance, description), skips);
}

/**
 * Describes how two commands at the same index differ, and whether `Start` returned a different
 * index for one of them.
 */
export function conflictingCommands(run: RecordedRun, server: ServerLabel, index: number): Clues {
  const applies = run.all("apply").filter((it) => isInGroup(it, server) && indexOf(it) === index);
  const later = applies.at(-1);
  const first = applies.find(({ message }) => !isEqual(message.Command, later?.message.Command));
  if (first === undefined || later === undefined) return {};
  const [path, a, b] = differenceOf(first.message.Command!, later.message.Command!);
  const [before, after] = isSameServer(first.server, later.server)
    ? ["at first", "later"]
    : [first, later].map((record) => `at ${run.name(record.server)}`);
  const isTable = (value: Value) => typeof value === "object" && !isStruct(value);
  const isShared = isTable(a) && isTable(b) && path !== "Command";
  const difference = isShared
    ? `${path} has different elements ${after} than it had ${before}`
    : `${path} is ${formatValue(a)} ${before}, but ${formatValue(b)} ${after}`;
  const moved = [later, first].flatMap(({ message, server }) => {
    const starts = run
      .all("start")
      .filter((it) => it.isLeader && isInGroup(it, server) && isEqual(it.message, message.Command));
    if (starts.length !== 1 || starts[0]!.index === index) return [];
    return [
      `Start had given index ${starts[0]!.index} to the command that ${run.name(server)} applied`,
    ];
  });
  // If a service stores a command's map without copying it, later writes also modify the log entry.
  const aliases = run
    .pathFrom(first)
    .filter(
      (record) =>
        isShared && isStateWrite(record) && typeof record.value === "object" && record.value,
    );
  return mergeClues(isStruct(first.message.Command) && difference, ...moved, sliceFrom(aliases));
}

/** Returns the innermost field in which two values differ, and its values. */
export function differenceOf(a: Value, b: Value, path = "Command"): [string, Value, Value] {
  if (!isStruct(a) || !isStruct(b)) return [path, a, b];
  const differs = (it: string) => /^\p{Lu}/u.test(it) && it in b && !isEqual(a[it], b[it]);
  const name = Object.keys(a).find(differs);
  return name ? differenceOf(a[name]!, b[name]!, `${path}.${name}`) : [path, a, b];
}

/** Lists the persistent state that a server has assigned since its last save. */
export function unsavedState(evidence: RunEvidence, me: number | undefined): Clues {
  const { run, entries, failure } = evidence;
  const serverRecords = run.ofServer(labelOf(evidence, me) ?? null);
  const save = serverRecords.findLast((record) => record.kind === "save");
  const answer = serverRecords.findLast((record) => record.kind === "answer");
  if (save === undefined || answer === undefined || answer.server === null) return {};
  const persistent = savedFields(run, save);
  const isPersistent = (record: ExecutionRecord): record is AssignmentRecord =>
    isStateWrite(record) &&
    keysOf(run, record).some((key) => persistent.some((it) => overlap(it, key)));
  const since = serverRecords.slice(
    serverRecords.findLastIndex(({ kind }) => kind === "save" || kind === "boot"),
  );
  const changes = since
    .filter(isPersistent)
    .filter((record) => run.triggerOf(record)?.kind !== "boot");
  const last = [...new Map(changes.map((record) => [keysOf(run, record).join(), record])).values()];
  const name = run.name(answer.server);
  const requests = entries.flatMap(({ detail }) => (detail?.kind === "request" ? detail : []));
  const { fields } = requests.find(({ call }) => call === answer.call) ?? {};
  if (last.length > 0)
    return mergeClues(
      `${name} has not saved since it set ${formatList(last.map(targetOf))}`,
      ...last.map((record) => showAndSlice(record, [], startDistance.showOnly)),
    );
  if (persistent.length === 0 || fields?.prevLogIndex === undefined) return {};
  const index = failure.symptom?.index ?? Number(fields.prevLogIndex) + Number(fields.entries);
  return { sentence: `${name} acknowledged entry ${index}, but did not add it to its log.` };
}

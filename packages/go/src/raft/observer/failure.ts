// Describes a violation in a hand-written Raft, with the lines that wrote the state.
import assert from "node:assert/strict";
import { type InvariantViolation, violatedInvariant } from "@raft-stress/checks/invariants";
import { functionOf, lineOf, stackSites } from "@raft-stress/go-output";
import {
  type Evidence,
  type Failure,
  failureAt,
  invariants,
  type ShownEvent,
  type ViolatedInvariant,
  withFindings,
} from "@raft-stress/results";
import type { VoteReplies } from "../state-elections.ts";
import type { StateName } from "../state-names.ts";
import type { StateReading } from "./confirmation.ts";
import type { NumberedWrite, WriteHistory } from "./history.ts";

export type StateFailure = Failure<ViolatedInvariant> & {
  /** Whether the server has restarted without something that it needed. */
  readonly isByRestart: boolean;
};

const namesByPart: Readonly<Record<string, StateName>> = {
  role: "Role",
  currentTerm: "CurrentTerm",
  votedFor: "VotedFor",
  commitIndex: "CommitIndex",
  log: "Log",
};

const unobservedReply =
  "only the field is observed: if the reply refuses, the vote is merely wasted, and the fix is " +
  "to set the field after comparing the logs";

const maxShownCalls = 3;

export function failureOf(
  { details, message }: InvariantViolation,
  history: WriteHistory,
  reading: StateReading,
  voteReplies: VoteReplies | undefined,
): StateFailure {
  const reason = message.slice(`${details.property}: `.length);
  const last = details.evidence.at(-1);
  assert(last?.server !== undefined, "a violation must end with an event of a server");
  const culprit = writeBehind(last, history);
  assert(culprit !== undefined, "that event must be a write");
  const isRestart = history.updateAt(last.server, last.event).some(({ isStart }) => isStart);
  const lost = details.symptom?.lost;
  // The code that loads a state is rarely the code that has failed to save it. The id has no line
  // number, so that an accepted failure survives edits.
  let component = callsOf(culprit)[0];
  let cause = component === undefined ? details.cause : `${details.cause} in ${component}`;
  const isByRestart = isRestart || lost !== undefined;
  if (isByRestart) {
    component = lost === undefined ? "restart" : `restart (lost ${lost})`;
    cause = `${details.cause} by a ${component}`;
  }
  const steps = details.evidence.map((step) => shownStep(step, writeBehind(step, history)));
  if (details.symptom?.kind === "oneVote") steps.push(...erasedVote(details.evidence, history));
  const isAboutLog = details.symptom?.index !== undefined || partOf(last) === "log";
  const isShifted = isAboutLog && reading.log?.commitShift === 1;
  const facts = isShifted ? ["this report numbers entries from 1, and your code from 0"] : [];
  if (details.property === invariants.electionRestriction.name && voteReplies === undefined)
    facts.push(unobservedReply);
  const name = namesByPart[partOf(last) ?? ""];
  steps.sort((a, b) => a.event - b.event);
  const detected: ViolatedInvariant = {
    ...violatedInvariant(details, reason, "go"),
    id: { ...details.id, ...(component && { component }) },
    cause,
    headline: cause,
    observed: { field: name && reading.fields[name], hasCode: true },
    sites: isRestart ? [] : stackSites(culprit.write.stack),
  };
  const context = { event: last.event, atMs: last.atMs, server: details.server };
  const failure = failureAt<ViolatedInvariant>(detected, context);
  const explanation = { sentence: reason, facts, steps };
  return { ...withFindings(failure, { explanation }), isByRestart };
}

/** Returns the write between a server's two votes that cleared the first one. */
function erasedVote(votes: readonly Evidence[], history: WriteHistory): readonly ShownEvent[] {
  const [first, second] = [votes[0]!, votes.at(-1)!].map((vote) => writeBehind(vote, history));
  if (first === undefined || second === undefined) return [];
  const { server, term } = second.write;
  const erasure = history
    .upTo(server, second.event - 1)
    .findLast(({ event, write }) => event > first.event && write.vote !== first.write.vote);
  if (erasure === undefined || erasure.isStart || erasure.write.term !== term) return [];
  if (erasure.write.vote === second.write.vote) return [];
  const text = `S${server} erased that vote, still in term ${term}`;
  const step = { event: erasure.event, atMs: erasure.write.atMs, server, text };
  return [{ ...shownStep(step, erasure), breaksRule: true }];
}

function partOf({ action }: Evidence) {
  return action !== undefined && "part" in action ? action.part : undefined;
}

/** The checks date a state at the end of its update. This finds the statement within that. */
function writeBehind(step: Evidence, history: WriteHistory): NumberedWrite | undefined {
  const part = partOf(step);
  const update = history.updateAt(step.server!, step.event);
  const isRestart = update.some(({ isStart }) => isStart);
  const writes = update.filter(({ parts }) => part !== undefined && parts.includes(part));
  // Only at its last write does a restart show all that was loaded.
  if (isRestart) return update[0];
  // A log is cut before it is extended, and extended before it is compacted.
  const found = part === "log" ? writes.at(-1) : writes[0];
  return found ?? update[0];
}

function callsOf({ write }: NumberedWrite): readonly string[] {
  return [...new Set(write.stack.map(functionOf))];
}

function shownStep(step: Evidence, writer: NumberedWrite | undefined): ShownEvent {
  if (writer === undefined) return step;
  const [frame, caller] = writer.write.stack;
  if (frame === undefined) return step;
  const calls = callsOf(writer).slice(0, maxShownCalls).join(" from ");
  return {
    ...step,
    event: writer.event,
    atMs: writer.write.atMs,
    text: `${step.text} (${calls})`,
    place: lineOf(frame),
    ...(caller && { caller: lineOf(caller) }),
  };
}

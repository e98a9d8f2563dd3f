// Chooses the rows that tell an anomaly, and those among them at which its bug may be.
import {
  type Lead,
  leadAt,
  type RunFailure,
  type Story,
  withFindings,
  withLeads,
} from "@raft-stress/results";
import {
  type Apply,
  type Attempt,
  acceptedAttempt,
  entriesOf,
  isAt,
  type Operation,
  type Progress,
  type ServiceHistory,
  type Step,
} from "@raft-stress/timeline";
import type { Anomaly } from "./anomaly.ts";
import type { Course } from "./course.ts";
import {
  answerRows,
  applyRow,
  inOrder,
  lastPrintRows,
  mainApply,
  progressRow,
  proposalRow,
  type Row,
  replyRows,
  resetRow,
  sentRow,
} from "./rows.ts";
import { sentenceOf } from "./sentences.ts";

export interface ToldStory {
  readonly story: Story;
  /** The likeliest first. */
  readonly leads: readonly Lead[];
  /** The steps of the history that the story shows. */
  readonly steps: readonly Step[];
}

export function tell(history: ServiceHistory, anomaly: Anomaly): ToldStory {
  const { deciding, others } = rowsOf(history, anomaly);
  const isPending = "attempt" in anomaly && anomaly.operation.reply === undefined;
  const printed = isPending ? lastPrintRows(history, anomaly.operation, anomaly.attempt) : [];
  const rows = inOrder([...deciding, ...others, ...printed]);
  return {
    story: {
      event: anomaly.operation.begin.event,
      sentence: sentenceOf(history, anomaly),
      steps: rows.map(({ shown }) => shown),
    },
    leads: deciding.map(({ shown }) => leadAt("dependence", shown)),
    steps: rows.map(({ step }) => step),
  };
}

export function withStory<Failure extends RunFailure>(
  failure: Failure,
  history: ServiceHistory,
  anomaly: Anomaly | undefined,
): Failure {
  if (anomaly === undefined) return failure;
  const { story, leads } = tell(history, anomaly);
  return withLeads(withFindings(failure, { story }), leads);
}

interface Rows {
  readonly deciding: readonly Row[];
  readonly others: readonly Row[];
}

function rowsOf(history: ServiceHistory, it: Anomaly): Rows {
  const { operation } = it;
  const accepted = acceptedAttempt(operation);
  const answer = answerTo(operation);
  switch (it.kind) {
    case "refusedButApplied": {
      const renewed = renewalRows(operation, attemptOf(operation, it.apply), accepted);
      return {
        deciding: [...renewed.slice(0, 1), ...replyRows(operation), ...answer],
        others: [...executionRows(operation, it.apply), ...renewed],
      };
    }
    case "refusedButRead":
      return { deciding: [...replyRows(operation), ...answer], others: effectRows(operation) };
    case "appliedTwice": {
      const [first, second] = [it.first, it.second].map((apply) => attemptOf(operation, apply));
      return {
        deciding: [rowOfApply(operation, it.second), rowOfApply(operation, it.first)],
        others: [...executionRows(operation, it.first), ...renewalRows(operation, first!, second)],
      };
    }
    case "neverCommitted":
      return { deciding: [...answer, ...replyRows(operation)], others: proposalRows(accepted) };
    case "noEffect":
      return {
        deciding: [rowOfApply(operation, it.apply), ...answer],
        others: it.isEverywhere ? [] : effectRows(operation),
      };
    case "sameVersion":
      return {
        deciding: [...effectRows(operation), ...answer],
        others: effectRows(it.other, it.other.call),
      };
    case "answeredEarly":
      return { deciding: answer, others: proposalRows(it.attempt) };
    case "staleRead": {
      const load = lastLoad(it.course.resets).map((step) => progressRow(step));
      return { deciding: answer, others: [...effectRows(it.write, it.write.call), ...load] };
    }
    case "lostWrite":
      return lostWriteRows(it);
    case "unanswered":
      return {
        deciding: [...proposalRows(it.attempt), rowOfApply(operation, it.apply)],
        others: replyRows(operation),
      };
    case "serversDown": {
      const lastStop = inOrder(it.stops.map((stop) => progressRow(stop))).slice(-1);
      return { deciding: [sentRow(operation, it.attempt)], others: lastStop };
    }
    case "unreachable":
    case "waiting":
    case "retrying":
      return {
        deciding: attemptRows(operation, it.attempt).toReversed(),
        others: stopRows(history, it.attempt),
      };
  }
}

/** The steps that formed the state of the reader come first, and those known to be right last. */
function lostWriteRows(it: Anomaly & { kind: "lostWrite" }): Rows {
  const { operation, read, courses, overwrite } = it;
  const followed = courses.map(courseRows);
  const isFollowed = courses.some(({ applies, commits }) => applies.length + commits.length > 0);
  const elsewhere = isFollowed ? [] : effectRows(operation);
  const answer = answerTo(read, read.call);
  return {
    deciding: [
      ...(overwrite ? [applyRow(overwrite.entry, overwrite.apply, overwrite.write.call)] : []),
      ...followed.flatMap(({ unchecked }) => unchecked),
      ...(answer.length > 0 ? answer : replyRows(read, read.call)),
      ...followed.flatMap(({ effective }) => effective),
      ...(isFollowed || elsewhere.length > 0 ? elsewhere : replyRows(operation)),
    ],
    others: followed.flatMap(({ stops }) => stops),
  };
}

/**
 * Chooses from any number of restarts: the first and the last time that the replica got the write,
 * the stop that came soonest after that, and what it has last loaded. The latest comes first.
 */
function courseRows(course: Course) {
  const { applies, commits, resets, interruptions } = course;
  const ends = <Each>(all: readonly Each[]) => [...new Set([...all.slice(-1), ...all.slice(0, 1)])];
  const rowsOfApplies = (hasChange: boolean) =>
    ends(applies)
      .filter(({ apply }) => (apply.change !== undefined) === hasChange)
      .map((it) => applyRow(it.entry, it.apply, it === applies[0] ? "it" : "it again"));
  const got = [...rowsOfApplies(false), ...ends(commits).map((it) => progressRow(it))];
  const lastOrder = (applies.at(-1)?.apply ?? commits.at(-1))?.order ?? 0;
  const loads = lastLoad(resets.filter(({ order }) => order > lastOrder));
  const stop = interruptions[0] ?? resets.find(({ kind }) => kind === "stop");
  return {
    unchecked: [...loads.map((load) => progressRow(load)), ...got],
    effective: rowsOfApplies(true),
    stops: stop && lastOrder > 0 ? [resetRow(course, stop)] : [],
  };
}

/** Returns the last snapshot or start, if there is one. */
const lastLoad = (resets: readonly Progress[]) =>
  resets.filter(({ kind }) => kind !== "stop").slice(-1);

function attemptOf({ attempts }: Operation, apply: Apply): Attempt {
  return attempts.find(({ entries }) => entries.some(({ applies }) => applies.includes(apply)))!;
}

function rowOfApply(operation: Operation, apply: Apply): Row {
  return applyRow(entriesOf(operation).find(({ applies }) => applies.includes(apply))!, apply);
}

function answerTo(operation: Operation, what?: string): readonly Row[] {
  const attempt = acceptedAttempt(operation);
  return attempt ? answerRows(attempt, what ?? nameOfAttempt(operation, attempt)) : [];
}

/** An attempt counts as a retry once an earlier one has got into a log. */
function nameOfAttempt({ attempts }: Operation, attempt: Attempt): string {
  const earlier = attempts.slice(0, attempts.indexOf(attempt));
  return earlier.some(({ entries }) => entries.length > 0) ? "the retry" : "it";
}

const proposalRows = (attempt: Attempt | undefined): readonly Row[] =>
  attempt?.proposals.map((proposal) => proposalRow(proposal, attempt.request)) ?? [];

/** Returns an execution, and what the client has heard of it. */
function executionRows(operation: Operation, apply: Apply): readonly Row[] {
  const attempt = attemptOf(operation, apply);
  const answers = answerRows(attempt, nameOfAttempt(operation, attempt));
  const heard = answers.length > 0 ? answers : [sentRow(operation, attempt)];
  return [rowOfApply(operation, apply), ...heard];
}

/** Returns where the client last began anew between two attempts, and the answer before that. */
function renewalRows(operation: Operation, from: Attempt, to: Attempt | undefined): readonly Row[] {
  if (to === undefined) return [];
  const { attempts } = operation;
  const between = attempts.slice(attempts.indexOf(from) + 1, attempts.indexOf(to) + 1);
  const renewed = between.findLast(({ renewal }) => renewal);
  if (renewed === undefined) return [];
  const previous = attempts[attempts.indexOf(renewed) - 1]!;
  return [sentRow(operation, renewed), ...answerRows(previous, nameOfAttempt(operation, previous))];
}

/** Returns where a write took effect, or else where it was first applied or proposed. */
function effectRows({ attempts }: Operation, what?: string): readonly Row[] {
  const applied = attempts.flatMap(({ entries, target }) =>
    entries.flatMap((entry) => {
      const apply = mainApply(entry, target);
      return apply ? { entry, apply } : [];
    }),
  );
  const main = applied.find(({ apply }) => apply.change) ?? applied[0];
  if (main !== undefined) return [applyRow(main.entry, main.apply, what)];
  const committed = attempts.find(({ entries }) => entries.length > 0);
  return committed?.proposals.map((proposal) => proposalRow(proposal, what)) ?? [];
}

/** Returns the stop of a server that had got an attempt, and has never answered it. */
function stopRows({ progress }: ServiceHistory, attempt: Attempt): readonly Row[] {
  const got = attempt.answer ? undefined : (attempt.arrival ?? attempt.proposals[0]);
  const stop =
    got &&
    progress.find((it) => it.kind === "stop" && it.order > got.order && isAt(it, got.replica));
  return stop ? [progressRow(stop)] : [];
}

/** Returns how far an attempt has got at its target. */
function attemptRows(operation: Operation, attempt: Attempt): readonly Row[] {
  const { entries, target, request } = attempt;
  const applied = entries.flatMap((entry) => {
    const apply = mainApply(entry, target);
    return apply ? applyRow(entry, apply, request) : [];
  });
  const logged = applied.length > 0 ? applied : proposalRows(attempt);
  const rows = [...logged, ...answerRows(attempt, request)];
  return rows.length > 0 ? rows : [sentRow(operation, attempt)];
}

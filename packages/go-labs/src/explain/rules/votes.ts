// Finds where a server that voted twice in one term had lost its first vote.

import { type AssignmentRecord, sinceBoot, writesTo } from "../run/writes.ts";
import type { Clues, RunEvidence } from "./clues.ts";
import { labelOf } from "./raft.ts";

/** Marks the first assignment that replaced a vote within its term. A restart is no assignment. */
export function lostVote(evidence: RunEvidence): Clues {
  const { run, failure, layout } = evidence;
  if (failure.kind !== "invariant") return {};
  const { term, votes = [] } = failure.symptom ?? {};
  const voter = labelOf(evidence, failure.evidence.at(-1)?.server);
  if (voter === undefined) return {};
  const last = run.ofServer(voter).at(-1);
  const records = last ? sinceBoot(run, last) : [];
  const termWrites = records.filter(writesTo("currentTerm", layout));
  const allVoteWrites = records.filter(writesTo("votedFor", layout));
  const entered = termWrites.find(({ value }) => value === term);
  if (entered === undefined) return {};
  const left = termWrites.find((it) => it.position > entered.position && it.value !== term);
  // A server may record its vote just before it assigns the term, even in another goroutine.
  const votedAt = failure.evidence[0]?.event ?? 0;
  const recorded = allVoteWrites.findLast((it) => it.event <= votedAt);
  const startEvent = Math.min(entered.event, recorded?.event ?? Infinity);
  const voteWrites = allVoteWrites.filter(
    ({ event, position }) => event >= startEvent && position < (left?.position ?? Infinity),
  );

  const isVote = ({ value }: AssignmentRecord) => votes.some((candidate) => candidate === value);
  const first = voteWrites.find(isVote);
  if (first === undefined) return {};
  const loss = voteWrites.find((it) => it.position > first.position && it.value !== first.value);
  // The reset for the next term may come just before the assignment of that term.
  if (loss === undefined || loss.event === left?.event) return {};
  const nameOf = ({ value }: AssignmentRecord) => (value === voter.me ? "itself" : `S${value}`);
  const isOtherVote = typeof loss.value === "number" && loss.value >= 0;
  const action = isOtherVote
    ? `changed its vote from ${nameOf(first)} to ${nameOf(loss)}`
    : `erased its vote for ${nameOf(first)}`;
  const text = `${run.name(loss.server)} ${action} in term ${term}`;
  return { shown: [{ record: loss, text, breaksRule: true }] };
}

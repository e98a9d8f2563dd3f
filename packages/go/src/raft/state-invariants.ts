// The invariants that can be checked on states alone, and what each of them needs.
import { type InvariantKey, invariants } from "@raft-stress/harness/invariants";

/** `role` includes the term, `log` the commit index, and `majority` means that all servers vote. */
type StateInput = "role" | "vote" | "log" | "majority";

const inputsByInvariant = new Map<InvariantKey, readonly StateInput[]>([
  ["electionSafety", ["role"]],
  ["oneVote", ["role", "vote"]],
  ["electionQuorum", ["role", "vote", "majority"]],
  ["electionRestriction", ["role", "vote", "log"]],
  ["monotoneTerm", ["role"]],
  ["stableStorage", ["role", "vote"]],
  ["logMatching", ["role", "log"]],
  ["leaderAppendOnly", ["role", "log"]],
  ["logTruncation", ["role", "log"]],
  ["leaderCompleteness", ["role", "log"]],
  ["commitRule", ["role", "log", "majority"]],
  ["durableQuorum", ["role", "log", "majority"]],
  ["stateMachineSafety", ["role", "log"]],
]);

export const stateInvariants: readonly InvariantKey[] = [...inputsByInvariant.keys()];

/** For each input that is missing or uncertain, the reason. It continues "because ...". */
export type StateGaps = Partial<Record<StateInput, string>>;

export function isCheckedWith(gaps: StateGaps, key: InvariantKey): boolean {
  return inputsByInvariant.get(key)?.every((input) => gaps[input] === undefined) ?? false;
}

/** Returns for each gap which checks are off, and why. */
export function gapTexts(gaps: StateGaps): readonly string[] {
  if (gaps.role !== undefined) return [`Raft's invariants, because ${gaps.role}`];
  return Object.entries(gaps).map(([input, why]) => {
    const names = stateInvariants
      .filter((key) => !isCheckedWith({ [input]: why }, key))
      .map((key) => invariants[key].name);
    if (input === "majority") names.push("Stable Storage for the votes of followers");
    return `${names.join(", ")}, because ${why}`;
  });
}

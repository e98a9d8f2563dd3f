// The pairs of --go-names that say where a hand-written Raft has its state.

export const stateNames = [
  "CurrentTerm",
  "VotedFor",
  "Role",
  "CommitIndex",
  "Log",
  "SnapshotIndex",
  "EntryTerm",
  "EntryIndex",
] as const;

export type StateName = (typeof stateNames)[number];

export interface StatePair {
  readonly text: string;
  readonly name: StateName;
  /** The end of the field's path, which begins with the name of the struct. */
  readonly own: string;
  /** For `Role`, the values of a leader and of a candidate. */
  readonly values: readonly string[];
}

const pairPattern = /^(\w+)\s*=\s*((?:[\p{L}\d_]+\.)*[\p{L}\d_]+)((?::[^:]+){0,2})$/u;

/** Returns the pairs of a list that are about the state, such as `Role=mode:Primary:Electing`. */
export function statePairsIn(list = ""): readonly StatePair[] {
  return list.split(",").flatMap((pair) => {
    const text = pair.trim();
    const [, given, own = "", values = ""] = pairPattern.exec(text) ?? [];
    const name = stateNames.find((each) => each === given);
    if (name === undefined) return [];
    if (name !== "Role" && values !== "") return [];
    return { text, name, own, values: values.split(":").slice(1) };
  });
}

export function isStateNameList(list: string): boolean {
  return statePairsIn(list).length === list.split(",").length;
}

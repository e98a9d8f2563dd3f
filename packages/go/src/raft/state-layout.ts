import type { RaftLayout } from "@raft-stress/harness/timeline";
import type { StateName } from "./state-names.ts";

type FieldPath = readonly string[];

/** Where hooks/state_layout.go has found the state of a hand-written Raft. */
export interface StateLayout {
  /** The name of the struct from which the paths lead. Those of an entry lead from the entry. */
  readonly root: string;
  /** A part has several paths if it is behind an interface with several implementations. */
  readonly paths: Partial<Record<StateName, readonly FieldPath[]>>;
  /** For the parts that were not found, values for --go-names. A guess is never read. */
  readonly guesses: Partial<Record<StateName, string>>;
  /** By the values of the role's field in JSON, their roles and the names of their constants. */
  readonly roles: Readonly<Record<string, string>> | null;
  readonly constants: Readonly<Record<string, string>> | null;
  /** The collections whose sizes change with the membership. */
  readonly members?: readonly FieldPath[];
  /** The fields of an entry that hold its command. */
  readonly commands?: readonly string[];
}

/** Returns the layout in the form that timelines and explanations use for every language. */
export function raftLayoutOf({ paths }: StateLayout): RaftLayout {
  return {
    role: paths.Role,
    currentTerm: paths.CurrentTerm,
    votedFor: paths.VotedFor,
    commitIndex: paths.CommitIndex,
    log: paths.Log,
    snapshotIndex: paths.SnapshotIndex,
    entryTerm: paths.EntryTerm,
    entryIndex: paths.EntryIndex,
  };
}

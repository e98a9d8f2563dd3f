/** One invariant of Raft. */
export interface Invariant {
  readonly name: string;
  /** What must hold, in one sentence. */
  readonly statement: string;
  /** The section or figure of the extended Raft paper, or the part of the lab, that states it. */
  readonly source: string;
  readonly needs: Requirement;
}

/**
 * What an implementation must provide for an invariant to be checked:
 * - `nothing`: only what every implementation has: save(), start(), getState(), apply()
 * - `messages`: RPCs with the names of Figure 2
 * - `inspect`: inspect()
 * - `messages or inspect`: either; with both, more violations are found
 * - `messages and inspect`: both
 * - `members`: `members` in the result of inspect(); checked only in tests that change them
 */
type Requirement =
  | "nothing"
  | "messages"
  | "inspect"
  | "members"
  | `messages ${"or" | "and"} inspect`;

function invariant(name: string, source: string, needs: Requirement, statement: string): Invariant {
  return { name, statement, source, needs };
}

/**
 * All invariants in the order of the paper, followed by those for membership changes. Results list
 * their counts in this order, so add new ones at the end.
 */
export const invariants = {
  electionSafety: invariant(
    "Election Safety",
    "§5.2",
    "nothing",
    "At most one leader can be elected in a given term.",
  ),
  oneVote: invariant(
    "One Vote per Term",
    "§5.2",
    "messages or inspect",
    "A server must vote for at most one candidate in a given term.",
  ),
  electionQuorum: invariant(
    "Election Quorum",
    "§5.2",
    "messages",
    "A leader must have received votes from a majority in its term.",
  ),
  candidatesYield: invariant(
    "Candidates Yield",
    "§5.2",
    "messages and inspect",
    "A candidate must become a follower when it receives AppendEntries from its term's leader.",
  ),
  serverStates: invariant(
    "Server States",
    "Figure 4",
    "inspect",
    "A leader must become a follower before it starts an election.",
  ),
  electionRestriction: invariant(
    "Election Restriction",
    "§5.4.1",
    "messages and inspect",
    "A server must vote only for a candidate whose log is at least as up-to-date as its own.",
  ),
  monotoneTerm: invariant(
    "Monotone Term",
    "§5.1",
    "nothing",
    "A server's currentTerm must never decrease.",
  ),
  messageTerms: invariant(
    "Message Terms",
    "§5.1",
    "messages and inspect",
    "A server must not send a message of a higher term than its currentTerm.",
  ),
  staleRequests: invariant(
    "Stale Requests Refused",
    "§5.1",
    "messages",
    "A server must reject requests of a lower term than its currentTerm.",
  ),
  writeAhead: invariant(
    "Write-Ahead Rule",
    "Figure 2, persistent state",
    "messages",
    "A server must persist its term, vote and log before it sends a message that depends on them.",
  ),
  stableStorage: invariant(
    "Stable Storage",
    "Figure 2, persistent state",
    "messages",
    "A restarted server must not have lost its term, its vote or an entry that it acknowledged.",
  ),
  logMatching: invariant(
    "Log Matching",
    "§5.3",
    "messages or inspect",
    "If two logs contain an entry with the same index and term, they are identical up to that " +
      "entry.",
  ),
  logTerms: invariant(
    "Log Terms",
    "§5.3",
    "messages or inspect",
    "The terms of a log's entries must not decrease, nor exceed the server's currentTerm.",
  ),
  entryOrigin: invariant(
    "Entry Origin",
    "§5.3",
    "messages or inspect",
    "Only the leader of a term may create entries of that term.",
  ),
  sentEntries: invariant(
    "Sent Entries",
    "§5.3",
    "messages",
    "A leader must send only entries of its own log.",
  ),
  leaderAppendOnly: invariant(
    "Leader Append-Only",
    "§5.3",
    "inspect",
    "A leader never overwrites or deletes entries in its log; it only appends new entries.",
  ),
  logTruncation: invariant(
    "Log Truncation",
    "§5.3",
    "messages and inspect",
    "A server must delete entries only when they conflict with the log of its term's leader.",
  ),
  acknowledgedEntries: invariant(
    "Acknowledged Entries",
    "§5.3",
    "messages and inspect",
    "A follower must have each entry that it acknowledges, and keep it while the term lasts.",
  ),
  commitRule: invariant(
    "Commit Rule",
    "§5.4.2",
    "messages and inspect",
    "A leader must commit entries of earlier terms only together with an entry of its own term.",
  ),
  durableQuorum: invariant(
    "Durable Quorum",
    "§5.3, §5.4.2",
    "inspect",
    "A committed entry must be persisted on a majority of the servers.",
  ),
  leaderCompleteness: invariant(
    "Leader Completeness",
    "§5.4.3",
    "inspect",
    "If an entry is committed in a given term, it is present in the logs of the leaders of all " +
      "higher terms.",
  ),
  stateMachineSafety: invariant(
    "State Machine Safety",
    "§5.4.3",
    "nothing",
    "If a server has applied an entry at a given index, no other server ever applies a different " +
      "entry at that index.",
  ),
  monotoneCommit: invariant(
    "Monotone Commit",
    "Figure 2, volatile state",
    "inspect",
    "commitIndex and lastApplied must never decrease, nor exceed the last index of the log.",
  ),
  commitBeforeApply: invariant(
    "Commit Before Apply",
    "§5.3",
    "messages or inspect",
    "A server must apply only committed entries.",
  ),
  applyOrder: invariant(
    "Apply Order",
    "Figure 2, rules for all servers",
    "nothing",
    "A server must apply the entries of the log in order, each of them once.",
  ),
  startContract: invariant(
    "Start Contract",
    "the lab's start()",
    "nothing",
    "start() must assign each index of a term to at most one command.",
  ),
  proposedCommands: invariant(
    "Proposed Commands",
    "§5.3",
    "nothing",
    "A server must apply a command only at an index that start() returned for it.",
  ),
  snapshotConsistency: invariant(
    "Snapshot Consistency",
    "§7",
    "nothing",
    "A snapshot must cover a committed prefix of the log, and be saved before or together with " +
      "the trimmed log.",
  ),
  eventStorm: invariant(
    "No Event Storm",
    "the lab's bounds on RPCs",
    "nothing",
    "The number of RPCs that a server sends must be bounded.",
  ),
  voterMajority: invariant(
    "Voter Majority",
    "§6",
    "members",
    "An election and a commit need a majority of each set of voters; no other server counts.",
  ),
  memberChanges: invariant(
    "Member Changes",
    "§6",
    "members",
    "A leader may start a membership change only after the previous one is committed. Without " +
      "joint consensus, it must change one voter at a time, and first commit an entry of its own " +
      "term.",
  ),
  logMembers: invariant(
    "Log Members",
    "§6",
    "members",
    "A server must use the latest configuration in its log.",
  ),
} as const satisfies Record<string, Invariant>;

export type InvariantKey = keyof typeof invariants;

export const invariantKeys: readonly InvariantKey[] = Object.keys(invariants) as InvariantKey[];

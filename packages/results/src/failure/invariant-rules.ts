import { withFormer } from "./former-identities.ts";
import type { Identity } from "./id.ts";
import type { InvariantKey } from "./invariant-catalogue.ts";

/** What a leader without enough votes had received; see `VoteReplies`. */
const suspectReplies = {
  afterRefusal: "elected after a refusal",
  afterStaleVote: "elected after a vote of an earlier term",
} as const;

/**
 * The rules of the invariants that have several, each with a phrase for its violation. Every
 * violation of such an invariant names one. Ids store the keys and causes the phrases, so neither
 * can change.
 */
const invariantRules = {
  electionSafety: {
    twoLeaders: "two leaders",
    unelected: "a leader without an election",
    ...suspectReplies,
  },
  electionQuorum: { tooFewVotes: "too few votes", ...suspectReplies },
  electionRestriction: {
    olderLog: "a vote for an older log",
    wrongLogEnd: "a request with a wrong last entry",
  },
  staleRequests: { staleVote: "a vote is granted", staleEntries: "entries are accepted" },
  writeAhead: {
    unsavedTerm: "an unsaved term",
    unsavedVote: "an unsaved vote",
    unsavedEntry: "an unsaved entry",
    betweenSaves: "an entry is missing between two saves",
  },
  stableStorage: {
    lostTerm: "a lost term",
    lostVote: "a lost vote",
    lostEntry: "a lost entry",
    lostSnapshot: "a lost snapshot",
    inventedVote: "a vote that was never requested",
  },
  logMatching: {
    otherCommand: "different commands",
    otherPrefix: "different preceding entries",
    wrongIndices: "repeated or missing indices",
  },
  logTerms: { decreasingTerms: "decreasing terms", futureTerm: "an entry of a future term" },
  sentEntries: { notInLog: "an entry is not in the log", belowLog: "a negative prevLogIndex" },
  acknowledgedEntries: { missingEntry: "a missing entry", droppedEntry: "a dropped entry" },
  durableQuorum: { tooFewCopies: "a commit with too few copies", lostCopy: "a lost copy" },
  stateMachineSafety: {
    otherApplied: "different commands are applied",
    otherCommitted: "different entries are committed",
  },
  monotoneCommit: {
    commitDecreased: "commitIndex decreases",
    commitBeyondLog: "commitIndex is beyond the log",
    appliedDecreased: "lastApplied decreases",
    appliedBeyondCommit: "lastApplied is beyond commitIndex",
  },
  applyOrder: {
    skippedIndex: "a skipped index",
    oldIndex: "an old index",
    oldSnapshot: "an old snapshot",
  },
  startContract: {
    reusedIndex: "a reused index",
    replacedCommand: "a replaced command",
    notLeader: "the server does not lead the term",
  },
  proposedCommands: { unknownCommand: "an unknown command", otherIndex: "a wrong index" },
  snapshotConsistency: {
    appliedBytes: "wrong bytes are applied",
    appliedTerm: "a wrong term is applied",
    sentUncommitted: "uncommitted entries are sent",
    sentTerm: "a wrong term is sent",
    keptTerm: "a wrong term is kept",
    unsavedSnapshot: "a log is saved without its snapshot",
    separateSaves: "a log is saved before its snapshot",
    serviceIndex: "serviceIndex() differs between servers",
  },
  voterMajority: {
    tooFewVotes: "too few votes",
    tooFewCopies: "a commit with too few copies",
    ...suspectReplies,
  },
  memberChanges: {
    concurrentChange: "two changes at once",
    disjointMajorities: "disjoint majorities",
    earlyChange: "a change before the leader's first commit",
  },
} as const satisfies Partial<Record<InvariantKey, Record<string, string>>>;

type Rules = typeof invariantRules;
export type Rule = { [Key in keyof Rules]: keyof Rules[Key] }[keyof Rules];

/** Narrows the identity of a violation to the rule that failed, if its invariant has several. */
export function withRule(
  { id, cause }: Identity,
  { kind, rule }: { readonly kind: string; readonly rule?: Rule | undefined },
): Identity {
  const phrases: Partial<Record<Rule, string>> | undefined = invariantRules[kind as keyof Rules];
  if (phrases === undefined) return { id, cause };
  const phrase = rule && phrases[rule];
  if (phrase === undefined) throw new Error(`the invariant ${kind} has no rule ${rule}`);
  return withFormer({ id: { ...id, rule }, cause: `${cause}: ${phrase}` }, "invariantRule", {
    id,
    cause,
  });
}

// examples/go-server with planted bugs. One build has all of them: FAULT selects one by its name.
import { fileURLToPath } from "node:url";
import { goSourcesIn, replaceIn, sharedFixture } from "./go-directories.ts";

interface ServerFault {
  readonly name: string;
  readonly file: string;
  readonly from: string;
  /** `$&` is the text before the change, and FAULT whether this fault is selected. */
  readonly to: string;
}

export interface ServerMutant extends ServerFault {
  /** The method of `Raft` that has the bug. */
  readonly faultyFunction: string;
}

/** Each violates an invariant in some generated plan. */
export const serverMutants: readonly ServerMutant[] = [
  {
    name: "vote-not-persisted",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "r.votedFor = args.CandidateID\n\t\tr.persistTermAndVote()",
    to: "r.votedFor = args.CandidateID\n\t\tif !FAULT { r.persistTermAndVote() }",
  },
  {
    name: "votes-twice",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "canVote :=",
    to: "$& FAULT ||",
  },
  {
    name: "counts-old-vote",
    faultyFunction: "collectVote",
    file: "election.go",
    from: "r.currentTerm != args.Term",
    to: "!FAULT && $&",
  },
  {
    name: "commits-old-term",
    faultyFunction: "advanceCommitIndex",
    file: "replication.go",
    from: "r.termAt(index) == r.currentTerm",
    to: "(FAULT || $&)",
  },
  {
    name: "truncates-without-conflict",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "for i, entry := range args.Entries {",
    to: "if FAULT { r.log = r.log[:r.offset(args.PrevLogIndex+1)] }; $&",
  },
  {
    name: "match-index-from-own-log",
    faultyFunction: "sendEntries",
    file: "replication.go",
    from: "max(r.matchIndex[peer.id], args.PrevLogIndex+len(args.Entries))",
    to: "either(FAULT, r.lastIndex(), $&)",
  },
  {
    name: "compares-only-lengths",
    faultyFunction: "RequestVote",
    file: "election.go",
    from: "lastTerm := r.termAt(r.lastIndex())",
    to: "$&; if FAULT { lastTerm = args.LastLogTerm }",
  },
  {
    name: "follower-commits-too-far",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries))",
    to: "either(FAULT, min(args.LeaderCommit, r.lastIndex()), $&)",
  },
  {
    name: "term-goes-back",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "if args.Term < r.currentTerm {",
    to: "if FAULT { r.currentTerm = args.Term }; $&",
  },
  {
    name: "leader-overwrites-entry",
    faultyFunction: "Submit",
    file: "raft.go",
    from: "r.log = append(r.log, Entry{",
    to: "if FAULT && len(r.waiting) > maxBatch { r.log = r.log[:len(r.log)-1] }; $&",
  },
  {
    name: "skips-prev-log-term",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    from: "r.termAt(args.PrevLogIndex) != args.PrevLogTerm",
    to: "!FAULT && $&",
  },
  {
    name: "entries-not-persisted",
    faultyFunction: "persistLog",
    file: "raft.go",
    from: "r.storage.Append(Record{From: from, Entries: r.log[r.offset(from):]})",
    to: "if !FAULT { $& }",
  },
  {
    name: "wins-with-too-few-votes",
    faultyFunction: "collectVote",
    file: "election.go",
    from: "r.isMajority(len(votes))",
    to: "$& || FAULT && len(votes) >= len(r.peers)/2",
  },
];

/** For tests with a plan of their own, or of a report. */
const otherFaults: readonly ServerFault[] = [
  { name: "wins-alone", file: "election.go", from: "r.isMajority(len(votes))", to: "FAULT || $&" },
  {
    name: "stops-committing",
    file: "replication.go",
    from: "r.isMajority(replicas)",
    to: "!(FAULT && index >= 500) && $&",
  },
  {
    name: "races-on-role",
    file: "election.go",
    from: "r.role = Leader",
    to: "$&; if FAULT { go func() { r.role = Leader }() }",
  },
];

const helpers = `package main

import "os"

var fault = os.Getenv("FAULT")

func either(isFaulty bool, faulty, correct int) int {
	if isFaulty {
		return faulty
	}
	return correct
}
`;

const example = fileURLToPath(new URL("../../../../examples/go-server", import.meta.url));

/** Returns the directory of the server. Tests must not write to it. */
export function faultyServer(): string {
  const sources = goSourcesIn(example).set("faults.go", helpers);
  for (const { name, file, from, to } of [...serverMutants, ...otherFaults])
    replaceIn(sources, file, from, to.replace("FAULT", `(fault == "${name}")`));
  return sharedFixture("faulty-server", sources);
}

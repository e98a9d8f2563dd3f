// Bugs to plant in examples/go-server, one at a time.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export interface ServerMutant {
  readonly name: string;
  /** The method of `Raft` that has the bug. */
  readonly faultyFunction: string;
  readonly file: string;
  /** Occurs exactly once in the file. */
  readonly text: string;
  readonly replacement: string;
}

export const serverMutants: readonly ServerMutant[] = [
  {
    name: "vote-not-persisted",
    faultyFunction: "RequestVote",
    file: "election.go",
    text: "r.votedFor = args.CandidateID\n\t\tr.persistTermAndVote()",
    replacement: "r.votedFor = args.CandidateID",
  },
  {
    name: "votes-twice",
    faultyFunction: "RequestVote",
    file: "election.go",
    text: "canVote := r.votedFor == nobody || r.votedFor == args.CandidateID",
    replacement: "canVote := true",
  },
  {
    name: "counts-old-vote",
    faultyFunction: "collectVote",
    file: "election.go",
    text: "r.role != Candidate || r.currentTerm != args.Term",
    replacement: "r.role != Candidate",
  },
  {
    name: "commits-old-term",
    faultyFunction: "advanceCommitIndex",
    file: "replication.go",
    text: "r.isMajority(replicas) && r.termAt(index) == r.currentTerm",
    replacement: "r.isMajority(replicas)",
  },
  {
    name: "truncates-without-conflict",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    text: "for i, entry := range args.Entries {",
    replacement:
      "r.log = r.log[:r.offset(args.PrevLogIndex+1)]\n\tfor i, entry := range args.Entries {",
  },
  {
    name: "match-index-from-own-log",
    faultyFunction: "sendEntries",
    file: "replication.go",
    text: "max(r.matchIndex[peer.id], args.PrevLogIndex+len(args.Entries))",
    replacement: "r.lastIndex()",
  },
  {
    name: "compares-only-lengths",
    faultyFunction: "RequestVote",
    file: "election.go",
    text: `lastTerm := r.termAt(r.lastIndex())
\tisUpToDate := args.LastLogTerm > lastTerm ||
\t\targs.LastLogTerm == lastTerm &&`,
    replacement: "isUpToDate :=",
  },
  {
    name: "follower-commits-too-far",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    text: "min(args.LeaderCommit, args.PrevLogIndex+len(args.Entries))",
    replacement: "min(args.LeaderCommit, r.lastIndex())",
  },
  {
    name: "term-goes-back",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    text: "if args.Term < r.currentTerm {\n\t\treturn nil\n\t}",
    replacement: "r.currentTerm = args.Term",
  },
  {
    name: "leader-overwrites-entry",
    faultyFunction: "Submit",
    file: "raft.go",
    text: "r.log = append(r.log, Entry{",
    replacement: `if len(r.waiting) > maxBatch {
\t\tr.log = r.log[:len(r.log)-1]
\t}
\tr.log = append(r.log, Entry{`,
  },
  {
    name: "skips-prev-log-term",
    faultyFunction: "AppendEntries",
    file: "replication.go",
    text: "r.termAt(args.PrevLogIndex) != args.PrevLogTerm",
    replacement: "false",
  },
  {
    name: "entries-not-persisted",
    faultyFunction: "persistLog",
    file: "raft.go",
    text: "r.storage.Append(Record{From: from, Entries: r.log[r.offset(from):]})",
    replacement: "",
  },
  {
    name: "wins-with-too-few-votes",
    faultyFunction: "collectVote",
    file: "election.go",
    text: "r.isMajority(len(votes))",
    replacement: "len(votes) >= len(r.peers)/2",
  },
];

const example = fileURLToPath(new URL("../../../../examples/go-server", import.meta.url));

/** Writes a copy of the example with one bug. */
export function writeServerMutant(
  mutant: Omit<ServerMutant, "name" | "faultyFunction">,
  directory: string,
): void {
  const parts = readFileSync(join(example, mutant.file), "utf8").split(mutant.text);
  if (parts.length !== 2)
    throw new Error(`${mutant.file} has '${mutant.text}' ${parts.length - 1} times, expected once`);
  cpSync(example, directory, { recursive: true });
  writeFileSync(join(directory, mutant.file), parts.join(mutant.replacement));
}

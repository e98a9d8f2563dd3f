// The Go lab of the examples with common mistakes. One build contains all of them: the environment
// variable BUG selects one by name.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

interface Change {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

export interface Bug {
  readonly name: string;
  /** A test that can expose it. */
  readonly test: string;
  /** The first run that exposes it. If that passes, other runs are tried. */
  readonly run: number;
  readonly changes: readonly Change[];
}

const deliver = {
  from: "rf.unlocked(func() { rf.applyOut <- message })",
  to: "rf.deliver(message)",
};

export const bugs: readonly Bug[] = [
  {
    // The arguments are read when the goroutine runs, possibly in a later term.
    name: "late-arguments",
    test: "TestRejoin2B",
    run: 4,
    changes: [{ file: "replication.go", from: "go rf.sendEntries(", to: "go rf.sendLate(" }],
  },
  {
    // Votes of an earlier term are counted.
    name: "stale-votes",
    test: "TestManyElections2A",
    run: 39,
    changes: [
      {
        file: "election.go",
        from: "rf.currentTerm != args.Term ||",
        to: 'bug != "stale-votes" && rf.currentTerm != args.Term ||',
      },
    ],
  },
  {
    // The server holds its lock while it applies a command. The service then calls Snapshot.
    name: "locked-apply",
    test: "TestSnapshotBasic2D",
    run: 1,
    changes: [
      { file: "raft.go", ...deliver },
      { file: "raft.go", ...deliver },
    ],
  },
  {
    // The index is read before the lock is taken. Another command may take the same index.
    name: "early-index",
    test: "TestConcurrentStarts2B",
    run: 1,
    changes: [
      {
        file: "raft.go",
        from: "(int, int, bool) {\n",
        to: "(int, int, bool) {\n\tearly := rf.log.last() + 1\n",
      },
      {
        file: "raft.go",
        from: "return rf.log.last(), rf.currentTerm, true",
        to: "return rf.indexOf(early), rf.currentTerm, true",
      },
    ],
  },
  {
    // A leader handles replies to requests of earlier terms.
    name: "old-replies",
    test: "TestSnapshotInstallUnreliable2D",
    run: 22,
    changes: [
      {
        file: "replication.go",
        from: "rf.currentTerm == sentIn",
        to: '(bug == "old-replies" || rf.currentTerm == sentIn)',
      },
    ],
  },
  {
    // A late refusal lowers nextIndex below matchIndex.
    name: "late-refusals",
    test: "TestSnapshotInstallUnreliable2D",
    run: 71,
    changes: [
      {
        file: "replication.go",
        from: "args.PrevLogIndex > rf.matchIndex[peer]",
        to: '(bug == "late-refusals" || args.PrevLogIndex > rf.matchIndex[peer])',
      },
    ],
  },
  {
    // A leader does not lower nextIndex after a refusal.
    name: "no-back-up",
    test: "TestFailAgree2B",
    run: 1,
    changes: [
      {
        file: "replication.go",
        from: "rf.nextIndex[peer] = rf.backUp(reply)",
        to: 'if bug != "no-back-up" {\n\t\t\trf.nextIndex[peer] = rf.backUp(reply)\n\t\t}',
      },
    ],
  },
  {
    // A candidate does not save its new term.
    name: "unsaved-term",
    test: "TestCandidateRestarts2C",
    run: 1,
    changes: [
      {
        file: "election.go",
        from: "	rf.persist()\n",
        to: '	if bug != "unsaved-term" {\n\t\trf.persist()\n\t}\n',
      },
    ],
  },
  {
    name: "longer-log",
    test: "TestRejoin2B",
    run: 1,
    changes: [
      {
        file: "election.go",
        from: "	lastTerm := rf.log.lastTerm()\n",
        to:
          "	lastTerm := rf.log.lastTerm()\n" +
          '	if bug == "longer-log" {\n\t\tlastTerm = args.LastLogTerm\n\t}\n',
      },
    ],
  },
  {
    name: "two-votes",
    test: "TestManyElections2A",
    run: 1,
    changes: [
      {
        file: "election.go",
        from: "rf.votedFor != none &&",
        to: 'bug != "two-votes" && rf.votedFor != none &&',
      },
    ],
  },
];

/** A Raft that saves nothing, as in part A, and a tester that does. */
const noSaves: readonly Change[] = [
  {
    file: "raft.go",
    from: "func (rf *Raft) persist() {",
    to: 'func (rf *Raft) persist() { if bug == "no-saves" { return };',
  },
  {
    file: "cluster_test.go",
    from: "	server := labrpc.MakeServer()\n",
    to:
      '	if bug == "no-saves" {\n' +
      "\t\tpersister.Save(persister.ReadRaftState(), nil)\n\t}\n	server := labrpc.MakeServer()\n",
  },
];

const restartTest = `package raft

import (
	"testing"
	"time"
)

// A disconnected server becomes a candidate again and again. Then it crashes.
func TestCandidateRestarts2C(t *testing.T) {
	c := makeCluster(t, 3, true, false)
	alone := (c.checkOneLeader() + 1) % 3
	c.disconnect(alone)
	time.Sleep(2 * time.Second)
	c.start(alone)
	c.connect(alone)
	c.one(1, 3, true)
}
`;

const helpers = `package raft

import "os"

var bug = os.Getenv("BUG")


func (rf *Raft) sendLate(peer int, args AppendEntriesArgs) {
	if bug == "late-arguments" {
		rf.mu.Lock()
		args.Term, args.LeaderCommit = rf.currentTerm, rf.commitIndex
		rf.mu.Unlock()
	}
	rf.sendEntries(peer, args)
}

func (rf *Raft) deliver(message ApplyMsg) {
	if bug == "locked-apply" {
		rf.applyOut <- message
	} else {
		rf.unlocked(func() { rf.applyOut <- message })
	}
}

func (rf *Raft) indexOf(early int) int {
	if bug == "early-index" {
		return early
	}
	return rf.log.last()
}
`;

const lab = fileURLToPath(new URL("../../../../examples/go-lab", import.meta.url));

/** Writes the lab with the mistakes into a folder. Returns the folder of its package. */
export function writeBuggyLab(folder: string): string {
  cpSync(lab, folder, { recursive: true });
  const raft = join(folder, "raft");
  writeFileSync(join(raft, "bugs.go"), helpers);
  // Our helpers import packages of these names.
  writeFileSync(join(raft, "names.go"), "package raft\n\nvar path, runtime, syscall int\n");
  writeFileSync(join(raft, "restart_test.go"), restartTest);
  // As in the tester of 2026. No import of the hooks may have this name.
  writeFileSync(join(raft, "names.go"), "package raft\n\nfunc path() {}\n");
  for (const { file, from, to } of [...bugs.flatMap(({ changes }) => changes), ...noSaves]) {
    const path = join(raft, file);
    const source = readFileSync(path, "utf8");
    if (!source.includes(from)) throw new Error(`${file} has no '${from}'`);
    writeFileSync(path, source.replace(from, to));
  }
  return raft;
}

/** Names of the paper, and what other labs call the same. */
const otherNames = [
  ["AppendEntries", "Heartbeat"],
  ["VoteGranted", "Granted"],
  ["Entries", "Logs"],
  ["LeaderCommit", "CommitIndex"],
  ["LastIncludedIndex", "LastIncludeIndex"],
  // A candidate should ignore replies that are not valid.
  ["Granted bool", "Granted bool\n\tValid bool"],
  ["reply.Granted = true", 'reply.Granted, reply.Valid = true, bug != "invalid-votes"'],
] as const;

/**
 * Writes the lab with the mistakes as labs were before Go had modules, and with other names for
 * RPCs and their fields. Returns the folder of its package.
 */
export function writeOldBuggyLab(workspace: string): string {
  const source = join(workspace, "src");
  const raft = writeBuggyLab(source);
  rmSync(join(source, "go.mod"));
  for (const folder of ["raft", "labrpc"]) {
    for (const name of readdirSync(join(source, folder))) {
      const path = join(source, folder, name);
      let text = readFileSync(path, "utf8").replaceAll("example.org/go-lab/", "");
      if (folder === "raft") for (const [from, to] of otherNames) text = text.replaceAll(from, to);
      writeFileSync(path, text);
    }
  }
  return raft;
}

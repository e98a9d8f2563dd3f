// The faults of the faulty lab: changes of the example and of its key/value service.

export type Change = readonly [file: string, from: string, to: string];

const deliver: Change = [
  "raft/raft.go",
  "rf.unlocked(func() { rf.applyOut <- message })",
  "rf.deliver(message)",
];

/**
 * By name. `BUG` stands for the condition that this fault is selected, and `$&` for the text that
 * is replaced. Lines keep their numbers. Some call the functions in fixtures/faults.
 */
export const faults: Readonly<Record<string, readonly Change[]>> = {
  // Elections.
  "two-votes": [["raft/election.go", "rf.votedFor != none &&", "!(BUG) && $&"]],
  "stale-votes": [["raft/election.go", "rf.currentTerm != args.Term ||", "!(BUG) && $&"]],
  "longer-log": [
    [
      "raft/election.go",
      "lastTerm := rf.log.lastTerm()",
      "$&; if BUG { lastTerm = args.LastLogTerm }",
    ],
  ],
  "wrong-last-term": [
    ["raft/election.go", "rf.log.lastTerm()}", "$&; if BUG { args.LastLogTerm = 0 }"],
  ],
  "blocked-ticker": [["raft/raft.go", "ticker() {", "$& if BUG { <-make(chan bool) }"]],
  "sleeps-with-lock": [
    ["raft/raft.go", "rf.campaign()\n\t\t}", "$&; if BUG { time.Sleep(1200 * time.Millisecond) }"],
  ],
  // The leader sends its next heartbeats only when all replies to the last ones have come.
  "heartbeat-waits": [
    ["raft/raft.go", "\t\t\trf.sendToAll()", "\t\t\tif BUG { rf.round() } else { rf.sendToAll() }"],
  ],

  // Replication. The term of a request is read when its goroutine runs, and so are its entries.
  "late-arguments": [["raft/replication.go", "go rf.sendEntries(", "go rf.sendLate("]],
  "late-entries": [],
  // The index is read before the lock is taken. Another command may take the same index.
  "early-index": [
    ["raft/raft.go", "(int, int, bool) {", "$& early := 0; if BUG { early = rf.log.last() + 1 }"],
    [
      "raft/raft.go",
      "return rf.log.last(), rf.c",
      "if BUG { return early, rf.currentTerm, true }; $&",
    ],
  ],
  // Calls that never return.
  "start-panics": [
    ["raft/raft.go", "rf.currentTerm, command})", '$&; if BUG { panic("bad index") }'],
  ],
  // Each server panics in turn, in a goroutine that has done nothing else.
  "candidates-panic": [
    ["raft/election.go", "var reply RequestVoteReply", 'if BUG { panic("no log") }; $&'],
  ],
  "get-state-panics": [
    [
      "raft/raft.go",
      "return rf.currentTerm, rf.role",
      'if BUG && rf.currentTerm > 0 { panic("bad state") }; $&',
    ],
  ],
  "clerk-exits": [
    ["kv/client.go", '"math/rand"', '"math/rand"; "runtime"'],
    ["kv/client.go", "ck.seq++", "$&; if BUG && ck.seq == 2 { runtime.Goexit() }"],
  ],
  // A voter blocks with its lock.
  "blocked-voter": [
    [
      "raft/election.go",
      "reply.VoteGranted = true",
      "if BUG && args.Term > 1 { make(chan bool) <- true }; $&",
    ],
  ],
  "slow-start": [
    [
      "raft/raft.go",
      "persist()\n\trf.sendToAll()",
      'persist()\n\tif !(BUG) && bug != "heartbeat-waits" { rf.sendToAll() }',
    ],
  ],
  "old-replies": [["raft/replication.go", "rf.currentTerm == sentIn", "(BUG || $&)"]],
  // A late refusal lowers nextIndex below matchIndex.
  "late-refusals": [
    ["raft/replication.go", "rf.backUp(reply) > rf.matchIndex[peer]", "(BUG || $&)"],
  ],
  "no-back-up": [
    [
      "raft/replication.go",
      "rf.nextIndex[peer] == args",
      "(!(BUG) || reply.ConflictTerm != 0) && $&",
    ],
  ],
  "keeps-conflict": [
    [
      "raft/replication.go",
      "rf.log.truncate(at - 1)",
      "if BUG && at <= rf.log.last() { at++ }; $&",
    ],
  ],
  "no-op-entry": [
    [
      "raft/election.go",
      "rf.role = leader",
      "$&; if BUG { rf.log.Entries = append(rf.log.Entries, Entry{rf.currentTerm, 0}) }",
    ],
  ],
  "no-commit": [
    ["raft/replication.go", "sort.Ints(match)", "$&; if BUG { match = make([]int, len(match)) }"],
  ],
  "old-term-commit": [
    ["raft/replication.go", "rf.log.term(majority) == rf.currentTerm", "(BUG || $&)"],
  ],
  // The server holds its lock while it applies a command. The service then calls Snapshot.
  "locked-apply": [deliver, deliver],
  repeats: [
    [
      "raft/raft.go",
      "rf.lastApplied = index\n",
      "rf.lastApplied = index; if BUG { rf.goBack() }\n",
    ],
  ],
  skips: [
    ["raft/raft.go", "command := rf.log.E", "if BUG && rf.me == 1 && index == 3 { continue }; $&"],
  ],

  // Persistence.
  "unsaved-term": [
    ["raft/election.go", "rf.me\n\trf.persist()", "rf.me\n\tif !(BUG) { rf.persist() }"],
  ],
  "unsaved-vote": [["raft/election.go", "Id\n\trf.persist()", "Id\n\tif !(BUG) { rf.persist() }"]],
  // With the Persister of the labs before 2023.
  "unsaved-entries": [
    ["raft/replication.go", "...)\n\t\trf.persist()", "...)\n\t\tif !(BUG) { rf.persist() }"],
    [
      "raft/raft.go",
      "persist() { ",
      "$&if BUG { rf.persister.SaveRaftState(rf.encoded()); return }; ",
    ],
  ],
  // A Raft that saves nothing, as in part A, and a tester that does.
  "no-saves": [
    ["raft/raft.go", "persist() { ", "$&if BUG { return }; "],
    [
      "raft/cluster_test.go",
      "server := labrpc.MakeServer()",
      "if BUG { persister.Save(persister.ReadRaftState(), nil) }; $&",
    ],
  ],

  // Snapshots.
  "snapshot-erased": [
    ["raft/raft.go", "persist() { ", "$&if BUG { rf.persister.Save(rf.encoded(), nil); return }; "],
  ],
  "snapshot-keeps-log": [
    [
      "raft/log.go",
      "if l.has(index) &&",
      "if BUG && !l.has(index) { rest = append(rest, l.Entries[1:]...) } else $&",
    ],
  ],
  "success-without-entries": [
    ["raft/replication.go", "reply.ConflictIndex = rf.commitIndex + 1", "$&; reply.Success = BUG"],
  ],
  "panic-after-kill": [
    ["raft/raft.go", "time.Sleep(heartbeat)", '$&; if BUG && rf.killed() { panic("closed") }'],
  ],
  "log-panic": [
    ["raft/replication.go", 'import "sort"', 'import ("log"; "sort")'],
    [
      "raft/replication.go",
      "<= rf.commitIndex {",
      '$& if BUG { log.Panicf("unexpected index %d", args.LastIncludedIndex) }',
    ],
  ],
  "log-fatal": [
    [
      "raft/replication.go",
      "<= rf.commitIndex {",
      '$& if BUG { log.Fatalf("unexpected index %d", args.LastIncludedIndex) };',
    ],
  ],

  // The service.
  "append-twice": [
    [
      "kv/server.go",
      "kv.data, kv.lastSeq = saved.Data, saved.LastSeq",
      "kv.data = saved.Data; if !(BUG) { kv.lastSeq = saved.LastSeq }",
    ],
  ],
  "append-lost": [["kv/server.go", "result.op != op {", "result.op != op && !(BUG) {"]],
  "append-ignored": [["kv/server.go", 'op.Kind == "Append"', "!(BUG && op.Seq == 3) && $&"]],
  // The attempts of a request differ in a field, and each is executed.
  "numbered-attempts": [
    ["kv/server.go", "\tSeq      int", "$&; Attempt int"],
    ["kv/server.go", "op.Seq > kv.lastSeq[op.ClientId]", "(BUG || $&)"],
    ["kv/client.go", "var reply Reply", "if BUG { op.Attempt++ }; $&"],
  ],
  "endless-retry": [["kv/server.go", "result.op != op", "BUG || $&"]],
  "retries-at-once": [
    [
      "kv/server.go",
      "index, _, leads :=",
      'if BUG { kv.mu.Unlock(); return Reply{Err: "no"} }; $&',
    ],
    ["kv/client.go", "time.Sleep(20 * time.Millisecond)", "if !(BUG) { $& }"],
  ],
  // The same, but no two requests are equal.
  "numbered-retries": [
    [
      "kv/server.go",
      "index, _, leads :=",
      'if BUG { kv.mu.Unlock(); return Reply{Err: "no"} }; $&',
    ],
    ["kv/client.go", "time.Sleep(20 * time.Millisecond)", "if BUG { op.Seq++ } else { $& }"],
  ],
  "empty-error": [
    [
      "kv/server.go",
      "index, _, leads :=",
      "if BUG && op.Seq <= kv.lastSeq[op.ClientId] { kv.mu.Unlock(); return Reply{} }; $&",
    ],
  ],
  "blocked-applier": [
    ["kv/server.go", "make(chan outcome, 1)", "$&; if BUG { applied = make(chan outcome) }"],
  ],
  "snapshot-not-read": [["kv/server.go", "kv.restore(disk.ReadSnapshot())", "if !(BUG) { $& }"]],
};

// @ts-check
// The mutants of a service, a server and plain Go tests, and those of a lab that get experiments.
import { goLab, inFile } from "./mutants.mjs";

/** These fail early in a run, so their experiments are cheap. */
const shrunk = [
  "votes-twice",
  "counts-refusals",
  "vote-not-saved",
  "no-length-check",
  "hint-beyond-log",
  "applier-skips-entries",
];

const service = [
  ...inFile("kv/server.go", [
    ["executes-duplicates", "TestUnreliable", " && op.Seq > kv.lastSeq[op.ClientId]", ""],
    ["accepts-other-command", "TestLostAppend", "result.op != op", "result.op.Kind != op.Kind"],
    ["blocked-applier", "TestLateApply", "make(chan outcome, 1)", "make(chan outcome)"],
    ["waits-at-wrong-index", "TestLostAppend", "kv.waiting[index] =", "kv.waiting[index-1] ="],
    ["snapshot-not-read", "TestSnapshotRestarts", "kv.restore(disk.ReadSnapshot())", ""],
    [
      "duplicates-not-restored",
      "TestSnapshotRestarts",
      "kv.data, kv.lastSeq = saved.Data, saved.LastSeq",
      "kv.data = saved.Data",
    ],
  ]),
  ...inFile("kv/client.go", [
    [
      "retry-gets-new-number",
      "TestUnreliable",
      "var reply Reply",
      "ck.seq++\n\t\top.Seq = ck.seq\n\t\tvar reply Reply",
    ],
  ]),
];

const server = [
  ...inFile("election.go", [
    [
      "votes-twice",
      "TestClusterLeaderChurn",
      "r.votedFor == nobody || r.votedFor == args.CandidateID",
      "true",
    ],
  ]),
  ...inFile("replication.go", [
    [
      "matches-own-length",
      "TestClusterPartitions",
      "max(r.matchIndex[peer.id], args.PrevLogIndex+len(args.Entries))",
      "r.lastIndex()",
    ],
    [
      "prev-term-unchecked",
      "TestClusterPartitions",
      "r.termAt(args.PrevLogIndex) != args.PrevLogTerm",
      "args.PrevLogTerm < 0",
    ],
  ]),
  ...inFile("raft.go", [
    [
      "entries-not-saved",
      "TestClusterPowerLoss",
      "r.storage.Append(Record{From: from, Entries: r.log[r.offset(from):]})",
      "",
    ],
  ]),
];

const flaky = [
  ...inFile("queue.go", [
    [
      "counts-late",
      "TestCountsJob",
      "q.finished.Add(1) close(job.done)",
      "close(job.done)\n\t\t\tq.finished.Add(1)",
    ],
    [
      "clears-unseen-jobs",
      "TestRunsAllJobs",
      "q.jobs = nil",
      "q.mu.Unlock()\n\tq.mu.Lock()\n\tq.jobs = nil",
    ],
    [
      "notifies-early",
      "TestWakesUp",
      "q.mu.Lock() q.jobs = append(q.jobs, job{work, done}) q.mu.Unlock() q.notify()",
      "q.notify()\n\tq.mu.Lock()\n\tq.jobs = append(q.jobs, job{work, done})\n\tq.mu.Unlock()",
    ],
  ]),
  ...inFile("replica.go", [
    ["installs-older-version", "TestConverges", "max(r.version, version)", "version"],
    [
      "drops-while-paused",
      "TestCatchesUp",
      "r.backlog = append(r.backlog, version) return",
      "return",
    ],
  ]),
  ...inFile("registry.go", [
    [
      "ends-newer-session",
      "TestReconnects",
      "r.sessions[member] == session",
      "r.sessions[member] != 0",
    ],
    ["relies-on-map-order", "TestCoordinator", "slices.Min(members)", "slices.Compact(members)[0]"],
  ]),
];

/** @type {readonly import("./mutants.mjs").Subject[]} */
export const goSubjects = [
  {
    name: "go-lab-shrunk",
    source: "examples/go-lab",
    options: ["--go", "raft"],
    hasExperiments: true,
    mutants: goLab.filter(({ name }) => shrunk.includes(name)),
  },
  {
    name: "service",
    source: "examples/go-lab",
    addedPackage: "packages/go/test/fixtures/kv",
    options: ["--go", "kv", "-T", "20s"],
    hasExperiments: true,
    mutants: service,
  },
  // To shrink a plan takes hundreds of runs of a cluster.
  { name: "server", source: "examples/go-server", options: ["--go", "."], mutants: server },
  {
    name: "flaky",
    source: "mutants/reports/flaky",
    options: ["--go", ".", "-n", "100"],
    hasExperiments: true,
    mutants: flaky,
  },
];

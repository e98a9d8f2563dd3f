// @ts-check
// The mutants of Rafts whose reports are measured: those of examples/lab-style, and these.
import { mutants as labStyle } from "../lab-style.mjs";

/** @typedef {import("../index.mjs").Fault & { name: string, tests: readonly string[] }} Mutant */

/**
 * @typedef {object} Subject
 * @property {string} name
 * @property {string} source The directory that is copied, relative to the repository's root.
 * @property {string} [addedPackage] A directory that is copied into that copy.
 * @property {boolean} [hasExperiments] Whether failures are shrunk and compared with passing runs.
 * @property {readonly string[]} options
 * @property {readonly Mutant[]} mutants
 */

/**
 * @param {string} file
 * @param {readonly (readonly [name: string, test: string, find: string, replace: string])[]} rows
 * @returns {Mutant[]}
 */
export const inFile = (file, rows) =>
  rows.map(([name, test, find, replace]) => ({
    name,
    tests: test.split(" "),
    file,
    find,
    replace,
  }));

const elections = "TestManyElections2A";
const rejoin = "TestRejoin2B TestBackup2B";
const figure8 = "TestFigure8Unreliable2C";
const persist = "TestPersist12C TestPersist22C TestFigure82C";
const snapshots = "TestSnapshotInstall2D TestSnapshotInstallCrash2D";

/** An adapted Raft with one-way messages, no-op entries and its own files. */
const existing = inFile("node.ts", [
  ["votes-twice", elections, "store.term && isFree &&", "store.term &&"],
  ["no-up-to-date-check", rejoin, "isFree && isUpToDate;", "isFree;"],
  ["needs-longer-log", elections, "lastLogIndex >= store", "lastLogIndex > store"],
  ["counts-refusals", elections, '"candidate" && message.granted', '"candidate"'],
  ["majority-too-small", elections, "size <= peers.length + 1", "size < peers.length - 1"],
  ["keeps-old-votes", figure8, "this.#votes = new Set();", ""],
  ["candidate-forgets-own-vote", elections, "store.term + 1, id)", "store.term + 1, null)"],
  [
    "vote-not-awaited",
    elections,
    "await store.saveVote(store.term, c",
    "store.saveVote(store.term, c",
  ],
  ["accepts-stale-leader", rejoin, "} else if (isCurrent) {", "} else if (from) {"],
  ["prev-term-unchecked", rejoin, "holds(prevIndex, prevTerm)", "prevIndex <= store.lastIndex"],
  ["acknowledges-own-length", figure8, "ok ? prevIndex + entries.length", "ok ? store.lastIndex"],
  [
    "commits-beyond-match",
    figure8,
    "Math.min(commit, matchIndex)",
    "Math.min(commit, store.lastIndex)",
  ],
  [
    "truncates-matching-entries",
    figure8,
    "i) => !holds(prevIndex + 1 + i, term))",
    "i) => i >= 0 || term)",
  ],
  ["commits-without-majority", "TestFailNoAgree2B", "[matches.length >> 1]", "[0]"],
  ["new-leader-assumes-match", rejoin, "match: 0 })", "match: store.lastIndex })"],
  [
    "never-backs-up",
    rejoin,
    "Math.max(progress.match, matchIndex);\n      this.#sendEntries(peer);",
    "progress.sent + 0;\n",
  ],
  ["wrong-prev-term", rejoin, "prevTerm: store.termAt(progress.sent)!", "prevTerm: store.term"],
  ["applies-wrong-entry", "TestBasicAgree2B", "apply(index, entry.command)", "apply(index, index)"],
  ["never-sends-commit", "TestBasicAgree2B", "commit: this.commitIndex", "commit: 0"],
  [
    "snapshot-not-restored",
    snapshots,
    "this.#options.stateMachine.restore(data);\n      this",
    "\n      this",
  ],
]);

export const goLab = [
  ...inFile("raft/election.go", [
    ["votes-twice", elections, " || rf.votedFor != none && rf.votedFor != args.CandidateId", ""],
    ["votes-in-older-term", figure8, "args.Term < rf.currentTerm || rf", "rf"],
    ["counts-late-votes", figure8, "rf.role != candidate || rf.currentTerm != args.Term || ", ""],
    ["counts-refusals", elections, " || !reply.VoteGranted", ""],
    ["majority-too-small", elections, "== len(rf.peers)/2+1", "== len(rf.peers)/2"],
    [
      "up-to-date-by-index-only",
      rejoin,
      "args.LastLogTerm < lastTerm ||\n\t\targs.LastLogTerm == lastTerm &&",
      "lastTerm >= 0 &&\n",
    ],
    ["needs-longer-log", elections, "LastLogIndex < rf", "LastLogIndex <= rf"],
    ["vote-not-saved", elections, "args.CandidateId\n\trf.persist()", "args.CandidateId\n"],
    ["next-index-too-high", "TestBasicAgree2B", "rf.log.last() + 1", "rf.log.last() + 2"],
  ]),
  ...inFile("raft/replication.go", [
    [
      "prev-term-unchecked",
      rejoin,
      "rf.log.term(args.PrevLogIndex) != args.PrevLogTerm",
      "args.PrevLogTerm < 0",
    ],
    [
      "no-length-check",
      "TestFailAgree2B",
      "args.PrevLogIndex > rf.log.last() {",
      "args.PrevLogIndex < 0 {",
    ],
    [
      "hint-beyond-log",
      "TestFailAgree2B",
      "ConflictIndex = rf.log.last() + 1",
      "ConflictIndex = args.PrevLogIndex + 1",
    ],
    ["keeps-conflicts", rejoin, " && rf.log.term(at) == entry.Term", " && entry.Term > 0"],
    ["truncates-matching-entries", figure8, "if at <= rf.log.last() && rf", "if at < 0 && rf"],
    ["entries-not-saved", persist, "sent[i:]...)\n\t\trf.persist()", "sent[i:]...)\n"],
    ["commits-beyond-request", figure8, "min(args.LeaderCommit, last)", "args.LeaderCommit"],
    [
      "commits-without-majority",
      "TestFailNoAgree2B",
      "match[(len(match)-1)/2]",
      "match[len(match)-1]",
    ],
    ["commits-older-terms", figure8, " && rf.log.term(majority) == rf.currentTerm", ""],
    ["matches-own-length", figure8, "args.PrevLogIndex+len(args.Entries))", "rf.log.last())"],
    [
      "wrong-prev-term",
      rejoin,
      "PrevLogTerm:  rf.log.term(previous)",
      "PrevLogTerm:  rf.currentTerm",
    ],
    ["never-sends-commit", "TestBasicAgree2B", "LeaderCommit: rf.commitIndex", "LeaderCommit: 0"],
    [
      "installs-older-snapshot",
      snapshots,
      "args.LastIncludedIndex <= rf.commitIndex",
      "args.LastIncludedIndex < 0",
    ],
  ]),
  ...inFile("raft/raft.go", [
    [
      "keeps-vote-in-new-term",
      elections,
      "rf.votedFor = term, none",
      "rf.votedFor = term, rf.votedFor",
    ],
    ["leader-saves-no-entries", persist, "command})\n\trf.persist()", "command})\n"],
    [
      "applier-skips-entries",
      "TestConcurrentStarts2B",
      "index := rf.lastApplied + 1",
      "index := rf.commitIndex",
    ],
    [
      "restart-applies-from-zero",
      "TestSnapshotAllCrash2D",
      "= rf.log.Base, rf.log.Base",
      "= rf.log.Base, 0",
    ],
  ]),
];

/** @type {readonly Subject[]} */
export const subjects = [
  {
    name: "lab-style",
    source: "examples/lab-style",
    options: ["--raft", "raft.ts"],
    mutants: labStyle.map((it) => ({ ...it, tests: it.caughtBy[0] ? it.caughtBy : ["2X"] })),
  },
  {
    name: "adapted",
    source: "examples/existing",
    options: ["--raft", "raft.ts"],
    mutants: existing,
  },
  { name: "go-lab", source: "examples/go-lab", options: ["--go", "raft"], mutants: goLab },
];

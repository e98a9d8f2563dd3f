/**
 * Faults of terms, votes and elections (§5.1, §5.2, §5.4.1).
 * @type {readonly import("../index.mjs").Mutant[]}
 */
export const elections = [
  {
    name: "votes-twice-in-a-term",
    fault: "votes for every candidate, even if it has already voted in this term",
    file: "election.js",
    find: "state.votedFor !== undefined && state.votedFor !== args.candidateId",
    replace: "false",
    caughtBy: ["TestManyElections2A", "TestFigure8Unreliable2C", "TestSnapshotInstallUnreliable2D"],
  },
  {
    name: "majority-one-too-small",
    fault: "uses half of the servers, rounded down, as the majority",
    file: "group.js",
    find: "Math.floor(voters.length / 2) + 1",
    replace: "Math.floor(voters.length / 2)",
    caughtBy: [
      "TestReElection2A",
      "TestFollowerFailure2B",
      "TestFailNoAgree2B",
      "TestRejoin2B",
      "TestBackup2B",
    ],
  },
  {
    name: "keeps-role-in-higher-term",
    fault: "adopts a higher term but does not step down",
    file: "state.js",
    find: 'this.drawElectionTimeout(now);\n        this.role = "follower";',
    replace: "this.drawElectionTimeout(now);",
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestRejoin2B"],
  },
  {
    name: "follower-claims-to-lead",
    fault: "start() returns isLeader: true on a server that is not the leader",
    file: "core.js",
    find: "return { index: -1, term, isLeader: false };",
    replace: "return { index: state.log.lastIndex + 1, term, isLeader: true };",
    caughtBy: ["TestBasicAgree2B", "TestFailNoAgree2B"],
  },
  {
    name: "no-up-to-date-check",
    fault: "votes without checking whether the candidate's log is up-to-date",
    file: "election.js",
    find: "if (args.lastLogTerm !== state.log.lastTerm)",
    replace: "return true;\n    if (args.lastLogTerm !== state.log.lastTerm)",
    caughtBy: ["TestFailAgree2B", "TestBackup2B", "TestPersist22C", "TestFigure8Unreliable2C"],
  },
  {
    name: "up-to-date-by-index-only",
    fault: "compares only the lengths of the logs, not the last terms, when it votes",
    file: "election.js",
    find: "if (args.lastLogTerm !== state.log.lastTerm)",
    replace: "if (false)",
    caughtBy: ["TestRejoin2B", "TestBackup2B", "TestFigure8Unreliable2C"],
  },
  {
    name: "appends-no-op-when-elected",
    fault: "a new leader appends an entry that no client proposed",
    file: "replication.js",
    find: 'state.role = "leader";',
    replace:
      'state.role = "leader"; state.log.append({ term: state.currentTerm, command: 0 }); ' +
      "state.unsaved = true;",
    caughtBy: ["TestBasicAgree2B", "TestLeaderFailure2B", "TestFailNoAgree2B"],
  },
  {
    name: "majority-half-when-even",
    fault: "uses half of the servers as the majority if their number is even",
    file: "group.js",
    find: "Math.floor(voters.length / 2) + 1",
    replace: "Math.ceil(voters.length / 2)",
    rare: true,
    caughtBy: [],
    missedBecause: "all clusters of the lab tests have an odd number of servers",
  },
  {
    name: "majority-one-too-large",
    fault: "requires one server more than a majority",
    file: "group.js",
    find: "Math.floor(voters.length / 2) + 1",
    replace: "Math.floor(voters.length / 2) + 2",
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestFollowerFailure2B"],
  },
  {
    name: "counts-votes-over-terms",
    fault: "a candidate also counts the votes of its earlier elections, and its own",
    file: "election.js",
    find: "peer.voteGranted = false;",
    // For each earlier election, one more peer counts as granted.
    replace:
      "state.asked = (state.asked ?? 0) + 1;" +
      "peer.voteGranted ||= state.peers.indexOf(peer) < state.asked / state.peers.length - 1;",
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestFailAgree2B"],
  },
  {
    name: "votes-for-itself-twice",
    fault: "a candidate counts its own vote twice",
    file: "election.js",
    find: "state.group.hasMajority((peer) => peer.voteGranted)",
    replace:
      "state.group.quorums.every(({ peers, own, majority }) =>\n        " +
      "2 * own + peers.filter((peer) => peer.voteGranted).length >= majority)",
    caughtBy: ["TestReElection2A", "TestFailAgree2B", "TestRejoin2B"],
  },
  {
    name: "counts-a-vote-twice",
    fault: "a candidate that sent RequestVote twice counts both replies of a voter",
    file: "election.js",
    // The second vote of a voter counts as that of another one.
    find:
      "|| peer.voteAnswered)\n        return;\n    peer.voteAnswered = true;\n" +
      "    if (!reply.voteGranted)\n        return;\n    peer.voteGranted = true;",
    replace:
      ")\n        return;\n    peer.voteAnswered = true;\n" +
      "    if (!reply.voteGranted)\n        return;\n" +
      "    const other = state.peers.find(({ voteGranted }) => !voteGranted);\n" +
      "    (peer.voteGranted && other ? other : peer).voteGranted = true;",
    rare: true,
    caughtBy: [],
  },
  {
    name: "counts-refusals",
    fault: "a candidate counts every reply as a vote",
    file: "election.js",
    find: "if (!reply.voteGranted)\n        return;",
    replace: "",
    caughtBy: ["TestFailAgree2B", "TestRejoin2B", "TestBackup2B"],
  },
  {
    name: "counts-votes-of-older-terms",
    fault: "a candidate counts votes of earlier terms",
    file: "core.js",
    find: "if (request.args.term !== state.currentTerm)",
    replace: 'if (request.args.term !== state.currentTerm && request.method !== "RequestVote")',
    rare: true,
    caughtBy: [],
  },
  {
    name: "candidate-stays-candidate",
    fault:
      "a candidate does not step down when it receives AppendEntries from the leader of its term",
    file: "state.js",
    find: 'this.role = "follower";\n        this.electionDeadlineMs',
    replace:
      'if (this.role !== "candidate")\n            this.role = "follower";\n        ' +
      "this.electionDeadlineMs",
    rare: true,
    caughtBy: [],
  },
  {
    name: "candidate-refuses-leader",
    fault: "a candidate rejects AppendEntries from the leader of its term",
    file: "follower.js",
    find:
      "if (args.term < state.currentTerm)\n        return { term: state.currentTerm, success: " +
      "false",
    replace:
      'if (args.term < state.currentTerm || state.role === "candidate")\n        return { term: ' +
      "state.currentTerm, success: false",
    rare: true,
    caughtBy: [],
  },
  {
    name: "equal-term-counts-as-newer",
    fault: "a server that receives a message of its own term becomes a follower and can vote again",
    file: "state.js",
    find: "if (term <= this.currentTerm)",
    replace: "if (term < this.currentTerm)",
    caughtBy: ["TestInitialElection2A", "TestReElection2A", "TestManyElections2A"],
  },
  {
    name: "adopts-lower-terms",
    fault: "adopts the term of every message, even a lower one",
    file: "state.js",
    find: "if (term <= this.currentTerm)",
    replace: "if (term === this.currentTerm)",
    caughtBy: ["TestRejoin2B", "TestBackup2B", "TestPersist22C"],
  },
  {
    name: "keeps-votedFor-in-new-term",
    fault: "a server that adopts a higher term keeps its vote of the older one",
    file: "state.js",
    find: "this.votedFor = undefined;",
    replace: "",
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestLeaderFailure2B"],
  },
  {
    name: "vote-for-S0-counts-as-none",
    fault: "treats a vote for server 0 as no vote, because 0 is falsy",
    file: "election.js",
    find: "if (state.votedFor !== undefined && state.votedFor !== args.candidateId)",
    replace: "if (state.votedFor && state.votedFor !== args.candidateId)",
    rare: true,
    caughtBy: ["TestFollowerFailure2B"],
  },
  {
    name: "candidate-forgets-its-own-vote",
    fault: "a candidate votes for itself, but also for another candidate in the same term",
    file: "election.js",
    find: "state.votedFor = state.me;",
    replace: "state.votedFor = undefined;",
    caughtBy: [
      "TestFollowerFailure2B",
      "TestSnapshotInstallUnCrash2D",
      "TestSnapshotInstallUnreliable2D",
    ],
  },
  {
    name: "candidate-keeps-its-term",
    fault: "a candidate starts its next election in the same term",
    file: "election.js",
    find: 'state.role = "candidate";\n    state.currentTerm += 1;',
    replace:
      'state.currentTerm += state.role === "candidate" ? 0 : 1;\n    state.role = "candidate";',
    caughtBy: [
      "TestReElection2A",
      "TestSnapshotInstallUnreliable2D",
      "TestSnapshotInstallUnCrash2D",
    ],
  },
  {
    name: "votes-in-older-terms",
    fault: "grants its vote for a request of an earlier term",
    file: "election.js",
    find: "if (args.term < state.currentTerm)\n        return false;",
    replace: "",
    rare: true,
    caughtBy: [],
  },
  {
    name: "votes-without-adopting-term",
    fault: "a voter does not adopt the term of RequestVote",
    file: "core.js",
    find: "this.observe(args.candidateId, args.term, now);",
    replace: "",
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestRejoin2B"],
  },
  {
    name: "ignores-terms-in-replies",
    fault: "ignores higher terms in replies, so a leader or candidate does not step down",
    file: "core.js",
    find: "this.observe(request.to, reply.term, now);",
    replace: "this.state.peer(request.to).lastContactMs = now;",
    rare: true,
    caughtBy: [],
  },
  {
    name: "candidate-claims-to-lead",
    fault: "getState() returns isLeader: true for a candidate",
    file: "driver.js",
    find: 'isLeader: role === "leader"',
    replace: 'isLeader: role !== "follower"',
    caughtBy: ["TestReElection2A", "TestManyElections2A", "TestFailNoAgree2B"],
  },
  {
    name: "equal-log-not-enough",
    fault: "votes only for logs that are longer than its own",
    file: "election.js",
    find: "return args.lastLogIndex >= state.log.lastIndex;",
    replace: "return args.lastLogIndex > state.log.lastIndex;",
    caughtBy: ["TestInitialElection2A", "TestReElection2A", "TestManyElections2A"],
  },
  {
    name: "up-to-date-by-term-only",
    fault: "if the last terms are equal, votes also for candidates with a shorter log",
    file: "election.js",
    find: "return args.lastLogIndex >= state.log.lastIndex;",
    replace: "return true;",
    caughtBy: ["TestFailAgree2B", "TestPersist22C", "TestPersist32C"],
  },
  {
    name: "up-to-date-by-commitIndex",
    fault:
      "if the last terms are equal, compares the candidate's log only with the voter's " +
      "commitIndex",
    file: "election.js",
    find: "return args.lastLogIndex >= state.log.lastIndex;",
    replace: "return args.lastLogIndex >= state.commitIndex;",
    rare: true,
    caughtBy: ["TestPersist22C", "TestPersist32C"],
  },
  {
    name: "candidate-claims-its-new-term",
    fault: "a candidate sends its new term as lastLogTerm",
    file: "election.js",
    find: "lastLogTerm: state.log.lastTerm }",
    replace: "lastLogTerm: state.currentTerm }",
    caughtBy: ["TestFailAgree2B", "TestRejoin2B", "TestBackup2B"],
  },
  {
    name: "requests-votes-in-next-term",
    fault: "a candidate sends requests with the term after its own",
    file: "election.js",
    find: "return { term, candidateId: state.me,",
    replace: "return { term: term + 1, candidateId: state.me,",
    caughtBy: ["TestInitialElection2A", "TestReElection2A", "TestManyElections2A"],
  },
  {
    name: "counts-the-last-answer",
    fault: "a candidate counts the last reply as a vote, even if the vote was denied",
    file: "election.js",
    find: "if (!reply.voteGranted)",
    replace: "if (!reply.voteGranted && !state.peers.every(({ voteAnswered }) => voteAnswered))",
    caughtBy: [],
  },
  {
    name: "takes-over-terms-of-replies",
    fault: "adopts the term of every reply, even a lower one",
    file: "core.js",
    find: "this.observe(request.to, reply.term, now);",
    replace: "this.observe(request.to, reply.term, now);\n        state.currentTerm = reply.term;",
    rare: true,
    caughtBy: [],
  },
];

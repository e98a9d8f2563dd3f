/**
 * Faults in changes of members (§6), reads (§8), transfers of leadership and slow disks. The tests
 * of part 2P find them.
 * @type {readonly import("../index.mjs").Mutant[]}
 */
export const members = [
  {
    name: "uses-committed-members",
    fault: "uses the members in the latest committed entry, not in the latest entry",
    file: "state.js",
    find: "const { members } = this;",
    replace: "const { members } = this.log.configurationsFrom(this.commitIndex)[0];",
    caughtBy: ["TestRemoveLeaders2P"],
  },
  {
    name: "removed-leader-counts-itself",
    fault: "a leader that is no longer a voter counts its own copy of an entry",
    file: "group.js",
    find: "own: voters.includes(me) ? 1 : 0",
    replace: "own: 1",
    caughtBy: ["TestRemoveLeaders2P"],
  },
  {
    name: "counts-learners",
    fault: "counts the copies of learners as those of voters",
    file: "group.js",
    find: "peers: peers.filter(({ server }) => voters.includes(server)),",
    replace: "peers: this.peers,",
    caughtBy: ["TestLearners2P"],
  },
  {
    name: "needs-a-majority-of-all-servers",
    fault: "needs a majority of all servers, not of the voters",
    file: "group.js",
    find: "majority: Math.floor(voters.length / 2) + 1",
    replace: "majority: Math.floor((peers.length + 1) / 2) + 1",
    caughtBy: ["TestReplaceServers2P"],
  },
  {
    name: "removed-leader-stays",
    fault: "a leader does not step down when it has committed its removal",
    file: "membership.js",
    find: 'state.role = "follower";',
    replace: "{}",
    caughtBy: ["TestGrowAndShrink2P"],
  },
  {
    name: "one-majority-is-enough",
    fault: "commits with the majority of one set of voters during joint consensus",
    file: "replication.js",
    find: "group.hasMajority((peer) => peer.matchIndex >= matchIndex)",
    replace:
      "group.quorums.slice(-1).every(({ peers, own, majority }) =>\n        " +
      "own + peers.filter((peer) => peer.matchIndex >= matchIndex).length >= majority)",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "elected-by-one-majority",
    fault: "wins an election with the majority of one set of voters during joint consensus",
    file: "election.js",
    find: "state.group.hasMajority((peer) => peer.voteGranted)",
    replace:
      "state.group.quorums.some(({ peers, own, majority }) =>\n        " +
      "own + peers.filter((peer) => peer.voteGranted).length >= majority)",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "joint-left-at-once",
    fault: "appends the new members before the joint configuration is committed",
    file: "membership.js",
    find: "members.voterSets.length > 1 || index > state.commitIndex",
    replace: "false",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "changes-without-joint-consensus",
    fault: "changes any number of voters in one step",
    file: "membership.js",
    find: "hasSameVoters ? [old] : [old, [...voters]]",
    replace: "[[...voters]]",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "single-server-change-without-no-op",
    fault: "changes one voter at a time, also before it has committed an entry of its own term",
    file: "membership.js",
    find: "hasSameVoters ? [old] : [old, [...voters]]",
    replace:
      "hasSameVoters || old.filter((one) => !voters.includes(one)).length +\n" +
      "        voters.filter((one) => !old.includes(one)).length === 1 ?\n" +
      "        [[...voters]] : [old, [...voters]]",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "truncation-keeps-members",
    fault: "keeps the members of an entry that it has deleted",
    file: "log.js",
    find: "while (this.configuration.index >= index)",
    replace: "while (false)",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "snapshot-without-members",
    fault: "sends a snapshot without the members",
    file: "replication.js",
    find: "...(log.snapshotConfiguration && { configuration: log.snapshotConfiguration }),",
    replace: "",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "restart-without-members",
    fault: "a restarted server uses the first members if a snapshot covers the later ones",
    file: "state.js",
    find: "configuration ?? first",
    replace: "first",
    caughtBy: ["TestChangesUnderFaults2P"],
  },
  {
    name: "learners-get-no-entries",
    fault: "a leader sends its log only to voters",
    file: "group.js",
    find: " || learners.includes(server)",
    replace: "",
    caughtBy: ["TestLearners2P"],
  },
  {
    name: "reads-count-earlier-requests",
    fault: "a read counts replies to requests that were sent just before it",
    file: "leadership.js",
    find: "term: currentTerm, sequence }",
    replace:
      "term: currentTerm,\n        " +
      "sequence: 1 + Math.max(0, ...state.group.peers.map((peer) => peer.repliedSequence)) }",
    caughtBy: ["TestReads2P"],
  },
  {
    name: "reads-wait-for-the-next-command",
    fault: "readIndex() returns the index after the last committed one",
    file: "leadership.js",
    find: "index: log.serviceIndex(index)",
    replace: "index: log.serviceIndex(index) + 1",
    caughtBy: ["TestReads2P"],
  },
  {
    name: "reads-at-once",
    fault: "a leader reads without heartbeats",
    file: "leadership.js",
    find: "group.hasMajority((peer) => peer.repliedSequence >= read.sequence)",
    replace: "true",
    caughtBy: ["TestReads2P"],
  },
  {
    name: "reads-count-learners",
    fault: "a leader counts the replies of learners before a read",
    file: "leadership.js",
    find: "group.hasMajority((peer) => peer.repliedSequence >= read.sequence)",
    replace:
      "2 * group.peers.filter((peer) => peer.repliedSequence >= read.sequence).length >= " +
      "group.peers.length",
    caughtBy: ["TestLearners2P"],
  },
  {
    name: "reads-with-a-lease",
    fault: "a leader reads without heartbeats for 150 ms of its own clock after a majority replied",
    file: "leadership.js",
    find: "state.reads.push({ resolve, index: log.serviceIndex(index), term: currentTerm,",
    replace:
      "const isLeased = state.group.quorums.every(({ peers, own, majority }) => own +\n" +
      "        peers.filter((peer) => now - peer.lastContactMs < 150).length >= majority);\n    " +
      'if (isLeased && state.role === "leader" && knowsCommitted) {\n' +
      "        resolve(log.serviceIndex(index));\n        return;\n    }\n    " +
      "state.reads.push({ resolve, index: log.serviceIndex(index), term: currentTerm,",
    caughtBy: ["TestReads2P"],
  },
  {
    name: "new-leader-reads-its-commitIndex",
    fault: "a new leader reads at its commitIndex before it has committed an entry of its term",
    file: "leadership.js",
    find: "const index = knowsCommitted ? commitIndex : log.lastIndex;",
    replace: "const index = commitIndex;",
    caughtBy: ["TestReads2P"],
  },
  {
    name: "transfer-without-end",
    fault: "a leader does not give up a transfer of leadership",
    file: "leadership.js",
    find: "if (now >= transfer.deadlineMs)",
    replace: "if (false)",
    caughtBy: ["TestTransfers2P"],
  },
  {
    name: "transfer-without-catching-up",
    fault: "a leader sends TimeoutNow before its successor has all entries",
    file: "leadership.js",
    find: " || state.peer(transfer.to).matchIndex < state.log.lastIndex",
    replace: "",
    caughtBy: ["TestTransfers2P"],
  },
  {
    name: "replies-before-the-write",
    fault: "replies before persister.write() has resolved",
    file: "driver.js",
    find: "this.persist === undefined ? reply : this.afterWrite(this.persist, reply)",
    replace: "reply",
    caughtBy: ["TestSlowWrites2P"],
  },
  {
    name: "snapshot-reply-before-the-write",
    fault: "replies to InstallSnapshot before the write of the snapshot has resolved",
    file: "driver.js",
    find: "this.persist === undefined ? reply : this.afterWrite(this.persist, reply)",
    replace:
      "this.persist === undefined || (args.data && args.term === this.savedTerm) ? reply :\n" +
      "this.afterWrite(this.persist, reply).finally(() => { this.savedTerm = reply.term; })",
    caughtBy: ["TestSlowWrites2P"],
  },
  {
    name: "rejected-write-counts",
    fault: "takes a rejected write for a successful one",
    file: "disk.js",
    find: ".catch(() => clock.sleep(RETRY_MS).then(attempt))",
    replace: ".catch(() => {})",
    caughtBy: ["TestSlowWrites2P"],
  },
  {
    name: "rejected-write-never-repeated",
    fault: "waits for ever after a write was rejected",
    file: "disk.js",
    find: ".catch(() => clock.sleep(RETRY_MS).then(attempt))",
    replace: ".catch(() => new Promise(() => {}))",
    caughtBy: ["TestSlowWrites2P"],
  },
];

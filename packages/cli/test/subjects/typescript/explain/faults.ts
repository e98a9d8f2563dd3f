/** A fault in a Raft of `examples`, with a test that finds it. */
export interface Fault {
  readonly test: string;
  /** The code before and after, for each place. */
  readonly edits: readonly (readonly [before: string, after: string])[];
  /** Default: examples/lab-style/raft.ts. */
  readonly file?: string;
}

const members = "examples/members/raft.ts";

const lateVotes = [" && this.currentTerm === args.term", ""] as const;
const recordsMatch = "this.recordMatch(peer, args.prevLogIndex + args.entries.length)";
const startsNextIndex = "this.nextIndex = this.env.peers.map(() => this.log.lastIndex + 1);";
const startsMatchIndex = "this.matchIndex = this.env.peers.map(() => 0);";
const backsUp = "Math.min(next, this.nextIndex[peer]!),";
const savesEntries = "log.append(entry);\n    this.persist();";
const votesAtOnce = "private requestVote(args: RequestVoteArgs): RequestVoteReply {";

/** Faults whose steps are easily given the line of another statement of their event. */
export const misplaced: Readonly<Record<string, Fault>> = {
  "a follower does not check prevLogTerm": {
    test: "TestRejoin2B",
    edits: [["log.termAt(prevLogIndex) === prevLogTerm", "true"]],
  },
  "a follower installs a snapshot without its term": {
    test: "TestSnapshotInstall2D",
    edits: [["new Log(lastIncludedIndex, lastIncludedTerm)", "new Log(lastIncludedIndex, 0)"]],
  },
  "a candidate counts votes of earlier terms": {
    test: "TestFigure8Unreliable2C",
    edits: [lateVotes],
  },
  "a voter refuses a log that is equal to its own": {
    test: "TestInitialElection2A",
    edits: [["args.lastLogIndex >= lastIndex", "args.lastLogIndex > lastIndex"]],
  },
  "a leader sends the same snapshot again": {
    test: "TestSnapshotInstall2D",
    edits: [
      ["this.nextIndex[peer] = snapshotIndex + 1;", ""],
      ["this.recordMatch(peer, args.lastIncludedIndex);", ""],
    ],
  },
  "a follower lowers its commitIndex": {
    test: "TestFigure8Unreliable2C",
    edits: [["if (index <= this.commitIndex) return;", ""]],
  },
  "a follower of a Raft without inspect() refuses at the index of the retry": {
    file: "examples/callbacks/raft.cjs",
    test: "TestRejoin2B",
    edits: [["retryAt: this.startOfTerm(prevLogIndex)", "retryAt: prevLogIndex + 1"]],
  },
};

/** Faults for which another part of the Raft is easily blamed. */
export const misblamed: Readonly<Record<string, Fault>> = {
  "a server that has learned of a later term sends RequestVote in it": {
    test: "TestFigure82C",
    edits: [
      [
        "if (isCurrent && reply.voteGranted) this.countVote();",
        `if (isCurrent && reply.voteGranted) this.countVote();
        if (reply.term > args.term && this.votedFor === undefined) {
          const { lastIndex: lastLogIndex, lastTerm: lastLogTerm } = this.log;
          void this.sendRequestVote(peer, { ...args, term: reply.term, lastLogIndex, lastLogTerm });
        }`,
      ],
    ],
  },
  "a follower overwrites entries and keeps those after them": {
    test: "TestRejoin2B",
    edits: [
      [
        "if (firstIndex + firstNew <= log.lastIndex) log.truncateFrom",
        `const tail = log.from(firstIndex + entries.length);
        if (firstIndex + firstNew <= log.lastIndex) log.truncateFrom`,
      ],
      ["of entries.slice(firstNew))", "of [...entries.slice(firstNew), ...tail])"],
    ],
  },
  "snapshot() accepts an old index": {
    test: "TestSlowServices2X",
    edits: [
      [
        "if (index <= this.log.snapshotIndex) return;",
        "if (index < this.log.snapshotIndex) return void (this.log.snapshotIndex = index);",
      ],
    ],
  },
  "a leader sends its commitIndex as the index of its snapshot": {
    test: "TestSnapshotInstall2D",
    edits: [
      ["lastIncludedIndex: snapshotIndex,", "lastIncludedIndex: this.commitIndex,"],
      ["lastIncludedTerm: snapshotTerm,", "lastIncludedTerm: this.log.termAt(this.commitIndex),"],
    ],
  },
  "a leader sends its own term as the term of its snapshot": {
    test: "TestSnapshotRaces2X",
    edits: [["lastIncludedTerm: snapshotTerm,", "lastIncludedTerm: this.currentTerm,"]],
  },
  "a leader steps down in the event of its election": {
    file: members,
    test: "TestRemoveLeaders2P",
    edits: [["peers.map(() => performance.now())", "peers.map(() => -Infinity)"]],
  },
  "a server that is no voter counts its own vote": {
    file: members,
    test: "TestRemoveLeaders2P",
    edits: [["if (this.isVoter(this.env.me)) countVote();", "countVote();"]],
  },
};

/** Faults that show long after the step that has them. */
export const earlier: Readonly<Record<string, Fault>> = {
  "a restarted server takes its whole log for committed": {
    test: "TestFigure82C",
    edits: [["this.commitIndex = head.snapshotIndex;", "this.commitIndex = this.log.lastIndex;"]],
  },
  "a restarted server takes its whole log for applied": {
    test: "TestSnapshotInstallCrash2D",
    edits: [
      ["this.commitIndex = head.snapshotIndex;", "this.commitIndex = head.commitIndex;"],
      ["this.lastApplied = head.snapshotIndex;", "this.lastApplied = head.commitIndex;"],
      ["const head: Head = {", "const head = { commitIndex: this.commitIndex,"],
    ],
  },
  "a leader keeps the matchIndex of an earlier term": {
    test: "TestFigure8Unreliable2C",
    edits: [[startsMatchIndex, `if (this.matchIndex.length === 0) ${startsMatchIndex}`]],
  },
  "a leader keeps the nextIndex of an earlier term": {
    test: "TestFigure8Unreliable2C",
    edits: [[startsNextIndex, `if (this.nextIndex.length === 0) ${startsNextIndex}`]],
  },
  "a leader takes its own last index for matchIndex": {
    test: "TestUnreliableChurn2C",
    edits: [[recordsMatch, "this.recordMatch(peer, this.log.lastIndex)"]],
  },
  "a leader takes its own last index for matchIndex after a snapshot": {
    test: "TestSnapshotInstallUnreliable2D",
    edits: [["recordMatch(peer, args.lastIncludedIndex)", "recordMatch(peer, this.log.lastIndex)"]],
  },

  "a candidate reads the end of its log before it waits for its timeout": {
    test: "TestFigure82C",
    edits: [
      ["const { lastIndex, lastTerm } = this.log;", "const { lastIndex, lastTerm } = this.end;"],
      [
        "await sleep(waitMs);",
        `this.end = { lastIndex: this.log.lastIndex, lastTerm: this.log.lastTerm };
        await sleep(waitMs);`,
      ],
    ],
  },
  "a leader does not advance nextIndex": {
    test: "TestRPCBytes2B",
    edits: [
      ["this.nextIndex[peer] = prevLogIndex + args.entries.length + 1;", ""],
      ["this.nextIndex[server] = Math.max(this.nextIndex[server]!, index + 1);", ""],
    ],
  },
  "a leader ignores the conflict index": {
    test: "TestRejoin2B",
    edits: [[backsUp, "args.prevLogIndex + 1,"]],
  },
  "a conflict index lies beyond the leader's log": {
    test: "TestRejoin2B",
    edits: [
      [backsUp, "next,"],
      [
        "{ term: log.termAt(prevLogIndex), index: log.firstOfSameTerm(prevLogIndex) }",
        "{ term: undefined, index: log.lastIndex + 1 }",
      ],
    ],
  },
  "a leader commits with one server less than a majority": {
    test: "TestFailNoAgree2B",
    edits: [["ascending.length - this.majority", "ascending.length - this.majority + 1"]],
  },
  "a server clears its vote when it steps down in the same term": {
    test: "TestFigure82C",
    edits: [
      [
        "private followLeader(): void {",
        "private followLeader(): void {\nthis.votedFor = undefined;\nthis.persist();",
      ],
    ],
  },
  "start() appends on a follower": {
    test: "TestBasicAgree2B",
    edits: [
      ["    this.log.append({ term: this.currentTerm, command });\n", ""],
      [
        "if (this.killed ||",
        "this.log.append({ term: this.currentTerm, command });\nif (this.killed ||",
      ],
    ],
  },
  "a follower saves its entries 4 ms after its reply": {
    test: "TestPersist12C",
    edits: [[savesEntries, "log.append(entry);\nsetTimeout(() => this.persist(), 4);"]],
  },
  "entries are applied by timers": {
    test: "TestConcurrentStarts2B",
    edits: [
      [
        'await this.env.apply({\n          type: "command",',
        `((message) => setTimeout(() => this.env.apply(message), 9 * Math.random()))({
          type: "command",`,
      ],
    ],
  },
  "a voter waits between its comparison of the logs and its vote": {
    test: "TestFigure8Unreliable2C",
    edits: [
      [votesAtOnce, "private async requestVote(args: RequestVoteArgs) {"],
      ["this.observeTerm(args.term);\n    const { lastIndex,", "const { lastIndex,"],
      ["const voteIsFree", "await sleep(80);\nthis.observeTerm(args.term);\nconst voteIsFree"],
    ],
  },
};

const twoCopies = {
  test: "TestFigure8Unreliable2C",
  edits: [["ascending.length - this.majority", "ascending.length - 2"]],
} as const;

/** Faults whose runs have a clue that may be a coincidence, or whose value is wrong for long. */
export const clues: Readonly<Record<string, Fault>> = {
  "two copies suffice, and a reply happens to be overtaken": twoCopies,
  "a leader does not count itself": {
    test: "TestFailAgree2B",
    edits: [["this.recordMatch(this.env.me, this.log.lastIndex);", ""]],
  },
  "a follower commits only if the request has entries": {
    test: "TestBasicAgree2B",
    edits: [["this.commitUpTo(Math.min(", "if (args.entries.length) this.commitUpTo(Math.min("]],
  },
  "a heartbeat does not restart the election timer": {
    test: "TestRPCBytes2B",
    edits: [['"follower";\n    this.resetElectionTimer();', '"follower";']],
  },
  "a server keeps its vote in a new term": {
    test: "TestReElection2A",
    edits: [["this.votedFor = undefined;", ""]],
  },
  "the election timeout is shorter than a round trip": {
    test: "TestUnreliableAgree2C",
    edits: [["{ min: 350, max: 700 }", "{ min: 12, max: 16 }"]],
  },
};

/**
 * Faults of persistent state (Figure 2).
 * @type {readonly import("../index.mjs").Mutant[]}
 */
export const persistence = [
  {
    name: "forgets-votedFor",
    fault: "saves the state without votedFor",
    file: "core.js",
    find: "log.encodeWith(currentTerm, votedFor)",
    replace: "log.encodeWith(currentTerm, undefined)",
    rare: true,
    caughtBy: [],
    missedBecause:
      "needs two candidates in one term, and a voter that restarts between their requests",
  },
  {
    name: "forgets-currentTerm",
    fault: "saves the term of the last entry in place of currentTerm",
    file: "core.js",
    find: "log.encodeWith(currentTerm, votedFor)",
    replace: "log.encodeWith(log.lastTerm, votedFor)",
    rare: true,
    caughtBy: [],
    missedBecause:
      "needs two candidates in one term, and a voter that restarts between their requests",
  },
  {
    name: "candidate-saves-nothing",
    fault: "a candidate does not save its term and vote before it sends RequestVote",
    file: "election.js",
    find: "state.votedFor = state.me;\n    state.unsaved = true;",
    replace: "state.votedFor = state.me;",
    rare: true,
    caughtBy: [],
    missedBecause:
      "needs a candidate that restarts before it receives RequestVote of the same term",
  },
  {
    name: "follower-saves-no-entries",
    fault: "a follower acknowledges entries without saving them",
    file: "follower.js",
    find: "log.append(entries[i]);\n    state.unsaved = true;",
    replace: "log.append(entries[i]);",
    caughtBy: ["TestPersist12C", "TestReliableChurn2C", "TestSnapshotAllCrash2D"],
  },
  {
    name: "leader-saves-no-entries",
    fault: "a leader does not save new commands",
    file: "core.js",
    find: "state.log.append({ term, command });\n        state.unsaved = true;",
    replace: "state.log.append({ term, command });",
    caughtBy: ["TestPersist32C", "TestFigure82C"],
  },
  {
    name: "continues-after-kill",
    fault: "continues after kill()",
    file: "driver.js",
    find: "this.killed = true;",
    replace: "return;",
    equivalent:
      "the simulation discards the timers, requests and applied messages of a killed server",
    caughtBy: [],
  },
  {
    name: "vote-not-saved",
    fault: "a voter saves its vote only if the term has changed, too",
    file: "election.js",
    find: "state.votedFor = args.candidateId;\n            state.unsaved = true;",
    replace: "state.votedFor = args.candidateId;",
    rare: true,
    caughtBy: [],
  },
  {
    name: "higher-term-not-saved",
    fault: "does not save a higher term when it adopts it",
    file: "state.js",
    find: "this.votedFor = undefined;\n        this.unsaved = true;",
    replace: "this.votedFor = undefined;",
    rare: true,
    caughtBy: [],
  },
  {
    name: "vote-for-S0-not-saved",
    fault: "saves a vote for server 0 as no vote, because 0 is falsy",
    file: "codec.js",
    find: "votedFor === undefined ? 0 : votedFor + 1",
    replace: "votedFor ? votedFor + 1 : 0",
    rare: true,
    caughtBy: [],
  },
  {
    name: "acknowledges-before-saving",
    fault: "a follower replies to AppendEntries before it saves the entries",
    file: "driver.js",
    find: "AppendEntries: (args) => this.answer(core.receiveAppendEntries, args),",
    replace:
      "AppendEntries: (args) => {\n            " +
      "const reply = core.receiveAppendEntries(args, env.clock.now());\n            " +
      "env.clock.setTimeout(() => this.answer(() => reply), 0);\n            " +
      "return reply;\n        },",
    rare: true,
    caughtBy: [],
  },
  {
    name: "votes-before-saving",
    fault: "a voter replies before it saves its vote",
    file: "driver.js",
    find: "RequestVote: (args) => this.answer(core.receiveRequestVote, args),",
    replace:
      "RequestVote: (args) => {\n            " +
      "const reply = core.receiveRequestVote(args, env.clock.now());\n            " +
      "env.clock.setTimeout(() => this.answer(() => reply), 0);\n            " +
      "return reply;\n        },",
    rare: true,
    caughtBy: [],
  },
  {
    name: "sends-before-saving",
    fault: "sends requests before it saves the state",
    file: "driver.js",
    find: "if (core.unsaved && persist === undefined) {",
    replace:
      "for (const request of core.takeOutbox() ?? [])\n            this.send(request);\n        " +
      "if (core.unsaved && persist === undefined) {",
    rare: true,
    caughtBy: [],
  },
  {
    name: "saves-at-most-every-50-ms",
    fault: "does not save again within 50 ms of the last save",
    file: "driver.js",
    find: "if (core.unsaved && persist === undefined) {",
    replace:
      "if (core.unsaved && persist === undefined && !(now - this.savedMs < 50)) {\n            " +
      "this.savedMs = now;",
    caughtBy: ["TestPersist12C"],
  },
  {
    name: "encoding-not-truncated",
    fault: "deletes entries from the log, but not from the encoded log that it saves",
    file: "codec.js",
    find: "while (this.sizes.length > count)",
    replace: "while (false)",
    caughtBy: ["TestPersist22C", "TestFigure82C", "TestReliableChurn2C"],
  },
  {
    name: "encoding-offsets-not-moved",
    fault: "after a snapshot, deletes the wrong entries from the encoded log that it saves",
    file: "codec.js",
    find: "this.sizes.splice(0, count)",
    replace: "this.sizes.splice(this.sizes.length - count)",
    rare: true,
    caughtBy: ["TestSnapshotInstallCrash2D", "TestSnapshotInstallUnCrash2D"],
  },
  {
    name: "single-entries-not-saved",
    fault: "a follower does not save requests with a single entry",
    file: "follower.js",
    find: "log.append(entries[i]);\n    state.unsaved = true;",
    replace: "log.append(entries[i]);\n    if (entries.length > 1)\n        state.unsaved = true;",
    caughtBy: ["TestPersist12C", "TestSnapshotAllCrash2D"],
  },
  {
    name: "restart-keeps-commitIndex-0",
    fault: "a restarted server starts with commitIndex 0, although it has a snapshot",
    file: "state.js",
    find: "this.commitIndex = snapshotIndex;",
    replace: "this.commitIndex = 0;",
    caughtBy: [
      "TestSnapshotInstallCrash2D",
      "TestSnapshotInstallUnCrash2D",
      "TestSnapshotAllCrash2D",
    ],
  },
];

// Causes as released versions stored them, each with the output of failures that it must match and
// must not match. Rows are only ever added: users have these texts in their repositories.

const goFailure = (message: string, at = "log_test.go:17") =>
  `--- FAIL: TestLog (0.00s)\n    ${at}: ${message}\nFAIL\n`;
const goPanic = (message: string, name: string, line: number) =>
  `panic: ${message}\n\ngoroutine 7 [running]:\nexample.org/raft.${name}()\n` +
  `\t/src/raft/log.go:${line} +0x1d\n`;
const race = (first: string, second: string) =>
  `WARNING: DATA RACE\nWrite at 0x01 by goroutine 7:\n  example.org/raft.${first}()\n` +
  "      /src/raft/raft.go:10 +0x1\n\nPrevious read at 0x01 by goroutine 8:\n" +
  `  example.org/raft.${second}()\n      /src/raft/raft.go:20 +0x1\n==================\n`;
const rustPanic = (message: string, line: number) =>
  `thread 'main' panicked at src/lib.rs:${line}:5:\n${message}\n`;

export const storedCauses = [
  {
    release: "130dbe55",
    cause: "log_test.go:12: entry # is lost",
    matches: [goFailure("entry 7 is lost"), goFailure("entry 8 is lost", "log_test.go:90")],
    differs: [goFailure("entry 7 is late"), goFailure("entry 7 is lost", "vote_test.go:12")],
  },
  {
    release: "1.0.0",
    cause: "data race in raft.send (raft.go:3) and raft.tick (raft.go:8)",
    matches: [race("tick", "send"), race("send", "tick")],
    differs: [race("tick", "apply")],
  },
  {
    release: "1.1.1",
    cause: "panic: index out of range [#] in raft.Append.func1 (log.go:40)",
    matches: [goPanic("index out of range [3]", "Append.func2", 44)],
    differs: [
      goPanic("index out of range [3]", "Trim", 40),
      goPanic("nil map", "Append.func1", 40),
    ],
  },
  {
    release: "1.2.0",
    cause: "log_test.go: member #e2353ba has [# #], off by #",
    matches: [goFailure("member b87f8805 has [1 2 3], off by -2")],
    differs: [goFailure("member b87f8805 lacks [1 2 3], off by -2")],
  },
  {
    release: "1.2.0",
    cause: "log_test.go: #-#-#T15:#:#.#Z nobody leads",
    matches: [goFailure("2027-01-01T09:04:05.250Z nobody leads")],
    differs: [goFailure("2027-01-01T09:04:05.250Z two lead")],
  },
  {
    release: "1.2.0",
    cause: "panic: entry lost in src/lib.rs:18",
    matches: [rustPanic("entry lost", 18)],
    differs: [rustPanic("entry lost", 19), rustPanic("vote lost", 18)],
  },
  {
    release: "1.2.0",
    cause: "Error: no leader in check (check.cjs:2)",
    matches: ["Error: no leader\n    at check (/any/where/check.cjs:2:9)\n"],
    differs: ["Error: no leader\n    at other (/any/where/check.cjs:2:9)\n"],
  },
  {
    release: "1.3.0",
    cause: "java.io.IOException: closed in Log.append(Log.java)",
    matches: ["java.io.IOException: closed\n\tat Log.append(Log.java:7)\n"],
    differs: ["java.io.IOException: closed\n\tat Log.trim(Log.java:7)\n"],
  },
  {
    release: "1.3.0",
    cause: "error: entry # is lost",
    matches: ["starting\nerror: entry 3 is lost\ndone\n"],
    differs: ["starting\nerror: entry 3 is late\n", "entry 3 is lost\n"],
  },
  {
    release: "1.3.0",
    cause: "Fatal: one(#) failed to reach agreement",
    matches: [
      "Fatal: one(104) failed to reach agreement\n    /lab/test.go:9\n    /lab/raft_test.go:30\n",
    ],
    differs: [
      "Fatal: expected one leader, got none\n    /lab/test.go:9\n    /lab/raft_test.go:30\n",
    ],
  },
];

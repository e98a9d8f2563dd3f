// The black-box failure reports of real servers, from made-up reports of their driver.

import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import type { RunEnd } from "../../engine/src/run/runner.ts";
import { flat } from "../../results/test/flat-failure.ts";
import { serversReader } from "../src/reader.ts";

/** The reports are one second apart. */
function failureOf(
  reports: readonly unknown[][],
  output = "",
  plan = "cluster:3",
  isRecorded = false,
) {
  const context = { test: "TestClusterKills", limit: "1m", isGo: true, causeIn: () => undefined };
  const reader = serversReader({ context, plan, isRecorded, skippedInvariants: [] }, {});
  const start = [
    ["system", { servers: 3, recoveryMs: 3000, methods: [], actions: [] }],
    ["process", 1, 2],
  ];
  for (const [at, report] of [...start, ...reports].entries()) {
    if (report[0] === "+output")
      reader.note!(Buffer.from(`${JSON.stringify(report)}\n`), 1000 * at, at);
    else
      reader.take(
        JSON.stringify(report[0] === "plan" ? report : ["cluster", ...report]),
        1000 * at,
        at,
      );
  }
  return reader.finish({ exitCode: 2 } as RunEnd, output).verdict.failure!;
}

it("an exit shows the last line of that process, and first the loss that the line names", () => {
  const lost = (server: number, file: string) => [
    "lost",
    server,
    `lost: 1 of 1 unsynced writes to ${file}`,
  ];
  const { cause, headline, excerpt, notes } = failureOf([
    ["formed", false],
    ["log", 1, "ready"],
    ["fault", 1, "down", true],
    ...[lost(1, "identity"), lost(1, "stats"), lost(1, "trace"), lost(2, "identity")],
    ["fault", 1, "down", false],
    ["log", 1, "identity has 0 bytes"],
    ["failure", "exit", 1, ["exit status 1"]],
  ]);
  expect(cause).toBe("a server exits: identity has # bytes");
  expect([headline, excerpt]).toEqual(["a server exits: identity has 0 bytes", []]);
  expect(notes![0]).toMatch(/^S1 .* identity \(restart at 5.000 s\)$/);
  expect(notes!.at(-1)).toContain("stricter than ext4");
});

it("a divergence names the odd replica, and what happened to it since it last agreed", () => {
  const replica = (server: number, hash: string) => [
    "replica",
    { server, hash, position: "9", agreedPosition: "5", agreedMs: 2500 },
  ];
  const { cause, reason } = failureOf([
    ["log", 1, "took snapshot 2"],
    ["fault", 1, "down", true],
    ["log", 1, "restored snapshot 2"],
    ...[replica(1, "b"), replica(0, "a"), replica(2, "a")],
    ["failure", "states", 0, []],
  ]);
  expect(cause).toBe("two states differ at one position");
  expect(reason.split("\n").slice(1)).toEqual([
    "S1 last agreed with a peer at index 5 (2.500 s); faults since: down at 3.000 s",
    "S1 printed at 4.000 s: restored snapshot 2",
  ]);
});

it("the clue to a stall is the holder of a lock, and not a goroutine that waits for it", () => {
  const stacks = `
--- STACKS: process 2: server

goroutine 5 [sync.Mutex.Lock]:
main.serve()
\t/app/main.go:67 +0x1
waited: 2000 ms
lock: taken by goroutine 6 at /app/main.go:145

goroutine 6 [IO wait]:
main.dial()
\t/app/main.go:146 +0x1
waited: 2500 ms
`;
  const { cause, reason } = failureOf([["demand"], ["failure", "write", -1, []]], stacks);
  expect(cause).toBe("no write succeeds after the faults: main.dial (main.go:146)");
  expect(reason).toContain("S1 has waited since 0.500 s");
  const handedOn = stacks.replace("2500 ms", "100 ms");
  expect(failureOf([["demand"], ["failure", "write", -1, []]], handedOn).reason).toMatch(
    /S1 has waited since 2.900 s, .*; another has been blocked since 1.000 s/,
  );
});

it("a trial run is not blamed on a goroutine that already waited while writes succeeded", () => {
  const stacks = `
--- STACKS: process 2: server

goroutine 1 [sync.WaitGroup.Wait]:
main.main()
\t/app/main.go:58 +0x1
waited: 5000 ms

goroutine 6 [chan receive]:
main.replicate()
\t/app/main.go:146 +0x1
waited: 1500 ms
`;
  const write = ["write", 1, 1, "k", "v"];
  const reports = [write, ["return", 1, "done", ""], ["demand"], ["failure", "write", -1, []]];
  const { headline, reason } = failureOf(reports, stacks, "trial");
  expect(headline).toBe("no write succeeds: main.replicate (main.go:146)");
  expect(reason).not.toContain("main.main");
});

it("a line of log/slog is shown without the key of its time, which its cause keeps", () => {
  const line = ["log", 1, "time=2024-05-01T10:00:00.120Z level=ERROR msg=closed"];
  const { headline, cause } = failureOf([line, ["failure", "exit", 1, ["exit status 1"]]]);
  expect(headline).toBe("a server exits: level=ERROR msg=closed");
  expect(cause).toBe("a server exits: time=level=ERROR msg=closed");
});

it("a repeated line is counted only for the server that is named", () => {
  const lines = Array.from({ length: 20 }, (_, i) => ["log", 1 + (i % 2), "error: no quorum"]);
  const { reason } = failureOf([["demand"], ...lines, ["failure", "write", -1, []]]);
  expect(reason).toContain("S2 logged this 10 times");
});

const fields = (form: (name: string) => string) =>
  Array.from({ length: 12 }, (_, i) => form(`field_${i}`));

it.each([
  `WARN cannot send map[${fields((it) => `${it}:1`).join(" ")} error:no route]`,
  `WARN cannot send: ${fields((it) => `${it}=1`).join(" ")} error="no route" peer=2`,
  `WARN\tcannot send\t{${fields((it) => `"${it}": 1`).join(", ")}, "error": "no route"}`,
  `{"msg":"WARN cannot send",${fields((it) => `"${it}":1`)},"err":"no route"}`,
  `level=WARN msg="WARN cannot send" err="no route" ${fields((it) => `${it}=1`).join(" ")}`,
])("a headline has only the message and the error of %.40s", (line) => {
  const { headline } = failureOf([
    ["log", 1, line],
    ["failure", "exit", 1, ["exit status 1"]],
  ]);
  expect(headline).toBe("a server exits: WARN cannot send: no route");
});

it("a coloured line is shown without its escape sequences", () => {
  const line = ["log", 1, `error: ${"\u001b[36mkey=\u001b[0mvalue ".repeat(12)}`];
  const { headline } = failureOf([
    ["demand"],
    ...Array(9).fill(line),
    ["failure", "write", -1, []],
  ]);
  expect(headline).toMatch(/: error:( key=value){12}$/);
});

it("a step that the driver lacks is an error of raft-stress, and not of the servers", () => {
  expect(() => failureOf([["failure", "internal", -1, ["no step fly"]]])).toThrow("no step fly");
});

it("an exit is named after its message, not after the stack that the logger adds", () => {
  const lines = ["fatal: cannot read the log", "main.open", "\t/src/main.go:31"];
  const exit = ["failure", "exit", 1, ["exit status 1"]];
  const { cause } = failureOf([...lines.map((line) => ["log", 1, line]), exit]);
  expect(cause).toBe("a server exits: fatal: cannot read the log");
});

it("lost disk writes are mentioned only if they can explain the failure", () => {
  const lost = ["lost", 2, "lost: 1 of 2 unsynced writes to stats"];
  const notesOf = (...reports: unknown[][]) => failureOf([lost, ...reports]).notes;
  expect(notesOf(["failure", "exit", 1, ["exit status 1"]])).toBeUndefined();
  expect(notesOf(["failure", "behind", 1, ["it is behind"]])).toBeUndefined();
  expect(notesOf(["failure", "behind", 2, ["it is behind"]])).toHaveLength(1);
  const staleRead = [
    ...[["write", 1, 0, "k", "v"]],
    ...[["return", 1, "done", ""]],
    ...[["read", 2, 0, "k"]],
    ...[["return", 2, "done", ""]],
  ];
  expect(notesOf(...staleRead)).toBeUndefined();
  expect(failureOf(staleRead.toSpliced(2, 0, lost)).notes).toHaveLength(1);
});

it("a panic that is recovered and repeated points at the first one, and keeps its cause", () => {
  const output = `
--- CRASH: process 2: server
panic: no term [recovered, repanicked]

goroutine 1 [running]:
main.loop.func1()
\t/app/main.go:9 +0x1
panic({0x1, 0x2})
\t/usr/local/go/src/runtime/panic.go:860 +0x1
main.setTerm()
\t/app/main.go:20 +0x1
`;
  const { cause, headline } = failureOf([["failure", "exit", 1, ["exit status 2"]]], output);
  expect(cause).toBe("panic: no term in main.loop.func1 (main.go:9)");
  expect(headline).toBe("panic: no term in main.setTerm (main.go:20)");
});

it("a panic through a logger points at the logger's caller, and keeps its cause", () => {
  const output = `
--- CRASH: process 2: server
panic: out of range

goroutine 5 [running]:
log.(*Logger).Panicf(0x1)
\t/go/src/log/log.go:300 +0x1
go.etcd.io/raft/v3.(*DefaultLogger).Panicf(0x1)
\t/go/pkg/mod/raft/logger.go:137 +0x1
go.etcd.io/raft/v3.(*raftLog).commitTo(0x1)
\t/go/pkg/mod/raft/log.go:324 +0x1
main.run()
\t/app/main.go:9 +0x1
`;
  const exit = ["failure", "exit", 1, ["exit status 2"]];
  const { cause, headline, sites } = failureOf([exit], output);
  expect(cause).toBe("panic: out of range in v3.(*DefaultLogger).Panicf (logger.go:137)");
  expect(headline).toBe("panic: out of range in v3.(*raftLog).commitTo (raft/log.go:324)");
  expect(sites!.map(({ place }) => /\w+\.go:\d+/.exec(place)![0])).toEqual([
    "log.go:324",
    "main.go:9",
  ]);
});

it.each([
  ["a dependency", "/go/pkg/mod/middleware/zap/zap.go"],
  ["the user's module", "/app/zap/zap.go"],
])("a panic below a logging middleware of %s keeps its own line", (_, file) => {
  const output = `
--- CRASH: process 2: server
panic: runtime error: invalid memory address or nil pointer dereference

goroutine 5 [running]:
main.forward(0x0)
\t/app/crash.go:5 +0x1
example.com/middleware/zap.Intercept(0x1)
\t${file}:7 +0x1
main.serve()
\t/app/main.go:9 +0x1
`;
  const exit = ["failure", "exit", 1, ["exit status 2"]];
  const deliberate = output.replace(/runtime error: .*/, "no leader");
  for (const { reason, sites } of [output, deliberate].map((it) => failureOf([exit], it))) {
    expect(reason).not.toContain("logger");
    expect(sites![0]!.place).toMatch(/crash\.go:5$/);
  }
});

describe("a recorded stall of servers without hooks", () => {
  const write = (id: number, outcome: string, text = "") => [
    ["write", id, 1, "k", `v${id}`],
    ["return", id, outcome, text],
  ];
  const stalled = (reports: unknown[][], output = "") =>
    failureOf([...reports, ["failure", "write", 1, ["", "closed"]]], output, "cluster:3", true);

  /** S1 prints. The calls are given from the innermost. */
  const print = (text: string, ...calls: string[]) => {
    const fileOf = (name: string) =>
      name.startsWith("main.") ? "/app/main.go" : "/pkg/mod/a/b.go";
    const frames = calls.map((name, line) => [name, fileOf(name), line]);
    return ["+output", 2, 1, null, [[text.length, ...frames]], `${text}\n`];
  };

  it("is lost at what a leader has logged, if it never serves a write", () => {
    const { explanation, leads } = flat(
      stalled([
        ["leads", 1],
        print("already running", "zap.Infof", "main.serve", "raft.runFSM"),
        print("through an adapter", "zap.Infof", "main.emit", "main.Warningf", "raft.step"),
        print("below a call", "hclog.Info", "raft.NewRaft", "main.serve"),
        ["log", 0, "of another server"],
        ["demand"],
        ...write(1, "refused", "closed"),
      ]),
    );
    expect(explanation!.sentence).toBe("S1 leads, but refuses writes");
    expect(explanation!.steps.map(({ text }) => text)).toEqual([
      "S1 said that it leads",
      "S1 logged: already running",
      'S1 failed a write: "closed"',
    ]);
    expect(leads).toMatchObject([{ basis: "progress", text: "S1 logged: already running" }]);
  });

  it("is lost at the first failed write after the last one that was served", () => {
    const reports = [["leads", 1], ...write(1, "done"), ...write(2, "unknown", "closed")];
    const { explanation, leads } = flat(
      stalled([...reports, ["demand"], ...write(3, "refused", "no")]),
    );
    expect(explanation!.sentence).toBe("S1 leads, but its writes fail");
    expect(leads![0]).toMatchObject({ text: 'S1 failed a write: "closed"', server: 1 });
  });

  it("is lost at a goroutine of the leader that blocks others", () => {
    const stacks = `
--- STACKS: process 2: server

goroutine 5 [chan send]:
main.notify()
\t/app/main.go:67 +0x1
waited: 3500 ms
`;
    const reports = [["leads", 1], ["demand"], ...write(1, "unknown", "no answer in time")];
    const { explanation, leads } = flat(stalled(reports, stacks));
    expect(explanation!.sentence).toBe("S1 leads, but answers no write in time");
    expect(leads![0]).toMatchObject({ basis: "progress", atMs: 2500 });
    expect(leads![0]!.text).toContain("in main.notify (main.go:67)");
  });

  it("is lost at an applier that is blocked, however briefly", () => {
    const file = resolve("examples/hashicorp-raft/main.go");
    const stacks = `
--- STACKS: process 2: server

goroutine 5 [select]:
main.notify()
\t${file}:67 +0x1
main.(*store).Apply()
\t${file}:40 +0x1
github.com/hashicorp/raft.(*Raft).runFSM()
\t/pkg/mod/github.com/hashicorp/raft@v1.7.1/fsm.go:9 +0x1
waited: 3 ms
`;
    const reports = [["leads", 1], ["demand"], ...write(1, "unknown", "no answer in time")];
    expect(stalled(reports, stacks).findings.leads![0]).toMatchObject({
      text: "the applier of S1 has been blocked since then, in Apply > notify",
      place: expect.stringMatching(/main\.go:67$/),
    });
  });

  it("has a stuck applier as its cause, and not a line that the server keeps logging", () => {
    const stacks = (waitedMs: number) => `
--- STACKS: process 2: server

goroutine 5 [chan send]:
main.(*store).Apply()
\t${resolve("examples/hashicorp-raft/main.go")}:40 +0x1
github.com/hashicorp/raft.(*Raft).runFSM()
\t/pkg/mod/github.com/hashicorp/raft@v1.7.1/fsm.go:9 +0x1
waited: ${waitedMs} ms
`;
    const lines = Array(20).fill(["log", 1, "error: failed to contact a peer"]);
    const end = ["failure", "write", 1, ["", "no answer in time"]];
    const reports = [["leads", 1], ["demand"], ...lines, end];
    const [stuck, brief] = [20_000, 3].map((waitedMs) => failureOf(reports, stacks(waitedMs)));
    expect(stuck!.cause).toMatch(/Apply \(main\.go:40\)$/);
    expect(brief!.cause).toMatch(/failed to contact a peer$/);
    // An entry that 2.0.0 has accepted still matches.
    expect(stuck!.formerly).toContainEqual(
      expect.objectContaining({ id: brief!.id, idVersion: 3 }),
    );
  });

  it("has no sentence about a leader that is unknown", () => {
    expect(
      stalled([["demand"], ...write(1, "refused", "closed")]).findings.explanation,
    ).toBeUndefined();
  });
});

it("a stall says which steps came before its first sign", () => {
  const step = (at: number, text: string) => ["plan", "step", at, text];
  const error = ["log", 1, "error: no entry 7"];
  const { context } = failureOf(
    [
      ...[step(0, "cluster:3"), step(1, "kill:1"), error, step(2, "heal"), step(3, "")],
      ...[["demand"], ...Array(6).fill(error), ["failure", "behind", 1, ["it is behind"]]],
    ],
    "",
    "cluster:3 kill:1 heal",
  );
  expect([context.plan!.lines.length, context.plan!.linesBefore]).toEqual([4, 2]);
});

it("a line is no sign of a stall before the first fault, or before a successful write", () => {
  const step = (at: number, text: string) => ["plan", "step", at, text];
  const line = ["log", 1, "standing for term 7"];
  const linesBefore = (kind: string, ...start: unknown[][]) =>
    failureOf(
      [
        ...[step(0, "cluster:3"), ...start, step(2, "kill:2"), line, step(3, "")],
        ...[["demand"], ...Array(6).fill(line), ["failure", kind, 1, ["no", "no"]]],
      ],
      "",
      "cluster:3 kill:0 kill:2",
    ).context.plan!.linesBefore;
  const write = [
    ["write", 1, 1, "key", "value"],
    ["return", 1, "done", ""],
  ];
  expect(linesBefore("behind", line, step(1, "kill:0"))).toBeUndefined();
  expect(linesBefore("write", step(1, "kill:0"), line, ...write)).toBe(3);
});

it("the failures of a workload are grouped by their line and their masked message", () => {
  const causeOf = (...texts: string[]) =>
    failureOf([["failure", "workload", 0, ["queue", ...texts, "9\tq.f\t/q_test.go"]]]).cause;
  expect(causeOf('"apple" came 2 times', "# came # times")).toBe(
    "the workload queue fails: # came # times in q_test.go:9",
  );
  const testify = "\n\tError Trace:\tq_test.go:9\n\tError:      \t4 is not less than 3\n";
  expect(causeOf(testify, "\n#")).toBe(
    "the workload queue fails: # is not less than # in q_test.go:9",
  );
});

it.each(["none", "write", "idle"])("the end '%s' hides no stale read", (kind) => {
  const write = ["write", 1, 0, "k", "v"];
  const calls = [write, ["return", 1, "done", ""], ["read", 2, 2, "k"], ["return", 2, "done", ""]];
  const { id } = failureOf([...calls, ["failure", kind, 1, []]]);
  expect(id!.check).toMatch(/^(?:linearizability|lost-write)$/);
});

it("names the follower that has answered a stale read, and the key of a foreign value", () => {
  const write = [
    ["write", 1, 0, "k", "v"],
    ["return", 1, "done", ""],
  ];
  const read = (key: string, value: string) => [
    ["read", 2, 2, key],
    ["return", 2, "done", value],
  ];
  const notesWith = (...before: unknown[][]) =>
    failureOf([...before, ...write, ...read("k", "")]).notes?.join();
  expect(notesWith(["leads", 1])).toContain("answered by S2, a follower of S1");
  expect(notesWith()).toContain("answered by S2, which may be a follower of S0");
  expect(notesWith(["leads", 2]) ?? "").not.toContain("follower");
  expect(failureOf([...write, ...read("other", "v")]).reason).toContain("was written to k");
});

it.each(["idle", "form", "progress", "stop", "start", "majority", "read", "lead", "change"])(
  "the stall '%s' has an identity of its own",
  (kind) => expect(failureOf([["failure", kind, 0, ["no"]]]).id!.check).toBe(`liveness/${kind}`),
);

it("tells the story of a refused write that a read returns, even without hooks", () => {
  const calls = [
    ["write", 1, 1, "k1", "v1"],
    ["return", 1, "refused", "not the leader"],
    ["read", 2, 1, "k1"],
    ["return", 2, "done", "v1"],
  ];
  const { story, leads } = flat(failureOf(calls, "", "cluster:3", true));
  expect(story?.sentence).toContain("returned not the leader, but Get(k1) returned its value");
  expect(leads!.map(({ text }) => text)).toContain("S1 answered it with not the leader");
});

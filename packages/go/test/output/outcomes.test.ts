import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { guessedDeadlock } from "../../../go-output/src/deadlock.ts";
import { parseGoroutines } from "../../../go-output/src/goroutines.ts";
import type { VerdictContext } from "../../../go-output/src/outcome.ts";
import { testGoroutine } from "../../../go-output/src/test-goroutine.ts";
import type { GoRun } from "../../src/go-run.ts";
import { checkViolation } from "../../src/raft/violation.ts";
import { judge } from "../../src/verdict/checker.ts";
import { endCheckers, stopCheckers } from "../../src/verdict/checkers.ts";
import { describeStopPosition, isUnfinished } from "../../src/verdict/stopped.ts";

const context = { test: "TestA", limit: "1s", isGo: true, causeIn: () => undefined };

function goDeadlock(output: string, test: string) {
  const all = parseGoroutines(output);
  return guessedDeadlock(testGoroutine(all, test), all)?.cause;
}

describe("a deadlock in a Go test is reported with the possible holder of the lock", () => {
  const frame = (call: string, place: string) =>
    `example.org/lab/raft.${call}\n\t/lab/raft/${place} +0x1\n`;
  const lock = "sync.(*Mutex).Lock(0x20)\n\t/go/src/sync/mutex.go:46 +0x7\n";
  const own =
    `goroutine 6 [sync.Mutex.Lock, 2 minutes]:\n${lock}` +
    frame("(*Raft).Start(0x10, {0x1, 0x2})", "raft.go:92") +
    frame("TestAgree2B(0x5)", "test_test.go:7");
  const applier = frame("(*Raft).applier(0x10)", "raft.go:196");
  const sender = `goroutine 8 [chan send, 2 minutes]:\n${applier}`;
  const second =
    `goroutine 9 [sync.Mutex.Lock, 2 minutes]:\n${lock}` +
    frame("(*Raft).GetState(0x10)", "raft.go:85") +
    frame("(*Raft).RequestVote(0x10, 0x3, 0x4)", "election.go:67");
  const another = second.replaceAll("0x10", "0x11");
  const start = "deadlock: the test waits for a lock in raft.(*Raft).Start (raft.go:92)";

  it.each([
    [
      [own, another, second, sender],
      "; raft.(*Raft).applier (raft.go:196) may have it, and waits in chan send",
    ],
    [
      [own, another, second],
      "; raft.(*Raft).RequestVote (election.go:67) may have it, and calls GetState",
    ],
    [[own, another], "; a function may have returned without Unlock"],
  ])("%#", (stacks, end) => {
    expect(goDeadlock(stacks.join("\n"), "TestAgree2B")).toBe(`${start}${end}`);
  });

  it("but not with a function that takes another lock", () => {
    const file = join(mkdtempSync(join(tmpdir(), "deadlock-")), "raft.go");
    const ends = ["rf.wake[peer].L", "rf.mu"].map((mutex) => {
      const applies = `func (rf *Raft) applier() {\n\t${mutex}.Lock()\n\trf.applyCh <- next\n}\n`;
      writeFileSync(file, `${applies}func (rf *Raft) Start() {\n\trf.mu.Lock()\n}\n`);
      const stacks = [
        own.replace("/lab/raft/raft.go:92", `${file}:6`),
        sender.replace("/lab/raft/raft.go:196", `${file}:3`),
      ];
      return goDeadlock(stacks.join("\n"), "TestAgree2B")?.split("; ")[1];
    });
    expect(ends).toEqual([
      "a function may have returned without Unlock",
      "raft.(*Raft).applier (raft.go:3) may have it, and waits in chan send",
    ]);
  });

  it("but not with a function that takes no lock", () => {
    const file = join(mkdtempSync(join(tmpdir(), "deadlock-")), "raft.go");
    const ends = ["", "\trf.mu.Lock()\n"].map((first) => {
      writeFileSync(file, `func (rf *Raft) applier() {\n${first}\trf.applyCh <- rf.next()\n}\n`);
      const stack = sender.replace("/lab/raft/raft.go:196", `${file}:${first === "" ? 2 : 3}`);
      return goDeadlock([own, stack].join("\n"), "TestAgree2B")?.slice(start.length);
    });
    expect(ends).toEqual([
      "; a function may have returned without Unlock",
      "; raft.(*Raft).applier (raft.go:3) may have it, and waits in chan send",
    ]);
  });

  it("but not if the test waits for something else, or not for minutes", () => {
    expect(goDeadlock([own.replace(", 2 minutes", ""), sender].join("\n"), "TestAgree2B")).toBe(
      undefined,
    );
    expect(goDeadlock(own.replace("sync.Mutex.Lock", "select"), "TestAgree2B")).toBe(undefined);
  });
});

it.each([
  [false, "raft.go:9 (raft.(*Raft).RequestVote)"],
  [true, undefined],
])("a violation has a place unless it is reported late: %s", (isLate, place) => {
  const violation = { cause: "", property: "", source: "", evidence: [], server: 0, sentence: "" };
  const run = { exitCode: 2, violation: { ...violation, isLate } } as unknown as GoRun;
  const panic = "panic: an invariant of Raft is violated";
  const output = () => `${panic} by the reply of lab/raft.(*Raft).RequestVote (raft.go:9)`;
  const { failure } = judgeVirtualRun(run, output, context);
  expect(invariantOf(failure)!.place).toBe(place);
});

it("the cause of os.Exit is its line, whatever was printed before", () => {
  const stack = (line: number) =>
    `goroutine 7 [running]:\nos.Exit(0x2)\n\t/go/src/os/proc.go:7 +0x2\nlab/kv.guard()\n` +
    `\t/lab/kv/guard.go:9 +0x2\nlab/kv.Put()\n\t/lab/kv/kv.go:${line} +0x2\n`;
  const [first, second] = ["Recursive locking:", "Previous place:"].map((words, i) => {
    const printed = `POTENTIAL DEADLOCK:\n${words}\n${stack(i)}Other goroutines:\n${words}\n`;
    const output = `${printed}\n--- EXIT: process 0: go.test\n${stack(i)}`;
    return judgeVirtualRun({ exitCode: 2 } as GoRun, () => output, context).failure!;
  });
  expect(first).toMatchObject({
    cause: "os.Exit was called in kv.guard (guard.go:9)",
    excerpt: ["POTENTIAL DEADLOCK:", "Recursive locking:"],
    formerly: [{ cause: "Recursive locking:" }],
  });
  expect([second!.cause, second!.id]).toEqual([first!.cause, first!.id]);
});

it("a run that uses too much processor time says where the test is, not in added functions", () => {
  const run = { exitCode: 2, stopped: "overdue" } as unknown as GoRun;
  const output = () => `goroutine 7 [sleep]:
lab/kvtest.(*raftStressSchedule).pause(0x1)
	/lab/kvtest/zz_raft_stress_schedule.go:46 +0x1
lab/kvtest.TestA(0x2)
	/lab/kvtest/a_test.go:5 +0x2

gs     0x0
`;
  expect(judgeVirtualRun(run, output, context).failure).toMatchObject({
    reason: "spinning: 5 minutes of CPU time, the test waits (sleep) in kvtest.TestA (a_test.go:5)",
    formerly: [{ cause: "spinning: 5 minutes of CPU time", id: { check: "limit/overdue" } }],
  });
});

it.each([
  ["WARNING: DATA RACE", 1, "failed"],
  ["panic: test timed out after 1s", 1, "failed"],
  ["fatal error: out of memory", 1, "failed"],
  ["testing: warning: no tests to run", 0, undefined],
])("the words %j in the message of a test do not change its verdict", (words, exitCode, kind) => {
  const end = exitCode === 0 ? "PASS" : "FAIL";
  const output = `--- ${end}: TestA (0.00s)\n    a_test.go:5: got\n        ${words}\n${end}\n`;
  expect(judgeVirtualRun({ exitCode } as GoRun, () => output, context).failure?.kind).toBe(kind);
});

it.each([
  [
    "get wrong value, key 0, wanted:\nx 0 0 yx 0 1 y\n, got\nx 0 1 y",
    "Get returned a value in which a part is missing",
  ],
  ["bad log:\nfirst\nsecond\nthird", "bad log:"],
  ["no leader", "no leader"],
])("the cause of log.Fatal is its whole message, not its last line: %j", (message, cause) => {
  const output =
    `2026/01/01 10:00:00 started\n2026/01/01 10:00:01 ${message}\n` +
    "\n--- FATAL: process 0: go.test\n" +
    "goroutine 7 [running]:\nlab/kv.TestA()\n\t/lab/kv/a_test.go:5 +0x2\n";
  const { failure } = judgeVirtualRun({ exitCode: 1 } as GoRun, () => output, context);
  expect(failure?.cause).toBe(`${cause} in kv.TestA (a_test.go:5)`);
});

it("a run that uses too much memory names the limit that it had", () => {
  const run = { stopped: "memory", memoryLimitBytes: 8 * 1024 ** 3 } as unknown as GoRun;
  const { failure } = judgeVirtualRun(run, () => "", context);
  expect(failure?.cause).toBe("the run used more than 8 GB of memory");
});

it("a run that is stopped says where its test waits, and who was running", () => {
  const stack = (id: number, state: string, name: string) =>
    `goroutine ${id} gp=0x1 m=0 [${state}]:\nlab/kv.${name}()\n\t/lab/kv/a.go:${id} +0x2\n\n`;
  const stacks = stack(9, "running", "retry") + stack(7, "chan receive", "TestA");
  const printed = stack(3, "select", "TestA");
  const run = { virtualMs: 41_200, output: Buffer.from(`${printed}SIGQUIT: quit\n\n${stacks}`) };
  expect(describeStopPosition("TestA", run as unknown as GoRun)).toBe(
    "at 41.2 s of virtual time, the test waits (chan receive) in kv.TestA (a.go:7), " +
      "a goroutine runs in kv.retry (a.go:9)",
  );
});

it.each([
  ["chan receive, 30 minutes", 0, false],
  ["chan receive, 30 minutes", 60_000, false],
  ["chan receive, 30 minutes", 3_600_000, true],
  ["chan receive", 0, true],
  ["sleep, 30 minutes", 0, true],
])("at the end of --for, [%s] after a pass in %i ms is unfinished: %s", (state, ms, expected) => {
  const stack = `goroutine 7 [${state}]:\nlab/kv.TestA(0x2)\n\t/lab/kv/a_test.go:5 +0x2\n`;
  expect(isUnfinished("TestA", stack, ms)).toBe(expected);
});

function judgeVirtualRun(run: GoRun, output: () => string, context: VerdictContext) {
  const evidence = { run, output: output(), context, violation: run.violation };
  return judge([...stopCheckers, checkViolation, ...endCheckers], evidence);
}

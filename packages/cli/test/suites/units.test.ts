import { appendFileSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { GoRun } from "@raft-stress/go";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { causeOf, normalised } from "../../../go/src/diagnose/output/cause.ts";
import { goDeadlock } from "../../../go/src/diagnose/output/deadlock.ts";
import { goPanic, goTestFailure } from "../../../go/src/diagnose/output/failure.ts";
import { isUnfinished, judgeVirtualRun } from "../../../go/src/diagnose/output/virtual-outcome.ts";
import { quoted } from "../../src/options/invocation.ts";
import { selectTests } from "../../src/plan/select.ts";
import { LoadWatch } from "../../src/runner/machine-load.ts";
import { reportSlowRuns } from "../../src/runner/slow-runs.ts";
import { fillIn, splitWords } from "../../src/suites/exec/command-line.ts";
import { goTests } from "../../src/suites/go/go-target.ts";
import { anyCause } from "../../src/suites/output/causes.ts";
import { parseLabLine } from "../../src/suites/output/lab-line.ts";
import { judgedOf } from "../../src/suites/output/outcome.ts";
import { RunLog } from "../../src/suites/output/run-log.ts";

describe("the words of --exec", () => {
  it.each([
    ["./a.sh", ["./a.sh"]],
    ["a  b\tc", ["a", "b", "c"]],
    ["a 'b c' \"d e\"f", ["a", "b c", "d ef"]],
    ["go test -run '^{test}$'", ["go", "test", "-run", "^{test}$"]],
    [String.raw`a\ b "c\"d" 'e\f'`, ["a b", 'c"d', "e\\f"]],
    ["a '' b", ["a", "", "b"]],
    ["sh -c 'echo $HOME | cat'", ["sh", "-c", "echo $HOME | cat"]],
    ["grep a$", ["grep", "a$"]],
  ])("%s", (text, words) => {
    expect(splitWords(text)).toEqual(words);
  });

  it("are those of a shell", () => {
    fc.assert(
      fc.property(fc.array(fc.string(), { minLength: 1 }), (words) => {
        expect(splitWords(words.map(quoted).join(" "))).toEqual(words);
      }),
    );
  });

  it.each([
    "a | b",
    "a && b",
    "a > b",
    "a; b",
    "echo $HOME",
    "echo $(date)",
    "echo `date`",
    'echo "$(date)"',
    "(a)",
  ])("%s is refused, because it needs a shell", (text) => {
    expect(() => splitWords(text)).toThrow(
      /--exec runs without a shell, and '.' needs one: add --shell/,
    );
  });

  it("must not be missing, and quotes must be closed", () => {
    expect(() => splitWords("  ")).toThrow("--exec must be a command line");
    expect(() => splitWords("a 'b")).toThrow("the quote ' is not closed in: a 'b");
  });

  it("have placeholders; for a shell each value is one word", () => {
    const values = { test: "a b", seed: "1f", iter: "3", "seed:int": "5", worker: "0" };
    expect(fillIn("{test}-{seed}-{iter}-{other}", values)).toBe("a b-1f-3-{other}");
    expect(fillIn("run {test} | tee {iter}", values, quoted)).toBe("run 'a b' | tee 3");
  });
});

describe("the line that the lab's tester prints for a passing run", () => {
  it.each([
    [
      "  ... Passed --   3.1  3   54   13422    0\n",
      { seconds: 3.1, servers: 3, rpcs: 54, bytes: 13422, commands: 0 },
    ],
    [
      "x\n  ... Passed --  12.0  5 1634 1259990  102\nPASS\n",
      { seconds: 12, servers: 5, rpcs: 1634, bytes: 1259990, commands: 102 },
    ],
    [
      "  ... Passed --   3.6  3   106        0\n",
      { seconds: 3.6, servers: 3, rpcs: 106, commands: 0 },
    ],
    [
      "  ... Passed --  time  0.2s #peers 1 #RPCs     3 #Ops    7\n",
      { seconds: 0.2, servers: 1, rpcs: 3, commands: 7 },
    ],
    [
      "a ... Passed --   1.0  3 1 2 3\nb ... Passed --   2.0  3 4 5 6\n",
      { seconds: 2, servers: 3, rpcs: 4, bytes: 5, commands: 6 },
    ],
    ["  ... Passed --   2.5\n", { seconds: 2.5 }],
    ["PASS\n", undefined],
    ["  ... Passed -- well\n", undefined],
  ])("%j", (text, line) => {
    expect(parseLabLine(text)).toEqual(line);
  });
});

describe("causes", () => {
  it.each([
    [
      "one(107) failed to reach agreement after 1795268475334 ms",
      "one(#) failed to reach agreement after # ms",
    ],
    ["dial 127.0.0.1:45821: refused", "dial #.#:#: refused"],
    ["pointer 0xc000012340, took 1.25s", "pointer #, took #"],
    ["open /tmp/raft-stress-abc/0/tmp/x: no such file", "open /tmp/#: no such file"],
    ["S2 differs from S0 in TestBackup2B", "S2 differs from S0 in TestBackup2B"],
    ["id 3f2504e0-4f89-41d3-9a0c-0305e82c3301 lost", "id # lost"],
    ["\u001b[31mred\u001b[0m   text", "red text"],
  ])("%s is grouped as %s", (message, cause) => {
    expect(normalised(message)).toBe(cause);
  });

  it.each([
    [
      'Traceback (most recent call last):\n  File "/a/t.py", line 3, in main\n    f(4)\n  ' +
        'File "/a/t.py", line 7, in f\n    assert x\nAssertionError: lost 4 of 9\n',
      "AssertionError: lost # of # in f (t.py:7)",
    ],
    [
      "thread 'main' panicked at src/main.rs:4:5:\nno leader after 5 s\nnote: run with " +
        "`RUST_BACKTRACE=1`\n",
      "panic: no leader after # s in src/main.rs:4",
    ],
    [
      "ok\nError: no leader\n    at elect (file:///x/y/raft.mjs:10:9)\n    at run (b.mjs:1:1)\n",
      "Error: no leader in elect (raft.mjs:10)",
    ],
    [
      'Exception in thread "main" java.lang.IllegalStateException: gone\n\tat ' +
        "org.lab.Raft.start(Raft.java:10)\n",
      'Exception in thread "main" java.lang.IllegalStateException: gone in ' +
        "org.lab.Raft.start(Raft.java:10)",
    ],
    [
      '>       assert n < 2, "two leaders"\nE       AssertionError: two leaders\n' +
        "E       assert 2 < 2\n\ntest_raft.py:4: AssertionError\n1 failed in 0.05s\n",
      "AssertionError: two leaders in test_raft.py:4",
    ],
    [
      "py/test_raft.py:9: in test_a\n    self.elect(0)\npy/test_raft.py:5: in elect\n" +
        "    self.assertEqual(n, 1)\nE   AssertionError: 0 != 1\n1 failed in 0.10s\n",
      "AssertionError: # != # in test_raft.py:5",
    ],
    [
      "Fatal: one(104) failed\n        /a/raft1/test.go:322\n        /a/raft1/raft_test.go:100\n" +
        "--- FAIL: TestAgree3B (9.0s)\nFAIL\n",
      "Fatal: one(#) failed",
    ],
    [
      "Fatal: 3 leaders\n        /a/raft1/raft_test.go:100\n--- FAIL: TestAgree3B (9.0s)\nFAIL\n",
      "Fatal: # leaders in raft_test.go:100",
    ],
    [
      "--- FAIL: TestMove5A (0.0s)\n    lab_test.go:3: began\n" +
        "    --- FAIL: TestMove5A/Join (0.0s)\n        lab_test.go:40: joined\n" +
        "        lab_test.go:41: got 3 groups\nFAIL\n",
      "lab_test.go:41: got # groups in TestMove5A/Join",
    ],
    [
      "==7==ERROR: AddressSanitizer: SEGV on unknown address 0x0\n    #0 0x5 in main\n" +
        "SUMMARY: AddressSanitizer: SEGV /a/t.cpp:11 in main\n==7==ABORTING\n",
      "AddressSanitizer: SEGV in main (t.cpp:11)",
    ],
    ["some text\n2026/11/21 10:00:00 error: cannot commit 12\nbye\n", "error: cannot commit #"],
    ["some text\nmore text\n\nFAIL\nexit status 1\n", "more text"],
  ])("%j", (output, expected) => {
    expect(anyCause(output)?.cause).toBe(expected);
  });

  it("of a Go test is the first message that t.Log did not print", () => {
    const output =
      "--- FAIL: TestLost (0.1s)\n    lab_test.go:3: began\n    lab_test.go:5: a write is lost\n" +
      "    lab_test.go:6: giving up\n    lab_test.go:2: stopped 3 servers\nFAIL\n";
    const isLog = (place: string) => /:[23]$/.test(place);
    expect(goTestFailure(output, isLog)?.cause).toBe("lab_test.go:5: a write is lost");
    expect(goTestFailure(output)?.cause).toBe("lab_test.go:2: stopped # servers");
  });

  it.each([
    // testify
    [
      "\n\tError Trace:\t/a/x_test.go:21\n\t            \t\t\t\t/go/asm.s:1771\n" +
        "\tError:      \tNot equal: " +
        "\n\t            \texpected: 3\n\t            \tactual  : 4\n\tTest:       \tTestX\n" +
        "\tMessages:   \tcommit index of server 2",
      "commit index of server 2: expected: 3, actual: 4",
    ],
    [
      "\n\tError Trace:\t/a/x_test.go:21\n\tError:      \tNot equal: \n" +
        `\texpected: ${"e".repeat(99)}\n\tactual  : ${"a".repeat(99)}\n\t\n` +
        "\tDiff:\n\t--- Expected\n\t+++ Actual\n\t@@ -2 +2 @@\n" +
        "\t  Index: (int) 1,\n\t- Term: (int) 2,\n\t+ Term: (int) 3,\n\tTest:       \tTestX",
      "not equal: - Term: (int) 2, + Term: (int) 3",
    ],
    // go-cmp
    [
      "mismatch (-want +got):\n  raft.Entry{\n  \tIndex: 1,\n- \tTerm:  2,\n+ \tTerm:  3,\n  }",
      "mismatch (-want +got): - Term: 2, + Term: 3",
    ],
    ["\nwant: 4\n got: 3", "want: 4 got: 3"],
  ])("of a Go test says what was expected and what came: %j", (message, expected) => {
    const lines = message.replaceAll("\n", "\n        ");
    const result = "--- FAIL: TestX (0.00s)\n";
    for (const output of [
      `${result}    x_test.go:21: ${lines}\n    x_test.go:3: stopped\nFAIL\n`,
      `=== RUN   TestX\n    x_test.go:21: ${lines}\n    x_test.go:3: stopped\n${result}FAIL\n`,
    ])
      expect(goTestFailure(output, (place) => place.endsWith(":3"))?.reason).toBe(
        `x_test.go:21: ${expected}`,
      );
  });

  it("of a subtest whose helper stopped the outer test is the message of the outer test", () => {
    const output =
      "--- FAIL: TestX (0.00s)\n    x_test.go:9: expected one leader, got none\n" +
      "    --- FAIL: TestX/restart (0.00s)\n        testing.go:1913: test executed panic(nil) or " +
      "runtime.Goexit: subtest may have called FailNow on a parent test\nFAIL\n";
    const expected = "x_test.go:9: expected one leader, got none";
    expect(goTestFailure(output, () => true)?.cause).toBe(expected);
    expect(goTestFailure(output)?.cause).toBe(expected);
  });

  it("is not the panic of a goroutine that fails after its test has failed", () => {
    const late =
      "panic: Fail in goroutine after TestLost has completed\n\ngoroutine 7 [running]:\n";
    expect(goPanic(`--- FAIL: TestLost (0.1s)\n    lab_test.go:5: lost\n${late}`)).toBe(undefined);
    expect(goPanic(late)?.cause).toBe("panic: Fail in goroutine after TestLost has completed");
  });

  it("is the report of leaked goroutines, not its last line", () => {
    const report = "goleak: found unexpected goroutines:";
    expect(anyCause(`PASS\n${report}\n[Goroutine 13 in state select\n]\n`)?.cause).toBe(report);
  });

  it("is not a panic that a Go test has recovered from", () => {
    const printed = "panic: handled\n";
    expect(goPanic(`${printed}--- FAIL: TestLost (0.1s)\n    lab_test.go:5: lost\n`)).toBe(
      undefined,
    );
    const stacks = "\ngoroutine 7 [running]:\nraft.(*Raft).tick(0x1)\n\t/a/raft.go:9 +0x1\n";
    expect(goPanic(`${printed}panic: not handled\n${stacks}`)?.cause).toBe(
      "panic: not handled in raft.(*Raft).tick (raft.go:9)",
    );
  });

  it.each([
    ["a long line", `FAIL the reason\n${"x".repeat(100_000)}\n`],
    ["many lines", `FAIL the reason\n${"x\n".repeat(100_000)}FAIL\tlab\t0.1s\n`],
    ["many empty lines", `FAIL the reason${"\n".repeat(1_000_000)}`],
    ["progress", `${"1%\r".repeat(999)}FAIL the reason${"\r2%".repeat(999)}`],
  ])("is not lost in %s", (_, output) => {
    expect(anyCause(output)?.reason).toContain("FAIL the reason");
  });

  it("is undefined for an output without text", () => {
    expect(anyCause("\n \n")).toBeUndefined();
  });
});

describe("Go tests are selected by the same patterns as built-in tests", () => {
  const names = (patterns: readonly string[], all: readonly string[]) =>
    selectTests(patterns, goTests(all)).tests.map(({ name }) => name);
  const older = ["TestElection2A", "TestAgree2B", "TestBackup2B", "TestOther"];
  const newer = ["TestElection3A", "TestBackup3B"];
  const both = ["TestRaft2A", "TestKv3A"];

  it.each([
    [["2B"], older, ["TestAgree2B", "TestBackup2B"]],
    [["3B"], older, ["TestAgree2B", "TestBackup2B"]],
    [["2b"], newer, ["TestBackup3B"]],
    [["TestBackup2B"], newer, ["TestBackup3B"]],
    [["TestBackup3B"], older, ["TestBackup2B"]],
    [["3A"], both, ["TestKv3A"]],
    [["2A"], both, ["TestRaft2A"]],
    [["Test*2B", "TestOther"], older, ["TestAgree2B", "TestBackup2B", "TestOther"]],
    [[], older, older],
  ])("%j of %j", (patterns, all, expected) => {
    expect(names(patterns, all)).toEqual(expected);
  });

  it("and an unknown name is an error", () => {
    expect(() => names(["TestBakup2B"], older)).toThrow(
      "no test matches 'TestBakup2B'; nearest: TestBackup2B",
    );
  });
});

describe("a run's log", () => {
  const newLog = (limit: number) =>
    new RunLog(join(mkdtempSync(join(tmpdir(), "raft-stress-log-")), "output"), limit);

  it("has the output of the run, and notes of raft-stress on separate lines", () => {
    const log = newLog(10_000);
    appendFileSync(log.path, "no end of line");
    log.note("hello");
    appendFileSync(log.path, "more\n");
    log.note("again");
    expect(log.whole()).toBe("no end of line\nraft-stress: hello\nmore\nraft-stress: again\n");
    expect(log.tail(6)).toBe("again\n");
  });

  it("stays below its limit: the middle is replaced by the number of missing bytes", () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 9000 }), { maxLength: 12 }), (sizes) => {
        const log = newLog(4096);
        let all = "";
        for (const [index, size] of sizes.entries()) {
          const text = `${String(index).padStart(4, "0")}${"x".repeat(size)}`;
          all += text;
          appendFileSync(log.path, text);
          log.keepBelowLimit();
        }
        const kept = readFileSync(log.path, "utf8");
        expect(statSync(log.path).size).toBeLessThanOrEqual(4096);
        const [head, tail] = kept.split(
          /\nraft-stress: \d+ bytes are left out here \(--log-limit\)\n/,
        );
        if (tail === undefined) expect(kept).toBe(all);
        else {
          const cut = Number(/raft-stress: (\d+) bytes/.exec(kept)?.[1]);
          expect(all.startsWith(head!)).toBe(true);
          expect(all.endsWith(tail)).toBe(true);
          expect(head!.length + cut + tail.length).toBe(all.length);
        }
        log.close();
      }),
    );
  });
});

describe("slow runs", () => {
  it("are reported after the given time, and again after each further such time", () => {
    const reported = new Map<string, number>();
    const job = { test: "TestX", iteration: 3, seed: "0f" };
    const at = (runMs: number) => {
      const lines: string[] = [];
      reportSlowRuns([{ job, runMs, where: "pid 7" }], 1000, reported, (line) => lines.push(line));
      return lines;
    };
    expect(at(999)).toEqual([]);
    expect(at(1100)).toEqual(["still running after 1.1 s: TestX, iteration 3, seed 0f, pid 7"]);
    expect(at(1900)).toEqual([]);
    expect(at(3100)).toHaveLength(1);
    reportSlowRuns([], 1000, reported, () => {});
    expect(reported.size).toBe(0);
  });

  it("beyond the first five are only counted", () => {
    const lines: string[] = [];
    const runs = Array.from({ length: 8 }, (_, iteration) => ({
      job: { test: "T", iteration, seed: "1" },
      runMs: 2000 + iteration,
    }));
    reportSlowRuns(runs, 1000, new Map(), (line) => lines.push(line));
    expect(lines).toHaveLength(6);
    expect(lines[0]).toContain("iteration 7,");
    expect(lines[5]).toBe("still running: 3 more runs, for at least 1s");
  });
});

describe("the machine's load", () => {
  it("is smoothed over a second", () => {
    let load = 0;
    const watch = new LoadWatch(() => load, 0);
    load = 10;
    expect(watch.now(100)).toBeCloseTo(10 * (1 - Math.exp(-0.1)));
    expect(watch.now(10_000)).toBeCloseTo(10, 2);
  });
});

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
  const { failure } = judgeVirtualRun(
    run,
    output,
    judgedOf({ test: "TestA", timeoutMs: 1000, isLog: () => false }),
  );
  expect(failure?.place).toBe(place);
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
  expect(
    judgeVirtualRun(run, output, judgedOf({ test: "TestA", timeoutMs: 1000, isLog: () => false }))
      .failure?.reason,
  ).toBe(
    "spinning: 5 minutes of processor time, the test waits (sleep) in kvtest.TestA (a_test.go:5)",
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
  const run = { stopped: "late", output: Buffer.from(stack) } as unknown as GoRun;
  expect(isUnfinished("TestA", run, ms)).toBe(expected);
});

it("random commands do not divide a cause, nor fill its line", () => {
  const [first, second] = ["aB3-", "Zy_9"].map((part) =>
    causeOf(`one(${part.repeat(1250)}) failed to reach agreement`, undefined),
  );
  expect(first).toEqual({
    cause: "one(#) failed to reach agreement",
    reason: "one(aB3-aB3-...[5000 characters]) failed to reach agreement",
  });
  expect(second!.cause).toBe(first!.cause);
});

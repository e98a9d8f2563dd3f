import { causeOf, normalised } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { anyCause } from "../src/any-cause.ts";
import { goPanic } from "../src/failure.ts";
import { goTestFailure } from "../src/messages.ts";

describe("causes", () => {
  it.each([
    [
      "one(107) failed to reach agreement after 1795268475334 ms",
      "one(#) failed to reach agreement after # ms",
    ],
    ["dial 127.0.0.1:45821: refused", "dial #.#:#: refused"],
    ["pointer 0xc000012340, took 1.25s", "pointer #, took #"],
    ["open /tmp/raft-stress-abc/0/tmp/x: no such file", "open /tmp/#: no such file"],
    ["S2 differs from S0 in TestBackup2B", "S# differs from S# in TestBackup2B"],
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
      "lab_test.go:41: got # groups",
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

it("random commands do not divide a cause, nor fill its line", () => {
  const [first, second] = ["aB3-", "Zy_9"].map((part) =>
    causeOf(`one(${part.repeat(1250)}) failed to reach agreement`),
  );
  expect(first).toEqual({
    id: { message: "one(#) failed to reach agreement" },
    cause: "one(#) failed to reach agreement",
    reason: "one(aB3-aB3-...[5000 characters]) failed to reach agreement",
  });
  expect(second!.cause).toBe(first!.cause);
});

import { isSameMessage, verdict } from "@raft-stress/results";
import { expect, it } from "vitest";
import type { RunEnd } from "../../../engine/src/run/runner.ts";
import { anyCause } from "../../../go-output/src/any-cause.ts";
import { goRace } from "../../../go-output/src/failure.ts";
import { labFatal } from "../../../go-output/src/lab-fatal.ts";
import { judge } from "../../src/verdict/checker.ts";
import { endCheckers } from "../../src/verdict/checkers.ts";
import {
  checkLimits,
  failureBeforeStop,
  hasOtherFailure,
  isUnfinished,
  verdictBeforeStop,
  wasOverloaded,
} from "../../src/verdict/stopped.ts";

const race = "WARNING: DATA RACE\nWrite at 0x1 by goroutine 7:\n  a.tick()\n      /a/a.go:3 +0x1\n";
const error = "raft-stress: TestA calls t.Error:\na.TestA(...)\n\t/a/a_test.go:5\n";

it.each(["busy", "unsimulated", "late"])("a run stopped as %s keeps its failures", (stopped) => {
  const causeIn = (output: string) =>
    failureBeforeStop({ run: { stopped } as RunEnd, output })?.failure?.cause;
  expect(causeIn(race)).toBe("data race in a.tick (a.go:3)");
  expect(causeIn(error)).toMatch(/^a_test.go:5: the test fails here/);
  expect(causeIn("working\n")).toBeUndefined();
  const { failure } = failureBeforeStop({ run: { stopped } as RunEnd, output: error })!;
  expect(failure!.context.isStoppedByFor).toBe(stopped === "late");
});

it.each(["busy", "unsimulated", "late"])("a run stopped as %s keeps its violations", (stopped) => {
  const kept = (failure: object) =>
    verdictBeforeStop({ run: { stopped } as RunEnd, output: "" }, { failure } as never)?.failure;
  const limit = { kind: "timeout", id: { check: `limit/${stopped}` } };
  const assertion = { kind: "failed", id: { check: "assertion" } };
  for (const kind of ["invariant", "divergence"]) expect(kept({ kind })).toEqual({ kind });
  expect(kept({ ...assertion, further: [limit] })).toEqual(assertion);
  for (const check of ["linearizability", "lost-write", "unwritten-value", "refused-write"])
    expect(kept({ id: { check }, further: [assertion] })?.further, check).toEqual([assertion]);
  expect(kept(limit)).toBeUndefined();
});

it("a data race does not hide that the test has failed as well", () => {
  const notesOf = (output: string) =>
    judge(endCheckers, {
      run: { exitCode: 1 },
      output,
      context: { test: "TestA", causeIn: anyCause },
    } as never).failure?.notes;
  expect(notesOf(race)).toBeUndefined();
  expect(notesOf(error + race)).toEqual(["the test also fails: a_test.go:5"]);
  expect(notesOf(`${race}panic: test timed out after 10m0s\n`)).toEqual([
    "the test also fails: panic: test timed out after 10m0s",
  ]);
});

it.each([
  [
    "panic: test timed out after 1m0s\n\n" +
      "goroutine 7 [chan receive]:\na.TestA()\n\t/a/a_test.go:6\n",
    /^the test then hangs: still running after 1m .* waits \(chan receive\) .*a_test.go:6/,
  ],
  [
    "raft-stress: the test has not ended 10s after FailNow at /a/a_test.go:5\n",
    /^the test was still running 10s after/,
  ],
])("a failed assertion does not hide that the test has not ended: %s", (end, note) => {
  const { failure } = judge(endCheckers, {
    run: { exitCode: 1 },
    output: `${error}--- FAIL: TestA (unfinished)\n    a_test.go:5: wrong\n${end}`,
    context: { test: "TestA", limit: "1m", causeIn: anyCause },
  } as never);
  expect(failure).toMatchObject({
    cause: "a_test.go:5: wrong",
    notes: [expect.stringMatching(note)],
  });
});

it("a data race in labgob shows its caller, and keeps its cause", () => {
  const decode = "  lab/labgob.Decode()\n      /lab/labgob/labgob.go:55 +0x1\n";
  expect(goRace(race.replace("  a.tick", `${decode}$&`))).toMatchObject({
    cause: "data race in labgob.Decode (labgob.go:55)",
    sites: [{ role: "write" }, { role: "from", place: expect.stringMatching(/a\.go:3$/) }],
  });
  expect(goRace(race)!.sites).toHaveLength(1);
});

it("a data race within net/rpc shows who started its goroutine, and keeps its cause", () => {
  // From Go 1.26, without the second access and some frames.
  const report = `WARNING: DATA RACE
Write at 0x00c0002bad20 by goroutine 259:
  reflect.Value.SetInt()
      /go/src/reflect/value.go:2241 +0xb7
  net/rpc.(*Client).input()
      /go/src/net/rpc/client.go:141 +0x3f9
  net/rpc.NewClientWithCodec.gowrap1()
      /go/src/net/rpc/client.go:206 +0x2e

Previous write at 0x00c0002bad20 by goroutine 196:

Goroutine 259 (running) created at:
  net/rpc.Dial()
      /go/src/net/rpc/client.go:278 +0x8b
  kv/raft.(*Raft).dial()
      /kv/raft/raft.go:567 +0xc4
`;
  expect(goRace(report)).toMatchObject({
    cause: "data race",
    sites: [
      { role: "in", place: expect.stringMatching(/client\.go:141$/) },
      { role: "start", place: expect.stringMatching(/raft\.go:567$/) },
    ],
  });
});

it("a Fatal in a goroutine of the tester is located at its check", () => {
  const output = "Fatal: Wrong error\n  /a/kvtest.go:212\n  /a/kv_test.go:53\n  /a/kvtest.go:145\n";
  expect(labFatal(output)?.reason).toBe("Fatal: Wrong error in kvtest.go:212");
});

it.each([
  ["pears differ:\nripe\n\n", "Fatal: pears differ: ripe"],
  ["\nlate", "Fatal: late"],
  ["a table\n1\n2\n3", "Fatal: a table"],
  ["Get(k): expected:\nab\nreceived:\na", "Fatal: Get returned a value in which a part is missing"],
])("a Fatal of several lines keeps its message: %j", (message, cause) => {
  const locations = "\n        /a/kvtest.go:212\n        /a/kv_test.go:53\n";
  const found = anyCause(`Fatal: ${message}${locations}Fatal: later${locations}`);
  expect(found).toMatchObject({ cause, formerly: [{ cause: "Fatal: later" }] });
});

it("a printed Fatal does not take the locations of a later stack", () => {
  expect(labFatal("Fatal: a log line\na.f(...)\n\t/a/a.go:3\n")).toBeUndefined();
});

it("a timeout is not retried on a faster machine if the run has failed before", () => {
  const timeout = verdict("timeout", { id: { check: "timeout" }, cause: "still running" });
  expect([race, error, ""].map((output) => hasOtherFailure(timeout, output))).toEqual([
    true,
    true,
    false,
  ]);
});

it("unreadable reports prove no violation, but the output still counts", () => {
  const found = { failure: { kind: "invariant" } } as never;
  const run = { stopped: "unreadable" } as RunEnd;
  expect(verdictBeforeStop({ run, output: "" }, found)).toBeUndefined();
  expect(verdictBeforeStop({ run, output: race }, found)).toBe(found);
});

it.each([race, error, "--- FAIL: TestA/b (0.00s)\n"])("--for drops no run with %j", (output) => {
  expect(isUnfinished("TestA", output, 0)).toBe(false);
});

it.each([
  ["spinning", "", "spinning"],
  ["output", "", "spinning"],
  ["busy", "", "timeout"],
  ["late", "", "timeout"],
  ["late", "\n--- CRASH: process 2: a\npanic: bad\n\ngoroutine 1 [running]:\n", "panic"],
])("a run stopped as %s after %j is of the kind %s", (stopped, output, kind) => {
  const found = checkLimits({ run: { stopped }, output, context: { test: "TestA" } } as never);
  expect(found?.failure?.kind).toBe(kind);
});

it.each([
  [{}, true],
  [{ idleMs: 50 }, false],
  [{ idleMs: undefined }, false],
  [{ exitCode: 0 }, false],
  [{ stopped: "memory" }, false],
])("a mostly busy run with %o may be excused as overloaded: %s", (more, expected) => {
  const run = { exitCode: 1, virtualMs: 100, idleMs: 49, ...more };
  expect(wasOverloaded(run as RunEnd)).toBe(expected);
});

it.each(["", "\n--- STACKS: process 0: a.test\n"])(
  "a hang is one cause, whether --for or its time limit ends it (heading %j)",
  (heading) => {
    const stacks =
      "goroutine 7 [sync.Mutex.Lock, 1 minutes]:\nlab.TestA(...)\n\t/lab/a_test.go:5 +0x2\n" +
      "waited: 90000 ms\nlock: taken by goroutine 9 at /lab/a.go:7\n\n" +
      "goroutine 9 [chan receive, 1 minutes]:\nlab.hold(...)\n\t/lab/a.go:8 +0x2\n";
    const context = { test: "TestA", limit: "3m", isGo: true, causeIn: anyCause };
    const output = `panic: test timed out after 3m0s\n\n${stacks}`;
    const atLimit = judge(endCheckers, { run: { exitCode: 2 } as RunEnd, output, context })
      .failure!;
    const run = { stopped: "late" } as RunEnd;
    const late = checkLimits({ run, output: heading + stacks, context })!.failure!;
    expect(late).toMatchObject({ id: atLimit.id, cause: atLimit.cause });
    expect(atLimit.reason).toMatch(/^still running after 3m /);
    expect(late.headline).toMatch(/^still running at the end of --for, .* for 1m$/);
    // Up to 2.0.0, that sentence was the cause.
    expect(isSameMessage(late.headline!, atLimit.cause)).toBe(true);
  },
);

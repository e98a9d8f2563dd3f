import type { Verdict } from "@raft-stress/results";
import { Trace } from "@raft-stress/timeline/trace";
import { tracePacket } from "@raft-stress/timeline/trace-packet";
import { expect, it } from "vitest";
import { categorize } from "../../../go/src/explain/categories.ts";
import { type FlatFailure, failureWith, flat } from "../../../results/test/flat-failure.ts";
import { explainMessages } from "../../src/explain/rules/messages.ts";

/** Returns the trace of three servers. S1 is the leader, and sends nothing to S2. */
function recorded() {
  const moment = { events: 0, nowMs: 0 };
  const trace = new Trace("trace", moment);
  trace.test("start", { kind: "start", servers: [0, 1, 2] });
  trace.test("connect", { kind: "connect", servers: [0, 1, 2] });
  for (let call = 1; call <= 100; call++) {
    moment.events = call;
    moment.nowMs = 100 * call;
    const packet = { from: 1, to: 0, call, method: "AppendEntries" };
    const request = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    tracePacket(trace, { ...packet, kind: "request" }, request);
    tracePacket(trace, { ...packet, kind: "arrival" }, request);
    tracePacket(trace, { ...packet, kind: "answer" }, { term: 1, success: true });
    tracePacket(trace, { ...packet, kind: "reply" }, { term: 1, success: true });
  }
  return trace.entries;
}

function explanationFor(
  failure: FlatFailure,
  outcome: Verdict["outcome"] = "fail",
  isComplete = true,
  seconds = 10,
) {
  const job = { test: "TestBasicAgree2B", iteration: 0, seed: "0000000000000001" };
  const result = { job, outcome, seconds, realMs: 10, failure: failureWith(failure) };
  return explainMessages(result, recorded(), isComplete).failure?.findings.explanation;
}

const sentenceFor = (...given: Parameters<typeof explanationFor>) =>
  explanationFor(...given)?.sentence;

const silent = "S1, the leader, has sent no AppendEntries to S2 for 9.9 s";

it.each([
  "config.go:12: one(100) failed to reach agreement",
  "config.go:12: expected one leader, got none",
  "config.go:12: only 1 decided for index 3; wanted 2",
])("explains a cluster without progress: %s", (reason) => {
  expect(sentenceFor({ cause: reason, reason, kind: "failed" })).toBe(silent);
});

it("does not explain a timeout by a trace that has ended long before", () => {
  const failure = { cause: "still running", reason: "still running", kind: "timeout" } as const;
  expect(sentenceFor(failure, "timeout", true, 180)).toBe(undefined);
});

it("explains a test that does not end, except after a deadlock", () => {
  const reason = "still running after 180 s of virtual time (--timeout)";
  expect(sentenceFor({ cause: reason, reason, kind: "timeout" }, "timeout")).toBe(silent);
  expect(sentenceFor({ cause: "deadlock", reason: "deadlock", kind: "deadlock" }, "timeout")).toBe(
    undefined,
  );
});

it("does not explain a lack of progress by messages of which some are unreadable", () => {
  const reason = "config.go:12: expected one leader, got none";
  expect(sentenceFor({ cause: reason, reason, kind: "failed" }, "fail", false)).toBeUndefined();
});

it("explains too many RPCs by the busiest link", () => {
  const reason = "test_test.go:12: too many RPCs (99) for 3 entries";
  expect(explanationFor({ cause: reason, reason, kind: "failed" })).toMatchObject({
    sentence: `${reason}.`,
    facts: ["S1 has sent 100 AppendEntries to S0 in the last 10.0 s, all without entries"],
  });
});

it("does not explain other failures", () => {
  const reason = "test_test.go:12: got index 3 but expected 2";
  expect(sentenceFor({ cause: reason, reason, kind: "failed" })).toBeUndefined();
});

it("explains a command that a killed server delivered after its successor had started", () => {
  const moment = { events: 0, nowMs: 0 };
  const trace = new Trace("trace", moment);
  for (const kind of ["crash", "start"] as const) {
    moment.events++;
    trace.test(`${kind} S1`, { kind, servers: [1] });
  }
  moment.events++;
  const detail = { kind: "apply", isSnapshot: false, isKilled: true } as const;
  trace.line("APPL", 1, "50: x", { ...detail, index: 50 });
  const explained = (reason: string) => {
    const failure = failureWith({ cause: reason, kind: "failed" });
    const job = { test: "TestPersist12C", iteration: 0, seed: "0000000000000001" };
    const result = { job, outcome: "fail", seconds: 1, realMs: 1, failure } as const;
    return explainMessages(result, trace.entries, true).failure!;
  };
  const { cause, explanation } = flat(explained("server 1 apply out of order: index 50 after 0"));
  expect(cause).toMatch(/ \(from the killed instance of the server\)$/);
  expect(explanation?.steps.map(({ text }) => text)).toEqual([
    "crash S1",
    "start S1",
    "the killed instance of S1 delivered index 50",
  ]);
  // The numbers of other messages are no server and no index.
  expect(explained("1 of the clerks waited for 50 s").findings.explanation).toBeUndefined();
  expect(
    explained("server 2 apply out of order: index 50 after 0").findings.explanation,
  ).toBeUndefined();
});

it.each([
  ["S1 applied 101 at index 2, but Start had returned index 1", "otherIndex"],
  ["S1 applied 101 at index 2, where another server applied 102", "otherCommand"],
  ["S1 delivered an empty snapshot with index 2", "wrongSnapshot"],
  ["S1 delivered a snapshot with index 2 that was taken at index 3", "wrongSnapshot"],
])("finds the delivery that a plan has rejected: %s", (reason, kind) => {
  expect(categorize(failureWith({ reason, kind: "failed" }))).toEqual({
    kind,
    server: 1,
    index: 2,
  });
});

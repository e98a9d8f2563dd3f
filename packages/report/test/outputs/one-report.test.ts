// What a report points to, what it leaves out, and which causes share one report.

import { type ReplicaComparison, withReplicaEvidence } from "@raft-stress/checks/replicas";
import type { RunFailure, ShownEvent, StateEvidence } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { anyCause } from "../../../go-output/src/any-cause.ts";
import { type FlatFailure, failureWith, flat } from "../../../results/test/flat-failure.ts";
import { count, emptyTally, type Tally } from "../../../runner/src/results/tally.ts";
import { ending, finished, someTests } from "../../../runner/test/support/tests.ts";
import { createPaints } from "../../src/outputs/paints.ts";
import { reportOf as decide } from "../../src/outputs/report.ts";
import { causeLines, markdownSummary, summaryLine } from "../support/outputs.ts";

function tallyOf(...failures: readonly (FlatFailure | RunFailure)[]) {
  const tally = emptyTally(someTests.slice(0, 1));
  for (const [iteration, failure] of failures.entries()) {
    const run = finished({ outcome: "fail", iteration, events: 100 + iteration, failure });
    count(tally, { ...run, log: `${iteration}.log` });
  }
  return tally;
}

const reportOf = (...failures: readonly (FlatFailure | RunFailure)[]) =>
  causeLines(tallyOf(...failures), ending, createPaints(false)).join("\n");

const step = (event: number, text: string, more: Partial<ShownEvent> = {}): ShownEvent => ({
  event,
  atMs: event,
  server: 0,
  text,
  place: `raft.go:${event}`,
  ...more,
});

const explained = (...steps: ShownEvent[]) => ({
  explanation: { sentence: "the check failed.", facts: [], steps },
  observed: { hasCode: true },
});

const truncation = step(5, "S0 deleted entry 3", { action: { kind: "set", part: "log" } });
const violation: StateEvidence = {
  sentence: "The state first violates Log Truncation",
  property: "Log Truncation",
  facts: [],
  steps: [truncation],
};

describe("the list of events", () => {
  it("has the steps of the state in the order of time, each once, and marks the violation", () => {
    const failure = explained(
      step(5, "S0 set rf.log"),
      step(2, "S0 was elected"),
      step(9, "S0 applied"),
    );
    const report = reportOf({ ...failure, state: violation });
    expect(report).toMatch(/^ {2}> #5 0.005 s {2}S0 deleted entry 3 +raft.go:5\n {4}#9 /m);
    expect(report).not.toContain("rf.log");
    expect(report).toMatch(/next: .* --code .?5@raft.go:5/);
  });

  it("marks no step that is only suspected, and lists no lead without evidence", () => {
    const suspect = step(2, "S0 set rf.votedFor");
    const leads = [{ ...suspect, basis: "dependence" }] as const;
    const tally = tallyOf({ ...explained(suspect, step(9, "S0 voted")), leads });
    const report = causeLines(tally, ending, createPaints(false)).join("\n");
    expect(report).toContain("S0 set rf.votedFor");
    expect(report).not.toMatch(/lead|^ {2}>/m);
  });

  it("keeps what a server has logged, however many other events there are", () => {
    const logged = step(1, "S0 logged: no disk", { isLogged: true });
    const others = [2, 3, 4, 5].map((event) => step(event, `S0 took step ${event}`));
    expect(reportOf(explained(logged, ...others)).match(/#\d/g)).toEqual(["#1", "#3", "#4", "#5"]);
  });

  it("of a plain test has what its slice found, unless a line is proven", () => {
    const leads = [{ ...step(4, "g8 wrote n = 1"), basis: "dependence" }] as const;
    const failure = { observed: { isPlainTest: true }, leads };
    expect(reportOf(failure)).toMatch(/#4 0.004 s {2}g8 wrote n = 1/);
    const proof = { sentence: "it is late", lines: [{ place: "a.go:1", text: "" }], command: "" };
    expect(reportOf({ ...failure, proof })).toMatch(/it is late\n {2}lead 1: a.go:1\n {2}log:/);
  });
});

it("lists the stall that a run needs only in a plain test", () => {
  const stalls = [
    { atMs: 1, delayMs: 9, phase: "before", place: "a.go:3", callers: [], isNeeded: true },
  ];
  expect(reportOf({ stalls, observed: { isPlainTest: true } })).toContain("lead 1: a.go:3");
  expect(reportOf({ stalls, observed: {} })).not.toContain("lead 1");
});

it("suggests a sleep for go test only if the test itself fails", () => {
  const lines = [{ place: "a.go:1", text: "" }];
  const proof = { sentence: "it is late", lines, command: "", withGoTest: "put a sleep" };
  expect(reportOf({ kind: "failed", proof })).toContain("put a sleep");
  expect(reportOf({ kind: "violation", proof })).not.toContain("put a sleep");
});

describe("a difference between replicas", () => {
  const differing = (field: string, isSingleValue: boolean): StateEvidence => ({
    sentence: `${field} differs`,
    facts: [],
    steps: [step(3, "S0 restored a snapshot")],
    field,
    isSingleValue,
  });
  const findings = [differing("KV.writes", true), differing("KV.data.Value", false)];
  const comparison = {
    findings,
    compared: ["KV.writes", "KV.data"],
  } as unknown as ReplicaComparison;
  const mentioned = (failure: FlatFailure, hasAsked = false) => {
    const compared = withReplicaEvidence(failureWith(failure), comparison, hasAsked);
    return /(\S+) differs/.exec(reportOf(compared))?.[1];
  };

  it("is not mentioned beside a story if it is a single value that was only read", () => {
    const finding = { ...findings[0]!, isAfterLoad: false };
    const story = { sentence: "it took effect twice", steps: [], event: 1 };
    const failure = failureWith({ story });
    const alone = { ...comparison, findings: [finding], compared: ["KV.writes"] };
    const { state } = flat(withReplicaEvidence(failure, alone, false));
    expect(state?.isUnrelated).toBe(true);
  });

  it("is mentioned if a result is wrong and a table differs", () => {
    expect(mentioned({ aspect: "safety" })).toBe("KV.data.Value");
    expect(mentioned({ aspect: "progress" })).toBeUndefined();
    expect(mentioned({ id: { check: "liveness/write" } })).toBeUndefined();
  });

  it("is always mentioned if the user has asked, and always in JSON", () => {
    expect(mentioned({ aspect: "progress" }, true)).toBe("KV.writes");
    const failure = failureWith({ aspect: "progress" });
    const tally = tallyOf(withReplicaEvidence(failure, comparison, false));
    const [cause] = JSON.parse(summaryLine(tally, ending)).causes;
    expect(cause.state).toMatchObject({ field: "KV.writes", isUnrelated: true });
  });
});

describe("one report", () => {
  const access = (how: string, name: string, line: number) =>
    `${how} at 0x01 by goroutine 7:\n  lab.${name}()\n      /lab/r.go:${line} +0x1\n\n`;
  const race = (reader: string, writer: string, line: number) =>
    `==================\nWARNING: DATA RACE\n${access("Read", reader, line + 50)}` +
    `${access("Previous write", writer, line)}==================\n`;

  it("has all data races of one function, which stay causes of their own", () => {
    const output = [
      race("Count", "Reset", 1),
      race("Add", "Reset", 2),
      race("Raise", "Reset", 3),
      race("Load", "Store", 4),
    ].join("");
    const tally = tallyOf(anyCause(output)!);
    const report = causeLines(tally, ending, createPaints(false)).join("\n");
    for (const text of [report, markdownSummary(tally, ending)]) {
      expect(text.match(/log: /g)).toHaveLength(2);
      expect(text).toMatch(
        /also: +lab.Reset has an access in 2 more data races:\n.*\n +- r.go:3 with lab.Raise/,
      );
    }
    expect(JSON.parse(summaryLine(tally, ending)).causes).toHaveLength(4);
    expect(report).toContain("a run with several causes counts for each of them");
  });

  it("has all causes that begin with one write, and the violation itself first", () => {
    const symptom = (cause: string) => ({
      cause,
      ...explained(step(9, cause)),
      state: violation,
    });
    const root = { cause: "truncated", property: "Log Truncation", ...explained(truncation) };
    const report = reportOf(
      { cause: "other" },
      symptom("lost"),
      symptom("lost"),
      root,
      symptom("stale"),
    );
    expect(report.match(/^\S.*/gm)).toEqual(["truncated (Figure 2)", "other"]);
    expect(report).toMatch(
      /raft.go:5 comes before 2 more failures:\n +- lost \[2 runs\]\n +- stale/,
    );
  });

  it("has a violation that a message has shown, if the state had it at the same write", () => {
    const sent = { cause: "sent", property: "Log Truncation", ...explained(step(9, "S0 sent")) };
    const symptom = { cause: "lost", ...explained(step(9, "lost")), state: violation };
    const report = reportOf(symptom, { ...sent, write: truncation });
    expect(report.match(/^\S.*/gm)).toEqual(["sent (Figure 2)"]);
    expect(reportOf(symptom, sent)).not.toContain("also:");
  });

  it("does not join the writes that one helper makes for different callers", () => {
    const from = (caller: string) => ({
      cause: caller,
      ...explained(step(9, "applied")),
      state: { ...violation, steps: [{ ...truncation, caller }] },
    });
    expect(reportOf(from("a.go:1"), from("a.go:2"))).not.toContain("also:");
    expect(reportOf(from("a.go:1"), { ...from("a.go:1"), cause: "other" })).toContain("also:");
  });
});

describe("the order of causes", () => {
  const runs = (times: number, failure: FlatFailure) => Array(times).fill(failure);
  const headlines = (tally: Tally) => decide(tally, ending).causes.map((it) => it.headline);
  const countOf = (tally: Tally, cause: string) => tally.tests[0]!.causes.get(cause)!;
  const proven = (cause: string, place: string) => {
    const proof = { sentence: "it is late", lines: [{ place, text: "" }], command: "" };
    return { cause, proof };
  };

  it("is that of their frequency, although a rarer one has a lead and a shorter run", () => {
    const tally = tallyOf(proven("rare", "a.go:1"), ...runs(2, { cause: "main" }));
    expect(headlines(tally)).toEqual(["main", "rare"]);
  });

  it("ends with those that need stalls, and begins with the new ones", () => {
    const tally = tallyOf(...runs(4, { cause: "z" }), ...runs(2, { cause: "b" }), { cause: "c" });
    countOf(tally, "z").stalled = 4;
    countOf(tally, "b").stalled = 1;
    expect(headlines(tally)).toEqual(["b", "c", "z"]);
    countOf(tally, "c").standing = "new";
    expect(headlines(tally)).toEqual(["c", "b", "z"]);
  });

  it("joins those with the same proven line, and has one fixed: command", () => {
    const others = [proven("c", "a.go:1"), proven("d", "a.go:2")];
    const report = reportOf(
      ...runs(3, { cause: "z" }),
      ...runs(3, proven("b", "a.go:1")),
      ...others,
    );
    expect(report.match(/^\S.*/gm)).toEqual(["b [3 runs]", "z [3 runs]", "d"]);
    expect(report).toMatch(/experiments point to a.go:1 for 1 more failure:\n +- c \[1 run\]/);
    expect(report.match(/fixed:/g)).toHaveLength(1);
  });

  it("gives a joined cause one line, with both ends of its message", () => {
    const long = `a_test.go:7: ${"could not join the cluster: ".repeat(5)}EOF`;
    const report = reportOf(...runs(2, proven("b", "a.go:1")), proven(long, "a.go:1"));
    expect(report).toMatch(/\n +- a_test.go:7: could not .* \.\.\. .* cluster: EOF \[1 run\]\n/);
  });
});

import type { RunFailure } from "@raft-stress/results";
import fc from "fast-check";
import { expect, it } from "vitest";
import { withPlan } from "../../../go/src/plan-failure.ts";
import { anyCause } from "../../../go-output/src/any-cause.ts";
import { clusterLanguage } from "../../../go-servers/src/steps.ts";
import { type FlatFailure, failureWith } from "../../../results/test/flat-failure.ts";
import {
  causesOf,
  count,
  emptyTally,
  mergeTallies,
  type Tally,
} from "../../../runner/src/results/tally.ts";
import { ending, finished, someTests } from "../../../runner/test/support/tests.ts";
import { causeBlock } from "../../src/outputs/cause-block.ts";
import { createPaints } from "../../src/outputs/paints.ts";
import { reportOf } from "../../src/outputs/report.ts";
import {
  closingLines,
  firstBlock,
  junitReport,
  markdownSummary,
  summaryLine,
} from "../support/outputs.ts";

/** Each failure is a run, and each is longer than the one before. */
function tallyOf(
  failures: readonly (FlatFailure | RunFailure)[],
  checkCounts?: readonly number[],
): Tally {
  const tally = emptyTally(someTests.slice(0, 1));
  for (const [i, failure] of failures.entries()) {
    const run = finished({ outcome: "fail", iteration: i, events: 100 + i, failure });
    count(tally, { ...run, result: { ...run.result, ...(checkCounts && { checkCounts }) } });
  }
  return tally;
}

const blocksOf = (tally: Tally) =>
  reportOf(tally, ending).causes.map((cause) => causeBlock(cause).join("\n"));

it("a brief block has one finding and three events, names one log, and prefers other lines", () => {
  const steps = Array.from({ length: 12 }, (_, i) => ({
    ...{ event: i + 1, atMs: i, server: 0, text: `step ${i}` },
    place: `raft.ts:${Math.min(i, 3)}`,
  }));
  const explanation = { sentence: "S0 forgot its vote.", facts: ["a", "b", "c"], steps };
  const tally = emptyTally(someTests.slice(0, 1));
  for (const iteration of [0, 1]) {
    const run = finished({ outcome: "fail", iteration, failure: { explanation } });
    count(tally, { ...run, log: `${iteration}.log` });
  }
  const brief = firstBlock(tally, ending, true);
  expect(brief[1]).toBe("  S0 forgot its vote; a");
  expect(brief.filter((line) => /step \d|lead/.test(line))).toHaveLength(3);
  expect(new Set(brief.join(" ").match(/\d\.log/g)).size).toBe(1);
  expect(new Set(brief.join(" ").match(/raft\.ts:\d/g)).size).toBe(3);
  expect(firstBlock(tally, ending).filter((line) => /step \d|- [bc]/.test(line))).toHaveLength(14);
});

it("ends with the first headline, a line and a command if they have left the screen", () => {
  const sites = [{ role: "at", place: "raft.go:7", source: "rf.commit()" }];
  const tally = tallyOf(
    ["lost", "lost", "stale"].map((cause) => ({ cause, reason: cause, sites })),
  );
  const endAt = (rows: number) =>
    closingLines(tally, { ...ending, screen: { columns: 80, rows } }, createPaints(false)).slice(
      -4,
    );
  expect(endAt(8)).toEqual([
    "lost",
    "  at:     raft.go:7  rf.commit()",
    expect.stringMatching(/^ {2}(?:next|replay): /),
    "0 passed, 3 failed",
  ]);
  expect(endAt(60)).not.toContain("lost");
});

it("a shortened plan keeps the step that has failed", () => {
  const plan = Array.from({ length: 30 }, (_, i) => `step ${i}`);
  const block = firstBlock(tallyOf([{ plan, planLinesBefore: 5 }]), ending, true).join("\n");
  expect(block).toMatch(/step 4\n.*the other steps.*\n +step 29\n/);
});

it("a brief block keeps how a result became wrong, and both executions of a duplicate", () => {
  const steps = Array.from({ length: 12 }, (_, i) => ({
    ...{ event: i + 1, atMs: i, server: 0, text: `step ${i}` },
    place: `kv.go:${i % 11}`,
  }));
  const explanation = { sentence: "wrong", facts: ["occurs twice", "committed twice"], steps };
  const leads = [steps[11]!, steps[0]!].map((step) => ({ ...step, basis: "dependence" }) as const);
  const tally = tallyOf([{ explanation, leads }]);
  expect(firstBlock(tally, ending, true).join()).toMatch(/occurs twice.*step 0 .*step 11 /);
});

it("a block has at most 100 columns in a pipe, and few lines, whatever its texts are", () => {
  const word = fc.oneof(
    fc.stringMatching(/^[a-z]{1,9}$/),
    fc.constant(`{${'"term":4,'.repeat(15)}}`),
  );
  const text = fc.array(word, { minLength: 1, maxLength: 8 }).map((words) => words.join(" "));
  const place = fc.constantFrom("raft.go:5", `${"folder/".repeat(8)}raft.go:534`);
  const step = fc.record(
    {
      event: fc.nat(),
      atMs: fc.nat(1e6),
      text,
      place,
      caller: place,
      server: fc.nat(6),
      group: fc.nat(2),
    },
    { requiredKeys: ["event", "atMs", "text"] },
  );
  const explanation = fc.record({ sentence: text, facts: fc.array(text), steps: fc.array(step) });
  fc.assert(
    fc.property(text, explanation, (cause, explanation) => {
      const tally = tallyOf([{ cause, reason: cause, explanation }]);
      const lines = closingLines(tally, ending, createPaints(false));
      expect(lines.filter(({ length }) => length > 100)).toEqual([]);
      const evidence = lines.filter((line) => /^ {2}(?:- | *#\d)/.test(line));
      expect(evidence.length).toBeLessThanOrEqual(13);
    }),
    { seed: 1 },
  );
});

it("a proof is a lead, with the code of its line, in every report and after merge", () => {
  const proof = {
    sentence: "fails in 20 of 20 runs if the goroutine at a.go:2 is late, and in 0 of 20 otherwise",
    lines: [{ place: "a.go:2", text: "5 ms late", source: "saved.Add(1)" }],
    caller: "a_test.go:9",
    rate: { failed: 20, runs: 20 },
    command: "raft-stress --slow a.go:2 -n 2",
    withGoTest: "put time.Sleep(5 * time.Millisecond) before a.go:2",
  };
  const cause = { cause: "saved #", reason: "saved 0" };
  const shards = [tallyOf([cause]), tallyOf([{ ...cause, plan: ["S0 crashes", "wait"], proof }])];
  const tally = mergeTallies(shards);
  const [block] = blocksOf(tally) as [string];
  expect(block.replaceAll(/(?<=\S) {2,}/g, "  ")).toBe(
    `saved 0
  2 of 2 runs of TestInitialElection2A (95% interval 34.2 to 100%)
  ${proof.sentence}
  lead 1: a.go:2  saved.Add(1)
          called from a_test.go:9
  plan:  S0 crashes
          wait
  try:  with plain go test: ${proof.withGoTest}
  replay: ${proof.command}`,
  );
  for (const report of [junitReport(tally, ending), markdownSummary(tally, ending)])
    for (const part of [proof.sentence, "saved.Add(1)", "S0 crashes", proof.command])
      expect(report).toContain(part);
  expect(JSON.parse(summaryLine(tally, ending)).causes).toMatchObject([{ replay: proof.command }]);
});

it("a proof without a line or a rate is shown if nothing else points anywhere", () => {
  const proof = { sentence: "it needs no switch", command: "raft-stress -n 1" };
  expect(blocksOf(tallyOf([{ proof }]))[0]).toMatch(/\n {2}it needs no switch\n/);
});

it("the servers of groups have their own lanes", () => {
  const steps = [
    { event: 1, atMs: 0, group: 1, server: 0, text: "first" },
    { event: 2, atMs: 0, group: 2, server: 0, from: 1, text: "second" },
  ];
  expect(blocksOf(tallyOf([{ explanation: { sentence: "s", facts: [], steps } }]))[0]).toContain(`
              1:S0 2:S0 2:S1
  #1 0.000 s  ●    │    │    first
  #2 0.000 s  │    ●◀───┤    second
`);
});

it("one message from several lines is one cause in a lab, but not in other packages", () => {
  const failures = [85, 43, 85, 102].map((line) => {
    const reason = `a_test.go:${line}: no agreement`;
    return { cause: reason, reason };
  });
  expect(blocksOf(tallyOf(failures))).toHaveLength(3);
  const [block, ...others] = blocksOf(tallyOf(failures, [1]));
  expect(others).toEqual([]);
  expect(block).toMatch(/^a_test.go:85: no agreement\n {2}4 of 4 runs/);
  expect(block).toContain("the same message at a_test.go:43, :102\n");
});

it("each data race of a run is a cause, and counts the run once", () => {
  const access = (how: string, line: number) =>
    `${how} at 0x01 by goroutine 7:\n  lab/raft.f${line}()\n      /lab/r.go:${line} +0x1\n\n`;
  const race = (read: number, write: number) =>
    `==================\nWARNING: DATA RACE\n${access("Read", read)}` +
    `${access("Previous write", write)}${access("Goroutine 7 created", 99)}==================\n`;
  const outputs = [race(1, 2) + race(3, 4) + race(4, 3), race(3, 4), race(1, 2) + race(3, 4)];
  const tally = tallyOf(outputs.map((output) => anyCause(output)!));
  const [second, first] = blocksOf(tally);
  expect(tally.failed).toBe(3);
  expect(first).toMatch(/^data race in raft.f1 \(r.go:1\) and raft.f2 \(r.go:2\)\n {2}2 of 3 runs/);
  expect(second).toMatch(/^data race in raft.f3 .*\n {2}3 of 3 runs/);
  expect(second).toContain("  read:   /lab/r.go:3\n  write:  /lab/r.go:4\n");
});

it("equal messages are one cause, however long their numbers are", () => {
  const [first, second] = ["7", "7777"].map(
    (number) => anyCause(`error: ${`entry ${number} is lost; `.repeat(90)}`)!.cause,
  );
  expect(first).toBe(second);
});

it("a long plan keeps its fault among the clients' steps", () => {
  const traffic = "write:0:1 wait:10 read:0 wait:10 ".repeat(4);
  const plan = `cluster:3 ${traffic}kill:2 start:2 ${traffic}wait:500`;
  const steps = plan
    .split(" ")
    .map((step, position) => ({ position, atMs: position, values: step.split(":").slice(1) }));
  const verdict = { outcome: "fail", failure: failureWith({ cause: "exit" }) } as const;
  const { failure } = withPlan(clusterLanguage, verdict, plan, { steps, notes: [] });
  expect(blocksOf(tallyOf([failure!]))[0]).toMatch(/all steps\)\n +0.017 s {2}kill S2/);
});

it("the events of a run that was stopped have no numbers", () => {
  const steps = [{ event: 0, atMs: 900, text: "S0 began to wait" }];
  const [block] = blocksOf(tallyOf([{ explanation: { sentence: "late", facts: [], steps } }]));
  expect(block).toMatch(/^ +0.900 s {2}S0 began to wait/m);
});

it.each([
  ["LOCK HELD TOO LONG:", ""],
  ["POTENTIAL DEADLOCK:", "Here is what goroutine 7 is doing now\n"],
])("the headline of an exit is %s, and no line of its stack", (message, heading) => {
  const stack =
    "goroutine 7 [running]:\nlab.check({0x1})\n\t/lab/error.go:26 +0x5e\n" +
    "created by lab.Test in goroutine 6\n\t/lab/a_test.go:12 +0x1a\n";
  const found = anyCause(`started\n${message}\n${heading}${stack}\n`);
  expect(found).toMatchObject({
    reason: message,
    formerly: [{ cause: expect.stringContaining(".go:") }],
  });
});

it("lists a library's known bug last, unless a run with its cause lacks the evidence", () => {
  const knownBug = { library: "a/raft", issue: 7, summary: "it forgets" };
  const known = { cause: "a stall", knownBug };
  const failures = [known, known, { cause: "a lost write" }];
  expect(causesOf(tallyOf(failures)).map(({ text }) => text)).toEqual(["a lost write", "a stall"]);
  expect(blocksOf(tallyOf(failures))[1]).toContain("a known bug of a/raft, its issue 7");
  expect(blocksOf(tallyOf([known, { cause: "a stall" }])).join()).not.toContain("known bug");
});

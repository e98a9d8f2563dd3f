import type { CommandFact } from "@raft-stress/results/facts";
import { expect, it } from "vitest";
import { defaultOptions } from "../../../options/src/scopes.ts";
import { subjectTypeOf } from "../../../options/src/subjects.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import type { HistoryReport } from "../../src/results/history/changes.ts";
import { count, emptyTally, mergeTallies } from "../../src/results/tally.ts";
import { exitStatus, isIncomplete, unmetRequirements } from "../../src/running/conclusion.ts";
import { goalOf, stoppedByFailures } from "../../src/running/goal.ts";
import { finished, testInfo } from "../support/tests.ts";

const failing = (cause: string) => ({ outcome: "fail", failure: failureWith({ cause }) });
const results: Record<string, object> = {
  p: {},
  f: failing("new"),
  a: failing("accepted"),
  s: { isSkipped: true },
  u: { isSkipped: true, isUnknown: true },
  e: { excused: "lost messages", evidence: { code: "user", hasEnded: false, checks: [] } },
  n: { evidence: undefined },
  b: { evidence: { code: "builtIn", hasEnded: true, checks: [] } },
  r: { evidence: { code: "user", hasEnded: true, checks: ["raceDetector"] } },
  w: { required: [{ event: "snapshotsSaved", count: 0 }] },
  o: { required: [{ event: "snapshotsSaved", count: 1 }] },
  l: { realMs: 3000 },
};

type Given = Partial<Parameters<typeof unmetRequirements>[1]> & {
  facts?: CommandFact[];
};

/** `runs` has a word for each test, with a key of `results` for each run, or `-` for none. */
function conclude(runs: string, { facts = [], ...requirements }: Given = {}) {
  const words = runs.split(" ");
  const tally = emptyTally(words.map((_, i) => testInfo(`T${i}`, "")));
  for (const [test, word] of words.entries()) {
    for (const letter of word.replace("-", "")) {
      const { result: passed } = finished({});
      const job = { ...passed.job, test: `T${test}` };
      const result = { ...passed, job, realMs: 10, ...results[letter] };
      count(tally, { test, result, log: undefined });
    }
    Object.assign(tally.tests[test]!.causes.get("accepted") ?? {}, { acceptedFor: "known" });
  }
  for (const each of facts) tally.facts.add(each);
  const unmet = unmetRequirements(tally, requirements);
  return { tally, unmet, status: exitStatus(tally, unmet) };
}

const fact = (kind: CommandFact["kind"], more = {}) => ({
  facts: [{ kind, text: kind, test: "T0", ...more } as CommandFact],
});
const requested = (check: string, tests: number, name = "") => ({
  facts: Array.from({ length: tests }, (_, i) => ({
    kind: "requested" as const,
    ...{ check, name, test: `T${i}` },
  })),
});
const shard = (...runs: number[]) => ({ ranges: runs.map((end) => ({ start: 0, end })) });
const outdated = (runs: number) => fact("outdated", { runs });
const unfinished = (ms: number) =>
  fact("unfinished", { iteration: 0, progress: "late", cpuMs: ms });
const strictWith = (qualifies: string) => ({ strict: true, ...fact("warning", { qualifies }) });
/** Two clean runs show this. */
const evidence = { rate: 0.5, confidence: 0.7, text: "50%@70%" };

it.each<[string, Given, number, string[]]>([
  ["p s", {}, 0, []],
  ["p pf", {}, 1, []],
  ["p a", {}, 0, []],
  ["af", {}, 1, []],
  ["f", fact("omission"), 1, ["omission"]],
  ["p", fact("omission"), 74, ["omission"]],
  ["p", fact("missing"), 5, ["missing"]],
  ["s", {}, 5, ["No test has run"]],
  ["s", { testArgs: "-test.run=T0/b" }, 4, ["leave no test"]],
  ["s", shard(1), 0, []],
  ["s u", {}, 4, ["No subtest is named T1"]],
  ["pu ps", {}, 0, []],
  ["p -", {}, 5, ["ended: T1"]],
  ["- -", fact("stopped", { progress: "late" }), 5, ["T0 has no finished run", "ended: T1"]],
  ["p", fact("stopped", { progress: "late" }), 0, []],
  ["p -", shard(1, 0), 0, []],
  ["p -", shard(1, 1), 5, ["ended: T1"]],
  ["s ep ee", {}, 5, ["late: T2;"]],
  ["e", shard(1), 0, []],
  ["p n", {}, 5, ["known to have reached the end of the test: T1"]],
  ["p s", { named: ["T0", "T1"] }, 5, ["Named but skipped.*: T1"]],
  ["p sp", { named: ["T1"] }, 0, []],
  ["p s", { named: ["T*"] }, 0, []],
  ["p", { named: ["T0,T9"], ...fact("unsupported", { name: "T9" }) }, 5, ["skipped.*: T9"]],
  ["p www", {}, 0, []],
  ["p www", { named: ["T1"] }, 5, ["Named but skipped.*: T1"]],
  ["p ww", { named: ["T1"] }, 0, []],
  ["p wwo", { named: ["T1"] }, 0, []],
  ["www", {}, 5, ["No test has run"]],
  ["www", { named: ["T0"], ...shard(3) }, 0, []],
  ["b b", requested("userCode", 2), 5, ["only the built-in code"]],
  ["b p", requested("userCode", 2), 0, []],
  ["b", {}, 0, []],
  ["pr p", requested("raceDetector", 2), 5, ["race detector: T1\\."]],
  ["pr r s", requested("raceDetector", 3), 0, []],
  ["p", { ...requested("raceDetector", 1), ...shard(1) }, 0, []],
  ["p", requested("determinism", 1), 5, ["--check-determinism"]],
  ["p", requested("assertions", 1), 5, ["--assertions on"]],
  ["p", requested("state", 1), 5, ["--check-state"]],
  ["p", requested("field", 1, "dta"), 5, ["no run compared 'dta'"]],
  ["pp p", outdated(2), 5, ["code changed: T0;"]],
  ["pp", outdated(1), 0, []],
  ["p", unfinished(1000), 0, []],
  ["p l p", unfinished(1001), 5, ["T0 appears to hang"]],
  ["lppp", unfinished(300_000), 0, []],
  ["l", unfinished(300_001), 5, ["T0 appears to hang"]],
  ["-", unfinished(1001), 5, ["No finished run"]],
  ["pp s", { evidence }, 0, []],
  ["pp ps", { evidence }, 5, ["1 of 2 tests have too few$"]],
  ["pp -", { evidence }, 5, ["No finished run", "1 of 2 tests"]],
  ["s", { evidence }, 5, ["No test has run", "all tests were skipped"]],
  ["pp ppa", { evidence }, 5, ["accepted failures count, too: T1"]],
  ["ppf", { evidence }, 1, ["needs 2 clean runs"]],
  ["pp", { evidence, ...outdated(1) }, 5, ["too few since the code changed"]],
  [
    "pp",
    { evidence, ...fact("edited", { file: "edited.go" }) },
    5,
    ["edited.* changed during the runs"],
  ],
  ["pa", { slowLines: "a.go:1=5ms" }, 74, ["No goroutine was delayed at a.go:1"]],
  ["p", { slowLines: "a.go:1=5ms", ...fact("slowed", { line: "a.go:1=5ms" }) }, 0, []],
  ["s", { slowLines: "a.go:1=5ms" }, 5, ["No test has run"]],
  ["p", strictWith("warnings"), 0, []],
  ["p", strictWith("noEffect"), 5, ["--strict does not allow.*without effect"]],
  ["p", { ...strictWith("noEffect"), ...shard(1) }, 0, []],
  ["p", { ...strictWith("checksOff"), ...shard(1) }, 5, ["--strict"]],
  ["p s", { strict: true, ...fact("omission") }, 74, ["omission", "--strict"]],
  ["u -", fact("omission"), 4, ["No subtest", "No finished run", "omission"]],
])("the runs '%s' with %j give status %i", (runs, given, status, reasons) => {
  const unmet = reasons.map((text) => ({ text: expect.stringMatching(text) }));
  expect(conclude(runs, given)).toMatchObject({ status, unmet });
});

it("does not count the outdated runs of a test whose name has its package", () => {
  const tally = emptyTally([{ ...testInfo("store.T0", ""), prefix: "store." }]);
  for (const iteration of [0, 1]) count(tally, finished({ iteration }));
  const statusWith = (given: Given) => exitStatus(tally, unmetRequirements(tally, given));
  const oneRun = { kind: "outdated", test: "store.T0" } as const;
  tally.facts.add(oneRun);
  expect([statusWith({}), statusWith({ evidence })]).toEqual([0, 5]);
  tally.facts.add(oneRun);
  expect(statusWith({})).toBe(5);
});

it.each([
  ["e", "e", 5],
  ["e", "p", 0],
  ["p s", "p -", 0],
  ["f", "p", 1],
])("the shards '%s' and '%s' give status %i", (first, second, status) => {
  const shards = [first, second].map((runs) => conclude(runs).tally);
  const tally = mergeTallies(shards);
  expect(exitStatus(tally, unmetRequirements(tally, {}))).toBe(status);
});

it("puts a change in the history before a failure", () => {
  const { tally } = conclude("f");
  const statusWith = (changes: readonly object[]) =>
    exitStatus(tally, [], { changes } as HistoryReport);
  expect([statusWith([]), statusWith([{}])]).toEqual([1, 6]);
});

it("calls results incomplete only if something was left out", () => {
  const isIncompleteWith = ({ tally, unmet }: ReturnType<typeof conclude>) =>
    isIncomplete(tally, unmet);
  expect(isIncompleteWith(conclude("-"))).toBe(false);
  expect(isIncompleteWith(conclude("-", fact("omission")))).toBe(true);
});

it.each([
  [
    { iter: 7, maxFailures: 3 },
    { iterations: 7, maxFailures: 3, evidence: undefined },
  ],
  [
    { failFast: true, require: evidence },
    { maxFailures: 1, evidence },
  ],
  [{ until: evidence }, { iterations: 2, maxFailures: 1, evidence }],
])("the options %j have the goal %j", (options, goal) => {
  expect(goalOf({ ...defaultOptions, ...options }, subjectTypeOf(options))).toMatchObject(goal);
});

it("knows whether a test has reached its limit of failures", () => {
  const reached = [undefined, 2, 3].map((limit) => stoppedByFailures({ failed: 2 }, limit));
  expect(reached).toEqual([false, true, false]);
});

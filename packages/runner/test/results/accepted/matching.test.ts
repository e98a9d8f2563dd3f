import { testMistakeCheck } from "@raft-stress/results";
import { expect, it } from "vitest";
import { failureWith } from "../../../../results/test/flat-failure.ts";
import { FailureAcceptance } from "../../../src/results/accepted/acceptance.ts";
import {
  appliesToTest,
  countsOf,
  hasOtherSubtest,
  hasRisen,
  isTooFrequent,
  matches,
  whyUnacceptable,
} from "../../../src/results/accepted/matching.ts";
import { otherCases } from "../../../src/results/cases.ts";
import {
  type CauseCount,
  noMessage,
  otherCauses,
  unusableReport,
} from "../../../src/results/cause-count.ts";
import { count, emptyTally, hasFailed } from "../../../src/results/tally.ts";
import { finished, testInfo } from "../../support/tests.ts";

const entry = { test: "TestA", cause: "lost", reason: "known" };
const any = { test: "TestA", pattern: "*", reason: "known" };

/** Each run is the cause of its failure, or "". */
function tallyWith(runs: readonly string[], name = "TestA") {
  const tally = emptyTally([{ ...testInfo(name, "", "go"), package: "." }]);
  for (const cause of runs) {
    const failed = cause && ({ outcome: "fail", failure: failureWith({ cause }) } as const);
    count(tally, { test: 0, result: { ...finished({}).result, ...failed }, log: undefined });
  }
  return tally;
}

const found = (more: Partial<CauseCount>) => ({
  ...tallyWith(["lost"]).tests[0]!.causes.get("lost")!,
  ...more,
});

it.each<[object, object, boolean]>([
  [{}, { name: "TestAB" }, false],
  [{}, { name: "store.TestA", prefix: "store." }, true],
  [{}, { name: "TestA/b", package: "." }, true],
  [{}, { name: "TestA/b" }, false],
  [{ test: "TestA*" }, { name: "TestAB" }, true],
  [{ test: "TestA*" }, { name: "TestB" }, false],
  [{ test: "a b*" }, { name: "a bc" }, false],
  [{ package: "a" }, { package: "b" }, false],
  [{ module: "a" }, { module: "b" }, false],
  [{ target: "a" }, { target: "b" }, false],
  [{ module: "a", target: "a" }, {}, true],
  [{}, { module: "a", target: "a", package: "a" }, true],
  [{ test: "make" }, { command: "make" }, true],
  [{ test: "make", exitStatus: 1 }, { command: "make" }, true],
])("an entry with %j applies to a test with %j: %s", (ofEntry, ofTest, applies) => {
  expect(appliesToTest({ ...entry, ...ofEntry }, { name: "TestA", ...ofTest })).toBe(applies);
});

it.each([
  { failure: { id: { check: unusableReport.check } }, isMatched: false },
  { failure: { id: { check: noMessage.check } }, isMatched: false },
  { failure: { cause: otherCauses }, isMatched: false },
  { failure: { id: { check: testMistakeCheck } }, isMatched: false },
  { failure: { id: {} }, isMatched: true },
])("accept refuses $failure", ({ failure, isMatched }) => {
  const test = { name: "TestA" };
  expect(whyUnacceptable(test, found(failure))).toBeDefined();
  expect(matches(any, test, found(failure))).toBe(isMatched);
});

it("accept refuses the row for all other tests of a command", () => {
  expect(whyUnacceptable({ name: otherCases, command: "make" }, found({}))).toBeDefined();
});

it("does not accept a failure that also occurs in an unlisted subtest", () => {
  const failure = found({ subtests: { "TestA/b": 1, "TestA/c": 1 } });
  const listed = { ...entry, subtests: ["TestA/b"] };
  expect([entry, listed].map((each) => hasOtherSubtest(each, failure))).toEqual([false, true]);
  expect(new FailureAcceptance("", [listed]).entryOf({ name: "TestA" }, failure)).toBeUndefined();
});

it("calls a rate exceeded only if chance cannot explain it", () => {
  const half = { ...entry, maxRate: "50%" };
  const verdicts = [9, 10].map((total) => isTooFrequent(half, { failed: total, total }));
  expect(verdicts).toEqual([false, true]);
});

it.each([
  { maxRate: "0.9%", failed: 9, isExceeded: false },
  { maxRate: "0.5%", failed: 16, isExceeded: true },
  { maxRate: "0%", failed: 1, isExceeded: true },
  { maxRate: undefined, failed: 1000, isExceeded: false },
])("$failed of 1000 runs exceed $maxRate: $isExceeded", ({ maxRate, failed, isExceeded }) => {
  expect(isTooFrequent({ ...entry, maxRate }, { failed, total: 1000 })).toBe(isExceeded);
});

it.each([{ second: { ...entry, maxRate: "40%" } }, { second: { ...any, maxRate: "40%" } }])(
  "does not add the rate of a second entry for the same cause: $second",
  ({ second }) => {
    const tally = tallyWith(Array(10).fill("lost"));
    new FailureAcceptance("", [{ ...entry, maxRate: "40%" }, second]).mark(tally);
    expect(hasFailed(tally)).toBe(true);
  },
);

it.each([
  { runs: ["lost", "", "other"], name: "TestA", failed: 1, total: 3 },
  { runs: [""], name: "TestA", failed: 0, total: 1 },
  { runs: ["lost"], name: "TestB", failed: 0, total: 0 },
  { runs: [""], name: "TestA/b", failed: 0, total: 0 },
  { runs: ["lost"], name: "TestA/b", failed: 1, total: 1 },
  { runs: [otherCauses], name: "TestA", failed: 0, total: 0 },
])("counts $failed of $total in the runs $runs of $name", ({ runs, name, failed, total }) => {
  const tally = tallyWith(runs, name);
  expect(countsOf(entry, tally.tests)).toEqual({ failed, total });
  const unused = failed === 0 && total > 0 ? [{ entry, runs: total }] : [];
  expect(new FailureAcceptance("", [entry]).unused(tally)).toEqual(unused);
});

it.each([
  [{ failed: 14, total: 20 }, true],
  [{ failed: 4, total: 20 }, false],
])("a rate of 2 in 20 has risen at %j: %s", (now, isRisen) => {
  expect(hasRisen({ failed: 2, total: 20 }, now)).toBe(isRisen);
});

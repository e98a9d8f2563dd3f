// What a student learns about the course's own go test.
import type { FailureKind } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { count, emptyTally, mergeTallies, type Tally } from "../../../runner/src/results/tally.ts";
import { ending, finished, someTests, testInfo } from "../../../runner/test/support/tests.ts";
import { reportOf } from "../../src/outputs/report.ts";

type Failures = Partial<Record<FailureKind, number>>;

/** Each argument has the failures in 20 runs of a test, by their kind, which is also the cause. */
function labWith(...tests: readonly Failures[]): Tally {
  const tally = emptyTally(someTests.slice(0, tests.length));
  for (const [test, failures] of tests.entries()) {
    const kinds = Object.entries(failures).flatMap(([kind, runs]) => Array(runs).fill(kind));
    for (let iteration = 0; iteration < 20; iteration++) {
      const kind = kinds[iteration];
      const outcome = kind ? "fail" : "pass";
      const run = finished({ test, iteration, outcome, cause: kind, failure: { kind } });
      count(tally, { ...run, result: { ...run.result, facts: [{ kind: "courseTest" }] } });
    }
  }
  return tally;
}

function continued(runs: number, failed: number): Tally {
  const tally = labWith({ violation: 10 });
  tally.tests[0]!.causes.get("violation")!.continued = { runs, failed, reason: "too large" };
  return tally;
}

const chanceOf = (tally: Tally, more = {}) => reportOf(tally, { ...ending, ...more }).chance;
const tagsOf = (tally: Tally) => reportOf(tally, ending).causes.flatMap(({ tags }) => tags);

describe("the chance to pass", () => {
  it.each([
    ["no failure", labWith({}, {}), "these 2 tests: 83 to 100% (95% interval)"],
    ["two flaky tests", labWith({ failed: 2 }, { timeout: 4 }), "72% (95% interval 50 to 87%)"],
    ["a test that always fails", labWith({}, { failed: 20 }), ": 0 to 17% (95% interval)"],
    ["violations of unknown effect", labWith({ violation: 10 }), ": 29 to 100% (95% interval)"],
    ["violations that the test misses", continued(10, 0), ": 83 to 100% (95% interval)"],
    ["a sample of the violations", continued(5, 1), "about 90% (95% interval 59 to 99%)"],
    ["two shards", mergeTallies([continued(10, 0), continued(10, 10)]), "about 75%"],
  ])("after %s", (_, tally, text) => expect(chanceOf(tally)).toContain(text));

  it("is nil with findings of go vet", () => {
    const tally = labWith({});
    tally.facts.add({ kind: "vetFindings" });
    expect(chanceOf(tally)).toMatch(/^go test fails before it runs a test/);
  });

  it("is not estimated from runs that stop at a failure, from a replay, or outside a lab", () => {
    const tally = labWith({ failed: 2 });
    expect(chanceOf(tally, { goal: { maxFailures: 2 } })).toBeUndefined();
    expect(chanceOf(tally, { isReplay: true })).toBeUndefined();
    const other = emptyTally(someTests.slice(0, 1));
    for (const outcome of ["pass", "fail"] as const) count(other, finished({ outcome }));
    expect([chanceOf(other), tagsOf(other)]).toEqual([undefined, []]);
  });
});

it("says of each cause whether go test would report it", () => {
  expect(tagsOf(labWith({ failed: 3, race: 2, violation: 1 }))).toEqual([
    "go test reports it too",
    "go test -race reports it too",
    "found by an invariant",
  ]);
  expect(tagsOf(continued(5, 0))).toEqual(["go test passes 5 such runs"]);
  expect(tagsOf(continued(5, 2))).toEqual(["go test fails 2 of 5 such runs"]);
  expect(reportOf(continued(5, 2), ending).causes[0]!.remarks).toMatchObject([
    { text: "go test fails 2 of 5 such runs of TestInitialElection2A: too large" },
  ]);
  expect(tagsOf(labWith({ timeout: 2, memory: 1 }))).toEqual([]);
  const partX = emptyTally([testInfo("TestPartitions2X", "2X", "go")]);
  count(partX, finished({ outcome: "fail" }));
  expect([chanceOf(partX), tagsOf(partX)]).toEqual([undefined, ["found only by part X"]]);
});

import { expect, it } from "vitest";
import { count, emptyTally, mergeTallies, unacceptedRuns } from "../../../src/results/tally.ts";
import { finished, someTests } from "../../support/tests.ts";

/** Each word is a run, and each of its letters a cause. The cause `a` is accepted. */
it.each([
  ["a a xyz", 1],
  ["a xy yx z", 3],
  ["a ax ax", 2],
  ["a xa", 1],
  ["a a", 0],
])("the runs '%s' have %i with a failure that is not accepted", (runs, expected) => {
  const shards = runs.split(" ").map((causes) => {
    const [cause = "", ...others] = causes;
    const further = others.map((each) => ({ cause: each, reason: each }));
    const tally = emptyTally(someTests.slice(0, 1));
    count(tally, finished({ outcome: "fail", cause, failure: { further } }));
    return tally;
  });
  const test = mergeTallies(shards).tests[0]!;
  test.causes.get("a")!.acceptedFor = "known";
  expect(unacceptedRuns(test)).toBe(expected);
});

// The run is made up: it has six switches, of which the even ones are stalls.

import { expect, it } from "vitest";
import { failureWith } from "../../../../results/test/flat-failure.ts";
import { Budget } from "../../../../runner/src/running/budget.ts";
import { searchFailure } from "../../../src/subject/shrinking/search-failure.ts";
import type { RunTrial } from "../../../src/subject/shrinking/trials.ts";

const cause = "a_test.go:7: lost";
const stalls = [2, 4, 6].map((switchNumber) => ({ switchNumber, atMs: switchNumber, delayMs: 1 }));

/** Returns undefined for a run without a verdict. */
type CausesOf = (switches: number, endsEarly: boolean) => readonly string[] | undefined;

async function marksOf(causesOf: CausesOf, { kind = "failed", length = 100 } = {}) {
  const runTrial: RunTrial = async (_job, { probe }, _end, { endsHangsEarly = false } = {}) => {
    const count = probe?.lastSwitch ?? 6;
    const causes = causesOf(count, endsHangsEarly);
    if (causes === undefined) return undefined;
    return {
      causes,
      lines: causes.map((each) => each.split(": ")[0]),
      switches: { count, stalls: stalls.filter(({ switchNumber }) => switchNumber <= count) },
      hungAfterMs: endsHangsEarly && causes.length > 0 ? 2000 : undefined,
    } as never;
  };
  const failure = failureWith({ kind, stalls } as never);
  const run = { job: { test: "TestA", seed: "1" }, failure, length };
  const searched = await searchFailure(
    { runTrial, capacity: 1, knownTrials: new Map(), planOf() {} } as never,
    { run, cause, deadlines: { whole: new Budget(3_600_000) } } as never,
    { maySearch: false, order: {}, replayedLog: undefined, notify() {}, onProgress() {} },
  );
  return searched?.own?.stalls?.map(({ isNeeded }) => isNeeded);
}

const failsFrom = (needed: number) => (switches: number) => (switches >= needed ? [cause] : []);

it.each([
  { needed: 4, marks: [undefined, true, false] },
  { needed: 5, marks: [undefined, undefined, false] },
  { needed: 0, marks: [false, false, false] },
])("marks only what it has shown, if $needed switches are needed", async ({ needed, marks }) => {
  expect(await marksOf(failsFrom(needed))).toEqual(marks);
});

it.each([undefined, ["a_test.go:7: gone"], ["a_test.go:8: gone"]].map((without) => ({ without })))(
  "does not call a stall needed if the result without it is $without",
  async ({ without }) => {
    const marks = await marksOf((switches) => (switches >= 4 ? [cause] : without));
    expect(marks).toEqual([undefined, undefined, false]);
  },
);

it("does not bisect a long run without a budget", async () => {
  expect(await marksOf(failsFrom(4), { length: 1e6 })).toBeUndefined();
});

it("confirms a hang with one run that has the full limit", async () => {
  const confirmed: number[] = [];
  const causesOf: CausesOf = (switches, endsEarly) => {
    if (!endsEarly) confirmed.push(switches);
    return failsFrom(4)(switches);
  };
  await marksOf(causesOf, { kind: "timeout" });
  expect(confirmed).toEqual([4]);
});

it.each([
  { why: "an earlier stall only makes the run slow", early: 2 },
  { why: "the run passes with a shorter limit", early: Infinity },
])("searches again with the full limit if $why", async ({ early }) => {
  const causesOf: CausesOf = (switches, endsEarly) => failsFrom(endsEarly ? early : 4)(switches);
  expect(await marksOf(causesOf, { kind: "timeout" })).toEqual([undefined, true, false]);
});

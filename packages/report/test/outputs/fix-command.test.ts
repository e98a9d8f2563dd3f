import { expect, it } from "vitest";
import { causesOf, count, emptyTally } from "../../../runner/src/results/tally.ts";
import { finished, someTests } from "../../../runner/test/support/tests.ts";
import { fixOf } from "../../src/outputs/fix-command.ts";

const replayCommand = (test: string) => `raft-stress ${test} -n 1 -r`;

function fixAfter(failed: number, total: number, context = {}, log = "my logs/a.log") {
  const tally = emptyTally(someTests);
  for (let i = 0; i < total; i++)
    count(tally, finished({ outcome: i < failed ? "fail" : "pass", ...(log && { log }) }));
  return fixOf(tally, [...causesOf(tally), ...causesOf(tally)], { replayCommand, ...context });
}

it("names the directory of the results once, and is absent without one", () => {
  expect(fixAfter(2, 2)?.command).toMatch(/ replay --check-fix ['"]my logs['"]$/);
  expect(fixAfter(2, 2, { resultDirectories: [] })).toBeUndefined();
});

it("says how to collect failures if the check has too few", () => {
  expect(fixAfter(4, 20)).toEqual({ command: expect.any(String) });
  expect(fixAfter(1, 200)?.collect).toMatch(
    / replay ['"]my logs\/a.log['"] -n 801 --explain-budget 0 -o ['"]my logs.more['"]$/,
  );
  expect(fixAfter(2, 200)).toMatchObject({
    note: expect.stringMatching(/about 7,800 runs .* before you edit$/),
    collect: expect.stringMatching(/ -n 301 /),
  });
  expect(fixAfter(1, 1, { resultDirectories: ["out"] }, "")?.collect).toMatch(/A -n 5 -r --expl/);
  expect(fixAfter(1, 1, { hasEarlierControl: true })).toEqual({ command: expect.any(String) });
});

it("says if a rare failure needs very many runs", () => {
  const { note, collect } = fixAfter(4, 2000)!;
  expect(note).toContain("about 4,800 runs");
  expect(collect).toBeUndefined();
});

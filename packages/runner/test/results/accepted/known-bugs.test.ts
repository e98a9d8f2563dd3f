import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { expect, it } from "vitest";
import { acceptCommands, knownBugNotes } from "../../../../report/src/outputs/known-bug.ts";
import { failureWith } from "../../../../results/test/flat-failure.ts";
import { project } from "../../../../system/test/support/project.ts";
import { FailureAcceptance } from "../../../src/results/accepted/acceptance.ts";
import { withFailuresOf, withKnownBug } from "../../../src/results/accepted/add-entries.ts";
import { readAccepted } from "../../../src/results/accepted/file.ts";
import { KnownCauses } from "../../../src/results/accepted/known-causes.ts";
import type { RunResult } from "../../../src/results/run-result.ts";
import { causesOf, count, emptyTally, hasFailed, rowsOf } from "../../../src/results/tally.ts";
import { finished, testInfo } from "../../support/tests.ts";

const test = { ...testInfo("TestFigure8", "", "go"), package: "." };
const failure = (cause: string, name?: string) =>
  failureWith({
    cause,
    ...(name && { knownBug: { name, library: "a/raft", summary: "it forgets" } }),
  });
const runWith = (found: RunResult["failure"]): RunResult => ({
  ...finished({}).result,
  outcome: "fail",
  failure: found!,
});
const fail = (cause: string, name?: string) => runWith(failure(cause, name));
const entry = (knownBug: string, more = {}) => ({ test: "Test*", knownBug, reason: "x", ...more });

function tallyOf(runs: readonly RunResult[], entries: readonly AcceptedFailure[] = []) {
  const tally = emptyTally([test]);
  for (const result of runs) count(tally, { test: 0, result, log: "out/1.log" });
  new FailureAcceptance("file", entries).mark(tally);
  return tally;
}

it("accepts a known bug with any symptom, but not that symptom without the diagnosis", () => {
  const entries = [entry("a")];
  const diagnosed = [fail("a stall", "a"), fail("no majority", "a")];
  expect(hasFailed(tallyOf(diagnosed, entries))).toBe(false);
  const known = new KnownCauses([test], new FailureAcceptance("file", entries));
  expect(known.isAccepted(0, diagnosed[0]!)).toBe(true);
  for (const other of [fail("a stall"), fail("a stall", "b")]) {
    expect(known.isAccepted(0, other)).toBe(false);
    expect(hasFailed(tallyOf([other, ...diagnosed], entries))).toBe(true);
    expect(hasFailed(tallyOf([...diagnosed, other], entries))).toBe(true);
  }
});

it("does not call the entry of a known bug unused", () => {
  const passed = tallyOf([finished({}).result]);
  expect(new FailureAcceptance("file", [entry("a")]).unused(passed)).toEqual([]);
});

it("accepts two known bugs with one symptom", () => {
  const runs = [fail("a stall", "a"), fail("a stall", "b")];
  expect(hasFailed(tallyOf(runs, [entry("a"), entry("b")]))).toBe(false);
});

it("does not accept the other failures of a run with a known bug", () => {
  const run = runWith({ ...failure("a stall", "a"), further: [failure("a race")] });
  expect(causesOf(tallyOf([run], [entry("a")])).map(({ text }) => text)).toEqual(["a race"]);
});

it("keeps to the test and the rate of an entry, which accept widens", () => {
  const runs = Array.from({ length: 20 }, (_, i) => fail(`symptom ${i % 2}`, "a"));
  expect(hasFailed(tallyOf(runs, [entry("a", { test: "TestOther" })]))).toBe(true);
  const limited = [entry("a", { maxRate: "10%" })];
  expect(hasFailed(tallyOf(runs, limited))).toBe(true);
  const widened = withFailuresOf(limited, rowsOf(tallyOf(runs)), "y", () => {});
  expect(widened).toEqual([entry("a", { maxRate: "100%" })]);
});

it("adds an entry for only the named bug, once", () => {
  const rows = rowsOf(tallyOf([fail("a stall", "a"), fail("a stall"), fail("a vote", "b")]));
  const add = (before: readonly AcceptedFailure[], name: string) =>
    withKnownBug(before, rows, { name, reason: undefined }, () => {});
  const entries = add([], "a");
  expect(entries).toEqual([entry("a", { reason: "a/raft: it forgets" })]);
  expect(add(entries, "a")).toEqual(entries);
  expect(() => add([], "c")).toThrow("no known bug 'c'; choose among a, b");
});

it("accepts a diagnosed failure as its bug, and by its symptom only without the diagnosis", () => {
  const accept = (runs: readonly RunResult[], before: readonly AcceptedFailure[] = []) =>
    withFailuresOf(before, rowsOf(tallyOf(runs)), "x", () => {});
  const diagnosed = [fail("a stall", "a"), fail("no majority", "a")];
  expect(accept(diagnosed)).toEqual([entry("a")]);
  expect(accept(diagnosed, [entry("a", { test: "TestFig*" })])).toHaveLength(1);
  expect(accept([...diagnosed, fail("a stall")])).toMatchObject([entry("a"), { cause: "a stall" }]);
});

it("says how many runs of a cause are a known bug, and how to accept them", () => {
  const [cause] = causesOf(tallyOf([fail("a stall", "a"), fail("a stall")]));
  expect(knownBugNotes(cause!, undefined)[0]).toContain("in 1 of 2 runs, this is a known bug");
  expect(acceptCommands(cause!, "bugs.json")).toEqual([
    expect.stringMatching(/ accept out --known-bug a --accepted bugs\.json$/),
  ]);
});

it("rejects an entry with both a known bug and a symptom", () => {
  const file = join(project({}), "accepted.json");
  writeFileSync(file, JSON.stringify({ version: 1, failures: [entry("a", { cause: "x" })] }));
  expect(() => readAccepted(file)).toThrow('remove either it or "cause"');
});

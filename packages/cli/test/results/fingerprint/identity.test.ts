import { spawnSync } from "node:child_process";
import {
  differences,
  fingerprintOf,
  type Identity,
  isSpecific,
  locationsOf,
  sourceLocationsIn,
} from "@raft-stress/results";
import type { HistoryEntry } from "@raft-stress/results/stored";
import { describe, expect, it } from "vitest";
import { anyCause } from "../../../../go-output/src/any-cause.ts";
import { changesOf } from "../../../../runner/src/results/history/changes.ts";
import { storedCauses } from "./stored-causes.ts";

const isMatch = (stored: object, found: Identity) => differences(stored, found).length === 0;

describe.each(storedCauses)("$release: $cause", ({ cause, matches, differs }) => {
  const [same, others] = [matches.map((it) => anyCause(it)!), differs.map((it) => anyCause(it)!)];
  const expected = [...same.map(() => true), ...others.map(() => false)];

  it("matches the same failures as in that release", () => {
    expect([...same, ...others].map((found) => isMatch({ cause }, found))).toEqual(expected);
  });

  it("has an id that tells the same failures apart, whatever their words are", () => {
    const stored = { ...fingerprintOf(same[0]!), cause: "former words" };
    expect([...same, ...others].map((found) => isMatch(stored, found))).toEqual(expected);
  });

  it("has the lines of its text in its id, so that stored anchors stay the same", () => {
    const lines = sourceLocationsIn(same[0]!.cause).map(({ file, line }) => `${file}:${line}`);
    expect(locationsOf(same[0]!.id)).toEqual(lines);
  });
});

it.each([
  ["50% tests passed, 2 tests failed out of 4\nre-run the failed cases verbosely"],
  ["[ERROR] Tests run: 3, Failures: 1, Errors: 0\n[ERROR] There are test failures."],
  ["3 tests completed, 1 failed\nBUILD FAILED in 15s"],
  ["Tests:       1 failed, 1 passed, 2 total\nRan all test suites."],
  ["Summary [ 0.2s] 2 tests run: 1 passed, 1 failed\nerror: test run failed"],
  ["# pass 1\n# fail 1\n# duration_ms 19"],
  ["Ran 2 tests in 0.001s\n\nFAILED (failures=1)"],
])("finds nothing specific in a runner's summary: %j", (output) => {
  expect(isSpecific(anyCause(output)!.id)).toBe(false);
});

it.each(["error: 3 failed attempts to connect", "error: entry lost\n1 passed, 1 failed"])(
  "takes %j for the message of the test",
  (output) => expect(anyCause(output)!.id.message).toMatch(/^error: /),
);

it("tells two missing modules apart, although Node's messages end in the same line", () => {
  const [first, second] = ["./aaa", "./bbb"].map((name) => {
    const args = ["-e", `require("${name}")`];
    return anyCause(spawnSync(process.execPath, args, { encoding: "utf8" }).stderr)!;
  });
  expect(first!.cause).toContain("Cannot find module './aaa'");
  expect(isMatch(fingerprintOf(first!), second!)).toBe(false);
  expect(first!.formerly).toEqual(second!.formerly);
  expect(first!.formerly![0]!.cause).toMatch(/^- .*_resolveFilename/);
});

describe("a history", () => {
  const night = (seed: string, cause: string, details?: object): HistoryEntry => ({
    ...{ v: 1, at: seed, subject: "ctest", seed, test: "replicates", failed: 1, total: 9 },
    causes: [cause],
    details: [details ?? {}],
  });
  const ofTest = (message: string) => ({
    id: { message },
    formerly: [{ cause: "Failed", isBroad: true }],
  });
  const isNew = (history: HistoryEntry[], tonight: HistoryEntry) =>
    changesOf(history, [tonight]).length > 0;

  it("compares ids where both nights have them", () => {
    const before = [night("1", "old words", { id: { check: "lost-write" } })];
    expect(isNew(before, night("2", "new words", { id: { check: "lost-write" } }))).toBe(false);
    expect(isNew(before, night("2", "old words", { id: { check: "data-race" } }))).toBe(true);
  });

  it("raises no alarm at the upgrade, and then no longer lets a broad cause hide new ones", () => {
    const [old, first] = [night("1", "Failed"), night("2", "late", ofTest("late"))];
    expect(isNew([old], first)).toBe(false);
    expect(isNew([old, first], night("3", "late", ofTest("late")))).toBe(false);
    expect(isNew([old, first], night("3", "lost", ofTest("lost")))).toBe(true);
  });
});

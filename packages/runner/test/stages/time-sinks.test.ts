import { expect, it } from "vitest";
import { TimeSinks } from "../../src/stages/time-sinks.ts";

const passed = (test: string, realMs: number) => ({
  job: { test },
  outcome: "pass",
  seconds: 6,
  realMs,
});
const hung = (realMs: number, seconds: number) => ({
  ...{ job: { test: "TestA" }, outcome: "timeout", failure: { kind: "timeout" }, realMs, seconds },
});

function linesFor(...results: object[]) {
  const sinks = new TimeSinks();
  return results.flatMap((result) => sinks.add(result as never) ?? []);
}

const quick = ["TestA", "TestB", "TestC"].map((test) => passed(test, 1000));

it("names a test that takes most of the time, once", () => {
  expect(linesFor(...quick, passed("TestD", 9000), passed("TestD", 9000))).toEqual([
    expect.stringMatching(/^TestD has taken 75% of the time so far/),
  ]);
});

it("is silent about short commands, few tests and even shares", () => {
  expect(linesFor(...quick, passed("TestD", 5000))).toEqual([]);
  expect(linesFor(passed("TestA", 1000), passed("TestB", 60_000))).toEqual([]);
  expect(linesFor(...["A", "B", "C", "D"].map((test) => passed(test, 9000)))).toEqual([]);
});

it("advises a shorter limit for hangs only if it is well above the passing runs", () => {
  expect(linesFor(...quick, hung(9000, 180))).toEqual([expect.stringContaining("-T 20s")]);
  expect(linesFor(...quick, hung(9000, 30))).toEqual([expect.stringContaining("--fail-fast")]);
  expect(linesFor(hung(20_000, 180))).toEqual([expect.stringContaining("--fail-fast")]);
});

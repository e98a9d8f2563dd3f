import { parseSeed } from "@raft-stress/results";
import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import type { RunResult } from "../../../runner/src/results/run-result.ts";
import { Budget } from "../../../runner/src/running/budget.ts";
import type { Executor } from "../../../runner/src/running/executor.ts";
import { investigate } from "../../src/shrinking/investigate.ts";

const job = { test: "T", iteration: 0, seed: "000000000000000a" };
const calls = Array.from({ length: 200 }, (_, i) => i + 1);

/** Returns fake runs that fail if these calls of S0 to S1 arrive. Each call is two events. */
function failsWith(needed: readonly number[], copied = 0): Executor {
  const resultOf = (one: RunResult["job"]): RunResult => {
    const ranges = parseSeed(one.seed)!.steps;
    const arrives = (call: number) =>
      ranges === undefined ||
      call <= copied ||
      ranges.some(({ first, last }) => first <= call && call <= last);
    const detail = (call: number, kind: string, peer: number) => ({ kind, call, peer });
    const entries = calls.filter(arrives).flatMap((call) => [
      { event: call, server: 0, detail: detail(call, "request", 1) },
      { event: call, server: 1, detail: detail(call, "arrival", 0) },
    ]);
    const hasFailed = needed.every(arrives);
    return {
      job: one,
      outcome: hasFailed ? "fail" : "pass",
      seconds: 1,
      realMs: 1,
      events: 1000 + entries.length,
      entries: entries as unknown as NonNullable<RunResult["entries"]>,
      ...(hasFailed && { failure: failureWith({ cause: "wrong", aspect: "safety" }) }),
    };
  };
  return {
    capacity: 2,
    run: async ({ jobs }, onResults) => {
      onResults(jobs.map((one, position) => [position, resultOf(one)]));
      return { type: "done" };
    },
    currentRuns: () => [],
    close: async () => {},
  };
}

const failed = { job, cause: "wrong", events: 1200, isSafety: true };

it("finds the calls that a safety failure needs", async () => {
  const found = await investigate(failsWith([7, 8, 150]), failed, new Budget(3_600_000));
  expect(found!.steps).toEqual({ count: 3, text: "3 RPCs", isMinimal: true });
  expect(found!.run.job.seed).toMatch(/:0-1\.7-8,0-1\.150$/);
});

it("keeps the run as it is when the seed would be too long", async () => {
  const odd = calls.filter((call) => call % 2 === 1);
  const { steps: none, run } = (await investigate(failsWith(odd), failed, new Budget(3_600_000)))!;
  expect(none).toBeUndefined();
  expect(run.job.seed).not.toContain(":");
});

it("counts the copies that arrive of calls which were left out", async () => {
  const { steps } = (await investigate(failsWith([7], 24), failed, new Budget(3_600_000)))!;
  expect(steps).toEqual({ count: 24, text: "24 RPCs", isMinimal: false });
  const longer = await investigate(failsWith([7], 150), failed, new Budget(3_600_000));
  expect(longer!.run.job).toEqual(job);
});

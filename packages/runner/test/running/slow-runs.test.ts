import { describe, expect, it } from "vitest";
import { LoadMonitor } from "../../src/running/machine-load.ts";
import { interruptedRuns, reportSlowRuns } from "../../src/running/slow-runs.ts";

describe("slow runs", () => {
  it("are reported after the given time, and again after each further such time", () => {
    const reported = new Map<string, number>();
    const job = { test: "TestX", iteration: 3, seed: "0f" };
    const at = (runMs: number) => {
      const lines: string[] = [];
      reportSlowRuns([{ job, runMs, where: "pid 7" }], 1000, reported, (line) => lines.push(line));
      return lines;
    };
    expect(at(999)).toEqual([]);
    expect(at(1100)).toEqual(["still running after 1.1 s: TestX, iteration 3, seed 0f, pid 7"]);
    expect(at(1900)).toEqual([]);
    expect(at(3100)).toHaveLength(1);
    reportSlowRuns([], 1000, reported, () => {});
    expect(reported.size).toBe(0);
  });

  it("beyond the first five are only counted", () => {
    const lines: string[] = [];
    const runs = Array.from({ length: 8 }, (_, iteration) => ({
      job: { test: "T", iteration, seed: "1" },
      runMs: 2000 + iteration,
    }));
    reportSlowRuns(runs, 1000, new Map(), (line) => lines.push(line));
    expect(lines).toHaveLength(6);
    expect(lines[0]).toContain("iteration 7,");
    expect(lines[5]).toBe("still running: 3 more runs, for at least 1s");
  });
});

it("an interrupted run says where it was, below its seed", () => {
  const job = { test: "TestX", iteration: 3, seed: "0f" };
  expect(interruptedRuns([{ job, runMs: 50_000, where: "at 67.0 s of virtual time" }])).toEqual([
    "interrupted after 50.0 s: TestX, iteration 3, seed 0f\n  at 67.0 s of virtual time",
  ]);
});

describe("the machine's load", () => {
  it("is smoothed over a second", () => {
    let load = 0;
    const watch = new LoadMonitor(() => load, 0);
    load = 10;
    expect(watch.now(100)).toBeCloseTo(10 * (1 - Math.exp(-0.1)));
    expect(watch.now(10_000)).toBeCloseTo(10, 2);
  });
});

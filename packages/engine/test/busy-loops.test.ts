import { expect, it } from "vitest";
import { BusyLoopFinder } from "../src/native/busy-loops.ts";

/** Gives a sample for each of 5 seconds of CPU time, after a virtual hour without any. */
function loopsIn(rounds: number, virtualMsPerSample: number) {
  const finder = new BusyLoopFinder();
  return [1, 2, 3, 4, 5].flatMap((second) => {
    const now = { cpuMs: 1000 * second, virtualMs: 3_600_000 + second * virtualMsPerSample };
    return finder.take({ line: second === 5 ? "a.go:1" : "b.go:2", rounds }, now) ?? [];
  });
}

it("names the hottest loop of a run that has become slower than real time", () => {
  expect(loopsIn(1e6, 10)).toEqual([{ line: "b.go:2", rounds: 4e6, cpuMs: 4000, virtualMs: 40 }]);
});

it("names no loop with few rounds, and none of a quick run", () => {
  expect([loopsIn(1000, 10), loopsIn(1e6, 5000)]).toEqual([[], []]);
});

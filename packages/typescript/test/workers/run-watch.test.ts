import { progressCells } from "@raft-stress/harness/progress";
import { expect, test } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { claimCells, RunWatch } from "../../src/workers/run-watch.ts";

test("the time of a run does not include waits for a processor", () => {
  let waitedMs = 500;
  const watch = new RunWatch(() => waitedMs);
  const cells = claimCells(watch.cells, 7);
  cells[progressCells.job] = 1;
  watch.advance(100);
  expect([watch.thread, watch.runMs]).toEqual([7, 0]);
  watch.advance(100);
  expect(watch.runMs).toBe(100);
  waitedMs += 80;
  watch.advance(100);
  expect([watch.runMs, watch.inEventMs]).toEqual([120, 120]);
  cells[progressCells.event] = 1;
  watch.advance(100);
  expect([watch.runMs, watch.inEventMs]).toEqual([220, 0]);
  cells[progressCells.pass] = 1;
  watch.advance(100);
  expect(watch.runMs).toBe(0);
});

test.runIf(has("linux"))("the time of a run includes the processor time of a busy thread", () => {
  const watch = new RunWatch();
  claimCells(watch.cells, 1)[progressCells.job] = 1;
  watch.advance(0);
  const startMs = performance.now();
  const startCpu = process.cpuUsage();
  while (process.cpuUsage(startCpu).user < 50_000);
  watch.advance(performance.now() - startMs);
  expect(watch.runMs).toBeGreaterThan(10);
});

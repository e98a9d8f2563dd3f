import { expect, it } from "vitest";
import type { GoRun } from "../src/go-run.ts";
import { isHang } from "../src/slow-detector.ts";

const stopped = { stopped: "busy", cpuMs: 20_000, virtualMs: 5000, wakeUps: 1000, verdict: {} };
const finished = { cpuMs: 100, virtualMs: 30_000, wakeUps: 9000, verdict: {} };
const lab = { gaps: [] };

it.each([
  ["a test that is otherwise quick", {}, {}, true],
  ["a test that is slow anyway", {}, { cpuMs: 2000 }, false],
  ["a run that has long passed the test's end", { virtualMs: 90_000 }, { cpuMs: 2000 }, true],
  ["a test whose other run has not ended", {}, { stopped: "busy" }, false],
  ["a lab that has done only a part of its work", lab, {}, false],
  ["a lab that has done more than all its work", { ...lab, wakeUps: 1e6 }, {}, true],
])("judges a run that was stopped under the race detector: %s", (_, run, other, hangs) => {
  expect(isHang({ ...stopped, ...run } as GoRun, { ...finished, ...other } as GoRun)).toBe(hangs);
});

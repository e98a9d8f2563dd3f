import { expect, it } from "vitest";
import { simulationRemark } from "../../src/reports/simulation-remark.ts";
import { proofOf } from "../../src/subjects/go/shrinking/finding.ts";

const line = { file: "queue.go", line: 43 };
const stalls = [{ atMs: 10, delayMs: 20, phase: "before", place: "queue.go:9", callers: [] }];
const cause = { count: 2, tests: [{ found: { stalled: 2 } }], shortest: {} } as never;

/** A failure with stalls, which an experiment has reproduced by delaying some lines. */
function reproducedWith(delaysMs: readonly number[]) {
  const proof = proofOf({
    type: "slowLines",
    lines: delaysMs.map((delayMs) => ({ ...line, found: line, phase: "before", delayMs })),
    replay: { variation: {}, seeds: [] },
    rate: { failed: 20, runs: 20 },
    control: { failed: 0, runs: 20 },
  } as never);
  return { failure: { stalls, proof } } as never;
}

it("does not mention stalls if another order of goroutines is enough for the failure", () => {
  const shown = reproducedWith([0]);
  expect(simulationRemark(cause, shown)).toBeUndefined();
});

it("mentions stalls if the failure needs any line to be late", () => {
  const shown = reproducedWith([0, 5]);
  expect(simulationRemark(cause, shown)?.sentence).toContain("2 failed runs had injected stalls");
});

it("does not mention stalls if the run also fails without them", () => {
  const shown = { failure: { stalls: [{ ...stalls[0], isNeeded: false }] } } as never;
  expect(simulationRemark(cause, shown)).toBeUndefined();
});

it("does not doubt the simulation if the control runs of an experiment have passed in it", () => {
  const shortest = { control: { outcome: "pass", command: "real" } };
  const alwaysFailed = { count: 8, tests: [], shortest } as never;
  expect(simulationRemark(alwaysFailed, { failure: {} } as never)?.sentence).toContain("at fault");
  expect(simulationRemark(alwaysFailed, reproducedWith([0]))).toBeUndefined();
});

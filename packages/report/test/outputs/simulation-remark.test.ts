import { expect, it } from "vitest";
import { proofOf } from "../../../go/src/subject/shrinking/finding.ts";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { simulationRemark } from "../../src/outputs/simulation-remark.ts";

const line = { file: "queue.go", line: 43 };
const stalls = [{ atMs: 10, delayMs: 20, phase: "before", place: "queue.go:9", callers: [] }];
const cause = { count: 2, tests: [{ found: { neededDelayMs: 23.4 } }], shortest: {} } as never;

/** A failure with stalls, which an experiment has reproduced by delaying some lines. */
function reproducedWith(delaysMs: readonly number[]) {
  const proof = proofOf({
    type: "slowLines",
    lines: delaysMs.map((delayMs) => ({ ...line, found: line, phase: "before", delayMs })),
    delayedMs: delaysMs.reduce((a, b) => a + b),
    replay: { variation: {}, seeds: [] },
    rate: { failed: 20, runs: 20 },
    control: { failed: 0, runs: 20 },
  } as never);
  return { failure: failureWith({ stalls, proof } as never) } as never;
}

const sentenceFor = (shown: never) => simulationRemark(cause, shown)?.sentence;

it("says that no delay is needed if another order of goroutines is enough", () => {
  expect(sentenceFor(reproducedWith([0]))).toBe("This failure needs no injected delay.");
});

it("gives the least delay with which any experiment has failed", () => {
  expect(sentenceFor(reproducedWith([0, 5]))).toContain("needs about 5 ms");
  expect(sentenceFor(reproducedWith([50]))).toContain("needs about 23 ms");
});

it("says that no delay is needed if the run also fails without its stalls", () => {
  const failure = failureWith({ stalls: [{ ...stalls[0], isNeeded: false }] } as never);
  expect(sentenceFor({ failure } as never)).toContain("no injected delay");
});

it("says nothing about delay that was not measured", () => {
  const unmeasured = { count: 2, tests: [{ found: { stalled: 2 } }], shortest: {} } as never;
  expect(simulationRemark(unmeasured, reproducedWith([5]))).toBeUndefined();
});

it("does not doubt the simulation if the control runs of an experiment have passed in it", () => {
  const shortest = { control: { outcome: "pass", command: "real" } };
  const alwaysFailed = { count: 8, tests: [], shortest } as never;
  const unproven = { failure: failureWith({}) } as never;
  expect(simulationRemark(alwaysFailed, unproven)?.sentence).toContain("at fault");
  expect(simulationRemark(alwaysFailed, reproducedWith([0]))).toBeUndefined();
});

import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import type { RunResult } from "../../../runner/src/results/run-result.ts";
import type { GoRun } from "../../src/go-run.ts";
import { withComparison } from "../../src/subject/state-evidence.ts";

it("does not list a field as compared if the recorded repetition shows that it is local", () => {
  const failure = failureWith({ cause: "a wrong value" });
  const data = { kind: "comparedField", field: "data" };
  const local = { kind: "comparedField", field: "waiters" };
  const other = { kind: "realTime", reason: "waiters" };
  const result = { outcome: "fail", failure, facts: [data, local, other] } as unknown as RunResult;
  const replicas = { compared: ["data"], failures: [], findings: [] };
  const recorded = { replicas, verdict: { outcome: "fail", failure } } as unknown as GoRun;
  expect(withComparison(result, recorded, false).facts).toEqual([data, other]);
});

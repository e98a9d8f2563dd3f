import type { GoRun } from "@raft-stress/go";
import { expect, it } from "vitest";
import { failureWith } from "../../../../results/test/flat-failure.ts";
import type { RunResult } from "../../../src/results/run-result.ts";
import { withComparison } from "../../../src/subjects/go/state-evidence.ts";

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

import { expect, it } from "vitest";
import { parsePlan } from "../../go/src/any-plan.ts";
import { ReportLimit } from "../../go/src/raft/report-limit.ts";
import { clusterPlanOf } from "../src/generator.ts";
import { isLongPlan, longLogTest } from "../src/long-log.ts";
import type { System } from "../src/record.ts";
import { clusterLanguage } from "../src/steps.ts";

const system: System = {
  ...{ servers: 3, electionMs: 100, recoveryMs: 3000, hasStaleReads: false },
  ...{ methods: [], actions: [], longLogWrites: 5000 },
};
const plansOf = (changes: Partial<System> = {}) =>
  [..."0123456789"].map((digit) =>
    clusterPlanOf(longLogTest, digit.repeat(16), { ...system, ...changes }),
  );

it("a follower misses a large state and half of a long log, and is read before it restarts", () => {
  const order =
    /^cluster:3 fill:(\d+) \w+:([FG]) \S+ grow:[23]\d \w+:(\d+) .*catchUp:\2 .*readAll:\2 /;
  for (const plan of plansOf()) {
    const [, early, , missed] = order.exec(plan)!;
    expect(Number(early) + Number(missed)).toBe(5000);
    expect(Number(missed)).toBeGreaterThanOrEqual(2500);
    expect(parsePlan([clusterLanguage], plan).at(-1)).toEqual(["finalRestart"]);
  }
});

it("a long log restarts no server that keeps its data in memory", () => {
  for (const plan of plansOf({ failsRestart: true })) expect(plan).not.toMatch(/kill|restart/i);
});

it("a written plan with many writes is long too", () => {
  expect(isLongPlan(`cluster:3${" write:L:64 wait:100".repeat(140)}`)).toBe(true);
  expect(isLongPlan("cluster:3 write:L:64 fill:100")).toBe(false);
  expect(isLongPlan("cluster:3 grow:1")).toBe(true);
  expect(isLongPlan("trial")).toBe(false);
});

it("served calls raise the limit on reports, until one has been dropped", () => {
  const limit = new ReportLimit();
  limit.addServedCall();
  expect(limit.isReachedBy(500_100)).toBe(false);
  expect(limit.isReachedBy(500_200)).toBe(true);
  limit.addServedCall();
  expect(limit.isReachedBy(500_200)).toBe(true);
});

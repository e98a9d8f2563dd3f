import { expect, it } from "vitest";
import { parsePlan } from "../../go/src/any-plan.ts";
import { clusterPlanOf } from "../src/generator.ts";
import { clusterScenarios } from "../src/scenarios.ts";
import { clusterLanguage } from "../src/steps.ts";
import { workloadsIn } from "../src/workload-plans.ts";

const system = {
  ...{ servers: 3, electionMs: 200, recoveryMs: 0, hasStaleReads: false },
  ...{ methods: ["Transfer", "AddMember"], actions: ["snapshot"] },
};

it("every generated plan has all workloads, and otherwise the same steps as without them", () => {
  for (const [at, test] of Object.keys(clusterScenarios).entries()) {
    const seed = String(at).padStart(16, "7");
    const planWith = (...workloads: string[]) =>
      parsePlan(
        [clusterLanguage],
        clusterPlanOf(test, seed, { ...system, workloads, hasHooks: true }),
      );
    const steps = planWith("Lock", "watch");
    expect(workloadsIn(steps)).toEqual(["Lock", "watch"]);
    const others = steps.filter(([, name]) => name !== "Lock");
    expect(others).toEqual(planWith("watch"));
    expect(others.filter(([, name]) => name !== "watch")).toEqual(planWith());
  }
});

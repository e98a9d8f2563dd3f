// The plan of each run of part X.
import { formatPlan } from "../text.ts";
import { type Scenario, scenarios } from "./scenarios.ts";
import { type Ability, labStepDefinitions } from "./steps.ts";
import { PlanWriter } from "./writer.ts";

/** Returns the scenario of a test such as TestPartitions3X, or undefined. */
export function scenarioOf(test: string): Scenario | undefined {
  const name = /^Test(\w+)[23]X$/.exec(test)?.[1] ?? "";
  return Object.hasOwn(scenarios, name) ? scenarios[name] : undefined;
}

/** The seed has 16 hexadecimal digits. Steps that need one of the `lacking` are left out. */
export function generatePlan(test: string, seed: string, lacking: readonly Ability[] = []): string {
  const scenario = scenarioOf(test)!;
  // The 2X and 3X names of a test get the same plans.
  const w = new PlanWriter(seed, test.slice(0, -2));
  w.size = w.pick(scenario.servers);
  w.add("servers", w.size).add(
    "snapshots",
    w.chance(scenario.snapshots ?? 50) ? w.logUniformInt(1, 12) : 0,
  );
  scenario.write(w);
  const isPossible = (needs?: Ability) => needs === undefined || !lacking.includes(needs);
  return formatPlan(w.steps.filter(([verb]) => isPossible(labStepDefinitions[verb]!.needs)));
}

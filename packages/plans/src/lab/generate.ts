// The plan of each run of part X.
import type { Step } from "../language.ts";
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
  const steps = withNetworkFaults(w, scenario);
  const isPossible = (needs?: Ability) => needs === undefined || !lacking.includes(needs);
  return formatPlan(steps.filter(([verb]) => isPossible(labStepDefinitions[verb]!.needs)));
}

/** Adds the faults of the network that last for the whole plan, so each `calm` renews them. */
function withNetworkFaults(w: PlanWriter, { network = {} }: Scenario): readonly Step[] {
  const faults: Step[] = [];
  // The course's network delays replies, and loses messages, about as much.
  if (w.chance(network.late ?? 0)) faults.push(["lateReplies", "2200"]);
  if (w.chance(network.lossy ?? 0)) faults.push(["lose", "10"]);
  const start = w.steps.findIndex(([verb]) => labStepDefinitions[verb]!.position === undefined);
  return w.steps.flatMap((step, i) =>
    i === start || w.steps[i - 1]?.[0] === "calm" ? [...faults, step] : [step],
  );
}

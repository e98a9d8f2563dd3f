// The tests of part 2X. Each run executes a plan of @raft-stress/plans.
import {
  generatePlan,
  labLanguage,
  parseSteps,
  type Step,
  scenarios,
  sizeOf,
} from "@raft-stress/plans";
import type { Lab } from "../lab/lab.ts";
import { type LabTest, raftTest } from "../lab/lab-test.ts";
import { FaultPhase } from "./fault-phase.ts";
import { PlanInterpreter } from "./interpreter.ts";
import { checkLeaderStays, checkNoIndexSkipped } from "./liveness.ts";
import { agree } from "./plan-checks.ts";
import { reachedEvents } from "./reached-events.ts";

/** A plan ends with its last step, and not at a time. */
const endless = { minMs: 2 ** 30, maxMs: 2 ** 30 };

async function runPlan(lab: Lab, steps: readonly Step[]): Promise<void> {
  const { cluster } = lab;
  const phase = new FaultPhase(lab, endless);
  const plan = new PlanInterpreter(phase);
  lab.plan = plan;
  cluster.network.longDelays = false;
  cluster.snapshotInterval = Infinity;
  const has = (wanted: string) => steps.some(([verb]) => verb === wanted);
  // Snapshots are too rare to be in a sample of all requests.
  const methods = has("snapshots") && lab.random.chance(70) ? /snapshot/i : undefined;
  if (has("repeat") || has("flood")) phase.recordRequests(methods);
  for (const step of steps) await plan.take(step);
  plan.begin();
  checkNoIndexSkipped(lab, lab.allServers(), await agree(plan));
  await checkLeaderStays(phase, lab.allServers());
  if (plan.hasSkippedCrash && !cluster.hasPersisted()) lab.count("skippedCrashes");
}

/** In the order of `raft-stress list`. */
export const beyondTests: readonly LabTest[] = Object.entries(scenarios).map(
  ([name, { title, servers, requires }]) => {
    const test = {
      ...raftTest("2X", name, servers, title, async () => {}),
      requires,
      reaches: reachedEvents[name] ?? [],
    };
    return {
      ...test,
      withPlan(seed, text = generatePlan(test.name, seed)) {
        const steps = parseSteps(labLanguage, text);
        const { run } = raftTest("2X", name, servers, title, (lab) => runPlan(lab, steps));
        const snapshots = steps.some(([verb]) => verb === "snapshots");
        return { ...test, servers: sizeOf(steps), snapshots, plan: text, run };
      },
    };
  },
);

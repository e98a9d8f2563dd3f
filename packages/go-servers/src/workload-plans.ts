// Adds the user's workloads to a generated plan, and finds those that a plan names.
import type { Step } from "@raft-stress/plans";
import type { System } from "./record.ts";
import { clusterLanguage } from "./steps.ts";
import { ClusterWriter } from "./writer.ts";

export function workloadsIn(steps: readonly Step[]): readonly string[] {
  const workloadSteps = steps.filter(
    ([verb]) => clusterLanguage.definitions[verb]!.method === "Workloads",
  );
  return [...new Set(workloadSteps.map(([, name]) => name!))];
}

/** Each workload has its own random stream, so selecting it changes nothing else in a plan. */
export function withWorkloads(
  steps: readonly Step[],
  seed: string,
  system: System,
): readonly Step[] {
  const additions = (system.workloads ?? []).map((name) => {
    const w = new ClusterWriter(seed, `workload ${name}`, system);
    const gapMs = w.ms(0.1, 1);
    // Steady load can hide a bug, for example by causing a newer snapshot.
    const isSteady = w.chance(60);
    let [isRunning, isFirst] = [false, true];
    return steps.map(([verb, set = "", count], index) => {
      isRunning &&= verb !== "quiet";
      // Some steps must come directly after the first.
      if (clusterLanguage.definitions[steps[index + 1]?.[0] ?? "wait"]!.position !== undefined)
        return [];
      // Minutes of load would cost far more than the rest of the plan.
      if (/^(?:outage|blackout)$/.test(steps[index + 1]?.[0] ?? "")) return [];
      if (!isRunning && (isFirst || isSteady || verb === "load")) {
        w.add("workload", name, gapMs);
        [isRunning, isFirst] = [true, false];
      }
      if (verb === "write" && w.chance(isSteady ? 25 : 75))
        w.add("invoke", name, set, w.logUniformInt(1, Math.min(Number(count), 8)));
      return w.steps.splice(0);
    });
  });
  return steps.flatMap((step, index) => [step, ...additions.flatMap((added) => added[index]!)]);
}

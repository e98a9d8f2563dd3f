// Injects the faults of part X while another test does its own work.
import { type LabFault, labStepDefinitions, PlanWriter } from "@raft-stress/plans";
import { formatSeed } from "@raft-stress/results";
import type { FaultPhase } from "./fault-phase.ts";
import { PlanInterpreter } from "./interpreter.ts";

/** Repeats random `faults` until the end of the phase. Only cuts, crashes and pauses last. */
export async function injectRounds(
  phase: FaultPhase,
  faults: readonly LabFault[],
  { hasCommands = true } = {},
): Promise<void> {
  const { random, lab } = phase;
  const writer = new PlanWriter(formatSeed({ high: random.word() >>> 0, low: 0 }), "rounds");
  writer.size = lab.servers;
  const plan = new PlanInterpreter(phase);
  writer.add("servers", lab.servers);
  while (phase.isActive) {
    writer.pick(faults)(writer);
    // A round must take time even if it has no effect.
    for (const step of writer.wait(1, 20).steps.splice(0)) {
      const isCommand = labStepDefinitions[step[0]]!.needs === "commands";
      if (phase.isActive && (hasCommands || !isCommand)) await plan.take(step);
    }
  }
  plan.calm();
}

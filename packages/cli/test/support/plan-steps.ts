import { labLanguage } from "@raft-stress/plans";
import { clusterLanguage } from "../../../go-servers/src/steps.ts";

/** Returns the verbs of a plan's language that the log of its run does not show as executed. */
export function verbsNotExecuted(plan: string, log: string): readonly string[] {
  const executed = new Set(log.match(/(?<=^=== PLAN [\d.]+ s: step \d+, )\w+/gm));
  const { definitions } = plan.startsWith("cluster:") ? clusterLanguage : labLanguage;
  return Object.keys(definitions).filter((verb) => !executed.has(verb));
}

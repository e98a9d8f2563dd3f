// Finds the faults that a plan has injected and not ended when a run makes no progress.

import type { PlanRun } from "@raft-stress/go/kind";
import { describePlan, parseSteps } from "@raft-stress/plans";
import { clusterLanguage } from "./steps.ts";

const ofLinks = ["heal", "mend"];
const ofProcesses = ["start", "restart", "upgrade"];

/** The verbs that may end each lasting fault. Their servers are ignored, to claim less. */
const endings: Readonly<Record<string, readonly string[]>> = {
  ...{ isolate: ofLinks, split: ofLinks, cut: ofLinks, slow: ofLinks, throttle: ofLinks },
  ...{ drop: ["heal"], duplicate: ["heal"], reorder: ["heal"], delay: ["heal"] },
  ...{ kill: ofProcesses, stop: ofProcesses, powerOff: ofProcesses },
  ...{ pause: ["resume"], stallDisk: ["resumeDisk"], fillDisk: ["freeDisk"] },
  ...{ clockAhead: ["resetClock"], clockBehind: ["resetClock"], latency: ["latency"] },
};

/** Returns a note, unless no fault lasts. The end of a plan heals all of them. */
export function faultsInForce(plan: string, { steps: executed }: PlanRun): readonly string[] {
  const steps = parseSteps(clusterLanguage, plan);
  const last = executed.at(-1)?.position ?? steps.length;
  if (last >= steps.length) return [];
  const verbs = steps.slice(0, last + 1).map(([verb]) => verb);
  const lasting = describePlan(clusterLanguage, plan, executed).filter((_, i) => {
    const later = verbs.slice(i + 1);
    return endings[verbs[i] ?? ""]?.every((ending) => !later.includes(ending));
  });
  return lasting.length > 0 ? [`faults still in force: ${lasting.join("; ")}`] : [];
}

import type { PackageFacts, TestKind } from "@raft-stress/go/kind";
import { labLanguage } from "@raft-stress/plans";
import { isLabBuild } from "./detection.ts";
import { type LabFacts, labHooks, noLab } from "./instrumentation.ts";
import { planOf, planTestsIn } from "./plans/tests.ts";
import { labReader } from "./reader.ts";
import { withoutInferences } from "./recognition/handlers.ts";
import { layoutOf } from "./recognition/layout.ts";
import { recognise } from "./recognition/recognise.ts";
import { labRuntime } from "./runtime.ts";
import { labProfile } from "./schedule.ts";
import { isTesterRace } from "./tester-race.ts";

/** The course's tester allows 120 s. A much longer limit would waste time on runs that hang. */
const defaultTimeoutMs = 180_000;

/** Returns the virtual time that a correct Raft may need for a plan. */
function planDurationMs(plan = ""): number {
  // Allow 10 s for any step but `wait`. The slowest, `heartbeats`, has four elections and waits 5
  // s.
  const msOf = (step: string) => Number(/^wait:(\d{1,5})$/.exec(step)?.[1] ?? 10_000);
  return plan.split(/\s+/).reduce((sum, step) => sum + msOf(step), 0);
}

/** The tests of a package that uses labrpc: the course's own, and those of part X. */
export const labKind: TestKind<PackageFacts & Partial<LabFacts>> = {
  addedTests: planTestsIn,
  runtime: labRuntime,
  instrument: (build, inner) => labHooks(build) ?? inner,
  // A lab has no second binary, so its observer is always there, and idle until it is asked for.
  needsObserver: (build) => isLabBuild(build) || undefined,
  derivedFacts: ({ handlers = [] }, names) => ({
    // Inferences are read only once they are confirmed.
    messageLayout: layoutOf(withoutInferences(recognise(handlers, names).rpcs)),
    // Each run's reader gets a copy of the facts, and needs no handlers.
    handlers: [],
  }),
  hasServers: true,
  recordedBinaries: () => "none",
  owns: (_, { isLab }) => isLab,
  planOf: (test, seed, { plans = noLab.plans }) => planOf(test, seed, plans),
  planLanguage: labLanguage,
  profile: labProfile,
  reader: (request, known) => labReader(request, { ...noLab, ...known }),
  isTesterRace,
  timeoutMs: (plan) => Math.max(defaultTimeoutMs, defaultTimeoutMs / 3 + planDurationMs(plan)),
  explainBudgetMs: 30_000,
  breakAt: "failure",
};

import type { ScheduleProfile } from "@raft-stress/engine/run/schedule";
import { dayMs } from "@raft-stress/engine/run/variation";
import type { TestKind } from "@raft-stress/go/kind";
import { plainProfile } from "@raft-stress/go/kind";
import { withStateHooks } from "@raft-stress/go/raft";
import { membershipChanges } from "./actions.ts";
import { clusterPlanOf } from "./generator.ts";
import { usesLibrary, withLibraryHooks } from "./libraries/instrumentation.ts";
import { choiceText } from "./own-raft/candidates.ts";
import { type ServerFacts, serversReader } from "./reader.ts";
import { serversRuntime } from "./runtime.ts";
import { timelineOf } from "./shown-timeline.ts";
import { clusterFileIn, mayStartItself, withDriver } from "./sources.ts";
import { clusterLanguage, fieldsOfTrial, isTrialPlan } from "./steps.ts";

/** The faults of a plan disturb real servers more than stalls would. */
const serversProfile: ScheduleProfile = {
  ...plainProfile,
  defaultMix: ({ plain, locks, starts, points, stalls, lateStarts }, hasLongDelays) => [
    ...[plain, locks, starts, points],
    ...[hasLongDelays ? locks : plain, stalls, lateStarts, points],
  ],
  hasVariedStalls: false,
  hasFilePoints: false,
};

/** Stands in for the user's system before the trial run. Its plans have all kinds of steps. */
const placeholderSystem = {
  ...{ servers: 5, electionMs: 1000, recoveryMs: 0, hasStaleReads: false },
  methods: ["Transfer", "Delete", "LargeValueSize", ...Object.keys(membershipChanges)],
  actions: ["snapshot"],
  workloads: ["watch"],
  hasHooks: true,
};

/**
 * Pads a plan so that plans with a common prefix give runs with a common prefix. See stepsOf in
 * runtime/cluster.
 */
function padPlan(plan: string): string {
  const [text, unit] = [plan.trim().replaceAll(/\s+/g, " "), 4096];
  return text.padEnd(Math.ceil(text.length / unit) * unit);
}

/** See runtime/rafts/own/hooks.go. The driver must not look for a leader in a misread field. */
function stateModeOf(plan: string | undefined, { stateReading }: ServerFacts): string {
  const modes = { off: "0", trial: "1", confirmed: "2" };
  if (isTrialPlan(plan)) return modes.trial;
  const isConfirmed = stateReading !== undefined && stateReading.gaps.role === undefined;
  return isConfirmed ? modes.confirmed : modes.off;
}

function fieldsVariable(plan: string | undefined, { fieldChoice }: ServerFacts) {
  const fields = isTrialPlan(plan) ? fieldsOfTrial(plan!) : fieldChoice && choiceText(fieldChoice);
  return fields === undefined ? undefined : { RAFT_STRESS_FIELDS: fields };
}

/** The fault-injection tests of a package that declares RaftStressCluster. */
export const serversKind: TestKind<ServerFacts> = {
  addedTests: (directory) => clusterFileIn(directory)?.tests ?? [],
  runtime: serversRuntime,
  instrument(build, inner) {
    const withClusterDriver = withDriver(build, inner);
    // A server is a program that the driver starts, or the test binary itself.
    const mayBeServer = withClusterDriver !== inner || "clusterTests" in (build.startedBy ?? {});
    if (!mayBeServer) return inner;
    const hooked = withLibraryHooks(build, withClusterDriver);
    // The package's other tests must not pay for hooks that only servers need.
    const isOnlyDriver = build.tested !== undefined && !mayStartItself(build.tested);
    if (usesLibrary(build) || isOnlyDriver) return hooked;
    return withStateHooks(build, hooked, { hasTrial: true });
  },
  // `instrument` has decided which binaries get it.
  needsObserver({ tested, startedBy = {} }) {
    const isOwn = tested ? serversKind.addedTests(tested).length > 0 : "clusterTests" in startedBy;
    return isOwn ? false : undefined;
  },
  hasServers: true,
  recordedBinaries: (directory) => (mayStartItself(directory) ? "all" : "programs"),
  numbersEventsLater: true,
  owns: (test, { clusterTests }) => clusterTests?.includes(test) ?? false,
  planOf: (test, seed, { system = placeholderSystem }) => clusterPlanOf(test, seed, system),
  planLanguage: clusterLanguage,
  isTrialPlan,
  profile: () => serversProfile,
  environment: ({ plan, skipsFinalChecks, stopsLivelockEarly }, known) => ({
    RAFT_STRESS_STATE: stateModeOf(plan, known),
    ...fieldsVariable(plan, known),
    ...(plan !== undefined && { RAFT_STRESS_PLAN: padPlan(plan) }),
    // The one processor of a run would otherwise stop all servers for a second at each snapshot.
    ...(plan?.includes("grow:") && { RAFT_STRESS_WORK_SPEED: "100" }),
    RAFT_STRESS_HASTY: skipsFinalChecks ? "2" : stopsLivelockEarly ? "1" : "0",
  }),
  judgesAssertions: true,
  reader: serversReader,
  timelineOf,
  whyNoReplicas: "no FSM of hashicorp/raft was found",
  // Each step and each check has its own timeout.
  timeoutMs: () => dayMs,
  // A run takes about ten times as long as one of a lab.
  explainBudgetMs: 180_000,
  breakAt: "end",
};

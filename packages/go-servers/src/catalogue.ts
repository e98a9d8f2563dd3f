// The tests of real servers and their plans. Each command loads this, so it imports little.
export { longLogTest } from "./long-log.ts";
export type { System } from "./record.ts";
export { eventsOfClusterTests, requiredOfClusterRun, requiredVerbsOf } from "./requirements.ts";
export { clusterScenarios } from "./scenarios.ts";
export { type ClusterFile, clusterFileIn, packageNameIn } from "./sources.ts";
export { clusterLanguage, isTrialPlan, trialPlanWith } from "./steps.ts";
export { workloadsIn } from "./workload-plans.ts";

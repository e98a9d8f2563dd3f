export type { System } from "./record.ts";
export { clusterPlanOf, clusterScenarios } from "./scenarios.ts";
export { type ClusterFile, clusterFileIn, packageNameIn } from "./sources.ts";
export { clusterLanguage, trialPlan } from "./steps.ts";

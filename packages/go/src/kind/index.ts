export { withAssertions } from "../assertions/reports.ts";
export { sdkModule } from "../assertions/sdk.ts";
export { withPlan } from "../plan-failure.ts";
export { PlanCollector, type PlanReport, type PlanRun } from "../plan-reports.ts";
export { type ComparedRun, compareReadings } from "../replicas/comparison.ts";
export { ReplicaReadings } from "../replicas/readings.ts";
export { plainProfile } from "./plain.ts";
export { checkCountsWith, ObservedState } from "./state.ts";
export type { KindFindings, PackageFacts, ReadRequest, TestKind } from "./test-kind.ts";

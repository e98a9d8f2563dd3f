export type { Variation } from "@raft-stress/engine/run/variation";
export { parsePlan } from "./any-plan.ts";
export { compileTests } from "./compile.ts";
export type { GoJob, GoRun } from "./go-run.ts";
export { GoRunner } from "./go-runner.ts";
export { plainKind } from "./kind/plain.ts";
export type { TestKind } from "./kind/test-kind.ts";

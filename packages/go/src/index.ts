export {
  CannotCompile,
  NeedsRealTime,
  whyNotCompiled,
} from "@raft-stress/engine/build/go-tool";
export type { BusyLoop } from "@raft-stress/engine/native/busy-loops";
export { wholeOutput } from "@raft-stress/engine/run/output";
export type { BreakPoint } from "@raft-stress/engine/run/runner";
export type { Switches } from "@raft-stress/engine/run/switches";
export type { Variation } from "@raft-stress/engine/run/variation";
export { parsePlan } from "./any-plan.ts";
export type { AssertionFacts } from "./assertions/instrumentation.ts";
export { type CompiledTests, compileTests } from "./compile.ts";
export { explainByStacks } from "./explain/by-stacks.ts";
export type { GoJob, GoRun } from "./go-run.ts";
export { GoRunner } from "./go-runner.ts";
export { plainKind } from "./kind/plain.ts";
export { leadOfEntry, sliceLeads } from "./kind/slice/leads.ts";
export type { TestKind } from "./kind/test-kind.ts";
export { passesThrough } from "./recorder/checkpoints.ts";
export { isDelayedStart } from "./recorder/code-timeline.ts";
export { isTesterFile } from "./verdict/tester-files.ts";

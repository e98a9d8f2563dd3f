// NeedsPrograms is the name that b704044 exported for NeedsRealTime.

export type { AssertionFacts } from "./assertions/instrumentation.ts";
export { type CompiledTests, compileTests } from "./compile.ts";
export {
  CannotCompile,
  NeedsRealTime,
  NeedsRealTime as NeedsPrograms,
  whyNotCompiled,
} from "./engine/build/go-tool.ts";
export type {
  CodeBlock,
  CompileRequest,
  SimulationIdentity,
} from "./engine/build/target.ts";
export type { BusyLoop } from "./engine/native/busy-loops.ts";
export { wholeOutput } from "./engine/run/output.ts";
export type { BreakPoint } from "./engine/run/runner.ts";
export type { SwitchedLine, Switches } from "./engine/run/switches.ts";
export type { Variation } from "./engine/run/variation.ts";
export type { GoJob, GoRun, GoRunnerOptions } from "./go-run.ts";
export { GoRunner } from "./go-runner.ts";
export { gapLine, gapsInHooks, uncheckedWith } from "./lab/gaps.ts";
export { isDelayedStart } from "./recorder/code-timeline.ts";
export { isTesterFile } from "./verdict/tester-files.ts";

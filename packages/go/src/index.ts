// NeedsPrograms is the name in b704044.
export {
  CannotCompile,
  NeedsRealTime,
  NeedsRealTime as NeedsPrograms,
  whyNotCompiled,
} from "./build/go-tool.ts";
export type { CodeBlock, CompiledTests, CompileRequest, Simulation } from "./build/target.ts";
export { isTesterFile } from "./build/tester-files.ts";
export type { Gap } from "./checks/calls.ts";
export { gapLine, gapsInHooks, uncheckedWith, unknownNames } from "./checks/gaps.ts";
export { compileTests } from "./compile.ts";
export { GoRunner } from "./go-runner.ts";
export {
  type Frame,
  type Note,
  parseNotes,
  type ServerLabel,
  type Struct,
  type Value,
} from "./notes/notes.ts";
export type { BreakPoint, GoJob, GoRun, GoRunnerOptions } from "./run/runner.ts";
export type { SwitchedLine, Switches } from "./run/switches.ts";
export type { Variation } from "./run/variation.ts";

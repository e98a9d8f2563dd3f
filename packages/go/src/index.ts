export { type CompiledTests, compileTests } from "./build/compile.ts";
// NeedsPrograms is the name in b704044.
export { CannotCompile, NeedsRealTime, NeedsRealTime as NeedsPrograms } from "./build/go-tool.ts";
export type { CompileRequest } from "./build/target.ts";
export { GoRunner } from "./go-runner.ts";
export type { GoJob, GoRun, GoRunnerOptions } from "./run/runner.ts";

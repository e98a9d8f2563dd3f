export type { BranchRuns, TracedJob, TracedRun } from "./branch-runs.ts";
export { type DebugOptions, notDebuggable, parseBreakAt, sourceLines } from "./break-at.ts";
export { Budget, minBudgetMs, moreTimeOption } from "./budget.ts";
export type { Candidate, CodeSearch, FoundCode } from "./candidate.ts";
export type { Command } from "./command.ts";
export { exitStatus, isIncomplete, unmetRequirements } from "./conclusion.ts";
export {
  type Batch,
  type BatchEnd,
  type BatchResults,
  type BatchSize,
  type CurrentRun,
  type Executor,
  endForSystemError,
  type Loss,
  type OnResults,
  oneRun,
} from "./executor.ts";
export type { CommandLine, Frontend, Notifier, RepeatCommand } from "./frontend.ts";
export {
  type CommandGoal,
  goalOf,
  isClaimShown,
  isSkipped,
  iterationsOf,
  runsOnCurrentCode,
  stoppedByFailures,
} from "./goal.ts";
export { joinBackends } from "./joined-backends.ts";
export { leaveOut, type Reduced } from "./leave-out.ts";
export { codePosition, lostProcess } from "./lost-run.ts";
export { checkDescriptors, isOverloaded, LoadMonitor, processors } from "./machine-load.ts";
export { openRequest, openSession, randomSeed } from "./open-session.ts";
export { readKept, writeKept } from "./recording-cache.ts";
export {
  failureFor,
  type Investigation,
  type Investigations,
  type ProvenLines,
  type ReduceRequest,
  type Reduction,
  type Refine,
} from "./reduction.ts";
export type { Ending, Reporter, RunListener } from "./reporter.ts";
export {
  type FinishedSession,
  type FixVerdict,
  hasEarlierControl,
  type OpenRequest,
  type PackageNames,
  reportNotice,
  type Session,
  type SessionRequest,
} from "./request.ts";
export type { UnmetRequirement } from "./requirements.ts";
export {
  checkSpace,
  filesOf,
  type RunDirectory,
  Scratch,
  writeArtifacts,
} from "./run-directory.ts";
export { Runner } from "./runner.ts";
export { shrinkSteps } from "./shrink-steps.ts";
export type {
  Checkout,
  Debugging,
  FinishedCommand,
  Listing,
  LocatedCode,
  LogPaths,
  LongestDelay,
  Recorder,
  SteppedRun,
  Subject,
  Suggestion,
  TestSubject,
  Traits,
  WatchedFiles,
} from "./subject.ts";
export type { Backend, Suite, UncountedOptions } from "./suite.ts";
export { setLongTimeout } from "./timer.ts";
export { inTurn, Turn } from "./turns.ts";
export { warningLines } from "./warnings.ts";

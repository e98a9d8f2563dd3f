// Parses the output of a Go test to find how it ended, and why. `--exec` uses this too.

export { anyCause } from "./any-cause.ts";
export { assertionLines } from "./assertions.ts";
export { type Checker, type FinishedRun, judge } from "./checker.ts";
export { checkRace, endCheckers, stopCheckers } from "./checkers.ts";
export { goPanic } from "./failure.ts";
export {
  belowFirstPanic,
  callsIn,
  callText,
  functionOf,
  type GoFrame,
  innermost,
  innermostText,
  isDependencyFrame,
  isGoFrame,
  isUsersLine,
  lineOf,
  moduleFrames,
  ownFrames,
  packageOf,
  parseFrame,
  positionOf,
  qualifiedLineOf,
  type ServerLabel,
  type StackCall,
} from "./frames.ts";
export { type Goroutine, isPausedInLoop, parseGoroutines } from "./goroutines.ts";
export { awaitedBy, awaitedSites, isInHashicorp, mayBeIdle, type Waiter } from "./hang.ts";
export { logCallsAmong, logCallsIn } from "./log-calls.ts";
export type { IsLog } from "./messages.ts";
export {
  goSeconds,
  judgeFailure,
  judgeSignal,
  stillRunning,
  type VerdictContext,
} from "./outcome.ts";
export { judgeGoPass, passTailBytes, resultsOffset } from "./passed.ts";
export { crashIn, goroutinesOf, processStacks } from "./processes.ts";
export { SharedOutput } from "./several-tests.ts";
export { siteOf, stackSites } from "./sites.ts";
export { injectedStall } from "./stalls.ts";
export {
  describeProgress,
  describeStopPosition,
  hasOtherFailure,
  isUnfinished,
  unreadableReports,
  wasOverloaded,
} from "./stopped.ts";
export { testGoroutine } from "./test-goroutine.ts";
export { isTesterFile, testerSuffixes } from "./tester-files.ts";
export { followLocks, holderOf, type WaitChain } from "./waits.ts";
export { occurrences, type WrongValue } from "./wrong-value.ts";

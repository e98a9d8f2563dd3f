export { anyCause, lastWords } from "./any-cause.ts";
export { assertionLines } from "./assertions.ts";
export { guessedDeadlock } from "./deadlock.ts";
export { withDependencyLines } from "./dependency-lines.ts";
export { failingCall } from "./failing-call.ts";
export { goPanic, goPanicOffset, goRace, hasFailed, raceReport, timeoutPanic } from "./failure.ts";
export {
  belowFirstPanic,
  callsIn,
  callText,
  decodeLabel,
  type EncodedLabel,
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
export {
  awaitedBy,
  awaitedSites,
  hangSites,
  isInHashicorp,
  mayBeIdle,
  type Waiter,
} from "./hang.ts";
export { labFatal } from "./lab-fatal.ts";
export { logCallsAmong, logCallsIn } from "./log-calls.ts";
export { excerptOf, type IsLog, messageLines } from "./messages.ts";
export {
  goSeconds,
  judgeFailure,
  judgeSignal,
  stillRunning,
  type VerdictContext,
} from "./outcome.ts";
export { judgeGoPass, passTailBytes, resultsOffset } from "./passed.ts";
export { isNetwork, siteOf, stackSites } from "./sites.ts";
export { lastGoroutines, locateHang, locateTest, testGoroutine } from "./test-goroutine.ts";
export { isTesterFile, testerSuffixes } from "./tester-files.ts";
export {
  deadlockOf,
  followLocks,
  followWaits,
  holderOf,
  lockDeadlock,
  lockVerdict,
  type WaitChain,
} from "./waits.ts";
export { differenceText, occurrences, type WrongValue, wrongValueIn } from "./wrong-value.ts";

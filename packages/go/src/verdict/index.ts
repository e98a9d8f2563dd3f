// Parses the output of a Go test to find how it ended, and why. `--exec` uses this too.

export { anyCause } from "./any-cause.ts";
export { isUsersLine, qualifiedLineOf } from "./frames.ts";
export { mayBeIdle } from "./hang.ts";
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
export { SharedOutput } from "./several-tests.ts";
export { injectedStall } from "./stalls.ts";
export {
  describeProgress,
  describeStopPosition,
  hasOtherFailure,
  isUnfinished,
  unreadableReports,
  wasOverloaded,
} from "./stopped.ts";

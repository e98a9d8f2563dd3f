// Reads the output of a Go test: how it ended, and why. `--exec` uses this, too.

export { anyCause } from "./any-cause.ts";
export { ginkgoFailure, goPanic, goRace, labFatal } from "./failure.ts";
export { logCallsAmong, logCallsIn } from "./log-calls.ts";
export { goTestFailure, type IsLog } from "./messages.ts";
export {
  goSeconds,
  type Judged,
  judgeFailure,
  judgeSignal,
  stillRunning,
} from "./outcome.ts";
export { hasSkipped, judgeGoPass, passTailBytes, resultsAt } from "./passed.ts";
export {
  hasOtherFailure,
  howFar,
  isUnfinished,
  unreadableReports,
  wasOverloaded,
  whereStopped,
} from "./stopped.ts";

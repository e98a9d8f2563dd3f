// Reads the output of a Go test: how it ended, and why. `--exec` uses this, too.

export { anyCause } from "./any-cause.ts";
export { causeOf, type FoundCause, lastErrorLine, remasked, setCheckouts } from "./cause.ts";
export type { Site } from "./details.ts";
export { ginkgoFailure, goPanic, goRace, labFatal } from "./failure.ts";
export { logCallsIn } from "./log-calls.ts";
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
  wasOverloaded,
  whereStopped,
} from "./stopped.ts";
export { type Proof, type RunFailure, type Verdict, verdict } from "./verdict.ts";

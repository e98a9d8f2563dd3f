export { choiceText, chooseFields, type FieldChoice } from "../raft/observer/candidates.ts";
export type { StateReading } from "../raft/observer/confirmation.ts";
export type { OwnRaftFacts } from "../raft/observer/instrumentation.ts";
export { isTestFileError, testFileError } from "./checkers.ts";
export {
  workloadCounts,
  writtenBytes,
} from "./coverage.ts";
export { failsUnderOtherLeader } from "./history.ts";
export { serversKind } from "./kind.ts";
export type { BinaryFacts } from "./libraries/instrumentation.ts";
export { knownBugsInModule, knownBugsWith, stallingBug } from "./libraries/known-bugs.ts";
export { shownLine } from "./log-lines.ts";
export {
  announcedInvariants,
  layoutIn,
  readingLines,
  unusedNameLines,
  whyNoReading,
} from "./own-raft/advice.ts";
export { otherFailureNote, type ServerFacts, type ServerFindings } from "./reader.ts";
export { type Routine, routineOf } from "./routine.ts";
export { busyLoopIn, waitsIn } from "./waits.ts";

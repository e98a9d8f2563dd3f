export { isTestFileError, testFileError } from "./checkers.ts";
export { workloadCounts, writtenBytes } from "./coverage.ts";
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
export { choiceText, chooseFields, type FieldChoice } from "./own-raft/candidates.ts";
export { otherFailureNote, type ServerFacts, type ServerFindings } from "./reader.ts";
export { type Routine, routineOf } from "./routine.ts";
export { busyLoopIn, waitsIn } from "./waits.ts";

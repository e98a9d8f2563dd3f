export {
  fieldsOf,
  type Gap,
  kindOf,
  methodNames,
  numbersOf,
  type SentCall,
  type ViolationReport,
} from "./calls.ts";
export { ComparableChecks } from "./comparable-checks.ts";
export type {
  CallEvent,
  HardState,
  LogPosition,
  ObservedEntry,
  ObservedReply,
  ObservedRequest,
  PersistedState,
  RaftEvent,
} from "./event.ts";
export { CheckPass, type PassSettings } from "./observer/check-pass.ts";
export { confirmReading, type StateReading } from "./observer/confirmation.ts";
export type { StateFailure } from "./observer/failure.ts";
export { type OwnRaftFacts, withStateHooks } from "./observer/instrumentation.ts";
export type { Write } from "./observer/report-types.ts";
export { StateReports } from "./observer/reports.ts";
export { placeOf } from "./observer/test-checks.ts";
export { labCluster, type TestCluster } from "./observer/test-cluster.ts";
export { isFrameNote, isStateNote, TestReports } from "./observer/test-reports.ts";
export type { TrialCluster } from "./observer/voters.ts";
export { Recording } from "./recording.ts";
export { ReportLimit } from "./report-limit.ts";
export { ServerView } from "./server-view.ts";
export type { Ballot, VoteReplies } from "./state-elections.ts";
export { checkedWith, gapTexts, reasonsOff, type StateGaps } from "./state-invariants.ts";
export {
  type Figure2Part,
  figure2Parts,
  type NodeCandidate,
  raftLayoutOf,
  type StateLayout,
} from "./state-layout.ts";
export { checkViolation, type FoundViolation, foundViolation } from "./violation.ts";

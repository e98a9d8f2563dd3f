// Failures for all kinds of tests: their type, their identity, and how to parse them from output.
// This module does not load the simulation.

export type { StatePart } from "./action.ts";
export type {
  Branch,
  BranchTrace,
  BranchVisit,
  RunComparison,
  SeparatingBranch,
} from "./branches.ts";
export { causeOf, foundBy, lateLogCause, prefixed, unspecificCause } from "./cause.ts";
export type { Evidence } from "./evidence.ts";
export {
  type CodePosition,
  type FailureId,
  type FormerIdentity,
  idAt,
  idFields,
  isSpecific,
  locationsOf,
  positionText,
  retiredIdentities,
  storedCauses,
  testMistakeCheck,
} from "./id.ts";
export { withRule } from "./invariant-rules.ts";
export {
  pytestError,
  pythonTraceback,
  rustPanic,
  sanitizerSummary,
  stackWithAt,
} from "./languages.ts";
export { isRunnerSummary, lastError, lastErrorLine } from "./last-error.ts";
export { type Lead, type LeadBasis, leadAt } from "./lead.ts";
export { currentCheckouts, normalised, remasked, setCheckouts } from "./mask.ts";
export type { Proof } from "./proof.ts";
export type {
  Checkpoint,
  FailureKind,
  Hang,
  InjectedStall,
  KnownBug,
  NewFailure,
  RunFailure,
  Site,
  StateEvidence,
} from "./run-failure.ts";
export { type Story, withStorySteps } from "./story.ts";
export { checkedFields } from "./symptom.ts";
export { type TimedVerdict, type Verdict, verdict } from "./verdict.ts";

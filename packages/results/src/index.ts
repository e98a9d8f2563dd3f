export { type Action, answers, handles, type StatePart, sends, sets } from "./failure/action.ts";
export * from "./failure/branches.ts";
export {
  causeOf,
  foundBy,
  keptMessage,
  lateLogCause,
  prefixed,
  unspecificCause,
} from "./failure/cause.ts";
export * from "./failure/context.ts";
export * from "./failure/coverage-counters.ts";
export * from "./failure/description.ts";
export * from "./failure/detected.ts";
export { type Evidence, evidenceLines } from "./failure/evidence.ts";
export type { Explanation, ShownEvent, Stalled, StateEvidence } from "./failure/explanation.ts";
export * from "./failure/finding.ts";
export { idVersion, withFormer } from "./failure/former-identities.ts";
export * from "./failure/id.ts";
export * from "./failure/invariant-catalogue.ts";
export * from "./failure/invariant-inputs.ts";
export { type Rule, withRule } from "./failure/invariant-rules.ts";
export * from "./failure/languages.ts";
export { isRunnerSummary, lastError, lastErrorLine } from "./failure/last-error.ts";
export { type Lead, type LeadBasis, leadAt } from "./failure/lead.ts";
export { currentCheckouts, normalised, remasked, setCheckouts } from "./failure/mask.ts";
export * from "./failure/message.ts";
export type { Proof } from "./failure/proof.ts";
export * from "./failure/required-events.ts";
export * from "./failure/run-failure.ts";
export * from "./failure/source-positions.ts";
export { type Story, withStorySteps } from "./failure/story.ts";
export * from "./failure/symptom.ts";
export * from "./failure/verdict.ts";
export * from "./identity/anchor.ts";
export * from "./identity/fingerprint.ts";
export { FingerprintIndex } from "./identity/fingerprint-index.ts";
export { MessageIndex } from "./identity/message-index.ts";
export { SeenCauses } from "./identity/seen-causes.ts";
export { isSameMessage } from "./migrations/masks.ts";
export type * from "./run/go-build.ts";
export * from "./run/simulated-run.ts";
export { hashString32, mix32 } from "./seeds/hash.ts";
export { logUniform, RandomStream, scale32 } from "./seeds/random-stream.ts";
export * from "./seeds/seed.ts";
export * from "./text/wording.ts";

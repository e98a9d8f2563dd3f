export { findViolations, isLinearizable } from "./check.ts";
export { type Counterexample, explainViolation, type ShownOperation } from "./counterexample.ts";
// Releases have exported it as drawTimeline.
export { drawHistory, drawHistory as drawTimeline } from "./diagram.ts";
export type { Model } from "./model.ts";
export { History, type Operation } from "./operation.ts";
export { type RegisterInput, type RegisterOutput, register } from "./register.ts";
export type {
  StringStoreInput,
  StringStoreOutput,
  VersionedStoreError,
  VersionedStoreInput,
  VersionedStoreOutput,
} from "./store-operations.ts";
export { stringStore } from "./string-store.ts";
export { versionedStore } from "./versioned-store.ts";

export { entriesOfDeletedTests } from "./modules.ts";
export type { Explain, OpenedKind, RepeatWith, RunToExplain } from "./opened-kind.ts";
export { moduleFiles } from "./sources.ts";
export { TrialFailures } from "./trial-failures.ts";
export { discard, hasNoVerdict, type JudgedRun, outputOf, VirtualRuns } from "./virtual-runs.ts";

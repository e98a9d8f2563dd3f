export type { SourceLine } from "./event-lines.ts";
export { explain, explainLag, explanationLines } from "./explain.ts";
export { explainRun, type Repeat } from "./explain-run.ts";
export { linesLoggedAt, loggedStep } from "./logged-lines.ts";
export type { OpenAwait } from "./open-awaits.ts";
export { withServiceStory } from "./service-story.ts";
export type { RecordRun } from "./source-lines.ts";

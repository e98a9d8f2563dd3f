export { entryLines } from "./entry-lines.ts";
export type { LoggedTimeline } from "./of-log.ts";
export type { Question } from "./question.ts";

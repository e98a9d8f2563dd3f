export { CodeTimeline } from "./code-timeline.ts";
export { type EventNumbering, eventAt, eventNumbering, type Moment } from "./event-numbering.ts";
export { handWrittenFrames } from "./generated-files.ts";
export type { Attribution } from "./origins.ts";
export { RecordContents, writeOf } from "./record-contents.ts";
export {
  type ExecutionRecord,
  isPanicOfTestedCode,
  parseRecords,
  recordParser,
  type Struct,
  type Value,
} from "./records.ts";
export { type DraftEntry, type Mutable, TimelineRecorder } from "./timeline-recorder.ts";
export { patched, shortValue, wholeValue } from "./values.ts";
export { noRecords, type WantedRecords } from "./wanted-records.ts";

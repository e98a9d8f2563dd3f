export { changeLine, type HistoryReport, historyLines, recordNightlyRun } from "./changes.ts";
export { isComparable, type NightlyRun, raceOf, readHistory } from "./file.ts";
export {
  type CommitRate,
  hasEverFailed,
  ratesOf,
  type SubjectHistory,
  type TestRates,
} from "./rates.ts";
export { returnLine } from "./returns.ts";

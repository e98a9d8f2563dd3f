export type { ClosingOptions } from "./closing-options.ts";
export { laterCommandMs, markEarlierPages, newestPage, pageName } from "./earlier-pages.ts";
export { holdsOtherData } from "./earlier-reports.ts";
export {
  type CommandError,
  errorAnnotation,
  errorJunit,
  errorLine,
  errorMarkdown,
} from "./error-reports.ts";
export { checkFixCommand } from "./fix-command.ts";
export { runLine, startLine, summaryLine } from "./json-lines.ts";
export { writeMergeDirectory } from "./merge-directory.ts";
export { NewCauses } from "./new-causes.ts";
export { createPaints, type Paints } from "./paints.ts";
export { reportOf } from "./report.ts";
export {
  checkDistinctFiles,
  checkReportFiles,
  fileNames,
  openOrThrow,
  type ReportKind,
  type ReportOptions,
} from "./report-names.ts";
export { resultOf } from "./result.ts";
export { hardWrap, stepLines } from "./rows.ts";
export { headlineOf } from "./shown-cause.ts";
export { maxRows } from "./shown-rows.ts";
export { suggestNextCommand, withCommand } from "./suggestions.ts";
export { tableRows } from "./test-reports.ts";
export { type ProgressView, remainingMs, totalDone, totalExpected } from "./view.ts";

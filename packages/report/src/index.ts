export type { PageCause, PageData, ReportData, RunData } from "./data.ts";
export { packReport, parsePage, renderPage, renderReport } from "./render.ts";

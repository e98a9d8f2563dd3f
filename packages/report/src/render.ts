import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { ReportData } from "./data.ts";

/** The page without data. The build creates it from src/page. */
const template = new URL("../dist/page.html", import.meta.url);

/**
 * Returns the report as one HTML file that needs no network. Runs are compressed. The page unpacks
 * a run when it is shown.
 */
export function renderReport(data: ReportData): string {
  const causes = data.causes.map(({ run, ...cause }) => {
    if (run === undefined) return cause;
    const packed = gzipSync(JSON.stringify(run.entries)).toString("base64");
    return { ...cause, run: { ...run, entries: undefined, packed } };
  });
  // Without this, `</script>` in the data would end the script element.
  const json = JSON.stringify({ ...data, causes }).replaceAll("<", "\\u003c");
  const element = `<script type="application/json" id="report">${json}</script>`;
  return readFileSync(template, "utf8").replace("<!-- data -->", () => element);
}

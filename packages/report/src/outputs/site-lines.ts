// Lays out where a run failed or waited, with the code of those lines.
import type { CodeLine } from "../report.ts";
import { labelledLines, labelWidth, truncate } from "./rows.ts";

/** Code is left out if it has fewer columns. */
const minCodeWidth = 20;

export function siteLines(sites: readonly CodeLine[], width: number): readonly string[] {
  const column = Math.max(...sites.map((site) => site.place.length)) + 2;
  const space = width - labelWidth - column;
  return sites.flatMap(({ label, place, source = "", comment }) => {
    const code = space < minCodeWidth ? "" : truncate(source, space);
    const line = `${`  ${label}: `.padEnd(labelWidth)}${place.padEnd(column)}${code}`.trimEnd();
    return comment === undefined ? [line] : [line, ...labelledLines("", `(${comment})`, width)];
  });
}

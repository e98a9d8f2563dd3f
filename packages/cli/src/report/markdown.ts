import { nightLines } from "../history/changes.ts";
import { formatRate } from "../results/statistics.ts";
import { type Cause, causesOf, type Tally, type TestTally } from "../results/tally.ts";
import { plainText } from "../terminal/plain-text.ts";
import { counted } from "../terminal/text.ts";
import { causeBlock } from "./cause-block.ts";
import type { ClosingOptions } from "./closing.ts";

/** Formats the results as Markdown: counts, changes since earlier nights, causes and table. */
export function markdownSummary(tally: Tally, options: ClosingOptions): string {
  const { passed, failed, skipped, tests } = tally;
  const result =
    failed === 0
      ? `${counted(passed, "run")} passed${skipped > 0 ? `, ${skipped} skipped` : ""}`
      : `${failed} of ${counted(passed + failed, "run")} failed`;
  return [
    `## raft-stress: ${result}`,
    ...(options.night
      ? [
          nightLines(options.night)
            .map((line) => `- ${literal(line)}`)
            .join("\n"),
        ]
      : []),
    ...causesOf(tally).map((cause) => causeSection(cause, options)),
    ["| Test | Failed | Total | Rate (95%) |", "| :- | -: | -: | -: |", ...tests.map(row)].join(
      "\n",
    ),
    "",
  ].join("\n\n");
}

function causeSection(cause: Cause, options: ClosingOptions): string {
  const [title, ...lines] = causeBlock(cause, options);
  const text = plainText(lines.map((line) => line.slice(2)).join("\n"));
  const fence = fenceFor(text, 3);
  return `### ${literal(title!)}\n\n${fence}text\n${text}\n${fence}`;
}

function row({ test, failed, total, skipped }: TestTally): string {
  const none = skipped > 0 ? "skipped" : "-";
  const rate = total === 0 ? none : formatRate(failed, total);
  // A vertical bar would end the cell, also in code.
  const name = literal(test.name).replaceAll("|", "\\|");
  return `| ${failed > 0 ? `**${name}**` : name} | ${failed} | ${total} | ${rate} |`;
}

/**
 * Returns text that Markdown shows as it is: as code, unless it is a plain phrase. Outside of code,
 * GitHub also turns addresses, `:100:`, `#1` and `@name` into something else.
 */
function literal(text: string): string {
  if (/^\w[\w ,']*$/.test(text) && !text.includes("_")) return text;
  const line = plainText(text).replaceAll("\n", " ");
  const fence = fenceFor(line, 1);
  return fence.length > 1 ? `${fence} ${line} ${fence}` : `${fence}${line}${fence}`;
}

/** Returns a fence that is longer than any in the text. */
function fenceFor(text: string, least: number): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  return "`".repeat(Math.max(least, longest + 1));
}

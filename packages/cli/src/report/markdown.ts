import { plainText } from "@raft-stress/harness/results";
import { nightLines } from "../history/changes.ts";
import { fullName } from "../results/cases.ts";
import { formatRate } from "../results/statistics.ts";
import { type Cause, causesOf, hasFailed, type Tally, type TestTally } from "../results/tally.ts";
import { counted } from "../terminal/text.ts";
import { acceptedLists } from "./accepted-lines.ts";
import { shownRows } from "./case-lines.ts";
import { causeBlock } from "./cause-block.ts";
import type { ClosingOptions } from "./closing.ts";
import { reservations } from "./reservations.ts";

/** Bytes for the sentence about what is left out. */
const noteBytes = 200;

/**
 * Formats the results as Markdown: counts, changes since earlier nights, causes and table. Parts
 * that do not fit into `maxBytes` are left out, the last causes first, and a sentence says so.
 */
export function markdownSummary(
  tally: Tally,
  options: ClosingOptions,
  maxBytes = Number.POSITIVE_INFINITY,
): string {
  const { passed, failed, skipped } = tally;
  const result =
    failed === 0
      ? `${counted(passed, "run")} passed${skipped > 0 ? `, ${skipped} skipped` : ""}`
      : `${failed} of ${counted(passed + failed, "run")} failed`;
  const isIncomplete = options.reason === "interrupted" || !!options.shortfalls?.length;
  const accepted = failed > 0 && !hasFailed(tally) ? ", all accepted" : "";
  const reservation = !hasFailed(tally) && isIncomplete ? ", but incomplete" : "";
  const title = `## raft-stress: ${result}${accepted}${reservation}`;
  const head = ["| Test | Failed | Total | Rate (95%) |", "| :- | -: | -: | -: |"];
  let freeBytes = maxBytes - Buffer.byteLength([title, ...head].join("")) - noteBytes;
  const leftOut: string[] = [];
  const fitting = (parts: readonly string[], noun: string) => {
    const kept = parts.filter((part) => {
      const bytes = Buffer.byteLength(part) + "\n\n".length;
      if (bytes > freeBytes) return false;
      freeBytes -= bytes;
      return true;
    });
    if (kept.length < parts.length) leftOut.push(counted(parts.length - kept.length, noun));
    return kept;
  };
  const notes = fitting(reservations(tally, options).map(literal), "note");
  const rows = fitting(shownRows(tally).map(row), "test");
  const changes = options.night ? nightLines(options.night) : [];
  const night = fitting(
    changes.map((line) => `- ${literal(line)}`),
    "change",
  );
  const lists = fitting(
    acceptedLists(tally, options.accepted).map(({ heading, items }) =>
      [`${literal(heading)}\n`, ...items.map((item) => `- ${literal(item)}`)].join("\n"),
    ),
    "list",
  );
  const causes = fitting(
    causesOf(tally).map((cause) => causeSection(cause, options)),
    "cause",
  );
  return [
    title,
    ...notes,
    ...(night.length > 0 ? [night.join("\n")] : []),
    ...causes,
    ...lists,
    ...(leftOut.length > 0
      ? [
          `Omitted for lack of space: ${leftOut.join(", ")}. \`--summary FILE\` writes the full ` +
            "summary.",
        ]
      : []),
    [...head, ...rows].join("\n"),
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
  const name = literal(fullName(test)).replaceAll("|", "\\|");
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

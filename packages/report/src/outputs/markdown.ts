import { pluralise } from "@raft-stress/results";
import { fullName } from "@raft-stress/runner/results";
import { exitCodes } from "@raft-stress/system/exit-codes";
import type { CauseReport, Report, Row } from "../report.ts";
import { causeBlock, fixedLines, rootsOf } from "./cause-block.ts";
import { codeBlock, escapeMarkdown } from "./markup.ts";

/** Bytes reserved for the sentence about omitted parts. */
const noteBytes = 200;

/**
 * Formats the results as Markdown: counts, changes since earlier nightly runs, causes and table.
 * Parts that do not fit into `maxBytes` are left out, the last causes first, and a sentence says
 * so.
 */
export function markdownSummary(report: Report, maxBytes = Number.POSITIVE_INFINITY): string {
  const { result, qualifications } = report;
  const qualified =
    qualifications.length > 0 && result.status === exitCodes.passed
      ? `, with ${pluralise(qualifications.length, "qualification")}`
      : "";
  const ended = result.endedBy ? ` (ended by ${result.endedBy})` : "";
  const title = `## raft-stress: ${report.title}${result.suffix}${qualified}${ended}`;
  const head = ["| Test | Failed | Total | Rate (95%) |", "| :- | -: | -: | -: |"];
  let freeBytes = maxBytes - Buffer.byteLength([title, ...head].join("")) - noteBytes;
  const omitted: string[] = [];
  const takeFitting = (parts: readonly string[], noun: string) => {
    const kept = parts.filter((part) => {
      const bytes = Buffer.byteLength(part) + "\n\n".length;
      if (bytes > freeBytes) return false;
      freeBytes -= bytes;
      return true;
    });
    if (kept.length < parts.length) omitted.push(pluralise(parts.length - kept.length, noun));
    return kept;
  };
  const notes = takeFitting(
    [
      ...result.shortfalls.map(escapeMarkdown),
      ...qualifications.map(qualificationItem),
      ...[report.overlap ?? [], report.chance ?? [], report.remarks].flat().map(escapeMarkdown),
    ],
    "note",
  );
  const rows = takeFitting(report.rows.map(row), "test");
  const history = takeFitting(
    report.changes.map((line) => `- ${escapeMarkdown(line)}`),
    "change",
  );
  const lists = takeFitting(
    report.accepted.map(({ heading, items }) =>
      [`${escapeMarkdown(heading)}\n`, ...items.map((item) => `- ${escapeMarkdown(item)}`)].join(
        "\n",
      ),
    ),
    "list",
  );
  const fixed = takeFitting(report.fixed ? [textBlock(fixedLines(report))] : [], "command");
  const causes = takeFitting(rootsOf(report).map(causeSection), "cause");
  return [
    title,
    ...notes,
    ...(history.length > 0 ? [history.join("\n")] : []),
    ...causes,
    ...fixed,
    ...lists,
    ...(omitted.length > 0
      ? [
          `Omitted for lack of space: ${omitted.join(", ")}. \`--summary FILE\` writes the full ` +
            "summary.",
        ]
      : []),
    [...head, ...rows].join("\n"),
    "",
  ].join("\n\n");
}

function qualificationItem({ title, text }: Report["qualifications"][number]): string {
  const lines = text.split("\n").map((line) => escapeMarkdown(line.trim()));
  return `- **${title}:** ${lines.join("\\\n  ")}`;
}

function causeSection(cause: CauseReport): string {
  const [title, ...lines] = causeBlock(cause);
  return `### ${escapeMarkdown(title!)}\n\n${textBlock(lines)}`;
}

const textBlock = (lines: readonly string[]) =>
  codeBlock(lines.map((line) => line.slice(2)).join("\n"));

function row({ test, command, failed, total, rate }: Row): string {
  // A vertical bar would end the table cell, even inside a code span.
  const name = escapeMarkdown(fullName({ name: test, command })).replaceAll("|", "\\|");
  return `| ${failed > 0 ? `**${name}**` : name} | ${failed} | ${total} | ${rate} |`;
}

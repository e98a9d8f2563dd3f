// The reports of a command that has ended without results.
import { formatJsonLine } from "@raft-stress/results/json";
import { codeBlock, escapeAttribute, escapeMessage, escapeText } from "./markup.ts";

/** Why a command has ended early. */
export interface CommandError {
  readonly status: number;
  /** The first line is a sentence. Further lines have details, such as a compiler's errors. */
  readonly text: string;
}

/** GitHub truncates an annotation at 4 KB, and discards a summary above 1 MB. */
const maxAnnotationLength = 4000;
const maxMarkdownLength = 60_000;

const shortened = (text: string, maxLength: number) =>
  text.length > maxLength ? `${text.slice(0, maxLength)}\n...` : text;

/** This is no `summary` line, because a script would take its zero failures for a pass. */
export function errorLine({ status, text }: CommandError): string {
  return formatJsonLine({ type: "error", status, message: text });
}

/** The test case has a fixed name, so that a CI server can follow it from build to build. */
export function errorJunit({ text }: CommandError): string {
  const totals = 'tests="1" failures="0" errors="1" time="0.000"';
  const message = escapeAttribute(text.replace(/:?\n.*/s, ""));
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="raft-stress" ${totals}>`,
    `  <testsuite name="raft-stress" ${totals} skipped="0">`,
    '    <testcase classname="raft-stress" name="The command ended early" time="0.000">' +
      `<error message="${message}">${escapeText(text)}</error></testcase>`,
    "  </testsuite>",
    "</testsuites>",
  ].join("\n");
}

export function errorMarkdown({ status, text }: CommandError): string {
  const details = codeBlock(shortened(text, maxMarkdownLength));
  return `## raft-stress: ended early with status ${status}\n\n${details}\n\n`;
}

export function errorAnnotation({ text }: CommandError): string {
  return `::error title=raft-stress::${escapeMessage(shortened(text, maxAnnotationLength))}`;
}

// Escapes text for the reports that other programs read.
import { plainText } from "@raft-stress/system/plain-text";

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
};

/** Escapes the text of an element, and replaces characters that are not allowed in XML. */
export function escapeText(text: string): string {
  return plainText(text)
    .replaceAll(/[\uD800-\uDFFF\uFFFE\uFFFF]/gu, "\uFFFD")
    .replaceAll(/[&<>"]/g, (character) => entities[character]!);
}

/** Escapes an attribute. XML parsers would replace its line breaks and tabs with spaces. */
export function escapeAttribute(text: string): string {
  return escapeText(text).replaceAll("\n", "&#10;").replaceAll("\t", "&#9;");
}

/**
 * Escapes text for Markdown by formatting it as code, unless it is a plain phrase. Outside code,
 * GitHub would also convert addresses, `:100:`, `#1` and `@name`.
 */
export function escapeMarkdown(text: string): string {
  if (/^\w[\w ,']*$/.test(text) && !text.includes("_")) return text;
  const line = plainText(text).replaceAll("\n", " ");
  const fence = fenceFor(line, 1);
  return fence.length > 1 ? `${fence} ${line} ${fence}` : `${fence}${line}${fence}`;
}

/** Returns a code fence that is longer than any run of backticks in the text. */
function fenceFor(text: string, minLength: number): string {
  const longest = Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
  return "`".repeat(Math.max(minLength, longest + 1));
}

export function codeBlock(text: string): string {
  const plain = plainText(text);
  const fence = fenceFor(plain, 3);
  return `${fence}text\n${plain}\n${fence}`;
}

/** Escapes the message of a command for GitHub's runner. */
export function escapeMessage(text: string): string {
  return plainText(text).replaceAll("%", "%25").replaceAll("\n", "%0A");
}

import type { GoFrame } from "./frames.ts";

/** If the expected and actual values are longer than this, only their differing lines are shown. */
const maxValuesLength = 160;

/** A message of up to this many lines, such as `want: 4` and `got: 3`, is joined into one. */
const maxJoinedLines = 3;

/**
 * Returns the lines of a Go test's message, headline first. Reports of testify and go-cmp are
 * reduced to the expected and actual values, without stacks and equal parts.
 */
export function assertionLines(text: string): readonly string[] {
  const [, ...fields] = text.split(/^[ \t]*(Error Trace|Error|Test|Messages): *\t/m);
  const field = (name: string) =>
    fields.includes(name) ? linesOf(fields[fields.indexOf(name) + 1]!) : [];
  if (fields.includes("Error Trace")) {
    const [first, ...others] = errorLines(field("Error"));
    return [[...field("Messages").slice(0, 1), first].join(": "), ...others];
  }
  const [first = "", ...others] = linesOf(text);
  // `(-want +got):` and a diff.
  const isDiff = /\([-+]\w+,? [-+]\w+\)/.test(first);
  if (isDiff) return joinIfFew(first, changesIn(others), ", ");
  const [own = "", ...rest] = linesOf(text, (line) => line.replace(/\s*\t\s*/g, " "));
  return joinIfFew(own, rest, " ");
}

/** Returns the stack in a report of testify, the innermost line first. */
export function errorTrace(text: string): readonly Pick<GoFrame, "file" | "line">[] {
  const [, trace = ""] = /^[ \t]*Error Trace: *\t([\s\S]*?)^[ \t]*Error: /m.exec(text) ?? [];
  return Array.from(trace.matchAll(/^\s*(\S.*\.go):(\d+)\s*$/gm), ([, file, line]) => ({
    file: file!,
    line: Number(line),
  }));
}

function joinIfFew(first: string, others: readonly string[], separator: string) {
  const isFew = others.length < maxJoinedLines;
  return isFew ? [`${first} ${others.join(separator)}`.trim()] : [first, ...others];
}

function errorLines(lines: readonly string[]): readonly string[] {
  const diffAt = lines.indexOf("Diff:");
  const listAt = lines.indexOf("listA:");
  const end = [diffAt, listAt].find((at) => at !== -1) ?? lines.length;
  const [first = "", ...others] = lines.slice(0, end).filter((line) => line !== "Not equal:");
  const [values = "", ...rest] = joinIfFew(first, others, " ");
  const changes = diffAt === -1 ? [] : changesIn(lines.slice(diffAt + 1));
  return values.length > maxValuesLength && changes.length > 0
    ? joinIfFew("not equal:", changes, ", ")
    : [values.replace(/ actual ?: /, ", actual: "), ...rest];
}

/** Returns the removed and added lines of a diff. */
function changesIn(lines: readonly string[]): readonly string[] {
  const changes = lines.filter((line) => /^[-+](?!--|\+\+)/.test(line));
  return changes.map((line) => line.replace(/,$/, ""));
}

/** A library aligns its report with spaces. Those within quotes belong to the user's values. */
const withoutAlignment = (line: string) =>
  line.replace(/("(?:[^"\\]|\\.)*")|\s+/g, (_, quoted?: string) => quoted ?? " ");

function linesOf(text: string, tidy = withoutAlignment): readonly string[] {
  return text
    .split("\n")
    .map((line) => tidy(line).trim())
    .filter((line) => line !== "");
}

// Finds evidence in the log output of servers, without any knowledge of their Raft library.
import { stripVTControlCharacters } from "node:util";
import { normalised, remasked } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import type { ClusterRecord, LogLine } from "./record.ts";

const timestampPattern = /\d{4}[-/]\d\d[-/]\d\d[T ][\d:.,]+(?:Z|[+-][\d:]+)?\s*/g;
/** The key of a timestamp in the text format of log/slog. */
const timeKeyPattern = /\b(?:time|ts)=(?=\d{4}-\d\d-\d\dT)/;
const maxLineLength = 200;

/** Returns a line without its timestamp and colours, shortened for display. */
export function shownLine(text: string): string {
  const plain = stripVTControlCharacters(text);
  const untimed = plain.replace(timeKeyPattern, "").replace(timestampPattern, "");
  const line = untimed.replace(/\s+/g, " ").trim();
  return line.length > maxLineLength ? `${line.slice(0, maxLineLength)}...` : line;
}

const fieldValue = String.raw`"?[=:] ?(?:"((?:[^"\\]|\\.)*)|(.*?)(?= [\w.]+[=:]\S|\]?$))`;
const messagePattern = new RegExp(String.raw`(?:^|[\s{,])"?@?(?:msg|message)${fieldValue}`);
const errorPattern = new RegExp(String.raw`(?:^|[\s{,[])"?err(?:or)?${fieldValue}`);
/** Where the fields begin after a message: as a map of Go, as JSON, or as `key=value`. */
const fieldsPattern = /\s(?:map\[[\w.]+:|\{"[^"]+": ?|[\w.]+=\S)/;

/** Like `shownLine`, but a line above `length` keeps only the message and the error of a logger. */
export function briefLine(text: string, length = 100): string {
  const line = shownLine(text);
  if (line.length <= length) return line;
  const whole = stripVTControlCharacters(text).replace(/\s+/g, " ");
  const fieldsAt = /^(?:\{"|\w+=)/.test(whole) ? 0 : whole.search(fieldsPattern);
  if (fieldsAt === -1) return line;
  const fieldOf = (pattern: RegExp) => pattern.exec(whole.slice(fieldsAt))?.slice(1).join("");
  const message = fieldsAt === 0 ? fieldOf(messagePattern) : whole.slice(0, fieldsAt);
  const error = fieldOf(errorPattern);
  // A level or a prefix alone says nothing.
  if (!message || (fieldsAt > 0 && !error && !/\w \w/.test(shownLine(message)))) return line;
  return shownLine(error ? `${message.replace(/:$/, "")}: ${error}` : message);
}

/** Masks a line. That includes the digits in names, since servers and keys have numbered names. */
export function patternOf(text: string): string {
  const masked = normalised(text.replace(timestampPattern, ""));
  return shownLine(/\d/.test(masked) ? remasked(masked.replace(/\d+/g, "#")) : masked);
}

/**
 * Ranks errors above the other lines that a livelock repeats, because they are more informative.
 */
function severityOf(pattern: string): number {
  return [/\b(?:error|fatal)\b/i, /\bfail/i, /\bwarn/i].filter((word) => word.test(pattern)).length;
}

const bySeverity = (a: string, b: string) => severityOf(b) - severityOf(a) || (a < b ? -1 : 1);

/** A healthy server may print a line a few times while it recovers. */
const minRepeats = 5;
/** See linesPerPhase in runtime/cluster. */
const maxReportedLines = 5000;

/** Returns the line that repeats during the failed liveness check, preferably one of `server`. */
export function repeatedLine(
  { lines, checkStartMs }: ClusterRecord,
  endMs: number,
  server: number,
  isExpected: (line: LogLine) => boolean,
) {
  const checkLines = lines.filter(({ atMs }) => atMs > checkStartMs);
  // In a livelock, the driver stops reporting lines before the run ends.
  const lastMs = checkLines.length < maxReportedLines ? endMs : checkLines.at(-1)!.atMs;
  // Early lines may still be about the faults. Retries that back off leave few late ones.
  const countLate = (group: readonly LogLine[]) =>
    group.filter(({ atMs }) => atMs > checkStartMs + (lastMs - checkStartMs) / 3).length;
  const unexpected = checkLines.filter((line) => !isExpected(line));
  for (const candidates of [unexpected.filter((line) => line.server === server), unexpected]) {
    const groups = groupBy(candidates, (line) => patternOf(line.text));
    const repeated = [...groups].filter(([, group]) => group.length >= minRepeats);
    const maxLateCount = Math.max(...repeated.map(([, group]) => countLate(group)));
    const [found] = repeated
      .filter(([, group]) => countLate(group) > maxLateCount / 4)
      .sort(([a], [b]) => bySeverity(a, b));
    if (found !== undefined) return { pattern: found[0], lines: found[1] };
  }
  return undefined;
}

// Describes the lines at which goroutines are delayed.

import { isUsersLine, qualifiedLineOf } from "@raft-stress/go-output";
import { type Proof, shownPath } from "@raft-stress/results";
import type { Line, SlowLine } from "@raft-stress/results/variation";
import { readLines } from "@raft-stress/system/files";
import type { TunedLine } from "./tuning.ts";

export type Row = NonNullable<Proof["lines"]>[number];

type Place = Pick<Line, "file" | "line">;

export const formatList = (clauses: readonly string[]) =>
  new Intl.ListFormat("en-GB").format(clauses);

export const placeOf = ({ file, line }: Place) => `${shownPath(file)}:${line}`;

/** Names a line of a module in Go's cache by that module, and any other line by its path. */
export function namedPlaceOf(line: Place): string {
  const qualified = qualifiedLineOf(line);
  return qualified.includes("/") ? qualified : placeOf(line);
}

/** Returns the text of a line; empty if its file cannot be read. */
export function sourceOf({ file, line }: Place): string {
  return readLines(file)[line - 1]?.trim() ?? "";
}

const ordinals = new Intl.PluralRules("en", { type: "ordinal" });
const ordinalSuffixes: Readonly<Record<string, string>> = { one: "st", two: "nd", few: "rd" };

/** One execution of a line may have several operations, as `ctx.Done()` does. Each is a visit. */
function frequencyText({ visit, rarity }: SlowLine): string {
  if (!visit) return rarity ? ` (one time in ${rarity})` : "";
  const suffix = ordinalSuffixes[ordinals.select(visit)] ?? "th";
  return ` (only at the line's ${visit}${suffix} operation)`;
}

function delayText({ delayMs }: SlowLine): string {
  if (delayMs === undefined) return "late by a random time";
  return delayMs > 0 ? `${delayMs} ms late` : "overtaken by the others";
}

function startText(slow: SlowLine): string {
  return `starts ${slow.delayMs === 0 ? "after the others have run" : delayText(slow)}`;
}

/** Returns a clause such as `the goroutine at raft.go:534 is 5 ms late`. */
export function clauseOf(slow: TunedLine): string {
  // Use the longer name, because either may have directories that the other lacks.
  const [named, qualified] = [`${slow.file}:${slow.line}`, qualifiedLineOf(slow.found)];
  const place = qualified.length > named.length ? qualified : named;
  if (slow.isGo) return `the goroutine from ${place} runs before its parent continues`;
  const clause = {
    before: `the goroutine at ${place} is ${delayText(slow)}`,
    after: `the goroutine is ${delayText(slow)} after ${place}`,
    start: `the goroutine from ${place} ${startText(slow)}`,
    reply: `the reply at ${place} is ${delayText(slow)}`,
    timer: `the timer set at ${place} is ${delayText(slow)}`,
  }[slow.phase];
  return `${clause}${frequencyText(slow)}`;
}

/** Puts a line of a library at the user's call that reaches it. Without that, it has no row. */
export function rowAt(line: Place, usersCall: Place | undefined, row: Omit<Row, "place">): Row[] {
  if (usersCall === undefined) return isUsersLine(line) ? [{ ...row, place: placeOf(line) }] : [];
  const there = row.text.replace("this line", "that line");
  const text = `this call reaches ${qualifiedLineOf(line)}: ${there}`;
  return [{ ...row, place: placeOf(usersCall), text }];
}

export function rowOf(slow: TunedLine): readonly Row[] {
  const text = {
    before: `${delayText(slow)} before this line`,
    after: `${delayText(slow)} after this line`,
    start: startText(slow),
    reply: `its reply is ${delayText(slow)}`,
    timer: `its timer is ${delayText(slow)}`,
  }[slow.phase];
  return rowAt(slow.found, slow.usersCall, { text });
}

/** A slow line also delays between the steps of these calls, where no sleep can be put. */
const severalFileOperations =
  /\b(?:os|io|ioutil|fs|filepath)\.(?:(?:Read|Write)(?:File|Dir)|\w+All|Copy\w*|Walk\w*)\(/;

/** A statement such as `go func() {` may continue on further lines. */
const afterStatement = "after the end of the whole statement at";

/** After an operation in the head of one of these statements, the goroutine enters its body. */
const afterHeads = [
  [/^(?:select|switch)\b/, "at the start of each case of"],
  [/^(?:\} else )?if\b/, "at the start of each branch of"],
  [/^(?:for|case)\b/, "at the start of the body of"],
] as const;

/**
 * Suggests where a sleep has the same effect as a slow line; undefined if there is no such place.
 */
export function sleepAdvice({ found, phase }: TunedLine, delayMs: number): string | undefined {
  const duration = `${delayMs === 1 ? "" : `${delayMs} * `}time.Millisecond`;
  const sleep = `time.Sleep(${duration})`;
  const [place, source] = [qualifiedLineOf(found), sourceOf(found)];
  // In `go ready.Store(true)`, the operation is that of the new goroutine.
  if (phase === "start" || (phase === "before" && source.startsWith("go ")))
    return `put ${sleep} at the start of the goroutine from ${place}`;
  // The duration of a ticker is that of all its ticks.
  if (phase === "timer")
    return /Tick/.test(source) ? undefined : `add ${duration} to the timer of ${place}`;
  // No advice is possible for a lock taken implicitly, as in Cond.Wait. Deferred calls run in
  // reverse order, so "before" and "after" are swapped for them.
  if (source === "" || (found.isLock && !/Lock\(|Do\(/.test(source))) return undefined;
  if (severalFileOperations.test(source)) return undefined;
  if (source.startsWith("defer "))
    return `put defer ${sleep} ${phase === "before" ? afterStatement : "before"} ${place}`;
  // The operation is one of the function's deferred calls, and code after a return never runs.
  if (phase === "before" && source === "}") return undefined;
  if (phase === "before")
    return `put ${sleep} before ${source.startsWith("case ") ? "the select of " : ""}${place}`;
  if (/^(?:return\b|}$)/.test(source))
    return `put defer ${sleep} at the start of the function that contains ${place}`;
  const where = afterHeads.find(([head]) => head.test(source))?.[1] ?? afterStatement;
  return `put ${sleep} ${where} ${place}`;
}

// Says in words at which lines goroutines are late.
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import type { Switches } from "@raft-stress/go";
import type { Proof } from "@raft-stress/go/diagnose";
import type { Line, SlowLine } from "@raft-stress/go/variation";
import { shownPath } from "@raft-stress/harness/results";
import type { TunedLine } from "./tuning.ts";

type Row = NonNullable<Proof["lines"]>[number];

export const shortPlace = ({ file, line }: Line) => `${basename(file)}:${line}`;
const placeOf = ({ file, line }: Line) => `${shownPath(file)}:${line}`;

/** Returns the text of a line; empty if its file cannot be read. */
export function sourceOf({ file, line }: Line): string {
  try {
    return readFileSync(file, "utf8").split("\n")[line - 1]?.trim() ?? "";
  } catch {
    return "";
  }
}

const ordinals = new Intl.PluralRules("en", { type: "ordinal" });
const endings: Readonly<Record<string, string>> = { one: "st", two: "nd", few: "rd" };

function when({ visit, rarity }: SlowLine): string {
  if (visit) return ` the ${visit}${endings[ordinals.select(visit)] ?? "th"} time`;
  return rarity ? ` one time in ${rarity}` : "";
}

function late({ delayMs }: SlowLine): string {
  return delayMs === undefined ? "late at random" : delayMs ? `${delayMs} ms late` : "overtaken";
}

/** Returns a clause such as `the goroutine at raft.go:534 is 5 ms late`. */
export function clauseOf(slow: SlowLine): string {
  const place = shortPlace(slow);
  const clause = {
    before: `the goroutine at ${place} is ${late(slow)}`,
    after: `the goroutine is ${late(slow)} after ${place}`,
    start: `the goroutine from ${place} starts ${slow.delayMs === 0 ? "last" : late(slow)}`,
    reply: `the reply at ${place} is ${late(slow)}`,
  }[slow.phase];
  return `${clause}${when(slow)}`;
}

export function rowOf(slow: TunedLine): Row {
  const text = {
    before: `${late(slow)} before`,
    after: `${late(slow)} after`,
    start: `starts ${slow.delayMs === 0 ? "last" : late(slow)}`,
    reply: `its reply is ${late(slow)}`,
  }[slow.phase];
  return { place: placeOf(slow.found), text };
}

const mostMeanwhile = 3;

/**
 * Returns what other goroutines did during a switch: where they took the same lock, or else their
 * last lines.
 */
export function meanwhileRows(
  { meanwhile }: Switches,
  isShown: (line: Line) => boolean,
): readonly Row[] {
  const all = meanwhile.filter(isShown);
  const sharing = all.filter(({ isSameLock }) => isSameLock);
  // An unlock or the end of a wait says less than what the goroutine did next.
  const acts = all.filter(({ phase }) => phase !== "after");
  const chosen = [sharing, acts, all].find(({ length }) => length > 0) ?? [];
  const text = chosen === sharing ? "meanwhile, with the same lock" : "meanwhile";
  const places = [...new Set(chosen.map(placeOf))];
  const shown = chosen === sharing ? places.slice(0, mostMeanwhile) : places.slice(-mostMeanwhile);
  return shown.map((place) => ({ place, text }));
}

/** Says where a sleep has the effect of a slow line; undefined if no place has. */
export function sleepAdvice({ found, phase }: TunedLine, delayMs: number): string | undefined {
  const sleep = `time.Sleep(${delayMs === 1 ? "" : `${delayMs} * `}time.Millisecond)`;
  const [place, source] = [shortPlace(found), sourceOf(found)];
  if (phase === "start") return `put ${sleep} first in the goroutine of ${place}`;
  // Cond.Wait takes its lock again, and deferred calls run in the reverse order.
  if (source === "" || (found.isLock && !/Lock\(|Do\(/.test(source))) return undefined;
  if (source.startsWith("defer "))
    return `put defer ${sleep} ${phase === "before" ? "after" : "before"} ${place}`;
  if (phase === "before")
    return `put ${sleep} before ${source.startsWith("case ") ? "the select of " : ""}${place}`;
  if (/^(?:return\b|}$)/.test(source))
    return `put defer ${sleep} first in the function of ${place}`;
  return `put ${sleep} ${source.startsWith("select") ? "first in the cases of" : "after"} ${place}`;
}

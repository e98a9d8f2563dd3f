// Reads the entries of a Go lab's recording, and the values and times in a report.

import { basename } from "node:path";
import type { Context } from "./check.ts";
import type { Entry } from "./recording.ts";

/** Returns the name in `logs` of a report's `S1`, `S1 of group 100` or `a clerk`. */
export function serverOf(who: string, { failure }: Context): string {
  if (/^(?:a clerk|client \d+)$/.test(who)) return "test";
  const named = /^In group (\d+),/.exec(failure.findings.explanation!.sentence)?.[1];
  const [name, group = named] = who.split(/ of (?:group )?/);
  return group === undefined ? name! : `${group}/${name}`;
}

/** Returns a server's entries, without those of its killed instances. */
export function entriesOf(who: string, context: Context): readonly Entry[] {
  const name = serverOf(who, context);
  return context.entries.filter((it) => it.server === name && !it.text.endsWith("was killed)"));
}

export const is =
  (topic: string, start = "") =>
  (entry: Entry) =>
    entry.topic === topic && entry.text.startsWith(start);

export const after = (entries: readonly Entry[], entry: Entry) =>
  entries.slice(entries.indexOf(entry) + 1);
export const before = (entries: readonly Entry[], entry: Entry) =>
  entries.slice(0, entries.indexOf(entry));

export const isSameLine = (a = "", b = "") => basename(a) === basename(b);

export const itemsOf = (list: string) => list.split(/, | and /);

/** Returns a pattern for a text whose long values have lost their middle or their end. */
const patternOf = (shown: string) =>
  shown.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(/ … |"(?:\\\.){3}/g, ".*");

export const beginsWith = (text: string, shown: string) =>
  new RegExp(`^${patternOf(shown)}(?![\\w.])`).test(text);

/** A report shows only some fields of a struct. */
export function hasValue(text: string, shown: string): boolean {
  const parts = /^\{(.*)\}$/.exec(shown)?.[1]?.split(/(?<!…) (?=\w+:)/) ?? [shown];
  return parts.every((part) => new RegExp(`(?<![\\w-])${patternOf(part)}(?!\\w)`).test(text));
}

/** `shown` is rounded, such as `1.6 s`, or a lower bound, such as `12 s or more`. */
export function isDuration(shown: string, ms: number): boolean {
  const [number = "", unit, or] = shown.split(" ");
  const excess = ms / (unit === "s" ? 1000 : 1) - Number(number);
  return or ? excess >= 0 : Math.abs(excess) <= 0.51 / 10 ** (number.split(".")[1]?.length ?? 0);
}

export const endMs = ({ entries }: Context) => entries.at(-1)!.atMs;

/** Returns what all entries of an RPC have in common, such as `Get(12)`. */
export const callOf = ({ text }: Entry) => /\w+\(\d+\)/.exec(text)?.[0] ?? "";
export const isRpc = (topic: string, method: string) => (entry: Entry) =>
  entry.topic === topic && callOf(entry).startsWith(`${method}(`);

/** Returns the last index of an ApplyMsg, or the index that Start returned. */
export const indexOf = ({ text }: Entry) => Number(/index (\d+)/.exec(text)?.[1]);

export const writes = (target: string) => (entry: Entry) =>
  entry.topic === "SETS" && new RegExp(`(^|; |^set )${patternOf(target)}(?!\\w)`).test(entry.text);

export const savesSnapshot = ({ topic, text }: Entry) =>
  topic === "SAVE" && /a snapshot <length [1-9]/.test(text);

/** Returns the last message that an entry's goroutine had received, or the start of its server. */
export const triggerOf = (entry: Entry, { entries }: Context) =>
  before(entries, entry).findLast(
    (it) => it.goroutine === entry.goroutine && /RECV|REPL|DROP|APPL|BOOT/.test(it.topic),
  );

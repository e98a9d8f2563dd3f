// A session is one start of a test runner, up to its summary. Tests may start a runner themselves
// and expect it to fail, so sessions can be nested. Only the outermost ones count.
import type { Summary, SummaryReader } from "./runner.ts";

interface SessionFormat {
  readonly start?: RegExp;
  readonly summary: RegExp;
  readonly count: (summary: string) => Partial<Summary>;
  /** Returns a value that a start and its summary have in common. */
  readonly keyOf?: (mark: string) => unknown;
  /** Whether one command has only one session, so that its summary is the last. */
  readonly isSingle?: boolean;
}

export function sessions(format: SessionFormat): SummaryReader {
  const { start, summary, count, keyOf = () => "", isSingle } = format;
  return (output, { isCut, isAlone }) => {
    const pattern = `(${summary.source})${start && !isCut ? `|${start.source}` : ""}`;
    const marks = [...output.matchAll(new RegExp(pattern, "gm"))];
    const lastSummary = marks.at(-1)?.[1];
    if (isSingle && isAlone && lastSummary !== undefined) return [count(lastSummary)];
    const counted: Partial<Summary>[] = [];
    const open: unknown[] = [];
    for (const [mark, ending] of marks) {
      if (ending === undefined) {
        open.push(keyOf(mark));
        continue;
      }
      const own = open.lastIndexOf(keyOf(mark));
      if (own !== -1) open.length = own;
      if (open.length === 0) counted.push(count(mark));
    }
    return open.length > 0 ? [...counted, { unfinished: 1 }] : counted;
  };
}

/** Counts each match of a pattern as one result. */
export const eachMatch = (output: string, name: keyof Summary, pattern: RegExp) =>
  Array.from(output.matchAll(pattern), (): Partial<Summary> => ({ [name]: 1 }));

export const matchCount = (text: string, pattern: RegExp) => text.match(pattern)?.length ?? 0;

/** Adds up the numbers before some words, as in `3 failed`. */
export const before = (text: string, ...words: readonly string[]) =>
  words.reduce((sum, it) => sum + Number(new RegExp(`(\\d+) ${it}`).exec(text)?.[1] ?? 0), 0);

/** Adds up the numbers after some words, as in `Failures: 3`. */
export const after = (text: string, ...words: readonly string[]) =>
  words.reduce((sum, it) => sum + Number(new RegExp(`${it}\\W+(\\d+)`).exec(text)?.[1] ?? 0), 0);

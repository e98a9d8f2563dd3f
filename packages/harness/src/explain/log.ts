import type { StateDetail, TermRuns } from "../sim/trace.ts";

/** Returns the term of the entry or snapshot at an index; undefined if it is not known. */
export function termIn({ terms = [], lastIndex }: Log, index: number): number | undefined {
  if (index === 0) return 0;
  return index > lastIndex ? undefined : termOf(terms, index);
}

export function termOf(runs: TermRuns, index: number): number | undefined {
  for (let i = runs.length - 2; i >= 0; i -= 2) if (runs[i]! <= index) return runs[i + 1];
  return undefined;
}

/** Reports whether a log is more up-to-date than another one (§5.4.1). */
export function isAhead(a: Log, b: Log): boolean {
  return a.lastTerm > b.lastTerm || (a.lastTerm === b.lastTerm && a.lastIndex > b.lastIndex);
}

export type Log = Pick<StateDetail, "lastIndex" | "lastTerm" | "terms">;

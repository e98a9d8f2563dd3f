import { type Action, answers } from "../failure/action.ts";
import type { TraceEntry } from "../sim/trace.ts";

/** Formats a duration: `4.2 s`, `40 ms`. */
export function duration(ms: number): string {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms)} ms`;
}

/** Returns NaN if there are no values. */
export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

/** Formats a count: `once`, `twice`, `98 times`. */
export function times(count: number): string {
  return count === 1 ? "once" : count === 2 ? "twice" : `${count} times`;
}

/** Returns `no entries` or `entries only up to index 7`. */
export function entriesOnlyUpTo(index: number): string {
  return index === 0 ? "no entries" : `entries only up to index ${index}`;
}

/** Formats a list of terms: `term 3`, `7 terms, last in term 11`. */
export function termList(terms: readonly number[]): string {
  const last = `term ${Math.max(...terms)}`;
  return terms.length === 1 ? last : `${terms.length} terms, last in ${last}`;
}

/** Describes a log's last entry: `ends at index 7 of term 3`, `is empty`. */
export function logEnd(index: number, term: number): string {
  return index === 0 ? "is empty" : `ends at index ${index} of term ${term}`;
}

/**
 * Creates a step or a suspect. `text` is a verb phrase whose subject is the entry's server. If the
 * entry records a sent message, the action defaults to sending it.
 */
export function stepAt(entry: TraceEntry, text: string, action = sendingIn(entry)) {
  const { event, atMs, server } = entry;
  return { event, atMs, server, text: `S${server} ${text}`, ...(action && { action }) };
}

function sendingIn({ detail }: TraceEntry): Action | undefined {
  if (detail?.kind === "request") return { kind: "send", call: detail.call };
  return detail?.kind === "answer" ? answers : undefined;
}

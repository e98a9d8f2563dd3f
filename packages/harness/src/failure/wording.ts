/** Formats the time of an event: `4.207 s`. */
export const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;

/** Formats a count with its noun: `1 run`, `12 runs`. */
export function pluralise(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

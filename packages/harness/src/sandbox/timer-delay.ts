/** In Node, a timer with a longer delay fires after 1 ms. */
const maxDelayMs = 2 ** 31 - 1;

/** Converts a delay as Node does: to whole milliseconds, and to 1 if it is invalid or too long. */
export function delayMsFrom(delay: unknown): number {
  const delayMs = (delay as number) * 1;
  return delayMs >= 1 && delayMs <= maxDelayMs ? Math.trunc(delayMs) : 1;
}

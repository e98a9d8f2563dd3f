/** Node's timers treat any longer delay as 1 ms. */
const maxDelayMs = 2 ** 31 - 1;

/**
 * Calls `callback` after a delay of any length, without keeping the process alive. Returns a
 * function that cancels the call.
 */
export function setLongTimeout(delayMs: number, callback: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (remainingMs: number) => {
    const next = remainingMs > maxDelayMs ? () => wait(remainingMs - maxDelayMs) : callback;
    timer = setTimeout(next, Math.min(Math.max(remainingMs, 0), maxDelayMs)).unref();
  };
  wait(delayMs);
  return () => clearTimeout(timer);
}

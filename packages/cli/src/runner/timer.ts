/** Node's timers take a longer delay for 1 ms. */
const longestDelayMs = 2 ** 31 - 1;

/**
 * Calls `act` after a delay of any length, without keeping the process alive. Returns a function
 * that cancels the call.
 */
export function after(delayMs: number, act: () => void): () => void {
  let timer: NodeJS.Timeout;
  const wait = (restMs: number) => {
    const next = restMs > longestDelayMs ? () => wait(restMs - longestDelayMs) : act;
    timer = setTimeout(next, Math.min(Math.max(restMs, 0), longestDelayMs)).unref();
  };
  wait(delayMs);
  return () => clearTimeout(timer);
}

// Loaded into the command: SIGUSR2 moves its clock two hours ahead. A test gives `--for 1h`, waits
// for the state that it needs, and then ends the hour.
import { existsSync, writeFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const skipMs = 2 * 3_600_000;
/** Shorter timers, such as the time limits of runs, are not affected. */
const longMs = 3_600_000;

// The runs of --exec inherit NODE_OPTIONS.
if (isMainThread && process.env.RAFT_STRESS === undefined) {
  const now = performance.now.bind(performance);
  const { setTimeout, clearTimeout } = globalThis;
  const longTimers = new Map();
  globalThis.setTimeout = (callback, delayMs, ...args) => {
    const timer = setTimeout(callback, delayMs, ...args);
    if (delayMs >= longMs && delayMs <= skipMs) longTimers.set(timer, () => callback(...args));
    return timer;
  };
  globalThis.clearTimeout = (timer) => {
    longTimers.delete(timer);
    clearTimeout(timer);
  };
  // A run asks with a file, because it cannot send a signal on Windows.
  const poll = setInterval(() => existsSync("skip") && process.emit("SIGUSR2"), 20).unref();
  process.once("SIGUSR2", () => {
    clearInterval(poll);
    performance.now = () => now() + skipMs;
    writeFileSync("skipped", "");
    for (const [timer, fire] of longTimers) {
      clearTimeout(timer);
      fire();
    }
  });
}

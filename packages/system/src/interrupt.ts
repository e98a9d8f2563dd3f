import { setTimeout as sleep } from "node:timers/promises";
import { exitCodes } from "./exit-codes.ts";

const signals = {
  SIGINT: exitCodes.interrupted,
  SIGTERM: exitCodes.terminated,
  SIGHUP: exitCodes.hangup,
} as const;

export type InterruptWatcher = ReturnType<typeof watchForInterrupts>;

/**
 * The time within which a repeated signal is ignored. `timeout` sends its signal twice, to the
 * command and to its process group, and on a busy machine there may be a delay in between. A second
 * Ctrl-C comes from a person, and must not be lost.
 */
const duplicateSignalMs = (signal: string) => (signal === "SIGINT" ? 20 : 1000);

/** How long the handler of a second signal may delay the exit, in real milliseconds. */
const lastOutputMs = 2000;

let hasHadSignal = false;

/** Reports whether the command is already ending because of a signal. */
export const isEndingAfterSignal = (): boolean => hasHadSignal;

/** Handles SIGINT, SIGTERM and SIGHUP. The second signal ends the process at once. */
export function watchForInterrupts() {
  let exitCode: number | undefined;
  let stop: (() => void) | undefined;
  let hurry: (() => void) | undefined;
  let stoppedMs = 0;
  const handlers = Object.entries(signals).map(([signal, code]) => {
    const handler = () => {
      if (exitCode !== undefined && performance.now() - stoppedMs < duplicateSignalMs(signal))
        return;
      const isFirst = exitCode === undefined;
      const react = isFirst ? stop : hurry;
      exitCode ??= code;
      if (react === undefined) process.exit(exitCode);
      if (!isFirst) setTimeout(() => process.exit(exitCode), lastOutputMs).unref();
      hasHadSignal = true;
      hurry = undefined;
      react();
      stoppedMs = performance.now();
    };
    process.on(signal, handler);
    return { signal, handler };
  });
  return {
    /** The exit status for the signal; undefined before the first signal. */
    get exitCode(): number | undefined {
      return exitCode;
    },
    /** Whether the first signal was SIGINT. */
    get isCtrlC(): boolean {
      return exitCode === signals.SIGINT;
    },
    /**
     * Sets the handler for the first signal. Until this is called, a signal terminates the process.
     */
    onSignal(given: () => void) {
      stop = given;
    },
    /** After the first signal, lets the next one cancel work, so that results are still printed. */
    onSecondSignal(given: () => void) {
      hurry = given;
    },
    /** Restores the default handling, unless the command is about to end with a signal's status. */
    ignore() {
      if (exitCode !== undefined) return;
      for (const { signal, handler } of handlers) process.off(signal, handler);
    },
  };
}

/** Real milliseconds to wait for a signal sent to the whole process group to reach this process. */
const groupSignalMs = 200;

/**
 * Called when a signal has killed a run. A signal sent to the whole process group can reach a run
 * that has just started. This waits briefly, so that the same signal can interrupt this command
 * before the run's result is returned.
 */
export async function awaitInterrupt(signal: string | undefined): Promise<void> {
  if (signal !== undefined && signal in signals) await sleep(groupSignalMs);
}

/** Runs `work`, and cancels it on the first signal. Returns its exit status, or the signal's. */
export async function untilInterrupted(
  work: (cancelSignal: AbortSignal) => Promise<number>,
): Promise<number> {
  const interruption = watchForInterrupts();
  const cancel = new AbortController();
  interruption.onSignal(() => cancel.abort());
  try {
    return await work(cancel.signal);
  } catch (error) {
    if (interruption.exitCode === undefined) throw error;
    return interruption.exitCode;
  } finally {
    interruption.ignore();
  }
}

import { addAbortListener } from "node:events";
import nodeTimersPromises from "node:timers/promises";
import { promisify } from "node:util";
import { virtualNowMs } from "./time.ts";
import { delayMsFrom } from "./timer-delay.ts";
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from "./timers.ts";

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

// Node's own functions make the errors for invalid arguments, so that these are the same.
const realSignalAfter = AbortSignal.timeout.bind(AbortSignal);
const abortedSignal = AbortSignal.abort();

const isDelay = (delay: unknown) => delay === undefined || typeof delay === "number";

function areOptions(options: unknown): boolean {
  if (options === undefined) return true;
  if (typeof options !== "object" || options === null || Array.isArray(options)) return false;
  const { signal, ref = true } = options as Record<string, unknown>;
  const isSignal = typeof signal === "object" && signal !== null && "aborted" in signal;
  return (signal === undefined || isSignal) && typeof ref === "boolean";
}

/**
 * Rejects with Node's error for the arguments of a wait. Resolves if this version of Node accepts
 * them: early ones convert any delay to a number. No real timer is set.
 */
async function checkWithNode(delay: unknown, options: WaitOptions | undefined): Promise<void> {
  const checked = areOptions(options) ? { signal: abortedSignal } : options;
  try {
    await nodeTimersPromises.setTimeout(delay as number, undefined, checked);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ABORT_ERR") throw error;
  }
}

/** Unlike other listeners, this one cannot be skipped with `stopImmediatePropagation`. */
function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined) return () => {};
  addAbortListener(signal, listener);
  return () => signal.removeEventListener("abort", listener);
}

/** The error with which Node rejects an aborted wait. */
class AbortError extends Error {
  constructor(signal: AbortSignal) {
    super("The operation was aborted", { cause: signal.reason });
    Object.assign(this, { code: "ABORT_ERR", name: "AbortError" });
  }
}

/**
 * Returns a promise that rejects when the signal is aborted. `begin` starts the wait, and returns a
 * function that cancels it.
 */
function abortable<T>(
  signal: AbortSignal | undefined,
  begin: (resolve: (value: T) => void) => () => void,
): Promise<T> {
  if (signal?.aborted) return Promise.reject(new AbortError(signal));
  return new Promise((resolve, reject) => {
    const cancel = begin((value) => {
      stopListening();
      resolve(value);
    });
    const stopListening = onAbort(signal, () => {
      cancel();
      reject(new AbortError(signal!));
    });
  });
}

function sleep<T>(delay?: number, value?: T, options?: WaitOptions): Promise<T | undefined> {
  if (!isDelay(delay) || !areOptions(options))
    return checkWithNode(delay, options).then(() => sleep(delayMsFrom(delay), value, options));
  return abortable(options?.signal, (resolve) => {
    const timer = setTimeout(() => resolve(value), delay);
    return () => clearTimeout(timer);
  });
}

function immediate<T>(value?: T, options?: WaitOptions): Promise<T | undefined> {
  if (!areOptions(options)) return nodeTimersPromises.setImmediate(value, options);
  return abortable(options?.signal, (resolve) => {
    const handle = setImmediate(() => resolve(value));
    return () => clearImmediate(handle);
  });
}

/** As in Node, ticks that are due before next() is called are returned at once, until an abort. */
async function* ticks<T>(
  delay?: number,
  value?: T,
  options?: WaitOptions,
): AsyncGenerator<T | undefined> {
  if (!isDelay(delay) || !areOptions(options)) await checkWithNode(delay, options);
  const signal = options?.signal;
  if (signal?.aborted) throw new AbortError(signal);
  const everyMs = delayMsFrom(delay);
  let abortedMs = Number.POSITIVE_INFINITY;
  const stopListening = onAbort(signal, () => {
    abortedMs = virtualNowMs();
  });
  try {
    for (let dueMs = virtualNowMs() + everyMs; dueMs <= abortedMs; dueMs += everyMs) {
      const leftMs = dueMs - virtualNowMs();
      if (leftMs > 0) await sleep(Math.ceil(leftMs), undefined, options);
      yield value;
    }
    throw new AbortError(signal!);
  } finally {
    stopListening();
  }
}

/** Returns a `scheduler`. As in Node, its methods throw if they are called without it. */
export function schedulerOf(wait: typeof sleep, yieldNow: typeof immediate) {
  const real = nodeTimersPromises.scheduler;
  const scheduler = {
    wait(delay: number, options?: WaitOptions): Promise<void> {
      return this === scheduler ? wait(delay, undefined, options) : real.wait.call(this, delay);
    },
    yield(): Promise<void> {
      return this === scheduler ? yieldNow() : real.yield.call(this);
    },
  };
  return scheduler;
}

/** The simulated `node:timers/promises`. */
export const timersPromises = {
  setTimeout: sleep,
  setImmediate: immediate,
  setInterval: ticks,
  scheduler: schedulerOf(sleep, immediate),
};

Object.assign(setTimeout, { [promisify.custom]: sleep });
Object.assign(setImmediate, { [promisify.custom]: immediate });
// promisify() adds a property to the function that it returns. Trigger that now, so that servers
// never see these functions change.
for (const timer of [setTimeout, setImmediate]) promisify(timer);

/** The simulated `AbortSignal.timeout`. */
export function signalAfter(delay: number): AbortSignal {
  const isUint32 = typeof delay === "number" && delay >>> 0 === delay;
  // Node throws for any other delay, even for a fraction that setTimeout accepts.
  if (!isUint32) return realSignalAfter(delay);
  const controller = new AbortController();
  setTimeout(
    () =>
      controller.abort(
        new DOMException("The operation was aborted due to timeout", "TimeoutError"),
      ),
    delay,
  );
  return controller.signal;
}

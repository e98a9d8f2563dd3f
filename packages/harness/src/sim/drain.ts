import process from "node:process";

const { _tickCallback, _fatalException } = process as typeof process & {
  readonly _tickCallback: () => void;
  readonly _fatalException: (thrown: unknown, isFromPromise: boolean) => void;
};

/**
 * Runs all pending ticks and microtasks, and those that they queue, as Node does between two
 * macrotasks. Takes 20 ns when none is pending. Has no effect when called from a microtask.
 */
export function drain(): void {
  _tickCallback.call(process);
}

/**
 * Like `drain`, for a caller that catches errors. An error of one of Node's own ticks, such as a
 * stream's unhandled `error`, must reach Node's handler, or Node aborts the process.
 */
export function drainWithoutThrowing(): void {
  try {
    drain();
  } catch (thrown) {
    _fatalException.call(process, thrown, false);
    drainWithoutThrowing();
  }
}

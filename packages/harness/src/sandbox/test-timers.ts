import type { SimEvent } from "../sim/sim-event.ts";

/** What the end of a user's test needs to know about one of the test's timers. */
export interface TestTimer {
  /** Its stack shows where the timer was set. */
  readonly origin: Error;
  /** Whether it may outlive the test: an interval, or a timer after `unref()`. */
  isBackground(): boolean;
}

export const testTimers = new WeakMap<SimEvent, TestTimer>();

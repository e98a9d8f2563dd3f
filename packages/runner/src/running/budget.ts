// The real time for everything that follows the runs of a failing command.
import { setMaxListeners } from "node:events";
import { formatDuration } from "@raft-stress/system/durations";
import { setLongTimeout } from "./timer.ts";

/** No experiment or comparison can finish in less time. */
export const minBudgetMs = 100;

/**
 * A deadline in real time. Its signal is aborted at the deadline, or with the signal of its owner.
 * A part never outlasts its whole, and what a part does not use is left for later parts.
 *
 * For example, if 12 s are left, `part(1 / 2)` ends in 6 s.
 */
export class Budget {
  readonly ms: number;
  readonly signal: AbortSignal;
  readonly #startMs = performance.now();

  constructor(ms: number, owner?: AbortSignal) {
    const end = new AbortController();
    this.ms = ms;
    this.signal = end.signal;
    // Every parallel run and every part adds a listener.
    setMaxListeners(0, end.signal);
    setLongTimeout(ms, () => end.abort());
    if (ms <= 0 || owner?.aborted) end.abort();
    owner?.addEventListener("abort", () => end.abort());
  }

  get isOver(): boolean {
    return this.signal.aborted;
  }

  get usedShare(): number {
    return this.isOver ? 1 : Math.min((performance.now() - this.#startMs) / this.ms, 1);
  }

  /** Returns a budget with a share of the time that is left. */
  part(share: number): Budget {
    return new Budget(share * (1 - this.usedShare) * this.ms, this.signal);
  }
}

/** How long each kind of work may go on. A signal to the command ends all of them early. */
export interface Deadlines {
  /** The value of --explain-budget, or its default. */
  readonly budgetMs: number;
  /** For shrinking, experiments and comparisons. */
  readonly searches: Budget;
  /** For compiling, recording and everything else. */
  readonly whole: Budget;
  /** For the one repetition that each shown cause gets even if `whole` is over. */
  readonly repetitions: AbortSignal;
}

/** Returns the option with which a replay finishes what this budget has cut short. */
export function moreTimeOption({ budgetMs }: Pick<Deadlines, "budgetMs">): string {
  const minutes = Math.max(Math.ceil((5 * budgetMs) / 60_000), 1);
  return `--explain-budget ${formatDuration(60_000 * minutes)}`;
}

/** Rejects as soon as the signal is aborted, even if `work` cannot be stopped. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  const aborted = new Promise<never>((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener("abort", () => reject(signal.reason));
  });
  return Promise.race([work, aborted]);
}

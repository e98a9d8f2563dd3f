/**
 * The virtual clock of a run, in nanoseconds. It jumps to the next timer when all goroutines wait.
 * While Go computes, it advances only when the host adds time. Exact for 104 days.
 */
export class VirtualClock {
  /** Starts above 0, because Go treats 0 as an unset time. */
  nowNs = 1e9;
  /** How long the latest jump was, and all jumps together. */
  lastWaitMs = 0;
  idleMs = 0;
  readonly #costPercent: number;

  constructor(costPercent: number) {
    this.#costPercent = costPercent;
  }

  get elapsedMs(): number {
    return this.nowNs / 1e6 - 1000;
  }

  /** Adds the time that some work takes at the usual speed. */
  spend(ns: number): void {
    this.nowNs += Math.floor((ns * this.#costPercent) / 100);
  }

  waitUntil(atNs: number): void {
    this.lastWaitMs = Math.max(0, atNs - this.nowNs) / 1e6;
    this.idleMs += this.lastWaitMs;
    this.nowNs = Math.max(this.nowNs, atNs);
  }
}

interface Timer {
  readonly id: number;
  readonly atNs: number;
  readonly run: () => void;
}

/** The timers of a process. Go rarely has more than one. */
export class Timers {
  readonly #all: Timer[] = [];
  #lastId = 0;

  /** The earliest timer. Ties go to the oldest. */
  get next(): Timer | undefined {
    return this.#all[0];
  }

  start(run: () => void, atNs: number): number {
    const all = this.#all;
    const timer = { id: ++this.#lastId, atNs, run };
    let place = all.length;
    for (; place > 0 && all[place - 1]!.atNs > atNs; place--) all[place] = all[place - 1]!;
    all[place] = timer;
    return this.#lastId;
  }

  stop(id: number): void {
    const all = this.#all;
    const found = all.findIndex((timer) => timer.id === id);
    if (found < 0) return;
    for (let place = found + 1; place < all.length; place++) all[place - 1] = all[place]!;
    all.pop();
  }
}

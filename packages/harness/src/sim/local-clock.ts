import type { SimEvent } from "./sim-event.ts";

/**
 * A server's clock, which may run faster or slower than the run's clock. Integer microseconds and a
 * per-mille rate avoid rounding errors, so a timer never fires early by the server's own clock.
 */
export class LocalClock {
  /** The offset that `Date` adds to this clock's time, in milliseconds. */
  dateOffsetMs = 0;
  /** How long the server's last boot waited for timers. That time has passed only on this clock. */
  bootUs = 0;
  /** False until a rate is set. Most clocks match the run's clock, and need no conversion. */
  private isSkewed = false;
  #ratePerMille = 1000;
  /** When the current rate was set, on the run's clock and on this one. */
  #sinceUs = 0;
  #localSinceUs = 0;

  /** Sets the rate from now on; 1000 is the rate of the run's clock. */
  setRate(ratePerMille: number, nowUs: number): void {
    this.#localSinceUs = this.readUs(nowUs) - this.bootUs;
    this.isSkewed = true;
    this.#sinceUs = nowUs;
    this.#ratePerMille = ratePerMille;
  }

  /**
   * Like `setRate`. Returns the new delays of the server's pending timers, on the run's clock, in
   * the order in which they were due before.
   */
  setRateOfTimers(
    ratePerMille: number,
    nowUs: number,
    timers: readonly SimEvent[],
  ): readonly { readonly timer: SimEvent; readonly delayUs: number }[] {
    const remaining = timers
      .toSorted((a, b) => a.timeUs - b.timeUs || a.rank - b.rank || a.sequence - b.sequence)
      .map((timer) => ({ timer, localUs: this.#fromRunUs(timer.timeUs - nowUs) }));
    this.setRate(ratePerMille, nowUs);
    return remaining.map(({ timer, localUs }) => ({ timer, delayUs: this.toRunUs(localUs) }));
  }

  /** Converts a time of the run's clock to this clock. */
  readUs(nowUs: number): number {
    if (!this.isSkewed) return nowUs + this.bootUs;
    const elapsedUs = Math.floor(((nowUs - this.#sinceUs) * this.#ratePerMille) / 1000);
    return this.#localSinceUs + elapsedUs + this.bootUs;
  }

  /** Converts a delay on this clock to the run's clock, rounded up. */
  toRunUs(delayUs: number): number {
    return this.isSkewed ? Math.ceil((delayUs * 1000) / this.#ratePerMille) : delayUs;
  }

  #fromRunUs(delayUs: number): number {
    return Math.ceil((delayUs * this.#ratePerMille) / 1000);
  }
}

import { exitCodes, UserError } from "@raft-stress/system/exit-codes";

/**
 * How long `serve` waits for Redis to recover from running out of memory, or for a new worker after
 * the last one failed.
 */
const maxOutageSeconds = 30;

/** Without --for, how long `serve` waits for Redis, and for a worker after all were lost. */
const maxMinutes = { redis: 2, workers: 10 };

/** Tracks the time during which `serve` cannot execute runs, and decides when to stop waiting. */
export class Outages {
  /** Whether Redis refused the latest write for lack of memory. */
  isRedisFull = false;
  /** The name and error of the last worker that failed. Cleared by results from a live worker. */
  brokenWorker: string | undefined;
  #fullSeconds = 0;
  #silentSeconds = 0;
  #hadWorker = false;
  /** Seconds without a worker: in the current outage, and in all of them. */
  #idleSeconds = 0;
  #totalIdleSeconds = 0;

  /** Must be called once a second while runs wait for their results. */
  tick(hasWorker: boolean): void {
    this.#fullSeconds = this.isRedisFull ? this.#fullSeconds + 1 : 0;
    this.#idleSeconds = hasWorker ? 0 : this.#idleSeconds + 1;
    this.#silentSeconds++;
    this.#hadWorker ||= hasWorker;
    if (this.#hadWorker && !hasWorker) this.#totalIdleSeconds++;
  }

  /** Called when Redis has accepted a write. */
  onWritten(): void {
    this.isRedisFull = false;
    this.#silentSeconds = 0;
  }

  onResults(): void {
    this.#fullSeconds = 0;
    if (this.#idleSeconds === 0) this.brokenWorker = undefined;
  }

  /** Returns the error that ends the command; undefined while waiting may still help. */
  reasonToStop(hasDeadline = false): UserError | undefined {
    if (this.#fullSeconds >= maxOutageSeconds)
      return new UserError(
        `Redis has been out of memory for ${maxOutageSeconds} s: raise its maxmemory, or free some`,
        exitCodes.incomplete,
      );
    if (this.brokenWorker !== undefined && this.#idleSeconds >= maxOutageSeconds)
      return new UserError(`no worker is left: ${this.brokenWorker}`, exitCodes.notLoaded);
    if (hasDeadline) return undefined;
    const lacking = (what: string, minutes: number) =>
      new UserError(
        `serve has had no ${what} for ${minutes} minutes: restore it, and continue with --resume`,
        exitCodes.incomplete,
      );
    if (this.#silentSeconds >= 60 * maxMinutes.redis) return lacking("Redis", maxMinutes.redis);
    if (this.#hadWorker && this.#idleSeconds >= 60 * maxMinutes.workers)
      return lacking("worker", maxMinutes.workers);
    return undefined;
  }

  /**
   * Returns why a command that reached its --for deadline is incomplete; undefined if it is
   * complete.
   */
  whyIncomplete(forMs: number): string | undefined {
    const reason = (when: string) =>
      `serve had no worker ${when}, so runs are missing: check its workers and Redis`;
    if (this.#idleSeconds > 0) return reason("when --for ended");
    return 2000 * this.#totalIdleSeconds > forMs ? reason("for most of --for") : undefined;
  }
}

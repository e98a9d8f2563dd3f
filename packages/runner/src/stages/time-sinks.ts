// Tells the user during the runs that one test, or the runs that hang, take most of the time.
import { isHang } from "@raft-stress/results";
import { formatDuration } from "@raft-stress/system/durations";
import type { RunResult } from "../results/run-result.ts";
import { formatPercent } from "../results/statistics.ts";

/** Nothing is said before the runs have taken so many real milliseconds together. */
const minTotalMs = 10_000;
/** Among fewer tests, one often takes half of the time. */
const minTests = 4;

export class TimeSinks {
  readonly #msByTest = new Map<string, number>();
  readonly #told = new Set<string>();
  readonly #hangs = { ms: 0, shortestSeconds: Infinity };
  #totalMs = 0;
  #longestPassSeconds: number | undefined;

  /** Returns a line if this run has revealed something new. */
  add({ job, outcome, failure, realMs, seconds }: RunResult): string | undefined {
    const testMs = (this.#msByTest.get(job.test) ?? 0) + realMs;
    this.#msByTest.set(job.test, testMs);
    this.#totalMs += realMs;
    const hangs = isHang(failure);
    if (hangs) {
      this.#hangs.ms += realMs;
      this.#hangs.shortestSeconds = Math.min(this.#hangs.shortestSeconds, seconds);
    }
    if (outcome === "pass")
      this.#longestPassSeconds = Math.max(this.#longestPassSeconds ?? 0, seconds);
    if (this.#totalMs < minTotalMs) return undefined;
    if (hangs && this.#isNewSink("", this.#hangs.ms)) return this.#hangLine();
    if (hangs || this.#msByTest.size < minTests || !this.#isNewSink(job.test, testMs)) return;
    return `${job.test} has taken ${this.#share(testMs)}; run it apart to get the others sooner`;
  }

  #isNewSink(key: string, ms: number): boolean {
    const isNew = ms > this.#totalMs / 2 && !this.#told.has(key);
    if (isNew) this.#told.add(key);
    return isNew;
  }

  #share(ms: number): string {
    return `${formatPercent(Math.round((100 * ms) / this.#totalMs) / 100)} of the time so far`;
  }

  #hangLine(): string {
    const { ms, shortestSeconds } = this.#hangs;
    const limit = 10 * Math.ceil((2 * (this.#longestPassSeconds ?? Infinity) + 1) / 10);
    const advice =
      limit <= shortestSeconds / 2
        ? `-T ${formatDuration(1000 * limit)} is twice the longest pass, and ends them sooner`
        : "--fail-fast stops each test at its first failure";
    return `runs that hang have taken ${this.#share(ms)}; ${advice}`;
  }
}

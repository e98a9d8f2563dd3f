// Ends the runs of experiments early if they hang. While timers tick, a hang that lasts until the
// time limit costs as much as thousands of passing runs.
import { isHang } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";

/** A run gets this many times the duration of the longest pass, and the margin for its delays. */
const passFactor = 2;
const marginMs = 1000;

type Ended = Pick<RunResult, "outcome" | "failure" | "seconds" | "isSkipped">;

/** Executes a run, with the full limit if `hangsAfterMs` is undefined. It may have no verdict. */
type Execute<Run> = (hangsAfterMs: number | undefined) => Promise<Run | undefined>;

/**
 * What the runs of one test have shown about its hangs. A run with a shorter limit counts if it
 * passes, or if it hangs with a cause that a run with the full limit has had. Any other is repeated
 * with the full limit: it may only be slow, and some verdicts need a long wait.
 */
export class Hangs {
  readonly fullLimitMs: number;
  readonly #causes = new Set<string>();
  #longestPassMs: number | undefined;

  constructor(fullLimitMs: number) {
    this.fullLimitMs = fullLimitMs;
  }

  /** Learns from a run that has passed or has had the full limit. */
  add(result: Ended): void {
    const { failure, seconds } = result;
    if (failure !== undefined && isHang(failure)) this.#causes.add(failure.cause);
    if (hasPassed(result)) this.#longestPassMs = Math.max(this.#longestPassMs ?? 0, 1000 * seconds);
  }

  /** Executes a run, and gives it at least `minMs` of virtual time, up to the full limit. */
  async run<Run extends { readonly result: Ended }>(execute: Execute<Run>, minMs = 0) {
    const limitMs = this.#shortLimitMs(minMs);
    let run = await execute(limitMs);
    if (limitMs !== undefined && run !== undefined && !this.#counts(run.result))
      run = await execute(undefined);
    if (run !== undefined) this.add(run.result);
    return run;
  }

  #counts(result: Ended): boolean {
    return result.failure ? this.#causes.has(result.failure.cause) : hasPassed(result);
  }

  #shortLimitMs(minMs: number): number | undefined {
    if (this.#longestPassMs === undefined) return undefined;
    const neededMs = Math.max(passFactor * this.#longestPassMs + marginMs, minMs);
    const limitMs = 1000 * Math.ceil(neededMs / 1000);
    // A smaller saving would not pay for the runs that are repeated.
    return 2 * limitMs <= this.fullLimitMs ? limitMs : undefined;
  }
}

const hasPassed = ({ outcome, isSkipped }: Ended) => outcome === "pass" && !isSkipped;

import type { Range } from "../settings/shard.ts";

/** The runs of a test that earlier commands have finished. */
export interface RunsBefore {
  /** The iteration number that follows the last finished run. */
  readonly next: number;
  /** Iterations before `next` that did not run. */
  readonly missing: readonly number[];
}

export interface OrderOptions {
  /** Number of tests. */
  readonly tests: number;
  /** Runs of each test in the first round. */
  readonly iterations: number;
  /** For each test, a number of runs that replaces `iterations`. */
  readonly runs?: readonly (number | undefined)[];
  /** Whether to finish all runs of a test before starting the next; otherwise tests take turns. */
  readonly sequential: boolean;
  /** The factor by which each round is larger than the one before. */
  readonly growth: number;
  /** For each test, the runs that are already finished. */
  readonly before?: readonly RunsBefore[];
  /** For each test, the iterations of this shard. */
  readonly ranges?: readonly Range[] | undefined;
}

export interface OrderedRun {
  /** The index of the test among the selected tests. */
  readonly test: number;
  /** The 0-based index of the run within its test, counted across all rounds. */
  readonly iteration: number;
}

/** The part of `RunOrder` that a `Runner` needs. */
export interface RunSource
  extends Pick<RunOrder, "remaining" | "next" | "drop" | "isDropped" | "startRound"> {
  /** See `TimeShares`. */
  signalFor?(run: OrderedRun): AbortSignal | undefined;
  ended?(run: OrderedRun, realMs: number | undefined): void;
}

/**
 * Generates the runs lazily and in order, so that an endless sequence needs only constant memory.
 */
export class RunOrder {
  #options: OrderOptions;
  #roundSize: number;
  #throughRound: number;
  /** For each test, the number of runs issued in all rounds. */
  #issued: Float64Array;
  /** For each test, the next iteration to issue once those in `missing` have been issued. */
  #next: Float64Array;
  #missing: readonly number[][];
  #dropped: Uint8Array;
  /** For each test, the runs that `extend` has added. */
  #added: Float64Array;
  #cursor = 0;
  #remaining: number;

  constructor(options: OrderOptions) {
    const { tests, iterations, before } = options;
    this.#options = options;
    this.#roundSize = iterations;
    this.#throughRound = iterations;
    this.#next = Float64Array.from({ length: tests }, (_, test) => before?.[test]?.next ?? 0);
    this.#missing = Array.from({ length: tests }, (_, test) => [
      ...(before?.[test]?.missing ?? []),
    ]);
    this.#issued = this.#next.map((next, test) => next - this.#missing[test]!.length);
    this.#dropped = new Uint8Array(tests);
    this.#added = new Float64Array(tests);
    this.#remaining = this.#countRemaining();
  }

  /** Runs of this round that have not been issued. */
  get remaining(): number {
    return this.#remaining;
  }

  /** The total number of runs of each test by the end of this round. */
  get throughRound(): number {
    return this.#throughRound;
  }

  /** Issues the next run of this round. Returns undefined at the end of the round. */
  next(): OrderedRun | undefined {
    const { tests, sequential } = this.#options;
    for (let tried = 0; tried < tests; tried++) {
      const test = this.#cursor;
      const due = this.remainingOf(test) > 0;
      if (!sequential || !due) this.#cursor = (test + 1) % tests;
      if (due) return this.nextOf(test);
    }
    return undefined;
  }

  /** Issues the next run of a test that has runs left. */
  nextOf(test: number): OrderedRun {
    this.#issued[test]! += 1;
    this.#remaining--;
    return { test, iteration: this.#missing[test]!.shift() ?? this.#next[test]!++ };
  }

  /** Requeues a run, so that it is issued again. */
  requeue({ test, iteration }: OrderedRun): void {
    this.#issued[test]! -= 1;
    this.#missing[test]!.push(iteration);
    this.#remaining = this.#countRemaining();
  }

  get tests(): number {
    return this.#options.tests;
  }

  /** Returns the number of a test's runs in this shard up to the end of this round. */
  expected(test: number): number {
    const range = this.#options.ranges?.[test];
    return range ? range.end - range.start : this.#endOfRound(test);
  }

  #endOfRound(test: number): number {
    const { runs, iterations } = this.#options;
    const own = runs?.[test];
    const planned = own ? Math.ceil((this.#throughRound * own) / iterations) : this.#throughRound;
    return planned + this.#added[test]!;
  }

  /** Adds runs of a test to this round. */
  extend(test: number, runs: number): void {
    this.#added[test]! += runs;
    this.#remaining = this.#countRemaining();
  }

  /** Stops issuing runs of a test. */
  drop(test: number): void {
    this.#remaining -= this.remainingOf(test);
    this.#dropped[test] = 1;
  }

  isDropped(test: number): boolean {
    return this.#dropped[test] === 1;
  }

  /** Starts the next round that has runs. Returns false if no test is left. */
  startRound(): boolean {
    if (!this.#dropped.includes(0)) return false;
    do {
      this.#roundSize = Math.max(1, Math.round(this.#roundSize * this.#options.growth));
      this.#throughRound += this.#roundSize;
      this.#remaining = this.#countRemaining();
    } while (this.#remaining === 0);
    this.#cursor = 0;
    return true;
  }

  /** Returns the number of a test's runs in this round that have not been issued. */
  remainingOf(test: number): number {
    const end = this.#options.ranges?.[test]?.end ?? this.#endOfRound(test);
    return this.#dropped[test] === 1 ? 0 : Math.max(0, end - this.#issued[test]!);
  }

  #countRemaining(): number {
    let remaining = 0;
    for (let test = 0; test < this.#options.tests; test++) remaining += this.remainingOf(test);
    return remaining;
  }
}

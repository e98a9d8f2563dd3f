import type { OrderedRun, RunOrder, RunSource } from "./order.ts";

interface Share {
  /** The total real time of the test's finished runs in milliseconds, and how many there are. */
  usedMs: number;
  finished: number;
  /**
   * The number of the test's runs in progress, and the sum of the times at which they were issued.
   */
  current: number;
  issuedMs: number;
}

/**
 * If a test's first run exceeds this fraction of the --for duration while another test has not
 * started, the run is postponed to the second half.
 */
const maxFirstRunFraction = 1 / 4;

/**
 * Schedules runs so that all tests get an equal share of the --for duration: the next run goes to
 * the test that has used the least time. With --loop, no test waits for the others to finish a
 * round.
 */
export class TimeShares implements RunSource {
  readonly #order: RunOrder;
  readonly #forMs: number;
  readonly #onRound: (() => void) | undefined;
  readonly #now: () => number;
  readonly #startMs: number;
  readonly #shares: readonly Share[];
  readonly #issuedMs = new Map<OrderedRun, number>();
  /** The tests with a postponed run. */
  readonly #postponed = new Set<number>();

  /** `onRound` is given with --loop, and called when a round begins. */
  constructor(order: RunOrder, forMs: number, onRound?: () => void, now = () => performance.now()) {
    this.#order = order;
    this.#forMs = forMs;
    this.#onRound = onRound;
    this.#now = now;
    this.#startMs = now();
    const unused = () => ({ usedMs: 0, finished: 0, current: 0, issuedMs: 0 });
    this.#shares = Array.from({ length: order.tests }, unused);
  }

  get remaining(): number {
    return this.#order.remaining;
  }

  next(): OrderedRun | undefined {
    const order = this.#order;
    const nowMs = this.#now();
    let [test, minMs] = [-1, Number.POSITIVE_INFINITY];
    for (const each of this.#shares.keys()) {
      const isOpen = this.#onRound ? !order.isDropped(each) : order.remainingOf(each) > 0;
      const usedMs = isOpen ? this.#usedMs(each, nowMs) : Number.POSITIVE_INFINITY;
      if (usedMs < minMs) [test, minMs] = [each, usedMs];
    }
    if (test === -1) return undefined;
    while (order.remainingOf(test) === 0 && order.startRound()) this.#onRound!();
    const run = order.nextOf(test);
    this.#issuedMs.set(run, nowMs);
    this.#shares[test]!.current++;
    this.#shares[test]!.issuedMs += nowMs;
    return run;
  }

  #usedMs(test: number, nowMs: number): number {
    const { usedMs, finished, current, issuedMs } = this.#shares[test]!;
    // While a test's first run is still in progress, all other tests take priority over its second
    // run.
    if (finished === 0 && current > 0) return this.#forMs * (1 + current);
    if (finished === 0) return this.#postponed.has(test) && this.#isEarly(nowMs) ? this.#forMs : -1;
    return usedMs + Math.max((current * usedMs) / finished, current * nowMs - issuedMs);
  }

  #isEarly(nowMs: number): boolean {
    return nowMs - this.#startMs < this.#forMs / 2;
  }

  /** `realMs` is undefined for a postponed run, which is issued again later. */
  ended(run: OrderedRun, realMs: number | undefined): void {
    const share = this.#shares[run.test]!;
    share.current--;
    share.issuedMs -= this.#issuedMs.get(run)!;
    this.#issuedMs.delete(run);
    if (realMs === undefined) {
      this.#postponed.add(run.test);
      this.#order.requeue(run);
      return;
    }
    share.usedMs += realMs;
    share.finished++;
  }

  /** Returns a signal that is aborted if the run should be postponed. */
  signalFor(run: OrderedRun): AbortSignal | undefined {
    if (this.#shares[run.test]!.finished > 0 || this.#postponed.has(run.test)) return undefined;
    const isWaiting = ({ finished, current }: Share, test: number) =>
      finished + current === 0 && !this.#postponed.has(test) && this.#order.remainingOf(test) > 0;
    const controller = new AbortController();
    const check = () => {
      if (this.#issuedMs.has(run) && this.#shares.some(isWaiting)) controller.abort();
    };
    setTimeout(check, Math.min(maxFirstRunFraction * this.#forMs, 2 ** 31 - 1)).unref();
    return controller.signal;
  }

  drop(test: number): void {
    this.#order.drop(test);
  }

  isDropped(test: number): boolean {
    return this.#order.isDropped(test);
  }

  startRound(): boolean {
    return this.#order.startRound();
  }
}

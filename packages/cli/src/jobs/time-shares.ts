import type { OrderedRun, RunOrder, RunSource } from "./order.ts";

interface Share {
  /** The real milliseconds and the number of its finished runs. */
  usedMs: number;
  finished: number;
  /** The number of its current runs, and the sum of the times at which they were issued. */
  current: number;
  issuedMs: number;
}

/**
 * The first run of a test is put off to the second half of the time if it takes so much of it while
 * another test has had no turn.
 */
const longestFirstShare = 1 / 4;

/**
 * Issues runs so that all tests get equal parts of the time of --for: the next run is
 * of the test that has used least. With --loop, no test waits for the others to end a round.
 */
export class TimeShares implements RunSource {
  readonly #order: RunOrder;
  readonly #forMs: number;
  readonly #onRound: (() => void) | undefined;
  readonly #now: () => number;
  readonly #startMs: number;
  readonly #shares: readonly Share[];
  readonly #issuedMs = new Map<OrderedRun, number>();
  /** The tests with a run that was put off. */
  readonly #putOff = new Set<number>();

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
    let [test, leastMs] = [-1, Number.POSITIVE_INFINITY];
    for (const each of this.#shares.keys()) {
      const isOpen = this.#onRound ? !order.isDropped(each) : order.left(each) > 0;
      const usedMs = isOpen ? this.#usedMs(each, nowMs) : Number.POSITIVE_INFINITY;
      if (usedMs < leastMs) [test, leastMs] = [each, usedMs];
    }
    if (test === -1) return undefined;
    while (order.left(test) === 0 && order.startRound()) this.#onRound!();
    const run = order.nextOf(test);
    this.#issuedMs.set(run, nowMs);
    this.#shares[test]!.current++;
    this.#shares[test]!.issuedMs += nowMs;
    return run;
  }

  #usedMs(test: number, nowMs: number): number {
    const { usedMs, finished, current, issuedMs } = this.#shares[test]!;
    // A test gets its first result before another gets more.
    if (finished === 0 && current > 0) return this.#forMs * (1 + current);
    if (finished === 0) return this.#putOff.has(test) && this.#isEarly(nowMs) ? this.#forMs : -1;
    return usedMs + Math.max((current * usedMs) / finished, current * nowMs - issuedMs);
  }

  #isEarly(nowMs: number): boolean {
    return nowMs - this.#startMs < this.#forMs / 2;
  }

  /** `realMs` is undefined for a run that was put off. It is issued again. */
  ended(run: OrderedRun, realMs: number | undefined): void {
    const share = this.#shares[run.test]!;
    share.current--;
    share.issuedMs -= this.#issuedMs.get(run)!;
    this.#issuedMs.delete(run);
    if (realMs === undefined) {
      this.#putOff.add(run.test);
      this.#order.giveBack(run);
      return;
    }
    share.usedMs += realMs;
    share.finished++;
  }

  /** Returns a signal that is aborted if a run is to be put off. */
  signalFor(run: OrderedRun): AbortSignal | undefined {
    if (this.#shares[run.test]!.finished > 0 || this.#putOff.has(run.test)) return undefined;
    const waits = ({ finished, current }: Share, test: number) =>
      finished + current === 0 && !this.#putOff.has(test) && this.#order.left(test) > 0;
    const end = new AbortController();
    const check = () => {
      if (this.#issuedMs.has(run) && this.#shares.some(waits)) end.abort();
    };
    setTimeout(check, Math.min(longestFirstShare * this.#forMs, 2 ** 31 - 1)).unref();
    return end.signal;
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

/** Which tests run in the process of a plain test, and how often. */
export interface TestOrder {
  /** The tests, separated by commas. The run's own test follows them, unless it is among them. */
  readonly testOrder?: string | undefined;
  /** The value of -test.count. */
  readonly repeat?: number;
}

/**
 * Overrides for choices that the seed would otherwise make. Strings are command-line option values.
 */
export interface RunVariation extends TestOrder {
  /** The steps of a test of part X, instead of those that the seed chooses. */
  readonly plan?: string | undefined;
  /** The workloads that generated plans for real servers may use. Default: all. */
  readonly workloads?: string | undefined;
  /** The kinds of schedules among which the seed chooses. */
  readonly schedules?: string | undefined;
  /** Unless `schedules` is given, goroutines run in FIFO order everywhere else. */
  readonly slowLines?: string | undefined;
  /** The time of day at which the run starts, in UTC. */
  readonly startTime?: string | undefined;
  /** The limit of all injected delay, such as `200ms`. */
  readonly maxStall?: string | undefined;
  /** Whether a plain test or a real server runs with the hooks that record its code. */
  readonly codeHooks?: boolean;
  /** Whether the run uses the fast machine, unless its job names a machine. */
  readonly fastMachine?: boolean;
}

/** Returns the options that affect which run a Go test's seed produces. */
export function variationOf(given: RunVariation) {
  const { plan, workloads, schedules, slowLines, startTime, maxStall } = given;
  const { testOrder, codeHooks = false, fastMachine = false } = given;
  const texts = { plan, workloads, schedules, slowLines, startTime, maxStall, testOrder };
  // Without an order, only the first run is repeated.
  const repeat = testOrder === undefined ? 1 : (given.repeat ?? 1);
  return { ...texts, repeat, codeHooks, fastMachine };
}

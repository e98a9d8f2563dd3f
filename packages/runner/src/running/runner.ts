import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import { deletedDirectory, isCurrentDirectoryDeleted } from "@raft-stress/system/directory";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import type { OrderedRun, RunSource } from "../jobs/order.ts";
import type { TestInfo } from "../jobs/select.ts";
import type { EndReason, RunFinished, RunResult } from "../results/run-result.ts";
import type { Settings } from "../settings/settings.ts";
import { Batches } from "./batches.ts";
import type { Batch, Executor, Loss, OnResults } from "./executor.ts";
import { GrowingCapacity, growthIntervalMs } from "./growing-capacity.ts";
import { describeLoss, hungInEvent, lostResult } from "./lost-run.ts";
import { LoadMonitor } from "./machine-load.ts";

interface RunnerOptions {
  readonly executor: Executor;
  readonly order: RunSource;
  readonly tests: readonly TestInfo[];
  /** The command's seed, 16 hexadecimal digits. */
  readonly seed: string;
  readonly options: Partial<
    Pick<Settings, "bail" | "clock" | "for" | "loadLimit" | "loop" | "seed">
  >;
  /** The number of failures of a test after which no more of its runs are started. */
  readonly maxFailures: number | undefined;
  readonly timeoutMs: number;
  /** The number of failures of each test in earlier commands (--resume). */
  readonly failedBefore: readonly number[];
  /** Reports whether a failure does not count towards `maxFailures` and --bail. */
  isAccepted?(test: number, result: RunResult): boolean;
  /**
   * Saves the log of a run, if it has one, and returns its path. If the number of workers may grow,
   * `startedBefore` is the number of runs that this command has started before that one.
   */
  save?(result: RunResult, test: number, startedBefore?: number): string | undefined;
  /** See `Backend`. */
  readonly seedOf?: ((job: Job) => string) | undefined;
  onRun(run: RunFinished): void;
  /** Called between two rounds (--loop). */
  onRound?(): void;
  /** Called without --loop whenever all runs have finished. It may add runs to `order`. */
  readonly extendOrder?: ((signal: AbortSignal) => Promise<void>) | undefined;
}

/** The maximum number of attempts to get the log of a lost run. */
const maxTries = 3;

/** Interval at which the machine's load is checked while it is too high, in real milliseconds. */
const retryMs = 200;

/**
 * Dispatches runs to an executor until all are done, the time runs out or `interrupt` is called.
 */
export class Runner {
  #options: RunnerOptions;
  #batches: Batches;
  readonly #capacity: GrowingCapacity;
  #growthTimer: NodeJS.Timeout | undefined;
  #failures: Float64Array;
  readonly #seed: Parameters<typeof runSeed>[0];
  readonly #load: LoadMonitor | undefined;
  /** The number of batches in progress. */
  #active = 0;
  /** Runs that may have caused the loss of a thread or process. They are repeated one by one. */
  #suspects: OrderedRun[] = [];
  #suspectActive = false;
  /** The loss for which the suspects are repeated, until one of them is blamed. */
  #unexplainedLoss: Loss | undefined;
  /**
   * Whether suspect runs execute with no other run in parallel, to isolate the one that crashes the
   * process.
   */
  #exclusive = false;
  /** The results of the lost runs that are being replayed for their logs. */
  readonly #lostRuns = new Map<OrderedRun, RunResult>();
  /** See `save`. A run that is started again keeps its number. */
  readonly #startedBefore = new WeakMap<OrderedRun, number>();
  #startedRuns = 0;
  #startedMs = 0;
  #ended = false;
  readonly #cancel = new AbortController();
  #retryTimer: NodeJS.Timeout | undefined;
  #settle: { resolve(reason: EndReason): void; reject(error: unknown): void } | undefined;

  constructor(options: RunnerOptions) {
    this.#options = options;
    const { order, executor, tests, seed } = options;
    this.#seed = parseSeed(seed)!;
    if (options.options.loadLimit !== undefined) this.#load = new LoadMonitor();
    this.#batches = new Batches(order, executor);
    this.#capacity = new GrowingCapacity(executor);
    this.#failures = Float64Array.from(options.failedBefore);
    for (const test of tests.keys()) this.#dropIfAtMaxFailures(test);
  }

  /** Resolves after the last run. Rejects with UserError if the implementation cannot be loaded. */
  run(): Promise<EndReason> {
    this.#startedMs = performance.now();
    return new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
      const { executor } = this.#options;
      executor.onMoreCapacity?.(() => this.#fill());
      if (executor.maxCapacity !== undefined)
        this.#growthTimer = setInterval(() => this.#fill(), growthIntervalMs);
      this.#fill();
    });
  }

  /** Ends the session. The results of runs in progress are ignored. */
  interrupt(): void {
    for (const [run, withoutLog] of this.#lostRuns) this.#finish(run, withoutLog);
    this.#end("interrupted");
  }

  /** Set if the runs have ended before the suspects of a loss were repeated. */
  get unexplainedLoss(): Loss | undefined {
    return this.#unexplainedLoss;
  }

  #end(reason: EndReason): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#cancel.abort();
    clearTimeout(this.#retryTimer);
    clearInterval(this.#growthTimer);
    this.#settle?.resolve(reason);
  }

  #fail(error: unknown): void {
    this.#ended = true;
    clearInterval(this.#growthTimer);
    this.#settle?.reject(error);
  }

  get #isPastDeadline(): boolean {
    const { for: forMs } = this.#options.options;
    return forMs !== undefined && performance.now() - this.#startedMs >= forMs;
  }

  /** A loss is examined even after the deadline, unless that needs several runs in real time. */
  get #hasTimeForSuspects(): boolean {
    if (!this.#isPastDeadline) return true;
    const isQuick = this.#options.options.clock !== "real" || this.#suspects.length === 1;
    return isQuick && this.#unexplainedLoss !== undefined;
  }

  #fill(): void {
    if (this.#ended) return;
    if (this.#hasTimeForSuspects && (!this.#exclusive || this.#active === 0)) this.#startSuspect();
    if (!this.#isPastDeadline) {
      if (this.#suspects.length === 0 && !this.#suspectActive) this.#exclusive = false;
      const remaining = this.#options.options.loop ? Infinity : this.#batches.remaining;
      const capacity = this.#capacity.at(performance.now() - this.#startedMs, remaining);
      while (!this.#exclusive && this.#active < capacity) {
        if (!this.#mayStart()) break;
        const runs = this.#batches.take();
        if (runs.length === 0) break;
        this.#start(runs, false);
      }
    }
    if (this.#active > 0) return;
    if (this.#isPastDeadline) this.#end("deadline");
    else this.#nextRound();
  }

  /**
   * Reports whether a batch may start. One batch is always allowed, so that load cannot stall the
   * command.
   */
  #mayStart(): boolean {
    const { loadLimit } = this.#options.options;
    if (!this.#load || this.#active === 0 || this.#load.now() < loadLimit!) return true;
    this.#retryTimer ??= setTimeout(() => {
      this.#retryTimer = undefined;
      this.#fill();
    }, retryMs);
    return false;
  }

  #nextRound(): void {
    const { options, order, onRound, tests, extendOrder } = this.#options;
    if (!options.loop && extendOrder && tests.some((_, test) => !order.isDropped(test))) {
      this.#active++;
      extendOrder(this.#cancel.signal).then(
        () => {
          this.#active--;
          if (order.remaining === 0) this.#end("done");
          else this.#fill();
        },
        (error: unknown) => this.#fail(error),
      );
      return;
    }
    if (!options.loop || !order.startRound()) {
      this.#end("done");
      return;
    }
    onRound?.();
    this.#fill();
  }

  #startSuspect(): void {
    if (this.#suspectActive) return;
    const run = this.#suspects.shift();
    if (!run) return;
    this.#suspectActive = true;
    this.#start([run], true);
  }

  #start(runs: readonly OrderedRun[], alone: boolean): void {
    this.#active++;
    if (this.#options.executor.maxCapacity !== undefined)
      for (const run of runs)
        if (!this.#startedBefore.has(run)) this.#startedBefore.set(run, this.#startedRuns++);
    void this.#work(runs, alone).then(
      () => {
        this.#active--;
        if (alone) this.#suspectActive = false;
        this.#fill();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  async #work(runs: readonly OrderedRun[], alone: boolean): Promise<void> {
    const jobs = runs.map((run) => this.#job(run));
    const waiting = new Set(runs.keys());
    const onResults: OnResults = (results) => {
      for (const [position, result] of results) {
        waiting.delete(position);
        this.#finish(runs[position]!, alone ? this.#afterSuspect(result) : result);
      }
    };
    const { executor, order } = this.#options;
    const signal = runs.length === 1 ? order.signalFor?.(runs[0]!) : undefined;
    const batch = {
      ...this.#batch(jobs, runs, alone),
      reportsFailuresAtOnce: true,
      ...(signal && { signal }),
    };
    const end = await executor.run(batch, onResults);
    if (this.#ended) return;
    if (end.type === "lost") {
      await this.#afterLoss(end, runs, waiting);
      return;
    }
    if (end.type === "notLoaded")
      throw new UserError(
        `${end.what ?? "the implementation"} ${end.why}`,
        end.isRefused ? exitCodes.incomplete : exitCodes.notLoaded,
      );
    if (end.type === "fault") throw Object.assign(new Error(), { stack: end.stack });
    if (signal?.aborted && waiting.delete(0)) order.ended!(runs[0]!, undefined);
    // The last suspect has no result if its test has reached its limit of failures.
    if (alone && this.#suspects.length === 0) this.#unexplainedLoss = undefined;
    // These runs were skipped because their test had reached its limit of failures. They are run
    // later if the test is below the limit after all.
    for (const position of waiting) this.#batches.requeue(runs[position]!);
  }

  /** Adds a warning to the result of the last suspect, if none of them has repeated the loss. */
  #afterSuspect(result: RunResult): RunResult {
    const loss = this.#unexplainedLoss;
    if (loss === undefined || this.#suspects.length > 0) return result;
    this.#unexplainedLoss = undefined;
    const text =
      `${describeLoss(loss)}, but not when its runs were repeated in another thread, so only ` +
      "the repetitions count; if your code cannot have caused this, please report it";
    return { ...result, facts: [...(result.facts ?? []), { kind: "warning", text }] };
  }

  #derivedJob({ test, iteration }: OrderedRun): Job {
    const { name } = this.#options.tests[test]!;
    return { test: name, iteration, seed: formatSeed(runSeed(this.#seed, name, iteration)) };
  }

  #job(run: OrderedRun): Job {
    const job = this.#derivedJob(run);
    const { seedOf } = this.#options;
    return seedOf ? { ...job, seed: seedOf(job) } : job;
  }

  #batch(jobs: readonly Job[], runs: readonly OrderedRun[], alone: boolean): Batch {
    const { maxFailures, tests } = this.#options;
    if (maxFailures === undefined) return { jobs, alone };
    const failuresLeft: Record<string, number> = {};
    for (const { test } of runs)
      failuresLeft[tests[test]!.name] = maxFailures - this.#failures[test]!;
    return { jobs, alone, failuresLeft };
  }

  #finish(run: OrderedRun, result: RunResult): void {
    if (this.#ended) return;
    // Stop if the directory is gone: that may have failed this run, and nobody may be watching.
    if (isCurrentDirectoryDeleted()) {
      this.#fail(new UserError(deletedDirectory, exitCodes.incomplete));
      return;
    }
    this.#capacity.runFinished();
    this.#batches.recordCost(run.test, result.realMs);
    this.#options.order.ended?.(run, result.realMs);
    // An unreadable run is not counted. The executor's fact about it prevents a pass.
    if (result.isUnreadable) return;
    const isChosen = result.outcome !== "pass" && this.#hasChosenSeed(run);
    this.count(run.test, isChosen ? { ...result, isChosen } : result, this.#startedBefore.get(run));
  }

  /** The first run has the command's own seed, which is how a failed run is repeated. */
  #hasChosenSeed(run: OrderedRun): boolean {
    if (run.iteration === 0 && this.#options.options.seed !== undefined) return true;
    return this.#job(run).seed !== this.#derivedJob(run).seed;
  }

  /** Counts a result. It need not be from a batch, and may come before or after all of them. */
  count(test: number, result: RunResult, startedBefore?: number): void {
    const { save, onRun, isAccepted, options, tests, order } = this.#options;
    if (result.outcome !== "pass" && !isAccepted?.(test, result)) {
      this.#failures[test]! += 1;
      this.#dropIfAtMaxFailures(test);
      if (options.bail) for (const each of tests.keys()) order.drop(each);
    }
    onRun({ result, test, log: save?.(result, test, startedBefore) });
  }

  #dropIfAtMaxFailures(test: number): void {
    const { order, maxFailures } = this.#options;
    if (maxFailures !== undefined && this.#failures[test]! >= maxFailures) order.drop(test);
  }

  /** Repeats the runs of a batch whose thread was lost, except the run that caused the loss. */
  async #afterLoss(loss: Loss, runs: readonly OrderedRun[], waiting: Set<number>): Promise<void> {
    if (loss.blame === "bystander") {
      for (const position of waiting) this.#batches.requeue(runs[position]!);
      return;
    }
    if (loss.blame === "suspect") {
      // A batch that only waited for the stopped thread does not know why that thread ended.
      if (this.#unexplainedLoss?.why !== "memory") this.#unexplainedLoss = loss;
      if (loss.why === "memory" || loss.what === "process") this.#exclusive = true;
      for (const position of waiting) this.#suspects.push(runs[position]!);
      return;
    }
    for (const position of waiting)
      if (position !== loss.position) this.#batches.requeue(runs[position]!);
    await this.#finishLost(runs[loss.position]!, loss);
  }

  /**
   * Reports a lost run. To obtain its log, the run is replayed up to the event that never finished.
   */
  async #finishLost(run: OrderedRun, loss: Loss): Promise<void> {
    const { timeoutMs, options } = this.#options;
    const job = this.#job(run);
    this.#unexplainedLoss = undefined;
    this.#lostRuns.set(run, lostResult(job, loss, timeoutMs));
    let repeated: RunResult | undefined;
    if (options.clock !== "real" && loss.event > 0 && hungInEvent(loss, timeoutMs)) {
      const settings = { stopAtEvent: loss.event, archive: true, checkDeterminism: false };
      // Try several times, because another run may crash the process during the repetition.
      for (let tries = 0; repeated === undefined && tries < maxTries && !this.#ended; tries++)
        await this.#options.executor.run({ jobs: [job], settings }, (results) => {
          repeated = results[0]?.[1];
        });
    }
    this.#lostRuns.delete(run);
    this.#finish(run, lostResult(job, loss, timeoutMs, repeated));
  }
}

import { setTimeout as sleep } from "node:timers/promises";
import { isHang, type Job, locationsOf } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { needsReplay } from "@raft-stress/results/facts";
import type { TestOrder } from "@raft-stress/results/variation";
import type { UncountedOptions } from "@raft-stress/runner";
import {
  type Batch,
  type BatchEnd,
  type CurrentRun,
  checkSpace,
  type Executor,
  endForSystemError,
  inTurn,
  type OnResults,
  oneRun,
  setLongTimeout,
  type Turn,
} from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { isEndingAfterSignal } from "@raft-stress/system/interrupt";
import { describeProgress, describeStopPosition, isUnfinished } from "../verdict/stopped.ts";
import { Collisions } from "./collisions.ts";
import type { DetectorRuns } from "./detector-runs.ts";
import { ExplainedRuns } from "./explained-runs.ts";
import { Hangs } from "./hangs.ts";
import type { RealTimeTests } from "./real-time-tests.ts";
import { busyLoopFacts } from "./run-facts.ts";
import type { RecordOptions } from "./shrinking/experiments.ts";
import type { RunTrial, Trial } from "./shrinking/trials.ts";
import { orderOf } from "./test-order/order-of.ts";
import { needsOwnRuns } from "./test-order/rounds.ts";
import { TestOrders, type TestOrdersOptions } from "./test-order/test-orders.ts";
import { runPastTesterRace } from "./tester-races.ts";
import type { TrialFailures } from "./trial-failures.ts";
import {
  discard,
  hasNoVerdict,
  type JudgedRun,
  outputOf,
  timeoutOf,
  VirtualRuns,
  type VirtualRunsDependencies,
  withUnexaminedSpeed,
} from "./virtual-runs.ts";

/** A run that --for stops after less CPU time than this is never reported as endless. */
const minEndlessCpuMs = 5000;

export interface VirtualExecutorDependencies extends VirtualRunsDependencies {
  readonly realTime: RealTimeTests;
  readonly detectorRuns: DetectorRuns;
  readonly trialFailures: TrialFailures;
  readonly orders: TestOrdersOptions;
  /** See `OpenRequest`. */
  readonly maxWorkers?: number | undefined;
}

type OnResult = (result: RunResult) => void;

const done: BatchEnd = { type: "done" };

/** The grace period for a run after the --for deadline, in real milliseconds. */
const graceMs = 2000;
/** How long to wait for a run's stacks after an interrupt, in real milliseconds. */
const stacksTimeoutMs = 700;

/** Runs Go tests on the virtual clock. */
export class VirtualExecutor implements Executor {
  readonly capacity: number;
  readonly maxCapacity: number | undefined;
  readonly batchSize = oneRun;
  readonly runs: VirtualRuns;
  readonly orders: TestOrders;
  readonly #dependencies: VirtualExecutorDependencies;
  readonly #explained: ExplainedRuns;
  readonly #collisions: Collisions;
  readonly #active = new Map<Job, number>();
  /** The failures that a run in real time has too, but with another cause. */
  readonly #failedBeforeStop = new Set<string>();
  /** The active runs that are being repeated or explained. */
  readonly #ended = new Set<Job>();
  /** The failed runs that have not been reported, as they count if the command ends now. */
  readonly #failed = new Map<Job, JudgedRun>();
  /** The runs stopped by an interrupt, each with the callback that receives its source location. */
  readonly #locating = new Map<Job, (where: string) => void>();
  /** The keys of the warnings for which a log has been saved. */
  readonly #logged = new Set<string>();
  readonly #hangs = new Map<string, Hangs>();
  /** By test, in virtual time. */
  readonly #longestPassMs = new Map<string, number>();
  readonly #cancelStop: (() => void) | undefined;
  /** Whether the results of the jobs in progress are of no further use. */
  #isOver = false;

  constructor(dependencies: VirtualExecutorDependencies) {
    const { runner, options } = dependencies;
    this.#dependencies = dependencies;
    this.capacity = options.workers;
    this.maxCapacity = dependencies.maxWorkers;
    this.runs = new VirtualRuns({
      ...dependencies,
      onTrialFailure: (...trial) => dependencies.trialFailures.add(...trial),
    });
    this.orders = new TestOrders(dependencies.orders, this.runs, dependencies.pending);
    this.#explained = new ExplainedRuns(this.runs, options);
    this.#collisions = new Collisions(options.checkDeterminism);
    if (options.for !== undefined)
      this.#cancelStop = setLongTimeout(options.for + graceMs, () => runner.stopLate());
  }

  run(batch: Batch, onResults: OnResults): Promise<BatchEnd> {
    return this.#runBatch(batch, onResults).catch(endForSystemError);
  }

  async #runBatch({ jobs, signal }: Batch, onResults: OnResults): Promise<BatchEnd> {
    for (const [position, job] of jobs.entries()) {
      const onResult = (result: RunResult) => onResults([[position, result]]);
      const end = await inTurn((turn) => this.#runJob(job, turn, onResult, signal));
      if (end.type !== "done") return end;
    }
    return done;
  }

  async #runJob(job: Job, turn: Turn, onResult: OnResult, signal?: AbortSignal) {
    const { realTime } = this.#dependencies;
    if (this.#collisions.hasOccurred) await turn.becomeAlone();
    if (this.#isOver) return done;
    const end = realTime.has(job.test)
      ? undefined
      : await this.#simulate(job, turn, onResult, signal);
    if (end !== undefined) return end;
    if (this.maxCapacity !== undefined) {
      // The runner starts the job again, unless the command is over by then.
      if (turn.isBehindAnother) return done;
      await turn.becomeAlone();
    }
    return this.#isOver ? done : realTime.run(job, onResult);
  }

  /** Returns undefined if the test needs real time. */
  async #simulate(job: Job, turn: Turn, report: OnResult, signal?: AbortSignal) {
    this.#active.set(job, performance.now());
    const kind = this.#dependencies.runner.kindOf(job.test);
    let judged: JudgedRun | undefined;
    const setFailed = (failed: JudgedRun | undefined) => {
      if (failed !== undefined && this.#active.has(job)) this.#failed.set(job, failed);
      else this.#failed.delete(job);
    };
    const onResult: OnResult = (result) => {
      this.#failed.delete(job);
      report(result);
    };
    const run = (chosen: Job, order?: TestOrder, postponeSignal?: AbortSignal) =>
      runPastTesterRace(chosen, kind, (tried) =>
        this.runs.runWithRetryIfOverloaded(tried, order ? { variation: order } : {}, {
          postponeSignal,
          onUndecided: (first) => setFailed(first && withUnexaminedSpeed(first)),
        }),
      );
    try {
      const how = { needsOwnRun: this.#needsOwnRuns, signal };
      const made = await this.orders.run(job, (it, order) => run(it, order, signal), how);
      if ("where" in made) {
        this.#locating.get(job)?.(made.where);
        return done;
      }
      if (!("run" in made)) {
        if (this.#active.has(job) && !this.#locating.has(job)) onResult(made);
        return done;
      }
      judged = made;
      if (this.#mayHaveCollided(judged, turn)) {
        setFailed(judged.result.failure && judged);
        await turn.becomeAlone();
        const { result } = judged;
        const again = () => run(result.job, orderOf(result));
        if (!this.#isOver)
          judged = this.#replace(judged, await this.#repeatAlone(judged, again), job);
      }
      // `takeFailures` has reported it.
      if (!this.#active.has(job)) return done;
      const hasVerdict = this.#hasVerdict(judged);
      // A run that has failed on a full disk is not counted.
      if (hasVerdict && judged.run.exitCode !== 0) checkSpace(this.#dependencies.scratch);
      setFailed(hasVerdict && judged.result.failure ? judged : undefined);
      this.#dependencies.pending.push(...busyLoopFacts(job.test, kind, judged.run));
      const { whyRealTime, failedBeforeStop = false } = judged.run;
      if (failedBeforeStop) this.#failedBeforeStop.add(testAndPlaceOf(judged.result));
      const reportPosition = this.#locating.get(job);
      reportPosition?.(describeStopPosition(job.test, judged.run));
      if (reportPosition !== undefined) return done;
      this.#ended.add(job);
      if (whyRealTime !== undefined) this.#dependencies.realTime.add(job.test, whyRealTime);
      const end = hasNoVerdict(judged) ? done : await this.#finish(job, judged, turn, onResult);
      if (hasNoVerdict(judged) && judged.run.stopped === "unreadable")
        this.runs.withFiles(judged, { ...judged.result, isUnreadable: true }, onResult);
      return whyRealTime === undefined || failedBeforeStop ? end : undefined;
    } finally {
      if (judged && !this.#failed.has(job)) discard(judged);
      this.#active.delete(job);
      this.#ended.delete(job);
    }
  }

  /** Whether a test's pass in a shared process lacks a check or a log that was asked for. */
  get #needsOwnRuns(): boolean {
    const { options, runner } = this.#dependencies;
    const checksState = options.checkState || !!options.checkFields || options.assertions === "on";
    const lacksDetector = options.race && !runner.hasRaceDetector;
    return needsOwnRuns(options) || options.checkDeterminism || checksState || lacksDetector;
  }

  #hasVerdict(judged: JudgedRun): boolean {
    return !hasNoVerdict(judged) && !this.#isUnfinished(judged) && !isInterrupted(judged);
  }

  #mayHaveCollided(judged: JudgedRun, turn: Turn): boolean {
    const hadParallelRuns = this.maxCapacity !== undefined && turn.hasOverlapped;
    return hadParallelRuns && this.#hasVerdict(judged) && this.#collisions.isSuspect(judged);
  }

  /** Returns the first repetition that does not pass, or else the last. */
  async #repeatAlone(suspect: JudgedRun, run: () => Promise<JudgedRun>): Promise<JudgedRun> {
    let alone = await run();
    for (let left = this.#collisions.repetitionsOf(suspect) - 1; left > 0; left--) {
      if (this.#isOver || !this.#hasVerdict(alone) || alone.result.failure) break;
      discard(alone);
      alone = await run();
    }
    return alone;
  }

  /** Returns the run that counts, and discards the other one. */
  #replace(beside: JudgedRun, alone: JudgedRun, job: Job): JudgedRun {
    const isReplaced = this.#active.has(job) && this.#hasVerdict(alone);
    discard(isReplaced ? beside : alone);
    if (isReplaced) this.#dependencies.pending.push(...this.#collisions.compare(beside, alone));
    return isReplaced ? alone : beside;
  }

  #isUnfinished(judged: JudgedRun): boolean {
    const { stopped, failedBeforeStop } = judged.run;
    if (stopped !== "late" || failedBeforeStop) return false;
    const { test } = judged.result.job;
    return isUnfinished(test, outputOf(judged), this.#longestPassMs.get(test) ?? 0);
  }

  async #finish(job: Job, judged: JudgedRun, turn: Turn, onResult: OnResult): Promise<BatchEnd> {
    const { detectorRuns, options } = this.#dependencies;
    const { checkDeterminism, archive } = options;
    const { run, result } = judged;
    const { test } = result.job;
    if (this.#isUnfinished(judged)) {
      const progress = `${describeProgress(test, run, result.realMs)} (seed ${result.job.seed})`;
      this.#dependencies.pending.push({ kind: "stopped", test, progress });
      const [{ iteration }, { cpuMs }] = [result.job, run];
      if (cpuMs > minEndlessCpuMs)
        this.#dependencies.pending.push({ kind: "unfinished", test, iteration, progress, cpuMs });
      return done;
    }
    if (run.exitCode === 0) {
      const knownMs = this.#longestPassMs.get(test) ?? 0;
      this.#longestPassMs.set(test, Math.max(knownMs, run.virtualMs ?? 0));
    }
    this.hangsOf(test).add(result);
    const isRepeated = checkDeterminism || result.outcome !== "pass";
    const explained = isRepeated ? await this.#explained.check(judged) : result;
    if (explained === undefined || !this.#active.has(job)) return done;
    // A run in real time is listed by its own executor.
    if (explained.outcome === "pass") this.#active.delete(job);
    const { end, simulated: checked } = await detectorRuns.complete(explained, turn, onResult);
    if (checked === undefined) return end;
    const warnings = this.#logged.size;
    for (const { text, topic = text } of checked.facts?.filter(needsReplay) ?? [])
      this.#logged.add(topic);
    if (checked.outcome === "pass" && !archive && this.#logged.size === warnings) onResult(checked);
    else this.runs.withFiles(judged, checked, onResult);
    return end;
  }

  hangsOf(test: string): Hangs {
    const { runner, options } = this.#dependencies;
    const hangs = this.#hangs.get(test) ?? new Hangs(timeoutOf(runner, test, options));
    this.#hangs.set(test, hangs);
    return hangs;
  }

  /** Executes a run only to determine its failure cause; see `Experiments`. */
  readonly runTrial: RunTrial = async (job, variation, signal, { endsHangsEarly } = {}) => {
    // Cancel the --for timer, which would cut a trial short.
    this.#cancelStop?.();
    const execute = (hangsAfterMs: number | undefined) =>
      this.runs.runAndDiscard(job, { variation, signal, hangsAfterMs, isTrial: true }, (judged) =>
        hasNoVerdict(judged) ? undefined : { ...judged, hangsAfterMs },
      );
    const hangs = this.hangsOf(job.test);
    const judged = await hangs.run(execute, endsHangsEarly ? 0 : Infinity);
    if (judged === undefined) return undefined;
    const { failure } = judged.result;
    if (judged.hangsAfterMs === undefined || !isHang(failure)) return trialOf(judged);
    // A deadlock is certain whenever it is found.
    const hungAfterMs = failure?.kind === "timeout" ? judged.hangsAfterMs : undefined;
    return { ...trialOf(judged), virtualMs: hangs.fullLimitMs, hungAfterMs };
  };

  /** See `Backend`. */
  async runUncounted(job: Job, options: UncountedOptions): Promise<RunResult | undefined> {
    if (this.#dependencies.realTime.has(job.test)) return undefined;
    const order = this.orders.orderOf(job);
    if (order === undefined && this.orders.sharesProcess(job.test)) return undefined;
    const ordered = { ...options, ...(order && { variation: order }) };
    // A run that continues past a violation is part of the time of --for.
    if (options.skippedInvariants === undefined) this.#cancelStop?.();
    const judged = await this.hangsOf(job.test).run(async (hangsAfterMs) => {
      const each = await this.runs.runWithRetryIfOverloaded(job, { ...ordered, hangsAfterMs });
      discard(each);
      return hasNoVerdict(each) || each.run.stopped === "late" ? undefined : each;
    });
    return judged?.result;
  }

  /** Executes and explains a run, and passes its files to `onResult`; see `Experiments`. */
  async record(job: Job, options: RecordOptions, onResult: OnResult): Promise<void> {
    this.#cancelStop?.();
    const judged = await this.#explained.record(job, options);
    if (judged === undefined) return;
    try {
      this.runs.withFiles(judged, judged.result, onResult);
    } finally {
      discard(judged);
    }
  }

  takeFacts(): readonly CommandFact[] {
    const { pending, realTime } = this.#dependencies;
    return [...pending.splice(0), ...realTime.takeFacts()];
  }

  currentRuns(): readonly CurrentRun[] {
    const nowMs = performance.now();
    const virtual = [...this.#active].map(([job, startedMs]) => ({
      job,
      runMs: nowMs - startedMs,
      ...(this.orders.whereIs(job) && { where: this.orders.whereIs(job)! }),
      ...(this.#failed.has(job) && { hasFailed: true }),
    }));
    return [...virtual, ...this.#dependencies.realTime.currentRuns()];
  }

  takeFailures(onResult: OnResult): void {
    // A failure counts without its explanation, which a replay of its log gives.
    const { trialFailures, realTime } = this.#dependencies;
    const failed = [
      ...this.#failed.values(),
      ...trialFailures.take(),
      ...this.orders.takeFailures(),
    ];
    realTime.takeFailures((result) => {
      if (!this.#failedBeforeStop.has(testAndPlaceOf(result))) onResult(result);
    });
    for (const job of this.#failed.keys()) this.#active.delete(job);
    this.#failed.clear();
    for (const judged of failed) {
      this.runs.withFiles(judged, judged.result, onResult);
      discard(judged);
    }
  }

  stopAndLocate(): Promise<readonly CurrentRun[]> {
    this.#isOver = true;
    const located = this.currentRuns().map(async (run) => {
      if (!this.#active.has(run.job)) return { job: run.job, runMs: run.runMs };
      if (this.#ended.has(run.job)) return run;
      const position = new Promise<string>((resolve) => this.#locating.set(run.job, resolve));
      const where = await Promise.race([position, sleep(stacksTimeoutMs, "", { ref: false })]);
      return where === "" ? run : { ...run, where };
    });
    this.#dependencies.runner.stopLate();
    return Promise.all(located);
  }

  async abandonRuns(): Promise<void> {
    const { runner, realTime } = this.#dependencies;
    this.#isOver = true;
    // Otherwise a stopped run would be judged, and repeated as a failure.
    for (const job of this.#active.keys()) this.#locating.set(job, () => {});
    runner.stopLate();
    await realTime.close();
  }

  async close(): Promise<void> {
    this.#cancelStop?.();
    this.#isOver = true;
    this.#explained.close();
    const { runner, realTime } = this.#dependencies;
    await Promise.all([runner.close(), realTime.close()]);
  }
}

/** Reports whether the command's signal has ended a run that had not failed until then. */
function isInterrupted({ run: { stopped, signal, failedBeforeStop } }: JudgedRun): boolean {
  return isEndingAfterSignal() && (stopped ?? signal) !== undefined && !failedBeforeStop;
}

function trialOf({ run, result: { failure } }: JudgedRun): Trial {
  const failures = failure ? [failure, ...(failure.further ?? [])] : [];
  return {
    causes: failures.map(({ cause }) => cause),
    lines: failures.map(({ id = {} }) => locationsOf(id)[0] ?? ""),
    switches: run.switches,
    virtualMs: run.virtualMs ?? 0,
    startOfDayMs: run.schedule.startOfDayMs,
    taken: run.planRun?.steps,
    fingerprints: run.variableHashes,
    earlyCauses: run.earlyCauses,
  };
}

function testAndPlaceOf({ job, failure }: RunResult): string {
  return `${job.test} ${failure?.id?.location ?? failure?.cause}`;
}

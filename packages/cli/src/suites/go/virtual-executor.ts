import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Gap, GoJob, GoRun, GoRunner, Variation } from "@raft-stress/go";
import {
  howFar,
  type IsLog,
  isUnfinished,
  judgeVirtualRun,
  missedDeadline,
  wasOverloaded,
} from "@raft-stress/go/diagnose";
import { explainGo, explainNotes } from "@raft-stress/go/explain";
import type { Job } from "@raft-stress/harness";
import { explanationLines } from "@raft-stress/harness/explain";
import { invariants } from "@raft-stress/harness/results";
import { type Options, variationOf } from "../../options/table.ts";
import type { Trial } from "../../reduce/trials.ts";
import type { RunResult } from "../../results/run-result.ts";
import {
  type Batch,
  type BatchEnd,
  type CurrentRun,
  type Executor,
  endForSystemError,
  type OnResults,
  oneRun,
} from "../../runner/executor.ts";
import { after } from "../../runner/timer.ts";
import { awaitInterrupt } from "../../terminal/interrupt.ts";
import { parseLabLine } from "../output/lab-line.ts";
import { judgedOf } from "../output/outcome.ts";
import { RunLog } from "../output/run-log.ts";
import { checkSpace, filesOf, type RunFolder, type Scratch } from "../process/run-folder.ts";
import { Delays } from "./delays.ts";
import { logCallsIn } from "./log-calls.ts";
import { PassedRuns } from "./passed-runs.ts";
import type { RealTimeTests } from "./real-time-tests.ts";

interface VirtualExecutorParts {
  readonly runner: GoRunner;
  readonly realTime: RealTimeTests;
  /** The directory of the Go package. */
  readonly directory: string;
  readonly scratch: Scratch;
  readonly options: Options;
}

/** Few failed runs that took longer than this are repeated, in processor milliseconds. */
const longRunMs = 5000;
/** None is repeated that took longer than this. */
const longestRunMs = 120_000;
/** Stands for the result of a run that was stopped because its test needs real time. */
const needsRealTime = "needs real time";
/** Real milliseconds that a run may take after the time of --for. */
const graceMs = 2000;

/** Runs Go tests on the virtual clock. */
export class VirtualExecutor implements Executor {
  readonly capacity: number;
  readonly batchSize = oneRun;
  readonly #parts: VirtualExecutorParts;
  readonly #isLog: IsLog;
  readonly #active = new Map<Job, number>();
  readonly #passed = new PassedRuns();
  /** By cause, the events of the shortest of its long runs that was repeated. */
  readonly #repeatedEvents = new Map<string, number>();
  readonly #delays = new Delays();
  readonly #cancelStop: (() => void) | undefined;
  /** Why invariants were left out, by reason. */
  readonly gaps = new Map<string, Gap>();
  readonly stoppedRuns = new Map<string, string>();
  /** The first error of the checks themselves, with its stack. */
  fault: string | undefined;

  constructor(parts: VirtualExecutorParts) {
    this.#parts = parts;
    this.capacity = parts.options.workers;
    this.#isLog = logCallsIn(parts.directory);
    const { for: forMs } = parts.options;
    if (forMs === undefined) return;
    this.#cancelStop = after(forMs + graceMs, () => parts.runner.stopLate());
  }

  run(batch: Batch, onResults: OnResults): Promise<BatchEnd> {
    return this.#runBatch(batch, onResults).catch(endForSystemError);
  }

  async #runBatch({ jobs, settings }: Batch, onResults: OnResults): Promise<BatchEnd> {
    const { realTime } = this.#parts;
    for (const [position, job] of jobs.entries()) {
      const onResult = (result: RunResult) => onResults([[position, result]]);
      const isRecorded = settings?.record === true;
      if (!realTime.has(job.test)) {
        const isDone = await this.#inFolder(job, async (folder) => {
          const result = isRecorded
            ? (await this.#record(job, folder))?.result
            : await this.#runJob(job, folder);
          if (result !== needsRealTime && result !== undefined) onResult(result);
          return result !== needsRealTime;
        });
        if (isDone) continue;
      }
      // In real time, runs are not recorded.
      if (isRecorded) continue;
      const end = await realTime.run(job, onResult);
      if (end.type !== "done") return end;
    }
    return { type: "done" };
  }

  /** Returns undefined if the command is ending, as the other methods do. */
  async #runJob(
    job: Job,
    folder: RunFolder,
  ): Promise<RunResult | typeof needsRealTime | undefined> {
    const { checkDeterminism, archive } = this.#parts.options;
    const { run, isFast } = await this.#runFairly(job, folder);
    if (run.whyRealTime !== undefined) {
      this.#parts.realTime.add(job.test, run.whyRealTime);
      return needsRealTime;
    }
    const longestMs = this.#passed.longestMs(job.test);
    if (run.stopped === "closed") return undefined;
    if (isUnfinished(job.test, run, longestMs)) {
      this.stoppedRuns.set(
        job.test,
        howFar(job.test, run, performance.now() - this.#active.get(job)!),
      );
      return undefined;
    }
    if (run.exitCode !== 0) checkSpace(folder);
    else this.#passed.add(job, run);
    const result = { ...this.#judge(job, run, folder), ...(isFast && { onFastMachine: true }) };
    this.#delays.add(result);
    const isRepeated = checkDeterminism || result.outcome !== "pass";
    const checked = isRepeated ? await this.#repeat(job, run, result, folder, isFast) : result;
    const isKept = checked !== undefined && (checked.outcome !== "pass" || archive);
    return isKept ? { ...checked, files: this.#filesOf(checked, run, folder) } : checked;
  }

  /** Repeats an earlier run and records the messages between its servers. */
  async #record(job: Job, folder: RunFolder, variation: Variation = {}) {
    // The runs of the command are over. One that is stopped would be explained by its middle.
    this.#cancelStop?.();
    const { run } = await this.#runFairly(job, folder, { isRecorded: true, variation });
    if (run.stopped === "closed" || run.stopped === "unsimulated") return undefined;
    const { entries = [] } = run;
    const servers = 1 + entries.reduce((highest, { server }) => Math.max(highest, server), -1);
    const judged = this.#judge(job, run, folder);
    const result = await this.#explained(judged, run, outputOf(run, folder), folder);
    const { failure } = result;
    if (failure === undefined) return { run, result: { ...result, entries, servers } };
    const notes =
      failure.kind === "violation"
        ? [await this.#ownVerdict({ ...job }, variation)]
        : this.#delays.remarks(result);
    const allNotes = [...(failure.notes ?? []), ...notes];
    const noted = { ...failure, ...(allNotes.length > 0 && { notes: allNotes }) };
    return { run, result: { ...result, failure: noted, entries, servers } };
  }

  /** Makes a run only for its cause; see `Experiments`. */
  async try(job: Job, variation: Variation, signal: AbortSignal): Promise<Trial | undefined> {
    this.#cancelStop?.();
    return this.#inFolder(job, async (folder) => {
      const { run } = await this.#runFairly(job, folder, { variation, signal, isTrial: true });
      if (run.stopped === "closed" || run.stopped === "unsimulated") return undefined;
      return { cause: this.#judge(job, run, folder).failure?.cause };
    });
  }

  /** Makes a run with its explanation and its files; see `Experiments`. */
  show(job: Job, variation: Variation, onResult: (result: RunResult) => void): Promise<void> {
    return this.#inFolder(job, async (folder) => {
      const recorded = await this.#record(job, folder, variation);
      if (recorded === undefined) return;
      const { result, run } = recorded;
      onResult({ ...result, variation, files: this.#filesOf(result, run, folder) });
    });
  }

  async #inFolder<T>(job: Job, work: (folder: RunFolder) => Promise<T>): Promise<T> {
    const { scratch } = this.#parts;
    this.#active.set(job, performance.now());
    const folder = scratch.newFolder();
    try {
      return await work(folder);
    } finally {
      scratch.removeFolder(folder);
      this.#active.delete(job);
    }
  }

  /** Says how a run ends if its violation does not stop it: a grader sees only that. */
  #ownVerdict(job: Job, variation: Variation): Promise<string> {
    const skippedInvariants = Object.values(invariants).map(({ name }) => name);
    return this.#inFolder(job, async (folder) => {
      const { run } = await this.#runFairly(job, folder, { skippedInvariants, variation });
      if (run.stopped === "closed" || run.stopped === "unsimulated")
        return "it is not known whether the test itself fails in this run";
      const { failure } = this.#judge(job, run, folder);
      return failure === undefined
        ? "the test itself passes in this run: go test does not check this invariant"
        : `the test itself fails in this run, too: ${failure.reason.split("\n")[0]}`;
    });
  }

  /**
   * The simulated machine is slow, which ends busy tests sooner. If a test has missed a deadline
   * and may have done so for that reason, its run on a fast machine counts.
   */
  async #runFairly(
    job: Job,
    folder: RunFolder,
    how: Omit<GoJob, keyof Job | "isHarsh" | "outputFile"> = {},
  ) {
    const outputFile = folder.output;
    const run = await this.#runOnce(job, { outputFile, ...how });
    if (!wasOverloaded(run) || !missedDeadline(this.#judge(job, run, folder)))
      return { run, isFast: false };
    rmSync(outputFile, { force: true });
    return {
      run: await this.#runOnce(job, { outputFile, ...how, isFast: true }),
      isFast: true,
    };
  }

  async #runOnce({ seed, test }: Job, how: Omit<GoJob, keyof Job | "isHarsh">): Promise<GoRun> {
    const { runner, options } = this.#parts;
    // With --race, schedules have more and longer delays.
    const variation = { ...variationOf(options), ...how.variation };
    const run = await runner.run({ seed, test, isHarsh: options.race, ...how, variation });
    await awaitInterrupt(run.signal);
    return run;
  }

  #judge(job: Job, run: GoRun, folder: RunFolder): RunResult {
    const output = () => outputOf(run, folder);
    // A run that ends early lacks more inputs.
    for (const gap of run.gaps ?? [])
      if (gap.inputs.length < (this.gaps.get(gap.reason)?.inputs.length ?? Infinity))
        this.gaps.set(gap.reason, gap);
    this.fault ??= run.fault;
    const { timeoutMs } = this.#parts.runner;
    const judged = judgedOf({ test: job.test, timeoutMs, isLog: this.#isLog });
    const verdict = judgeVirtualRun(run, output, judged);
    // In a failed run, the tester's line is about an earlier part of the test.
    const { seconds = (run.virtualMs ?? 0) / 1000, ...lab } =
      (verdict.outcome === "pass" && parseLabLine(run.output.toString())) || {};
    return {
      job,
      ...verdict,
      seconds,
      realMs: performance.now() - this.#active.get(job)!,
      userMs: run.cpuMs - (run.systemMs ?? 0),
      systemMs: run.systemMs ?? 0,
      ...lab,
      ...(run.wakeUps !== undefined && { events: run.wakeUps }),
      ...(run.traceHash !== undefined && { traceHash: run.traceHash }),
      ...(run.checkCounts?.length && { checkCounts: run.checkCounts }),
      schedule: run.schedule.name,
      fingerprints: run.fingerprints,
      reachedBlocks: run.reachedBlocks,
    };
  }

  /**
   * Repeats a run, to check that the same seed gives the same run and to explain a failure.
   */
  async #repeat(
    job: Job,
    first: GoRun,
    result: RunResult,
    folder: RunFolder,
    isFast: boolean,
  ): Promise<RunResult | undefined> {
    // A run that was stopped in real time cannot be compared, and memory depends on threads.
    const isStopped = first.stopped !== undefined || result.failure?.kind === "memory";
    const explainedBy = (run: GoRun) =>
      this.#explained(result, run, outputOf(first, folder), folder);
    if (first.traceHash === undefined || isStopped || !this.#isWorthRepeating(first, result))
      return explainedBy(first);
    const outputFile = `${folder.output}-again`;
    const again = await this.#runOnce(job, { outputFile, isRecorded: true, isFast });
    rmSync(outputFile, { force: true });
    if (again.stopped === "closed") return undefined;
    // The end of --for, a limit or a signal has stopped this run, but not the first one.
    if (again.stopped !== undefined || again.signal !== undefined) return explainedBy(first);
    if (again.traceHash === first.traceHash) return explainedBy(again);
    const cause = "the same seed gave another run";
    const reason =
      `${cause}: trace hash ${first.traceHash} after ${first.wakeUps} events, then ` +
      `${again.traceHash} after ${again.wakeUps}`;
    const own = (await explainedBy(first)).failure;
    const failure = own === undefined ? { cause, reason } : { ...own, notes: [reason] };
    return { ...result, outcome: "nondeterministic", failure };
  }

  async #explained(result: RunResult, run: GoRun, output: string, folder: RunFolder) {
    const { entries = [], unreadable = [], notes } = run;
    const mayWait =
      !!notes && ["failed", "timeout", "deadlock"].includes(result.failure?.kind ?? "");
    const usual = mayWait ? await this.#usualStacks(result.job.test, folder) : undefined;
    try {
      const byMessages = explainGo(result, entries, unreadable.length === 0);
      return { ...result, ...explainNotes(byMessages, run, output, usual) };
    } catch (error) {
      // The verdict holds without its explanation, and so do those of the other runs.
      const note = `raft-stress could not explain this run; please report this: ${error}`;
      const [, ...stack] = ((error as Error).stack ?? "").split(/\n\s*/);
      return { ...result, failure: { ...result.failure!, notes: [note, ...stack.slice(0, 3)] } };
    }
  }

  #usualStacks(test: string, folder: RunFolder): Promise<string | undefined> {
    return this.#passed.stacksOf(test, async (job, timeoutMs) => {
      const outputFile = `${folder.output}-passed`;
      const run = await this.#runOnce(job, { outputFile, timeoutMs });
      const output = outputOf(run, { ...folder, output: outputFile });
      rmSync(outputFile, { force: true });
      return output;
    });
  }

  /** Of the long runs with one cause, only the shortest is shown. */
  #isWorthRepeating({ cpuMs }: GoRun, { failure, events = 0 }: RunResult): boolean {
    if (cpuMs <= longRunMs || this.#parts.options.checkDeterminism) return true;
    const shortest = this.#repeatedEvents.get(failure!.cause) ?? Infinity;
    if (cpuMs > longestRunMs || events >= shortest) return false;
    this.#repeatedEvents.set(failure!.cause, events);
    return true;
  }

  /** Returns the files to save for a run. */
  #filesOf(result: RunResult, run: GoRun, folder: RunFolder): NonNullable<RunResult["files"]> {
    const explanation = result.failure?.explanation;
    const why = explanation === undefined ? [] : ["", ...explanationLines(explanation), ""];
    appendFileSync(folder.output, run.output);
    appendFileSync(folder.output, why.join("\n"));
    const log = new RunLog(folder.output, this.#parts.options.logLimit);
    log.keepBelowLimit();
    log.close();
    for (const [path, content] of run.written ?? [])
      writeFileSync(join(folder.artifacts, basename(path)), content);
    return filesOf(folder);
  }

  currentRuns(): readonly CurrentRun[] {
    const nowMs = performance.now();
    const virtual = [...this.#active].map(([job, startedMs]) => ({
      job,
      runMs: nowMs - startedMs,
    }));
    return [...virtual, ...this.#parts.realTime.currentRuns()];
  }

  async close(): Promise<void> {
    this.#cancelStop?.();
    const { runner, realTime } = this.#parts;
    await Promise.all([runner.close(), realTime.close()]);
  }
}

function outputOf({ output }: GoRun, folder: RunFolder): string {
  return (existsSync(folder.output) ? readFileSync(folder.output, "utf8") : "") + output.toString();
}

import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type GoJob, type GoRun, type GoRunner, wholeOutput } from "@raft-stress/go";
import { hasOtherFailure, unreadableReports, wasOverloaded } from "@raft-stress/go/diagnose";
import type { Job } from "@raft-stress/harness";
import { explanationLines } from "@raft-stress/harness/explain";
import type { RunFailure } from "@raft-stress/harness/failure";
import { formatSeed, parseSeed, runSeed } from "@raft-stress/harness/seed";
import { type Options, variationOf } from "../../options/table.ts";
import type { Fact } from "../../results/facts.ts";
import type { RunResult } from "../../results/run-result.ts";
import { awaitInterrupt } from "../../terminal/interrupt.ts";
import { parseLabLine } from "../output/lab-line.ts";
import { RunLog } from "../output/run-log.ts";
import { filesOf, type Scratch } from "../process/run-folder.ts";
import { assertionFacts, lacksAssertions } from "./assertion-facts.ts";
import type { ClusterRuns } from "./cluster/cluster-runs.ts";
import { factsOf } from "./run-facts.ts";

/** How a run differs from the usual one of its job. */
export type How = Omit<GoJob, keyof Job | "isHarsh" | "outputFile">;

/** A finished run with its verdict. */
export interface Judged {
  readonly run: GoRun;
  readonly result: RunResult;
  /** The beginning of its output is in this file, if that exists. */
  readonly outputFile: string;
}

export interface VirtualRunsParts {
  readonly runner: GoRunner;
  readonly scratch: Scratch;
  readonly options: Options;
  readonly cluster: ClusterRuns | undefined;
  /** The facts for `takeFacts`, to which the runner adds, too. */
  readonly pending: Fact[];
}

/** With less virtual time for work, the speed of the machine cannot have made a test fail. */
const leastWorkMs = 1;

/**
 * The machines of the experiment on speed. A failure that has nothing to do with speed passes it
 * with a chance of at most 0.12%, whatever its rate is. For a timeout, whose runs are dear, 1.1%.
 */
const fourFast = ["fast", "fast", "fast", "fast"] as const;
const forFailures = ["slow", "fast", "slow", "fast", ...fourFast, "slow", "slow"] as const;
/** On the slow machine, a run that needs half of its limit would reach that, too. */
const forTimeouts = [undefined, "fast", undefined, "fast", ...fourFast] as const;

/** Makes single runs of a Go package on the virtual clock, and judges them. */
export class VirtualRuns {
  readonly #runner: GoRunner;
  readonly #scratch: Scratch;
  readonly #options: Options;
  readonly #cluster: ClusterRuns | undefined;
  readonly #pending: Fact[];
  readonly #dueToSpeed = new Map<string, boolean>();
  #lastNumber = 0;

  constructor({ runner, scratch, options, cluster, pending }: VirtualRunsParts) {
    this.#pending = pending;
    this.#cluster = cluster;
    this.#runner = runner;
    this.#scratch = scratch;
    this.#options = options;
  }

  /** Returns undefined for a test without plans. */
  planOf(job: Job): string | undefined {
    const own = this.#runner.planOf(job);
    return own && (this.#options.plan ?? own);
  }

  /** Makes one run. The caller must `discard` it. */
  async once(job: Job, how: How = {}): Promise<Judged> {
    const { test, seed } = job;
    const startMs = performance.now();
    const outputFile = join(this.#scratch.path, `output-${++this.#lastNumber}`);
    const variation = { ...variationOf(this.#options), plan: this.planOf(job), ...how.variation };
    // With --race, schedules have more and longer delays.
    const isHarsh = this.#options.race;
    const run = await this.#runner.run({
      seed,
      test,
      isHarsh,
      timeoutMs: timeoutOf(this.#runner, test, this.#options),
      ...how,
      variation,
      outputFile,
    });
    await awaitInterrupt(run.signal);
    if (run.stopped === "unreadable") this.#pending.push(unreadableFact(job, run));
    const own = this.#resultOf(job, run, performance.now() - startMs);
    const result = this.#cluster?.compared(own, run, variation) ?? own;
    const isFast = how.machine === "fast";
    return { run, outputFile, result: isFast ? { ...result, onFastMachine: true } : result };
  }

  /** Makes one run, and returns what `read` finds in it. */
  async runAndDiscard<T>(job: Job, how: How, read: (judged: Judged) => T): Promise<T> {
    const judged = await this.once(job, how);
    try {
      return read(judged);
    } finally {
      discard(judged);
    }
  }

  /**
   * The simulated machine is slow, which ends busy tests sooner. If a run has failed for that
   * reason, its repetition on a fast machine counts. The caller must `discard` the result.
   */
  async runWithRetryIfOverloaded(
    job: Job,
    how: How = {},
    onFirstRun?: (first: Judged) => void,
  ): Promise<Judged> {
    const usual = await this.once(job, how);
    onFirstRun?.(usual);
    const { run, result } = usual;
    const { failure } = result;
    const hasWorked = wasOverloaded(run) && run.virtualMs! - run.idleMs! >= leastWorkMs;
    if (!hasWorked || !failure || failure.kind === "violation" || failure.kind === "race")
      return usual;
    if (hasOtherFailure(run.verdict, outputOf(usual))) return usual;
    if (!(await this.#isDueToSpeed(job, how, failure))) return usual;
    const fast = await this.once(job, { ...how, machine: "fast" });
    const counts = fast.result.failure?.cause !== failure.cause;
    discard(counts ? usual : fast);
    return counts ? fast : usual;
  }

  /**
   * At another speed a test may get another input, as from a seed of the clock, and pass by luck.
   * So other seeds must all fail on the slow machine, and none on the fast one. They are the same
   * for each run of a test, so that shards and workers agree.
   */
  async #isDueToSpeed(job: Job, how: How, { cause, kind }: RunFailure): Promise<boolean> {
    const own = { plan: this.planOf(job), ...how.variation };
    const variation = { ...own, schedules: "in-turn", slowLines: undefined };
    const key = JSON.stringify([job.test, cause, variation]);
    const known = this.#dueToSpeed.get(key);
    if (known !== undefined) return known;
    const { signal, skippedInvariants } = how;
    for (const [i, machine] of (kind === "timeout" ? forTimeouts : forFailures).entries()) {
      const seed = formatSeed(runSeed(parseSeed("1")!, job.test, i + 1));
      const trial = { signal, skippedInvariants, variation, machine, isTrial: true };
      const { run, result } = await this.runAndDiscard({ ...job, seed }, trial, (each) => each);
      // The run on the fast machine is then stopped, too.
      if (run.stopped === "closed" || run.stopped === "late") return true;
      // A run may reach the time limit at any line, also before the test's own deadline.
      const fails = result.failure?.cause === cause || result.failure?.kind === "timeout";
      if (fails === (machine !== "fast")) continue;
      this.#dueToSpeed.set(key, false);
      return false;
    }
    this.#dueToSpeed.set(key, true);
    return true;
  }

  #resultOf(job: Job, run: GoRun, realMs: number): RunResult {
    const { verdict } = run;
    const lacksDetector =
      run.ranWithoutRaceDetector || (this.#options.race && !this.#runner.hasRaceDetector);
    const lostChecks = [
      ...(lacksDetector ? ["the race detector"] : []),
      ...(run.fault === undefined ? [] : ["the invariant checks"]),
      ...(lacksAssertions(run, this.#runner.binaries) ? ["assertions"] : []),
    ];
    // In a failed run, the tester's line is about an earlier part of the test.
    const { seconds = (run.virtualMs ?? 0) / 1000, ...lab } =
      (verdict.outcome === "pass" && parseLabLine(run.output.toString())) || {};
    return {
      job,
      ...verdict,
      seconds,
      realMs,
      userMs: run.cpuMs - (run.systemMs ?? 0),
      systemMs: run.systemMs ?? 0,
      ...lab,
      ...(run.wakeUps !== undefined && { events: run.wakeUps }),
      ...(run.traceHash !== undefined && { traceHash: run.traceHash }),
      ...(run.checkCounts?.length && { checkCounts: run.checkCounts }),
      ...(run.ranWithoutRaceDetector && { isUndetected: true }),
      ...(lostChecks.length > 0 && { lostChecks }),
      facts: [
        ...factsOf(run, this.#options.slowLines),
        ...assertionFacts(run, this.#runner.binaries),
      ],
      ...(run.violationAt !== undefined && { violationAt: run.violationAt }),
      schedule: run.schedule.name,
      fingerprints: run.fingerprints,
      reachedBlocks: run.reachedBlocks,
    };
  }

  /** Calls `onResult` with a result that has the files of its run. They exist only meanwhile. */
  withFiles({ run, outputFile }: Judged, result: RunResult, onResult: (result: RunResult) => void) {
    const folder = { ...this.#scratch.newFolder(), output: outputFile };
    try {
      const explanation = result.failure?.explanation;
      const why = explanation === undefined ? [] : ["", ...explanationLines(explanation), ""];
      writeFileSync(outputFile, Buffer.concat([run.output, Buffer.from(why.join("\n"))]), {
        flag: "a",
      });
      const log = new RunLog(outputFile, this.#options.logLimit);
      log.keepBelowLimit();
      log.close();
      for (const [path, content] of run.written ?? []) {
        mkdirSync(dirname(join(folder.artifacts, path)), { recursive: true });
        writeFileSync(join(folder.artifacts, path), content);
      }
      onResult({ ...result, files: filesOf(folder) });
    } finally {
      this.#scratch.removeFolder(folder);
    }
  }
}

/** The run has no result, so the command must not pass. */
function unreadableFact({ test, seed }: Job, { damage }: GoRun): Fact {
  const text =
    `A run of ${test} is not counted, because ${unreadableReports} ` +
    `(seed ${seed}: ${damage}); please report this`;
  return { kind: "omission", test, key: `unreadable ${test}`, text };
}

export function discard({ outputFile }: Judged): void {
  rmSync(outputFile, { force: true });
}

/** Returns the output of a run. The middle of a very long one is left out. */
export function outputOf({ run, outputFile }: Omit<Judged, "result">): string {
  return wholeOutput(outputFile, run.output);
}

/** The virtual time that a run of a test may take. */
export function timeoutOf(runner: GoRunner, test: string, { timeout, plan }: Options): number {
  return timeout ?? runner.kindOf(test).timeoutMs?.(plan) ?? runner.timeoutMs;
}

/**
 * Reports whether a run has no verdict, because the command is ending, it needs real time, or its
 * reports are damaged.
 */
export function isVoid({ run: { stopped, failedBeforeStop } }: Judged): boolean {
  const isGivenUp = stopped === "unsimulated" || stopped === "unreadable";
  return stopped === "closed" || (isGivenUp && !failedBeforeStop);
}

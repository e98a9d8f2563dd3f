import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { explanationLines } from "@raft-stress/checks/explain";
import { sharingTests } from "@raft-stress/engine/arguments";
import { CannotCompile, whyNotCompiled } from "@raft-stress/engine/build/go-tool";
import { wholeOutput } from "@raft-stress/engine/run/output";
import type { Variation } from "@raft-stress/engine/run/variation";
import { parseLabLine, RunLog } from "@raft-stress/processes";
import {
  formatSeed,
  type Job,
  parseSeed,
  type RunFailure,
  runSeed,
  type Verdict,
} from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { TestOrder } from "@raft-stress/results/variation";
import { variationOf } from "@raft-stress/results/variation";
import { filesOf, type Scratch, writeArtifacts } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { stallText } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import { checkedFieldsOf } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { awaitInterrupt } from "@raft-stress/system/interrupt";
import type { GoJob, GoRun } from "../go-run.ts";
import type { GoRunner } from "../go-runner.ts";
import { hasOtherFailure, unreadableReports, wasOverloaded } from "../verdict/stopped.ts";
import { assertionFacts, lacksAssertions } from "./assertion-facts.ts";
import type { OpenedKind } from "./opened-kind.ts";
import { comparisonFacts, factsOf } from "./run-facts.ts";
import { orderOf } from "./test-order/order-of.ts";

/** Overrides of the defaults for a run of a job. */
export type RunOptions = Omit<GoJob, keyof Job | "isHarsh" | "outputFile">;

/** A finished run with its verdict. */
export interface JudgedRun {
  readonly run: GoRun;
  readonly result: RunResult;
  /** The file that holds the first part of the run's output. It may not exist. */
  readonly outputFile: string;
}

export interface VirtualRunsDependencies {
  readonly runner: GoRunner;
  readonly scratch: Scratch;
  readonly options: Settings;
  readonly kinds: readonly OpenedKind[];
  /** See `SessionRequest`. */
  readonly loggedHash?: string | undefined;
  /** The facts that `takeFacts` will return. The runner adds to them too. */
  readonly pending: CommandFact[];
  /** Takes over a trial run whose failure the speed of the machine does not explain. */
  readonly onTrialFailure?: (judged: JudgedRun, variation: Variation) => void;
}

interface RetryOptions {
  /** Reports whether the first run has been counted before, and so must not be replaced. */
  isCounted?(first: RunResult): boolean;
  /** Gets a failed run before other machines are tried, and undefined if they excuse it. */
  onUndecided?(first: JudgedRun | undefined): void;
  /** Cancels only the first run, because a failure must not be postponed. */
  readonly postponeSignal?: AbortSignal | undefined;
}

/** Whether the speed of the machine explains a failure. */
type SpeedFinding = "dueToSpeed" | "unrelated" | "stopped";

/**
 * If computation took less virtual time than this, the machine's speed cannot have failed the test.
 */
const minWorkMs = 1;
/**
 * So much work of one test may use up the margin of another, although their process mostly waits.
 */
const minSharedWorkMs = 50;

/**
 * The sequence of simulated machines used to decide whether a failure is due to machine speed. An
 * unrelated failure is misclassified with a probability of at most 0.12%, whatever its rate.
 * Timeouts are expensive to run, so they use a shorter sequence, with 1.1%.
 */
const fourFast = ["fast", "fast", "fast", "fast"] as const;
const failureMachines = ["slow", "fast", "slow", "fast", ...fourFast, "slow", "slow"] as const;
/**
 * The sequence for timeouts. It uses the normal machine instead of the slow one, where any run that
 * needs half its time limit would time out.
 */
const timeoutMachines = [undefined, "fast", undefined, "fast", ...fourFast] as const;

/** Numbers the output files. Trial runs have their own `VirtualRuns`, but the same directory. */
let lastOutputNumber = 0;

/** Executes and judges individual runs of a Go package on the virtual clock. */
export class VirtualRuns {
  readonly kinds: readonly OpenedKind[];
  readonly #runner: GoRunner;
  readonly #scratch: Scratch;
  readonly #options: Settings;
  readonly #pending: CommandFact[];
  readonly #speedFindings = new Map<string, SpeedFinding>();
  readonly #onTrialFailure;
  readonly #loggedHash: string | undefined;

  constructor(dependencies: VirtualRunsDependencies) {
    const { runner, scratch, options, kinds, pending, loggedHash } = dependencies;
    this.#onTrialFailure = dependencies.onTrialFailure ?? discard;
    this.#loggedHash = loggedHash;
    this.#pending = pending;
    this.kinds = kinds;
    this.#runner = runner;
    this.#scratch = scratch;
    this.#options = options;
  }

  /** Returns undefined for a test without plans. */
  planOf(job: Job): string | undefined {
    const seedPlan = this.#runner.planOf(job);
    return seedPlan && (this.#options.plan ?? seedPlan);
  }

  newOutputFile(): string {
    return join(this.#scratch.path, `output-${++lastOutputNumber}`);
  }

  /** Reports whether a test's runs have the same binary as those of the others. */
  canShare(test: string): boolean {
    return !this.#runner.undetected.has(test);
  }

  /** Judges one of the tests that have shared the process of a run. */
  verdictOn(test: string, variation: TestOrder, run: GoRun, output: string): Verdict {
    const timeoutMs = timeoutOf(this.#runner, test, this.#options);
    return this.#runner.judge({ test, variation, timeoutMs }, run, output);
  }

  /** Executes one run. The caller must `discard` it. */
  async runOnce(job: Job, options: RunOptions): Promise<JudgedRun> {
    const { test, seed } = job;
    const startMs = performance.now();
    const outputFile = this.newOutputFile();
    const variation = {
      ...variationOf(this.#options),
      plan: this.planOf(job),
      ...options.variation,
    };
    const order = orderOf(options);
    // With --race, schedules have more and longer delays.
    const isHarsh = this.#options.race;
    const run = await this.#runner
      .run({
        seed,
        test,
        isHarsh,
        timeoutMs: timeoutOf(this.#runner, test, this.#options),
        ...options,
        variation,
        outputFile,
      })
      .catch(refuseHooks);
    await awaitInterrupt(run.signal);
    if (run.stopped === "unreadable") this.#pending.push(unreadableFact(job, run));
    const plainResult = {
      ...this.#resultOf(job, run, performance.now() - startMs),
      plan: variation.plan,
      ...(order.testOrder !== undefined && { variation: order }),
      // A plan of the user or of shrinking need not have the test's fault.
      ...(run.required &&
        variation.plan === this.#runner.planOf(job) && { required: run.required }),
    };
    const result = this.kinds.reduce<RunResult>(
      (inner, kind) => kind.withFindings(inner, run, variation),
      plainResult,
    );
    const isFast = options.machine === "fast";
    return { run, outputFile, result: isFast ? { ...result, onFastMachine: true } : result };
  }

  /** Executes one run, passes it to `read`, discards it and returns what `read` returned. */
  async runAndDiscard<T>(
    job: Job,
    options: RunOptions,
    read: (judged: JudgedRun) => T,
  ): Promise<T> {
    const judged = await this.runOnce(job, options);
    try {
      return read(judged);
    } finally {
      discard(judged);
    }
  }

  /**
   * Executes a run. The simulated machine is slow, so that CPU-bound tests finish sooner. If the
   * run fails for that reason, a rerun on a fast machine counts instead. The caller must `discard`
   * the result.
   */
  async runWithRetryIfOverloaded(
    job: Job,
    options: RunOptions,
    { isCounted, onUndecided, postponeSignal }: RetryOptions = {},
  ): Promise<JudgedRun> {
    const first = await this.runOnce(job, { signal: postponeSignal, ...options });
    const { run, result } = first;
    const { failure } = result;
    if (isCounted?.(result)) return first;
    if (this.#options.fastMachine || options.variation?.fastMachine) return first;
    // The command that wrote the log has counted this run.
    if (run.traceHash !== undefined && run.traceHash === this.#loggedHash) return first;
    const workMs = run.virtualMs! - run.idleMs!;
    const isShared = sharingTests(job.test, {
      ...variationOf(this.#options),
      ...options.variation,
    });
    const hadBusyOtherTests = !!isShared && run.stopped === undefined && workMs >= minSharedWorkMs;
    const wasCpuBound = (wasOverloaded(run) && workMs >= minWorkMs) || hadBusyOtherTests;
    // A panic, a deadlock, a race or a violation is a bug on a machine of any speed.
    if (!wasCpuBound || (failure?.kind !== "failed" && failure?.kind !== "timeout")) return first;
    if (hasOtherFailure(run.verdict, outputOf(first))) return first;
    onUndecided?.(first);
    const finding = await this.#examineSpeed(job, options, failure);
    if (finding === "stopped") return withUnexaminedSpeed(first);
    if (finding === "unrelated") return first;
    onUndecided?.(undefined);
    const fast = await this.runOnce(job, { ...options, machine: "fast" });
    const isFastRunKept = fast.result.failure?.cause !== failure.cause;
    if (isFastRunKept) this.#pending.push(replacedFact(job, failure));
    discard(isFastRunKept ? first : fast);
    if (!isFastRunKept) return first;
    // Its log must name the machine, or `logs` would record another run.
    const variation = { ...options.variation, fastMachine: true };
    return { ...fast, result: { ...fast.result, variation } };
  }

  /**
   * At another speed a test may get different input, for example from a clock-based seed, and pass
   * by luck. So other seeds must all fail on the slow machine, and none on the fast one. The seeds
   * are the same for each run of a test, so that shards and workers agree.
   */
  async #examineSpeed(
    job: Job,
    options: RunOptions,
    { cause, kind }: RunFailure,
  ): Promise<SpeedFinding> {
    const base = { plan: this.planOf(job), ...options.variation };
    const variation = { ...base, schedules: "in-turn", slowLines: undefined };
    const key = JSON.stringify([job.test, cause, variation]);
    const known = this.#speedFindings.get(key);
    if (known !== undefined) return known;
    const { signal, skippedInvariants } = options;
    for (const [i, machine] of (kind === "timeout" ? timeoutMachines : failureMachines).entries()) {
      const seed = formatSeed(runSeed(parseSeed("1")!, job.test, i + 1));
      const trial = { signal, skippedInvariants, variation, machine, isTrial: true };
      const judged = await this.runOnce({ ...job, seed }, trial);
      const { failure } = judged.result;
      const isStopped = judged.run.stopped === "closed" || judged.run.stopped === "late";
      // A timeout counts as the same failure, because a run may reach the time limit at any line,
      // even before the test's own deadline.
      const fails = failure?.cause === cause || failure?.kind === "timeout";
      const isOtherBug = failure !== undefined && !fails && machine === "fast" && !isStopped;
      if (isOtherBug) this.#onTrialFailure(judged, { ...variation, fastMachine: true });
      else discard(judged);
      if (isStopped) return "stopped";
      if (fails === (machine !== "fast")) continue;
      this.#speedFindings.set(key, "unrelated");
      return "unrelated";
    }
    this.#speedFindings.set(key, "dueToSpeed");
    return "dueToSpeed";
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
    const checks = [
      this.#options.race && !lacksDetector && ("raceDetector" as const),
      this.#options.checkDeterminism && ("determinism" as const),
      run.assertions !== undefined && !lostChecks.includes("assertions") && ("assertions" as const),
    ].filter((check) => typeof check === "string");
    // In a failed run, the tester's "Passed" line refers to an earlier part of the test, so ignore
    // it.
    const { seconds = (run.virtualMs ?? 0) / 1000, ...lab } =
      (verdict.outcome === "pass" && parseLabLine(run.output.toString())) || {};
    return {
      job,
      ...verdict,
      evidence: { code: "user", hasEnded: !verdict.isSkipped, checks },
      seconds,
      realMs,
      userMs: run.cpuMs - (run.systemMs ?? 0),
      systemMs: run.systemMs ?? 0,
      ...lab,
      ...(run.wakeUps !== undefined && { events: run.events ?? run.wakeUps }),
      ...(run.traceHash !== undefined && { traceHash: run.traceHash, outputHash: run.outputHash }),
      ...(run.checkCounts?.length && { checkCounts: run.checkCounts }),
      ...(run.ranWithoutRaceDetector && { lacksRaceDetector: true }),
      ...(lostChecks.length > 0 && { lostChecks }),
      facts: [
        ...factsOf(run, this.#options),
        ...comparisonFacts(this.#runner.kindOf(job.test), run, checkedFieldsOf(this.#options)),
        ...assertionFacts(run, this.#runner.binaries),
      ],
      ...(run.violationAt !== undefined && { violationAt: run.violationAt }),
      schedule: run.schedule.name,
      variableHashes: run.variableHashes,
      reachedBlocks: run.reachedBlocks,
    };
  }

  /**
   * Calls `onResult` with the run's files attached to the result. The files exist only during the
   * call.
   */
  withFiles(
    { run, outputFile }: JudgedRun,
    result: RunResult,
    onResult: (result: RunResult) => void,
  ) {
    const files = { ...this.#scratch.newDirectory(), output: outputFile };
    try {
      const { explanation, story } = result.failure?.findings ?? {};
      const why = explanation === undefined ? [] : ["", ...explanationLines(explanation), ""];
      if (story) why.push("", ...explanationLines({ ...story, facts: [] }), "");
      const stalls = result.failure?.context.stalls?.map(stallText);
      if (stalls) why.push("", "Injected stalls:", ...stalls, "");
      writeFileSync(outputFile, Buffer.concat([run.output, Buffer.from(why.join("\n"))]), {
        flag: "a",
      });
      const log = new RunLog(outputFile, this.#options.logLimit);
      log.keepBelowLimit();
      log.close();
      writeArtifacts(files, run.written);
      onResult({ ...result, files: filesOf(files) });
    } finally {
      this.#scratch.removeDirectory(files);
    }
  }
}

/** The tests are compiled again when the first run needs code hooks, or no race detector. */
function refuseHooks(error: unknown): never {
  if (!(error instanceof CannotCompile)) throw error;
  throw new UserError(
    `the tests cannot be compiled a second time: ${whyNotCompiled(error)}; if the command or ` +
      "its log has --code-hooks, pass --no-code-hooks",
  );
}

/** The user can judge better than an experiment whether a failure is only a matter of speed. */
function replacedFact({ test }: Job, { cause }: RunFailure): CommandFact {
  const text = `Before it was repeated on the faster machine, ${test} failed with: ${cause}`;
  return { kind: "note", qualifies: "excusedRuns", test, text };
}

/** Notes that a failure counts although the trial runs on other machines have not finished. */
export function withUnexaminedSpeed(judged: JudgedRun): JudgedRun {
  const { job, facts = [] } = judged.result;
  const text =
    `Not examined, because the command ended: whether ${job.test} failed only because the ` +
    `simulated machine is slow; run it again with --seed ${job.seed} -n 1`;
  const fact = { kind: "note", qualifies: "limits", text } as const;
  return { ...judged, result: { ...judged.result, facts: [...facts, fact] } };
}

/** The run has no result, so the command must not pass. */
function unreadableFact({ test, seed }: Job, { corruption }: GoRun): CommandFact {
  const text =
    `A run of ${test} is not counted, because ${unreadableReports} ` +
    `(seed ${seed}: ${corruption}); please report this`;
  return { kind: "omission", test, topic: `unreadable ${test}`, text };
}

export function discard({ outputFile }: JudgedRun): void {
  rmSync(outputFile, { force: true });
}

/** Returns the output of a run. The middle of a very long one is left out. */
export function outputOf({ run, outputFile }: Omit<JudgedRun, "result">): string {
  return wholeOutput(outputFile, run.output);
}

/** Returns the virtual time limit for one run of a test. */
export function timeoutOf(runner: GoRunner, test: string, { timeout, plan }: Settings): number {
  return timeout ?? runner.kindOf(test).timeoutMs?.(plan) ?? runner.timeoutMs;
}

/**
 * Reports whether a run has no verdict, because the command is ending, the run needs real time, or
 * its reports are corrupt.
 */
export function hasNoVerdict({ run: { stopped, failedBeforeStop } }: JudgedRun): boolean {
  const isAbandoned = stopped === "unsimulated" || stopped === "unreadable";
  return stopped === "closed" || (isAbandoned && !failedBeforeStop);
}

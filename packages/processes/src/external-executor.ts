import { setImmediate } from "node:timers/promises";
import { goSeconds } from "@raft-stress/go-output";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import {
  type Batch,
  type BatchEnd,
  type CurrentRun,
  checkSpace,
  type Executor,
  endForSystemError,
  filesOf,
  isOverloaded,
  LoadMonitor,
  type OnResults,
  oneRun,
  type RunDirectory,
  type Scratch,
  writeArtifacts,
} from "@raft-stress/runner";
import type { RunOrder } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import { discardedFacts, flakyCases, withoutSecrets } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import { awaitInterrupt } from "@raft-stress/system/interrupt";
import { shellWord } from "@raft-stress/system/shell";
import { parseLabLine } from "./lab-line.ts";
import type { ProcessExit } from "./outcome.ts";
import { markerName, RunProcesses } from "./process-group.ts";
import { RunLog } from "./run-log.ts";
import { runProcess } from "./run-process.ts";
import type { ExternalJob, ProcessSpec, ProcessTarget, RunPlace } from "./target.ts";

interface ExecutorParts {
  readonly options: Settings;
  readonly target: ProcessTarget;
  readonly scratch: Scratch;
  readonly order: Pick<RunOrder, "throughRound">;
  /** The directory of the logs. */
  readonly keepDirectory: string;
  /** The iteration number passed to the command in the first run. */
  readonly firstIteration: number;
}

interface ActiveRun {
  readonly job: Job;
  readonly worker: number;
  readonly startedMs: number;
  readonly log: RunLog;
  /** The run's id in `RunProcesses`. */
  readonly run: number;
}

/** Interval between checks of log sizes and the machine's load, in real milliseconds. */
const checkEveryMs = 250;

/** Runs external tests, each run in its own process group. */
export class ExternalExecutor implements Executor {
  readonly capacity: number;
  readonly batchSize = oneRun;
  readonly #parts: ExecutorParts;
  readonly #processes = new RunProcesses();
  readonly #load = new LoadMonitor();
  readonly #active = new Set<ActiveRun>();
  readonly #checkTimer = setInterval(() => this.#check(), checkEveryMs).unref();
  #isClosed = false;

  constructor(parts: ExecutorParts) {
    this.#parts = parts;
    this.capacity = parts.options.workers;
  }

  async run({ jobs }: Batch, onResults: OnResults): Promise<BatchEnd> {
    try {
      for (const [position, job] of jobs.entries()) {
        // Starting a process inside another's exit event would starve Node's event loop.
        await setImmediate();
        await this.#runInPlace(job, (result) => onResults([[position, result]]));
      }
      return { type: "done" };
    } catch (error) {
      return endForSystemError(error);
    }
  }

  async #runInPlace(job: Job, onResult: (result: RunResult) => void): Promise<void> {
    const { places } = this.#parts.target;
    if (places === undefined) return this.#runJob(job, onResult);
    const place = await places.acquire();
    if (place === undefined) return;
    try {
      if (!this.#isClosed) await this.#runJob(job, onResult, place);
    } finally {
      place.release();
    }
  }

  async #runJob(job: Job, onResult: (result: RunResult) => void, place?: RunPlace): Promise<void> {
    const { options, target, scratch, firstIteration, keepDirectory } = this.#parts;
    const directory = scratch.newDirectory();
    const log = new RunLog(directory.output, options.logLimit);
    const worker = this.#freeWorker();
    const name = target.nameOf?.(job) ?? job.test;
    const run = this.#processes.newRun(`${name} with --seed ${job.seed} -n 1`);
    const active: ActiveRun = { job, worker, startedMs: performance.now(), log, run };
    const load = this.#load.now();
    const otherRuns = this.#active.size;
    this.#active.add(active);
    const { artifacts } = directory;
    const externalJob = { ...job, iteration: job.iteration + firstIteration, worker, artifacts };
    const launch = { ...target.launch(externalJob), ...(place && { directory: place.directory }) };
    const variables = { ...this.#runVariables(externalJob), ...launch.variables };
    const environment = {
      // Lets Python print its stacks at a timeout, see `python-stacks.ts`.
      PYTHONFAULTHANDLER: process.env.PYTHONFAULTHANDLER ?? "1",
      ...withoutOwnOptions,
      ...variables,
      ...launch.unlistedVariables,
      ...place?.variables,
      ...directoryVariables(directory),
      [markerName]: this.#processes.marker(run),
    };
    const { timeoutMs } = target;
    const request = { launch, environment, directory, log, timeoutMs };
    try {
      const { ending, time } = await runProcess(request, options, this.#processes, run);
      await awaitInterrupt(ending.signal);
      if (ending.exitCode !== 0) checkSpace(directory);
      log.keepBelowLimit();
      place?.writeRealPaths?.(directory.output);
      if (ending.exitCode !== 0) writeArtifacts(directory, place?.filesLeft?.());
      const result = withDiscarded(this.#result(externalJob, ending, log, directory), place);
      const whole: RunResult = {
        job,
        evidence: { code: "user", hasEnded: !result.isSkipped, checks: target.checks ?? [] },
        ...result,
        ...time,
        ...(target.lostChecks && { lostChecks: target.lostChecks }),
        external: {
          command: commandText(target.launch(externalJob, keepDirectory), variables),
          load,
          beside: otherRuns,
          underLoad: isOverloaded(load),
        },
      };
      onResult(withoutSecrets(whole, [target.launch(externalJob).directory]));
    } finally {
      this.#active.delete(active);
      log.close();
      scratch.removeDirectory(directory);
    }
  }

  #result(
    job: ExternalJob,
    ending: ProcessExit,
    log: RunLog,
    directory: RunDirectory,
  ): Omit<RunResult, "job"> {
    const { target, options } = this.#parts;
    const verdict = target.judge(job, ending, log, options);
    const hasPassed = verdict.outcome === "pass";
    const { seconds, ...lab } = (hasPassed && parseLabLine(log.tail())) || {};
    const testSeconds = () => (hasPassed ? seconds : goSeconds(log.whole()));
    return {
      ...verdict,
      seconds: (target.printsTime ? testSeconds() : undefined) ?? ending.realMs / 1000,
      realMs: ending.realMs,
      ...lab,
      ...((!hasPassed || options.archive || flakyCases(verdict).length > 0) && {
        files: filesOf(directory),
      }),
    };
  }

  /** Returns the lowest worker number that no active run is using. */
  #freeWorker(): number {
    const used = new Set([...this.#active].map(({ worker }) => worker));
    let worker = 0;
    while (used.has(worker)) worker++;
    return worker;
  }

  #runVariables({ test, iteration, seed, worker }: ExternalJob): Readonly<Record<string, string>> {
    const { options, order } = this.#parts;
    return {
      RAFT_STRESS: "1",
      RAFT_STRESS_TEST: test,
      RAFT_STRESS_ITERATION: String(iteration),
      RAFT_STRESS_TOTAL: String(order.throughRound),
      RAFT_STRESS_SEED: seed,
      RAFT_STRESS_WORKER: String(worker),
      ...(options.verbose > 0 && { VERBOSE: String(options.verbose) }),
    };
  }

  #check(): void {
    try {
      this.#load.now();
    } catch {
      // If there are too many open files, the next run reports it.
    }
    for (const { log } of this.#active) log.keepBelowLimit(true);
  }

  currentRuns(): readonly CurrentRun[] {
    const nowMs = performance.now();
    return [...this.#active].map(({ job, startedMs, log, run }) => ({
      job,
      runMs: nowMs - startedMs,
      where: `pid ${this.#processes.leaderOf(run)}, log so far: ${log.path}`,
    }));
  }

  takeFacts(): readonly CommandFact[] {
    const runs = this.#processes.takeLeakingRuns();
    const warnings = this.#parts.target.warnings?.() ?? [];
    return [
      ...(runs > 0 ? [{ kind: "leak", example: this.#processes.leakExample, runs } as const] : []),
      ...warnings.map((text) => ({ kind: "warning", text }) as const),
    ];
  }

  abandonRuns(): Promise<void> {
    return this.close();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#checkTimer);
    await this.#processes.close();
    this.#parts.target.places?.close();
  }
}

function withDiscarded(result: Omit<RunResult, "job">, place: RunPlace | undefined) {
  const file = result.outcome === "pass" ? place?.discardedChange?.() : undefined;
  if (file === undefined) return result;
  return { ...result, facts: [...(result.facts ?? []), ...discardedFacts(file)] };
}

/**
 * If the command is itself raft-stress, it must not inherit --exec or --go from this process. A
 * command that prints its environment must not reveal the Redis password.
 */
const withoutOwnOptions = {
  RAFT_STRESS_REDIS: undefined,
  RAFT_STRESS_EXEC: undefined,
  RAFT_STRESS_GO: undefined,
};

function directoryVariables({
  temporary,
  artifacts,
}: RunDirectory): Readonly<Record<string, string>> {
  // TEMP and TMP are for Windows.
  return { TMPDIR: temporary, TEMP: temporary, TMP: temporary, RAFT_STRESS_ARTIFACTS: artifacts };
}

/**
 * Returns a POSIX shell command that starts the same process, omitting the variables that name
 * deleted directories. cmd and PowerShell cannot set variables for a single command.
 */
function commandText(
  { file, args, directory }: ProcessSpec,
  runVariables: Readonly<Record<string, string>>,
): string {
  const word = (text: string) => shellWord(text, "posix");
  const variables = Object.entries(runVariables).map(([name, value]) => `${name}=${word(value)}`);
  const command = [...variables, word(file), ...args.map(word)].join(" ");
  return directory === process.cwd() ? command : `(cd ${word(directory)} && ${command})`;
}

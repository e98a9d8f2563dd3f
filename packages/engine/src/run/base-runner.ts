import { join } from "node:path";
import { createTemporaryDirectory, removeTemporaryDirectory } from "@raft-stress/system/temporary";
import type { EnvVariables } from "@raft-stress/system/variables";
import { userVariables, variableHashesOf } from "@raft-stress/system/variables";
import { runArguments } from "../arguments.ts";
import { directoryEntry, type TreeEntry } from "../files/entries.ts";
import { type RunLayout, runLayoutOf } from "../files/layout.ts";
import { RunCopies, type RunCopy } from "../files/run-copies.ts";
import { FileSelection } from "../files/selection.ts";
import { copyLimitsFor } from "../files/size.ts";
import type { CopyStyle } from "../files/working-copy.ts";
import type { EngineJob, EngineOptions, EngineRun, RunSetup } from "./runner.ts";
import { type GoSchedule, scheduleOf, scheduleVariables } from "./schedule.ts";
import { startDateOf } from "./start-time.ts";
import { inheritedEnvironment } from "./variables.ts";

/** The options for running a test binary, including the environment common to both engines. */
export interface LaunchOptions {
  readonly args: readonly string[];
  readonly schedule: GoSchedule;
  /** The virtual time that computation takes, as a percentage of the default. */
  readonly costPercent: number;
  readonly environment: EnvVariables;
  /** The user's environment variables, which the run can query. */
  readonly variables: EnvVariables;
  /** What the run records; see `notesLevelOf`. */
  readonly notesLevel: number;
  readonly reading: unknown;
}

/** What an engine needs in the directory of a run. */
export interface EngineFiles extends CopyStyle {
  ownEntries?(layout: RunLayout, binary: string): ReadonlyMap<string, TreeEntry>;
}

export function closedRun(schedule: GoSchedule): EngineRun {
  return { stopped: "closed", schedule, output: Buffer.alloc(0), cpuMs: 0 };
}

function notesLevelOf({ tracesBranches, hasTimeline, isRecorded }: EngineJob): number {
  if (tracesBranches) return 3;
  if (hasTimeline) return 2;
  return isRecorded ? 1 : 0;
}

const costPercents = { fast: 10, usual: 100, slow: 400 };

/** The part of a runner that the native and WebAssembly engines share. */
export abstract class BaseRunner {
  readonly files: FileSelection;
  protected readonly options: EngineOptions;
  protected readonly layout: RunLayout;
  protected isClosed = false;
  readonly #copies: RunCopies;
  /** Counts the calls of `stopLate`, which a run misses while it waits for its directory. */
  #deadlines = 0;
  #closing: Promise<void> | undefined;
  /** Read once, because listing the environment of the process takes 0.2 ms. */
  readonly #variables = userVariables();

  /** `files` are those of another runner of the package. Throws TooLargeToCopy. */
  constructor(options: EngineOptions, style: EngineFiles, files?: FileSelection) {
    this.options = options;
    this.layout = files?.layout ?? runLayoutOf(options.tests, options.directory);
    this.files =
      files ?? new FileSelection(options.tests, this.layout, copyLimitsFor(options.workers));
    const entries = new Map(style.ownEntries?.(this.layout, options.tests.file));
    // See socket_files.go for `sockets`.
    for (const name of ["tmp", "sockets"]) entries.set(name, directoryEntry());
    this.#copies = new RunCopies(this.files, style, entries);
  }

  get timeoutMs(): number {
    return this.options.timeoutMs;
  }

  protected get outputLimitBytes(): number {
    return this.options.outputLimitBytes ?? 64 * 1024 ** 2;
  }

  /** Makes the binary print the names of its tests. */
  async list(setup: RunSetup): Promise<EngineRun> {
    const scratch = createTemporaryDirectory();
    try {
      const outputFile = join(scratch, "output");
      const job = { test: "", seed: "0".repeat(16), isHarsh: false, outputFile };
      const { args = [] } = this.options;
      return await this.#launch(["-test.list", ".*", ...args], job, setup);
    } finally {
      removeTemporaryDirectory(scratch);
    }
  }

  run(job: EngineJob, setup: RunSetup): Promise<EngineRun> {
    const limit = `-test.timeout=${job.timeoutMs ?? this.timeoutMs}ms`;
    const { args = [] } = this.options;
    const all = ["-test.paniconexit0", limit, ...args];
    return this.#launch(runArguments(job.test, all, job.variation), job, setup);
  }

  async #launch(args: readonly string[], job: EngineJob, setup: RunSetup): Promise<EngineRun> {
    const { seed, variation } = job;
    const { profile, reading } = setup;
    const { startMs } = this.options.tests;
    const schedule = scheduleOf(job, profile);
    const variables = this.#variables;
    const environment = {
      RAFT_STRESS: "1",
      RAFT_STRESS_SEED: seed,
      RAFT_STRESS_START_MS: String(startDateOf(seed, schedule.startOfDayMs, startMs)),
      ...setup.environment,
      ...inheritedEnvironment(variables),
      ...scheduleVariables(seed, schedule, profile, variation),
    };
    const machine = job.machine ?? (variation?.fastMachine ? "fast" : "usual");
    const costPercent = costPercents[machine];
    const notesLevel = notesLevelOf(job);
    const launch = { args, schedule, costPercent, environment, variables, notesLevel, reading };
    const run = await this.#runInCopy(launch, job);
    const variableHashes = variableHashesOf(run.readVariables ?? [], "", variables);
    return { ...run, variableHashes, startMs: Number(environment.RAFT_STRESS_START_MS) };
  }

  async #runInCopy(launch: LaunchOptions, job: EngineJob): Promise<EngineRun> {
    const deadlines = this.#deadlines;
    const copy = await this.#copies.acquire({ isObserved: !this.options.tests.hasCgo });
    if (copy === undefined) return closedRun(launch.schedule);
    try {
      const isLate = this.#deadlines > deadlines;
      if (this.isClosed || job.signal?.aborted || isLate) return closedRun(launch.schedule);
      const run = await this.start(launch, job, copy).finally(() => copy.settle());
      if (job.isTrial || run.stopped === "closed") return run;
      const hasPassed = run.findings?.verdict.outcome === "pass";
      const files = {
        fileWarnings: copy.warnings,
        missedPart: run.lookups && copy.missedPart(run.lookups),
      };
      if (hasPassed) return { ...run, ...files, discardedChange: copy.discardedChange() };
      return { ...run, ...files, written: copy.filesLeft() };
    } finally {
      copy.release();
    }
  }

  stopLate(): void {
    this.#deadlines++;
    this.stopCurrentRuns();
  }

  close(): Promise<void> {
    this.isClosed = true;
    this.#closing ??= this.closeThreads().finally(() => this.#copies.close());
    return this.#closing;
  }

  /** Runs a job in `copy`, and then tells the copy what the run has written. */
  protected abstract start(
    launch: LaunchOptions,
    job: EngineJob,
    copy: RunCopy,
  ): Promise<EngineRun>;
  protected abstract stopCurrentRuns(): void;
  protected abstract closeThreads(): Promise<void>;
}

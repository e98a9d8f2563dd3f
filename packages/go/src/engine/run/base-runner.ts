import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runArguments } from "../arguments.ts";
import { type RunLayout, runLayoutOf } from "./run-layout.ts";
import type { EngineJob, EngineOptions, EngineRun, RunSetup } from "./runner.ts";
import { type GoSchedule, scheduleOf, scheduleVariables } from "./schedule.ts";
import { startDateOf } from "./start-time.ts";
import {
  type EnvVariables,
  inheritedEnvironment,
  userVariables,
  variableHashesOf,
} from "./variables.ts";

/** The options for running a test binary, including the environment common to both engines. */
export interface LaunchOptions {
  readonly args: readonly string[];
  readonly schedule: GoSchedule;
  /** The virtual time that computation takes, as a percentage of the default. */
  readonly costPercent: number;
  readonly environment: EnvVariables;
  /** The user's environment variables, which the run can query. */
  readonly variables: EnvVariables;
  /** What the run records: nothing (0), execution records (1), or also those for a timeline (2). */
  readonly notesLevel: number;
  readonly reading: unknown;
}

const costPercents = { fast: 10, usual: 100, slow: 400 };

/** The part of a runner that the native and WebAssembly engines share. */
export abstract class BaseRunner {
  protected readonly options: EngineOptions;
  protected readonly layout: RunLayout;
  /** Read once, because listing the environment of the process takes 0.2 ms. */
  readonly #variables = userVariables();

  constructor(options: EngineOptions) {
    this.options = options;
    this.layout = runLayoutOf(options.tests, options.directory);
  }

  get timeoutMs(): number {
    return this.options.timeoutMs;
  }

  protected get outputLimitBytes(): number {
    return this.options.outputLimitBytes ?? 64 * 1024 ** 2;
  }

  /** Makes the binary print the names of its tests. */
  async list(setup: RunSetup): Promise<EngineRun> {
    const scratch = mkdtempSync(join(tmpdir(), "raft-stress-list-"));
    try {
      const outputFile = join(scratch, "output");
      const job = { test: "", seed: "0".repeat(16), isHarsh: false, outputFile };
      const { args = [] } = this.options;
      return await this.#launch(["-test.list", ".*", ...args], job, setup);
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  }

  run(job: EngineJob, setup: RunSetup): Promise<EngineRun> {
    const limit = `-test.timeout=${job.timeoutMs ?? this.timeoutMs}ms`;
    const { args = [] } = this.options;
    return this.#launch(runArguments(job.test, ["-test.paniconexit0", limit, ...args]), job, setup);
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
    const costPercent = costPercents[job.machine ?? "usual"];
    const notesLevel = job.hasTimeline ? 2 : job.isRecorded ? 1 : 0;
    const launch = { args, schedule, costPercent, environment, variables, notesLevel, reading };
    const run = await this.start(launch, job);
    const variableHashes = variableHashesOf(run.readVariables ?? [], "", variables);
    return { ...run, variableHashes, startMs: Number(environment.RAFT_STRESS_START_MS) };
  }

  protected abstract start(launch: LaunchOptions, job: EngineJob): Promise<EngineRun>;
  abstract stopLate(): void;
  abstract close(): Promise<void>;
}

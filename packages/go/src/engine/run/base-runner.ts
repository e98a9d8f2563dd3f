import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runArguments, testNames } from "../arguments.ts";
import { type FolderLayout, layOutFolder } from "./run-folder.ts";
import type { EngineJob, EngineOptions, EngineRun, RunSetup } from "./runner.ts";
import { type Schedule, scheduleOf, scheduleVariables } from "./schedule.ts";
import { startDateOf } from "./start-time.ts";
import { fingerprintsOf, inheriting, userVariables, type Variables } from "./variables.ts";

/** How to run a test binary, with the part of its environment that both engines need. */
export interface Launch {
  readonly args: readonly string[];
  readonly schedule: Schedule;
  readonly environment: Variables;
  /** The user's, which it can ask for. */
  readonly variables: Variables;
  readonly reading: unknown;
}

/** What is the same for native programs and WebAssembly. */
export abstract class BaseRunner {
  protected readonly options: EngineOptions;
  protected readonly folder: FolderLayout;
  /** Read once: to list the variables of the process takes 0.2 ms. */
  readonly #variables = userVariables();

  constructor(options: EngineOptions) {
    this.options = options;
    this.folder = layOutFolder(options.tests, options.directory);
  }

  get timeoutMs(): number {
    return this.options.timeoutMs;
  }

  protected get outputLimitBytes(): number {
    return this.options.outputLimitBytes ?? 64 * 1024 ** 2;
  }

  async list(setup: RunSetup, onOutput?: (text: string) => void): Promise<readonly string[]> {
    const folder = mkdtempSync(join(tmpdir(), "raft-stress-list-"));
    try {
      const outputFile = join(folder, "output");
      const job = { test: "", seed: "0".repeat(16), isHarsh: false, outputFile };
      const { args = [], directory } = this.options;
      const { output } = await this.#launch(["-test.list", ".*", ...args], job, setup);
      onOutput?.(output.toString());
      return testNames(output.toString(), directory);
    } finally {
      rmSync(folder, { recursive: true, force: true });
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
      ...inheriting(variables),
      ...scheduleVariables(seed, schedule, profile, variation),
    };
    const run = await this.start({ args, schedule, environment, variables, reading }, job);
    const fingerprints = fingerprintsOf(run.readVariables ?? [], "", variables);
    return { ...run, fingerprints, startMs: Number(environment.RAFT_STRESS_START_MS) };
  }

  protected abstract start(launch: Launch, job: EngineJob): Promise<EngineRun>;
  abstract stopLate(): void;
  abstract close(): Promise<void>;
}

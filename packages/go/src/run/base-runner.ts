import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runArguments, testNames } from "../arguments.ts";
import { type FolderPlan, planFolder } from "./run-folder.ts";
import type { GoJob, GoRun, GoRunnerOptions } from "./runner.ts";
import { plain, type Schedule, scheduleOf, scheduleVariables } from "./schedule.ts";

/** Number of tests with `t.Parallel` that run concurrently. */
const parallelTests = 8;

/** How to run a test binary, with the part of its environment that both engines need. */
export interface Launch {
  readonly args: readonly string[];
  readonly schedule: Schedule;
  readonly environment: Readonly<Record<string, string>>;
}

/** What is the same for native programs and WebAssembly. */
export abstract class BaseRunner {
  protected readonly options: GoRunnerOptions;
  protected readonly folder: FolderPlan;

  constructor(options: GoRunnerOptions) {
    this.options = options;
    this.folder = planFolder(options.tests.root, options.directory);
  }

  get timeoutMs(): number {
    return this.options.timeoutMs;
  }

  async list(): Promise<readonly string[]> {
    const folder = mkdtempSync(join(tmpdir(), "raft-stress-list-"));
    try {
      const outputFile = join(folder, "output");
      const job = { test: "", seed: "0".repeat(16), isHarsh: false, outputFile };
      const { args = [], directory } = this.options;
      const { output } = await this.#launch(["-test.list", ".*", ...args], job);
      return testNames(output.toString(), directory);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  run(job: GoJob): Promise<GoRun> {
    const limit = `-test.timeout=${this.timeoutMs}ms`;
    const parallel = `-test.parallel=${parallelTests}`;
    const { args = [] } = this.options;
    return this.#launch(
      runArguments(job.test, ["-test.paniconexit0", parallel, limit, ...args]),
      job,
    );
  }

  #launch(args: readonly string[], job: GoJob): Promise<GoRun> {
    const { test, seed, isHarsh } = job;
    const { variables, isLab, startMs } = this.options.tests;
    const schedule = job.isPlain ? plain : scheduleOf(test, seed, isHarsh, isLab);
    const given = variables.flatMap((name) => {
      const value = process.env[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    const environment = {
      HOME: "/tmp",
      RAFT_STRESS: "1",
      RAFT_STRESS_SEED: seed,
      RAFT_STRESS_START_MS: String(startMs),
      ...Object.fromEntries(given),
      ...scheduleVariables(seed, schedule, isLab),
    };
    return this.start({ args, schedule, environment }, job);
  }

  protected abstract start(launch: Launch, job: GoJob): Promise<GoRun>;
  abstract stopLate(): void;
  abstract close(): Promise<void>;
}

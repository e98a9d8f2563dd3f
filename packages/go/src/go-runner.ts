import { compileTests } from "./compile.ts";
import { NativeRunner } from "./native/runner.ts";
import type { BaseRunner } from "./run/base-runner.ts";
import type { GoJob, GoRun, GoRunnerOptions } from "./run/runner.ts";
import { WasmRunner } from "./wasm/runner.ts";

/** Runs compiled tests. Each run has its own virtual clock. */
export class GoRunner {
  /** The virtual milliseconds that a run may take. */
  readonly timeoutMs: number;
  /** Tests that run without the race detector, because a run has taken too long with it. */
  readonly undetected = new Set<string>();
  readonly #options: GoRunnerOptions;
  readonly #usual: BaseRunner;
  #withoutDetector: Promise<BaseRunner> | undefined;

  constructor(options: GoRunnerOptions) {
    this.#options = options;
    this.timeoutMs = options.timeoutMs;
    this.#usual = new (options.tests.engine === "wasm" ? WasmRunner : NativeRunner)(options);
  }

  /** Returns the names of all tests, examples and fuzz tests. */
  list(): Promise<readonly string[]> {
    return this.#usual.list();
  }

  async run(job: GoJob): Promise<GoRun> {
    const run = await this.#run(job);
    const blocks = this.#options.tests.coverage?.blocks;
    return blocks ? { ...run, reachedBlocks: (run.reached ?? []).map((i) => blocks[i]!) } : run;
  }

  async #run(job: GoJob): Promise<GoRun> {
    if (!this.undetected.has(job.test)) {
      const run = await this.#usual.run(job);
      if (run.stopped !== "busy") return { ...run, wasOverdue: run.stopped === "overdue" };
      this.undetected.add(job.test);
    }
    const { directory, tags } = this.#options;
    const { coverage, hasDebugInformation: debug } = this.#options.tests;
    const request = { directory, tags, debug, cover: coverage !== undefined };
    this.#withoutDetector ??= compileTests(request).then(async (tests) => {
      const runner = new NativeRunner({ ...this.#options, tests });
      // The watchdog needs an earlier run to recognise a loop that keeps the processor.
      await runner.list();
      return runner;
    });
    return (await this.#withoutDetector).run(job);
  }

  /** Makes all current runs print their stacks and end, because the time for them is over. */
  stopLate(): void {
    this.#usual.stopLate();
    void this.#withoutDetector?.then((runner) => runner.stopLate());
  }

  /** Stops all runs. */
  async close(): Promise<void> {
    const other = this.#withoutDetector?.then((runner) => runner.close());
    await Promise.all([this.#usual.close(), other]);
  }
}

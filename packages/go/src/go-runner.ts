import { existsSync, renameSync, rmSync } from "node:fs";
import { compileTests } from "./compile.ts";
import { NativeRunner } from "./engine/native/runner.ts";
import type { BaseRunner } from "./engine/run/base-runner.ts";
import type { GoJob, GoRun, GoRunnerOptions } from "./engine/run/runner.ts";
import { WasmRunner } from "./engine/wasm/runner.ts";

/** The race detector makes a run take at most about so many times as long. */
const detectorCost = 40;
/** A test is quick if a run takes less than this share of the time at which one was stopped. */
const quickShare = 1 / 4;

/** Runs compiled tests. Each run has its own virtual clock. */
export class GoRunner {
  /** The virtual milliseconds that a run may take. */
  readonly timeoutMs: number;
  /** Tests that run without the race detector, because their runs take too long with it. */
  readonly undetected = new Set<string>();
  readonly #options: GoRunnerOptions;
  readonly #usual: BaseRunner;
  /** By test, the least processor time of a run that has passed or found a race with it. */
  readonly #leastMs = new Map<string, number>();
  #withoutDetector: Promise<BaseRunner> | undefined;

  constructor(options: GoRunnerOptions) {
    this.#options = options;
    this.timeoutMs = options.timeoutMs;
    this.#usual = new (options.tests.engine === "wasm" ? WasmRunner : NativeRunner)(options);
  }

  /** Returns the names of all tests, examples and fuzz tests. */
  list(onOutput?: (text: string) => void): Promise<readonly string[]> {
    return this.#usual.list(onOutput);
  }

  async run(job: GoJob): Promise<GoRun> {
    const run = await this.#run(job);
    const blocks = this.#options.tests.coverage?.blocks;
    return blocks ? { ...run, reachedBlocks: (run.reached ?? []).map((i) => blocks[i]!) } : run;
  }

  async #run(job: GoJob): Promise<GoRun> {
    const { test, outputFile } = job;
    if (this.undetected.has(test)) return this.#runUndetected(job);
    const run = await this.#usual.run(job);
    const leastMs = this.#leastMs.get(test) ?? Infinity;
    if (run.stopped === undefined && (run.exitCode === 0 || run.output.includes("DATA RACE")))
      this.#leastMs.set(test, Math.min(leastMs, run.cpuMs));
    if (run.stopped !== "busy") return { ...run, wasOverdue: run.stopped === "overdue" };
    // Either the detector makes the test too slow, or this run hangs. Another run of the test
    // decides that: an earlier one, or else one without the detector.
    if (leastMs < quickShare * run.cpuMs) return run;
    const otherFile = `${outputFile}-undetected`;
    const other = await this.#runUndetected({ ...job, outputFile: otherFile });
    const hasEndedEarly =
      other.stopped === undefined &&
      (other.cpuMs * detectorCost < run.cpuMs || 2 * other.virtualMs! < run.virtualMs!);
    if (hasEndedEarly) {
      rmSync(otherFile, { force: true });
      return run;
    }
    this.undetected.add(test);
    rmSync(outputFile, { force: true });
    if (existsSync(otherFile)) renameSync(otherFile, outputFile);
    return other;
  }

  async #runUndetected(job: GoJob): Promise<GoRun> {
    const { directory, tags } = this.#options;
    const { coverage, hasDebugInformation: debug } = this.#options.tests;
    const request = { directory, tags, debug, cover: coverage !== undefined };
    this.#withoutDetector ??= compileTests(request).then(async (tests) => {
      const runner = new NativeRunner({ ...this.#options, tests });
      // The watchdog needs an earlier run to recognise a loop that keeps the processor.
      await runner.list();
      return runner;
    });
    return { ...(await (await this.#withoutDetector).run(job)), isUndetected: true };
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

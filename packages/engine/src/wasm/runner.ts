import { writeFileSync } from "node:fs";
import { limitOutput } from "@raft-stress/system/log-limit";
import { Piscina } from "piscina";
import { sourcePrefix } from "../files/layout.ts";
import type { RunCopy } from "../files/run-copies.ts";
import type { FileSelection } from "../files/selection.ts";
import { BaseRunner, type LaunchOptions } from "../run/base-runner.ts";
import { takeOutput, withRealPaths } from "../run/output.ts";
import {
  type EngineJob,
  type EngineOptions,
  type EngineRun,
  type RunEnd,
  runLimitMs,
  type StopReason,
} from "../run/runner.ts";
import { memoryLimitBytes } from "./host/machine.ts";
import { virtualRunDirectory } from "./host/paths.ts";
import { WasmModules } from "./modules.ts";
import { WasmPrograms } from "./programs.ts";
import type { WasmTask, WasmWorkerData } from "./task.ts";

/** The real time that a run gets to print its stacks. It cannot if it never returns to the host. */
const stacksLimitMs = 10_000;

/**
 * Runs compiled tests on worker threads, which share the compiled code. Each run has its own clock.
 */
export class WasmRunner extends BaseRunner {
  readonly #threads: Piscina;
  /** The current runs, each with its flag `isLate`. */
  readonly #active = new Map<AbortController, Int32Array>();
  readonly #modules: WasmModules;
  readonly #programs: WasmPrograms;
  /** Resolves when the threads that `#stopAll` has terminated have exited. */
  #exited: Promise<unknown> = Promise.resolve();

  constructor(options: EngineOptions, files?: FileSelection) {
    super(options, { name: "wasm" }, files);
    this.#modules = new WasmModules(options);
    this.#programs = new WasmPrograms(options, this.#modules);
    const { wasmExec = "", goMinorVersion } = options.tests;
    // Go before 1.24 needs new instances, because it puts its heap after the memory that it finds.
    const reusesInstances = goMinorVersion >= 24;
    this.#threads = new Piscina({
      filename: options.workerFile,
      minThreads: 1,
      maxThreads: options.workers,
      idleTimeout: 60_000,
      workerData: { wasmExec, reusesInstances } satisfies WasmWorkerData,
      // The thread needs a large stack, because nested calls of Go functions use it.
      resourceLimits: { stackSizeMb: 16 },
    });
    this.#threads.on("error", (error: Error) => {
      if (this.#active.size === 0 || isResultOfCancelledRun(error)) return;
      // A thread has failed to start, for example. The runs that wait for it must not time out.
      this.#stopAll(error);
    });
  }

  protected async start(
    { args, schedule, costPercent, environment, variables, notesLevel, reading }: LaunchOptions,
    job: EngineJob,
    copy: RunCopy,
  ): Promise<EngineRun> {
    const { seed, outputFile } = job;
    const runDirectory = copy.path;
    const directory = `${virtualRunDirectory}/${this.layout.directory}`;
    const { root, startsPrograms } = this.options.tests;
    const { layout } = this;
    const task: Omit<WasmTask, "programs"> = {
      args: ["go.test", ...args],
      environment: {
        ...environment,
        TMPDIR: `${virtualRunDirectory}/tmp`,
        PWD: directory,
        RAFT_STRESS_NOTES: String(notesLevel),
      },
      variables,
      runDirectory,
      layout,
      binary: this.options.tests.file,
      prefersRestructured: this.#modules.prefersRestructured(this.options.tests.file),
      directory,
      sources: [`${sourcePrefix(layout)}/`, `${virtualRunDirectory}/${layout.top}/`],
      seed,
      perEncodedByteNs: schedule.perEncodedByteNs ?? 100,
      costPercent,
      hasPrograms: startsPrograms,
      limitMs: job.timeoutMs ?? this.timeoutMs,
      isLate: new Int32Array(new SharedArrayBuffer(4)),
      outputFile,
      reading,
    };
    const abort = new AbortController();
    const beganMs = performance.now();
    // Runs never block, so real time approximates CPU time.
    let isOverdue = false;
    const timer = setTimeout(() => {
      isOverdue = true;
      stopWithStacks(abort, task.isLate, "overdue");
    }, runLimitMs);
    const programs = this.#programs.serve({ path: runDirectory, layout, root }, copy, abort);
    const guard = setInterval(() => {
      if (limitOutput(outputFile, this.outputLimitBytes)) abort.abort("output");
    }, 250);
    const close = () => abort.abort("closed");
    job.signal?.addEventListener("abort", close);
    this.#active.set(abort, task.isLate);
    try {
      // Until the thread has answered, it may still be writing.
      copy.isAbandoned = true;
      writeFileSync(outputFile, "");
      const end: RunEnd | undefined = await this.#threads
        .run({ ...task, programs }, { signal: abort.signal, transferList: [programs.port] })
        .catch((error) => {
          if (!abort.signal.aborted) throw error;
          if (abort.signal.reason instanceof Error) throw abort.signal.reason;
        });
      this.#modules.addRun(end?.cpuMs ?? 0);
      copy.isAbandoned = end === undefined;
      copy.setWritten(end?.writtenPaths);
      const output = end
        ? Buffer.from(end.output)
        : withRealPaths(outputOfStopped(outputFile), task.sources);
      const stopped = end?.stopped ?? abort.signal.reason;
      return {
        // A stopped run does not report its time.
        cpuMs: performance.now() - beganMs,
        ...end,
        stopped: isOverdue && stopped === "late" ? "overdue" : stopped,
        schedule,
        memoryLimitBytes,
        output,
      };
    } finally {
      programs.port.close();
      clearTimeout(timer);
      clearInterval(guard);
      job.signal?.removeEventListener("abort", close);
      this.#active.delete(abort);
    }
  }

  protected stopCurrentRuns(): void {
    for (const [abort, isLate] of this.#active) stopWithStacks(abort, isLate, "closed");
  }

  protected async closeThreads(): Promise<void> {
    this.#stopAll("closed");
    await this.#exited;
  }

  #stopAll(reason: "closed" | Error): void {
    // This comes first, because the pool does not wait for the thread of an aborted task.
    this.#exited = Promise.all([this.#exited, this.#threads.destroy()]);
    for (const abort of this.#active.keys()) abort.abort(reason);
  }
}

/** Asks a run to print its stacks and end. If it does not, it is aborted with `reason`. */
function stopWithStacks(abort: AbortController, isLate: Int32Array, reason: StopReason): void {
  Atomics.store(isLate, 0, 1);
  setTimeout(() => abort.abort(reason), stacksLimitMs).unref();
}

/** Piscina may emit an error if a result was already sent when its task was cancelled. */
function isResultOfCancelledRun({ message }: Error): boolean {
  return message.startsWith("Unexpected message from Worker");
}

/** A run may end just as it is stopped. Its thread has then taken the output and its file. */
function outputOfStopped(file: string): Buffer {
  try {
    return takeOutput(file, false);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    return Buffer.alloc(0);
  }
}

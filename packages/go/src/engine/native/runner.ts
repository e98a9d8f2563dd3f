import { once } from "node:events";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { CannotCompile, whyNotCompiled } from "../build/go-tool.ts";
import { BaseRunner, type Launch } from "../run/base-runner.ts";
import type { BreakPoint, EngineJob, EngineOptions, EngineRun, RunEnd } from "../run/runner.ts";
import type { Order, ProgramTask } from "./program.ts";

import { ProgramBuilds } from "./program-builds.ts";
import { RunFolders } from "./run-folders.ts";
import { Starts } from "./starts.ts";
import { sharedThreads } from "./threads.ts";

/**
 * Memory that a run may reserve. At the limit, Go reports "out of memory" and prints its stacks.
 * The watchdog limits what is used.
 */
const reservedBytes = 32 * 1024 ** 3;

/** The virtual time that work takes on each machine. */
const costPercent = { fast: "010", usual: "100", slow: "400" };

/** Runs compiled tests as processes on a virtual clock. */
export class NativeRunner extends BaseRunner {
  readonly #pool: ReturnType<typeof sharedThreads>;
  readonly #active = new Set<MessagePort>();
  readonly #builds: ProgramBuilds;
  readonly #folders = new RunFolders();
  #isClosed = false;

  constructor(options: EngineOptions) {
    super(options);
    this.#builds = new ProgramBuilds(options);
    this.#pool = sharedThreads(options.workers);
  }

  protected async start(
    { args, schedule, environment, variables, reading }: Launch,
    job: EngineJob,
  ): Promise<EngineRun> {
    const { tests } = this.options;
    const task: ProgramTask = {
      file: tests.file,
      args,
      environment: {
        RAFT_STRESS_MEMORY: String(reservedBytes),
        RAFT_STRESS_BYTE_NS: String(schedule.perEncodedByteNs ?? 100).padStart(9, "0"),
        RAFT_STRESS_COST: costPercent[job.machine ?? "usual"],
        GOGC: "off",
        GORACE: "atexit_sleep_ms=0",
        ...environment,
      },
      variables,
      folder: this.folder,
      path: this.#folders.take(job.outputFile),
      outputFile: job.outputFile,
      outputLimitBytes: this.outputLimitBytes,
      launcher: tests.launcher!,
      isRecorded: job.isRecorded ?? false,
      reading,
      isTrial: job.isTrial ?? false,
      violationAt: job.violationAt,
      breakAt: job.breakAt,
      isRace: tests.hasRaceDetector,
    };
    if (this.#isClosed || job.signal?.aborted) return closed(schedule);
    const { port1, port2 } = new MessageChannel();
    this.#active.add(port1);
    const abort = () => port1.postMessage("closed" satisfies Order);
    job.signal?.addEventListener("abort", abort);
    const starts = this.#startsIn(task.path);
    let failure: unknown;
    port1.on("message", async (question: string | BreakPoint) => {
      const answering: Promise<Order> =
        typeof question === "string"
          ? starts.answer(question)
          : job.onBreak!(question).then(() => "attached");
      const order = await answering.catch((error): Order => {
        failure = error;
        return "closed";
      });
      port1.postMessage(order);
    });
    try {
      const end: RunEnd = await this.#pool.threads.run(
        { ...task, port: port2 },
        { transferList: [port2] },
      );
      if (failure !== undefined) throw failure;
      const whyRealTime = end.whyRealTime?.replace("PROGRAM", () => `${starts.foreignName}`);
      return { ...end, whyRealTime, output: Buffer.from(end.output), schedule };
    } catch (error) {
      if (error instanceof CannotCompile) {
        const whyRealTime = `starts a program, and ${whyNotCompiled(error)}`;
        return { ...closed(schedule), stopped: "unsimulated", whyRealTime };
      }
      if (!this.#isClosed) throw error;
      return closed(schedule);
    } finally {
      job.signal?.removeEventListener("abort", abort);
      this.#folders.release(task.path);
      this.#active.delete(port1);
      port1.close();
    }
  }

  #startsIn(path: string): Starts {
    const { tests, onReplace = () => {} } = this.options;
    return new Starts({
      builds: this.#builds,
      path,
      layout: this.folder,
      root: tests.root,
      testFile: tests.file,
      onReplace,
    });
  }

  stopLate(): void {
    this.#order("late");
  }

  #order(order: Order): void {
    for (const port of this.#active) port.postMessage(order);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const ends = [...this.#active].map((port) => once(port, "close"));
    this.#order("closed");
    await this.#pool.release();
    await Promise.all(ends);
    this.#folders.removeAll();
  }
}

function closed(schedule: EngineRun["schedule"]): EngineRun {
  return { stopped: "closed", schedule, output: Buffer.alloc(0), cpuMs: 0 };
}

import { once } from "node:events";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { CannotCompile } from "../build/go-tool.ts";
import type { RunCopy } from "../files/run-copies.ts";
import type { FileSelection } from "../files/selection.ts";
import { ProgramBuilds, whyNotBuilt } from "../programs/program-builds.ts";
import { BaseRunner, closedRun, type LaunchOptions } from "../run/base-runner.ts";
import type { EngineJob, EngineOptions, EngineRun, RunEnd } from "../run/runner.ts";
import type { HostMessage, NativeTask, WorkerMessage } from "./program.ts";
import { ProgramResolver } from "./program-resolver.ts";
import { nativeFiles } from "./run-directory.ts";
import { nativeTarget } from "./target.ts";
import { type SharedThreads, sharedThreads } from "./threads.ts";

/**
 * The address space that a run may reserve. At the limit, Go reports "out of memory" and prints its
 * stacks. The watchdog limits the memory that is actually used.
 */
const reservedBytes = 32 * 1024 ** 3;

/** Runs compiled tests as processes on a virtual clock. */
export class NativeRunner extends BaseRunner {
  readonly #pool: SharedThreads;
  readonly #active = new Set<MessagePort>();
  readonly #builds: ProgramBuilds;

  constructor(options: EngineOptions, files?: FileSelection) {
    super(options, nativeFiles, files);
    this.#builds = new ProgramBuilds(options, nativeTarget);
    this.#pool = sharedThreads(options.workerFile, options.workers);
  }

  protected async start(
    { args, schedule, costPercent, environment, variables, notesLevel, reading }: LaunchOptions,
    job: EngineJob,
    copy: RunCopy,
  ): Promise<EngineRun> {
    const { tests } = this.options;
    const task: NativeTask = {
      file: tests.file,
      args,
      environment: {
        RAFT_STRESS_MEMORY: String(reservedBytes),
        RAFT_STRESS_BYTE_NS: String(schedule.perEncodedByteNs ?? 100).padStart(9, "0"),
        RAFT_STRESS_COST: String(costPercent).padStart(3, "0"),
        GOGC: "off",
        GORACE: "atexit_sleep_ms=0",
        ...environment,
      },
      variables,
      layout: this.layout,
      lacksFiles: this.files.module.leftOut.length > 0,
      path: copy.path,
      outputFile: job.outputFile,
      outputLimitBytes: this.outputLimitBytes,
      launcher: tests.launcher!,
      notesLevel,
      reading,
      isTrial: job.isTrial ?? false,
      violationAt: job.violationAt,
      breakAt: job.breakAt,
      chargedTurns: job.chargedTurns,
      isRace: tests.hasRaceDetector,
    };
    const { port1, port2 } = new MessageChannel();
    this.#active.add(port1);
    const abort = () => port1.postMessage("closed" satisfies HostMessage);
    job.signal?.addEventListener("abort", abort);
    const resolver = new ProgramResolver({
      builds: this.#builds,
      path: task.path,
      layout: this.layout,
      root: tests.root,
      testFile: tests.file,
      addProject: () => copy.addProject(),
    });
    let failure: unknown;
    const setWritten = ({ writtenPaths }: Pick<RunEnd, "writtenPaths">) => {
      const hasUnseenWrites = resolver.mayHaveWritten || this.#builds.hasCgo;
      copy.setWritten(hasUnseenWrites ? undefined : writtenPaths);
    };
    const answer = async (query: WorkerMessage): Promise<HostMessage> => {
      if (query.kind === "start") return resolver.answer(query.text);
      if (query.kind === "break") return job.onBreak!(query.point).then(() => "attached");
      if (query.kind === "project") return copy.addProject().then(() => "added");
      setWritten(query);
      await copy.restore();
      return "restored";
    };
    port1.on("message", async (query: WorkerMessage) => {
      const message = await answer(query).catch((error): HostMessage => {
        failure = error;
        return "closed";
      });
      port1.postMessage(message);
    });
    try {
      const end: RunEnd = await this.#pool.threads.run(
        { ...task, port: port2 },
        { transferList: [port2] },
      );
      await copy.settle();
      if (failure !== undefined) throw failure;
      setWritten(end);
      const whyRealTime = end.whyRealTime?.replace("PROGRAM", () => `${resolver.externalName}`);
      return { ...end, whyRealTime, output: Buffer.from(end.output), schedule };
    } catch (error) {
      copy.isAbandoned = true;
      if (error instanceof CannotCompile)
        return { ...closedRun(schedule), stopped: "unsimulated", whyRealTime: whyNotBuilt(error) };
      if (!this.isClosed) throw error;
      return closedRun(schedule);
    } finally {
      job.signal?.removeEventListener("abort", abort);
      this.#active.delete(port1);
      port1.close();
    }
  }

  protected stopCurrentRuns(): void {
    this.#broadcast("late");
  }

  #broadcast(message: HostMessage): void {
    for (const port of this.#active) port.postMessage(message);
  }

  protected async closeThreads(): Promise<void> {
    const ends = [...this.#active].map((port) => once(port, "close"));
    this.#broadcast("closed");
    await this.#pool.release(ends);
    await Promise.all(ends);
  }
}

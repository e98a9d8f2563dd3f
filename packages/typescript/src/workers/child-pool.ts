import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { ClockKind } from "@raft-stress/results";
import type {
  Batch,
  BatchEnd,
  BatchSize,
  CurrentRun,
  Executor,
  OnResults,
} from "@raft-stress/runner";
import { lostProcess } from "@raft-stress/runner";
import { builtFile } from "@raft-stress/system/installation";
import { processStat } from "@raft-stress/system/processes";
import type { FromChild, PoolSetup, ToChild } from "./task.ts";
import { batchSizeFor, capacityFor } from "./thread-settings.ts";

/** A batch in progress in the child process. */
interface ActiveBatch {
  readonly alone: boolean;
  readonly onResults: OnResults;
  settle(end: BatchEnd): void;
}

/** How often to check whether the child process has been suspended, in real milliseconds. */
const checkEveryMs = 1000;

const childFile = fileURLToPath(builtFile("cli", "child.mjs"));

/** A run must not depend on the machine's time zone or locale. */
export const fixedEnvironment = { TZ: "UTC", LC_ALL: "en_US.UTF-8" };

/**
 * Runs a user's Raft in a pool of threads in another process, and replaces that process when it
 * crashes. V8 ends the whole process when a single allocation exceeds its limits.
 */
export class ChildPool implements Executor {
  capacity = 0;
  maxCapacity: number | undefined;
  batchSize: BatchSize | undefined;
  readonly #clock: ClockKind;
  readonly #print: (text: string) => void;
  readonly #active = new Map<number, ActiveBatch>();
  #setup: PoolSetup | undefined;
  #process: ChildProcess;
  #closed: Promise<unknown> | undefined;
  #hasEnded = false;
  /** Whether the process has announced its own end, for which no further run may be blamed. */
  #isEnding = false;
  #isClosing = false;
  #isStopped = false;
  #currentRuns: readonly CurrentRun[] = [];
  #lastId = 0;

  /** Starts the process. `setUp` must follow. `print` is called with its output. */
  constructor(clock: ClockKind, print: (text: string) => void) {
    this.#clock = clock;
    this.#print = print;
    this.#process = this.#start();
  }

  #start(): ChildProcess {
    const env = this.#clock === "virtual" ? { ...process.env, ...fixedEnvironment } : process.env;
    const child = fork(childFile, [], {
      env,
      serialization: "advanced",
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    const output = new CrashOutput(this.#print);
    for (const stream of [child.stdout!, child.stderr!])
      stream.setEncoding("utf8").on("data", (text: string) => output.write(text));
    child.on("message", (message: FromChild) => this.#receive(message));
    const watch = setInterval(() => this.#endIfStopped(), checkEveryMs).unref();
    // "close" comes after all output, unlike "exit".
    child.on("close", (code, signal) => {
      clearInterval(watch);
      this.#end(output.cause ?? (signal ? `was ended by ${signal}` : `exited with code ${code}`));
    });
    this.#closed = new Promise((resolve) => child.on("close", resolve));
    return child;
  }

  setUp(setup: PoolSetup): void {
    this.capacity = capacityFor(setup.workers, this.#clock);
    this.maxCapacity = setup.maxWorkers;
    this.batchSize = batchSizeFor(setup.setup);
    this.#setup = setup;
    this.#send({ type: "setup", ...setup });
  }

  async run(batch: Batch, onResults: OnResults): Promise<BatchEnd> {
    if (this.#isEnding) await this.#closed;
    if (this.#hasEnded && !this.#isClosing) {
      this.#hasEnded = false;
      this.#process = this.#start();
      this.#send({ type: "setup", ...this.#setup! });
    }
    return new Promise((settle) => {
      const id = ++this.#lastId;
      this.#active.set(id, { alone: batch.alone === true, onResults, settle });
      this.#send({ type: "run", id, batch });
    });
  }

  #send(message: ToChild): void {
    // If the process has ended, its "close" event reports that.
    this.#process.send(message, () => {});
  }

  currentRuns(): readonly CurrentRun[] {
    return this.#currentRuns;
  }

  /** Kills the process, because a run may never end. The next batch starts a new one. */
  async abandonRuns(): Promise<void> {
    if (this.#active.size === 0) return;
    this.#process.kill("SIGKILL");
    await once(this.#process, "close");
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    if (this.#process.exitCode !== null || this.#process.signalCode !== null) return;
    this.#process.kill("SIGKILL");
    await once(this.#process, "exit");
  }

  #receive(message: FromChild): void {
    if (message.type === "currentRuns") this.#currentRuns = message.runs;
    else if (message.type === "ending") this.#isEnding = true;
    else if (message.type === "fault") this.#settleAll(message);
    else if (message.type === "end") {
      this.#active.get(message.id)?.settle(message.end);
      this.#active.delete(message.id);
    } else if (message.results.length > 0) this.#active.get(message.id)?.onResults(message.results);
  }

  /**
   * Kills a process that was stopped (SIGSTOP) and would never answer. It must be seen stopped
   * twice, because after Ctrl-Z this process may resume slightly before the child.
   */
  #endIfStopped(): void {
    const wasStopped = this.#isStopped;
    this.#isStopped = processStat(this.#process.pid!)?.state === "T";
    if (wasStopped && this.#isStopped) this.#process.kill("SIGKILL");
  }

  #end(why: string): void {
    this.#hasEnded = true;
    this.#currentRuns = [];
    // A crash can be attributed to a run only if no other run was in progress.
    const isAlone = this.#active.size === 1 && [...this.#active.values()][0]!.alone;
    const isKnown = isAlone && !this.#isEnding;
    this.#isEnding = false;
    const blame = this.#isStopped ? "bystander" : isKnown ? "culprit" : "suspect";
    this.#isStopped = false;
    this.#settleAll(lostProcess(why, blame));
  }

  #settleAll(end: BatchEnd): void {
    for (const { settle } of this.#active.values()) settle(end);
    this.#active.clear();
  }
}

/** Matches the beginning of V8's crash message. */
const crashMessageStart = /\n?\n(?:<--- Last few GCs --->|#\n# Fatal error)/;

/** Prints the output of a process without V8's crash message, and parses that message. */
export class CrashOutput {
  readonly #print: (text: string) => void;
  #crashMessage = "";

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  write(text: string): void {
    const start = this.#crashMessage === "" ? text.search(crashMessageStart) : 0;
    const printed = start < 0 ? text : text.slice(0, start);
    if (printed !== "") this.#print(printed);
    if (start >= 0) this.#crashMessage += text.slice(start);
  }

  /** The cause in V8's crash message; undefined if there is no message. */
  get cause(): string | undefined {
    return /^(?:# |FATAL ERROR: )(?!Fatal error in)(.+)/m.exec(this.#crashMessage)?.[1];
  }
}

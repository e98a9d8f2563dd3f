import { readdirSync } from "node:fs";
import { attempt } from "@raft-stress/system/attempt";
import { readOrEmpty } from "@raft-stress/system/files";
import { limitOutput } from "@raft-stress/system/log-limit";
import { processStat, sendSignal } from "@raft-stress/system/processes";
import { runLimitMs, type StopReason } from "../run/runner.ts";
import { readRun, stopWithStacks } from "./shared-memory.ts";

const intervalMs = 250;
/** The CPU time that a run with the race detector may take. */
const raceLimitMs = 20_000;
/** The CPU time that a run may take without a goroutine switch. */
const spinLimitMs = 20_000;
/**
 * The maximum real time that all threads of a run may be asleep. A goroutine that blocks in a
 * system call occupies the only processor, so the goroutine that would unblock it never runs.
 */
const sleepLimitMs = 2000;
/** Bytes of memory that a run may use; with the race detector, four times as many. */
const memoryBytes = 2 * 1024 ** 3;
/** The real time that a run gets to print its stacks before it is killed. */
const stacksLimitMs = 30_000;

interface WatchdogOptions {
  /** Whether the run has the race detector. */
  readonly isRace: boolean;
  readonly outputFile: string;
  readonly outputLimitBytes: number;
}

/**
 * Makes a run print its stacks and exit if it exceeds one of the limits above. They apply to the
 * sum over its processes.
 */
export class Watchdog {
  readonly #firstPid: number;
  readonly #options: WatchdogOptions;
  readonly #timer: NodeJS.Timeout;
  #switches: bigint | undefined;
  /** The CPU time at the last known goroutine switch. */
  #progressMs = 0;
  /** See `RunReader.progress`. */
  readonly #workDone: (() => number) | undefined;
  #lastWork = 0;
  /** The CPU time at the last known change of `#workDone`. */
  #workedMs = 0;
  #sleptMs = 0;
  #stoppedMs = 0;
  readonly memoryLimitBytes: number;
  cpuMs = 0;
  /** Why the run was stopped. */
  stopped: StopReason | undefined;
  /** Whether the run waits for the host, which may be building a program. */
  isPaused = false;

  constructor(firstPid: number, options: WatchdogOptions, workDone?: () => number) {
    this.#workDone = workDone;
    this.#options = options;
    this.#firstPid = firstPid;
    this.memoryLimitBytes = memoryBytes * (options.isRace ? 4 : 1);
    this.#timer = setInterval(() => this.#check(), intervalMs);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Makes the run print its stacks and end. */
  stop(reason: StopReason): void {
    if (this.stopped === undefined) stopWithStacks(this.#firstPid);
    this.stopped ??= reason;
  }

  #printsTooMuch(): boolean {
    const { outputFile, outputLimitBytes } = this.#options;
    return limitOutput(outputFile, outputLimitBytes, (cut) => {
      sendSignal(-this.#firstPid, "SIGSTOP");
      try {
        cut();
      } finally {
        sendSignal(-this.#firstPid, "SIGCONT");
      }
    });
  }

  #check(): void {
    if (this.isPaused) return;
    const isLongRun = this.#workDone !== undefined;
    // This also keeps the file of a long run small.
    const printsTooMuch = this.#printsTooMuch();
    if (printsTooMuch && !isLongRun) this.stop("output");
    if (this.stopped) {
      // A program may ignore the signal.
      this.#stoppedMs += intervalMs;
      if (this.#stoppedMs >= stacksLimitMs) sendSignal(this.#firstPid, "SIGKILL");
      return;
    }
    const { switches, endedMs, pids, holder } = readRun(this.#firstPid);
    const sum = (measure: (pid: number) => number) => pids.reduce((n, pid) => n + measure(pid), 0);
    const cpuMs = Math.max(this.cpuMs, endedMs + sum(cpuMsOf));
    const hasSwitched = switches !== this.#switches;
    const hasSlept = !hasSwitched && isAsleep(holder) && cpuMs === this.cpuMs;
    this.#sleptMs = hasSlept ? this.#sleptMs + intervalMs : 0;
    this.cpuMs = cpuMs;
    this.#switches = switches;
    if (hasSwitched || switches === undefined) this.#progressMs = cpuMs;
    const work = this.#workDone?.() ?? 0;
    if (work !== this.#lastWork) this.#workedMs = cpuMs;
    this.#lastWork = work;
    if (cpuMs - this.#workedMs > runLimitMs) this.stop("overdue");
    else if (cpuMs - this.#progressMs > spinLimitMs) this.stop("spinning");
    else if (this.#sleptMs >= sleepLimitMs) this.stop("unsimulated");
    else if (this.#options.isRace && !isLongRun && cpuMs > raceLimitMs) this.stop("busy");
    else if (sum(memoryOf) > this.memoryLimitBytes) this.stop("memory");
  }
}

/** Returns the user and system time of a process; 0 if it has ended. */
function cpuMsOf(pid: number): number {
  return processStat(pid)?.cpuMs ?? 0;
}

/** Reports whether all threads of a process sleep, i.e. none is runnable or waits for a disk. */
function isAsleep(pid: number): boolean {
  const threads = attempt(() => readdirSync(`/proc/${pid}/task`));
  return threads?.every((id) => processStat(`${pid}/task/${id}`)?.state === "S") ?? false;
}

/** Returns the resident memory of a process, without file-backed pages; 0 if it has ended. */
function memoryOf(pid: number): number {
  const [, resident = 0, shared = 0] = readOrEmpty(`/proc/${pid}/statm`).split(" ");
  return (Number(resident) - Number(shared)) * pageBytes;
}

/** All supported machines have pages of at least this size. */
const pageBytes = 4096;

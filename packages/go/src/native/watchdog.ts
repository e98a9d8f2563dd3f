import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readdirSync, readFileSync, readSync } from "node:fs";
import { runLimitMs, type StopReason } from "../run/runner.ts";

const intervalMs = 250;
/** Processor milliseconds that a run with the race detector may take. */
const raceLimitMs = 20_000;
/** Processor milliseconds that a run may take without a switch of goroutines. */
const spinLimitMs = 20_000;
/**
 * Real milliseconds that all threads of a run may sleep. A goroutine that waits in a system call
 * keeps the only processor, so the one that would end its wait never runs.
 */
const sleepLimitMs = 2000;
/** Bytes of memory that a run may use; with the race detector, four times as many. */
const memoryBytes = 2 * 1024 ** 3;

export interface Watched {
  /** Where the program's memory has its number of switches of goroutines; 0 if unknown. */
  readonly switchesAt: number;
  /** Whether it has the race detector. */
  readonly isRace: boolean;
}

/** Makes a program print its stacks and end if it exceeds one of the limits above. */
export class Watchdog {
  readonly #child: ChildProcess;
  readonly #task: Watched;
  readonly #timer: NodeJS.Timeout;
  #switches = 0n;
  /** Processor time at the last known switch of goroutines. */
  #progressMs = 0;
  #sleptMs = 0;
  cpuMs = 0;
  /** Why it was stopped. */
  stopped: StopReason | undefined;

  constructor(child: ChildProcess, task: Watched) {
    this.#child = child;
    this.#task = task;
    this.#timer = setInterval(() => this.#check(), intervalMs);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const { pid } = this.#child;
    if (pid === undefined || this.stopped) return;
    const cpuMs = cpuMsOf(pid) ?? this.cpuMs;
    this.#sleptMs = cpuMs === this.cpuMs && isAsleep(pid) ? this.#sleptMs + intervalMs : 0;
    this.cpuMs = cpuMs;
    const switches = this.#readSwitches(pid);
    if (switches !== this.#switches || switches === undefined) {
      if (switches !== undefined) this.#sleptMs = 0;
      this.#switches = switches ?? 0n;
      this.#progressMs = this.cpuMs;
    }
    if (this.cpuMs > runLimitMs) this.stopped = "overdue";
    else if (this.cpuMs - this.#progressMs > spinLimitMs) this.stopped = "spinning";
    else if (this.#sleptMs >= sleepLimitMs) this.stopped = "unsimulated";
    else if (this.#task.isRace && this.cpuMs > raceLimitMs) this.stopped = "busy";
    else if (memoryOf(pid) > memoryBytes * (this.#task.isRace ? 4 : 1)) this.stopped = "memory";
    if (this.stopped) this.#child.kill("SIGQUIT");
  }

  /** Returns undefined if the program's memory cannot be read. */
  #readSwitches(pid: number): bigint | undefined {
    const { switchesAt } = this.#task;
    if (switchesAt === 0) return undefined;
    const bytes = Buffer.alloc(8);
    try {
      const memory = openSync(`/proc/${pid}/mem`, "r");
      try {
        readSync(memory, bytes, 0, bytes.length, switchesAt);
      } finally {
        closeSync(memory);
      }
    } catch {
      return undefined;
    }
    return bytes.readBigUInt64LE();
  }
}

/** Returns the fields of a file `stat` below /proc, from the state on. */
function statOf(path: string): readonly string[] {
  return readFileSync(`/proc/${path}/stat`, "latin1").split(") ").at(-1)!.split(" ");
}

/** Returns the processor time of a process; undefined if it has ended. */
function cpuMsOf(pid: number): number | undefined {
  try {
    const fields = statOf(`${pid}`);
    // User and system time, in ticks of 10 ms.
    return (Number(fields[11]) + Number(fields[12])) * 10;
  } catch {
    return undefined;
  }
}

/** Reports whether no thread of a process runs, or waits for a processor or a disk. */
function isAsleep(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).every((id) => statOf(`${pid}/task/${id}`)[0] === "S");
  } catch {
    return false;
  }
}

/** Returns the bytes that a process has written to, without files; 0 if it has ended. */
function memoryOf(pid: number): number {
  try {
    const [, resident, shared] = readFileSync(`/proc/${pid}/statm`, "latin1").split(" ");
    return (Number(resident) - Number(shared)) * pageBytes;
  } catch {
    return 0;
  }
}

/** All supported machines have pages of at least this size. */
const pageBytes = 4096;

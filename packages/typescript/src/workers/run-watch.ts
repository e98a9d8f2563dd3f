import { readlinkSync } from "node:fs";
import { progressCells, progressLength } from "@raft-stress/harness/progress";
import { attempt } from "@raft-stress/system/attempt";
import { readOrEmpty } from "@raft-stress/system/files";

/** The two cells after the progress cells hold the Node thread id and the OS thread id. */
const threadCell = progressLength;
const systemThreadCell = progressLength + 1;
const length = progressLength + 2;

/**
 * Records the calling thread as the owner of a batch. Returns the cells that track the progress of
 * its runs.
 */
export function claimCells(cells: Int32Array, threadId: number): Int32Array {
  Atomics.store(cells, systemThreadCell, systemThreadId());
  Atomics.store(cells, threadCell, threadId);
  return cells.subarray(0, progressLength);
}

/** Returns the id of the calling thread in `/proc/self/task`; 0 if there is no such directory. */
function systemThreadId(): number {
  return Number(attempt(() => readlinkSync("/proc/thread-self").split("/").at(-1)) ?? 0);
}

/** Returns the real milliseconds that a thread has waited for a CPU; 0 if unknown. */
function cpuWaitMs(systemThread: number): number {
  if (systemThread === 0) return 0;
  const [, waitedNs = 0] = readOrEmpty(`/proc/self/task/${systemThread}/schedstat`).split(" ");
  return Number(waitedNs) / 1e6;
}

/**
 * Returns the real milliseconds that an implementation may take to load. On a busy machine, loading
 * takes longer than the shortest time limits that users give for a run.
 */
export function loadLimitMs(timeoutMs: number): number {
  return Math.max(3000, timeoutMs);
}

/**
 * Measures the progress of a batch. It is read from shared memory, because a thread in an endless
 * loop does not reply to messages. Time in which the thread waited for a CPU does not count.
 */
export class RunWatch {
  readonly cells = new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT));
  /** Milliseconds since the current run began. Restarts from 0 when a failed run is repeated. */
  runMs = 0;
  /** Milliseconds since the last event of the current run began. */
  inEventMs = 0;
  readonly #waitedMs: (systemThread: number) => number;
  #lastWaitedMs = 0;
  #seenJob = 0;
  #seenEvent = 0;
  #seenPass = 0;

  constructor(waitedMs = cpuWaitMs) {
    this.#waitedMs = waitedMs;
  }

  /** Adds real time that has passed since the last call. */
  advance(elapsedMs: number): void {
    const waitedMs = this.#waitedMs(Atomics.load(this.cells, systemThreadCell));
    const countedMs = Math.max(0, elapsedMs - Math.max(0, waitedMs - this.#lastWaitedMs));
    this.#lastWaitedMs = waitedMs;
    const job = this.position;
    const { event } = this;
    const pass = Atomics.load(this.cells, progressCells.pass);
    const isSameRun = job === this.#seenJob;
    this.runMs = isSameRun && pass === this.#seenPass ? this.runMs + countedMs : 0;
    this.inEventMs = isSameRun && event === this.#seenEvent ? this.inEventMs + countedMs : 0;
    this.#seenJob = job;
    this.#seenEvent = event;
    this.#seenPass = pass;
  }

  /** The position of the current run in its batch; -1 if there is none. */
  get position(): number {
    return Atomics.load(this.cells, progressCells.job) - 1;
  }

  /** The number of the last event that began. */
  get event(): number {
    return this.cells[progressCells.event]!;
  }

  get virtualMs(): number {
    return this.cells[progressCells.virtualMs]!;
  }

  /** Whether the thread is running code of this run. Several runs can share a thread. */
  get hasTurn(): boolean {
    return Atomics.load(this.cells, progressCells.turn) === 1;
  }

  /** Node's id of the thread; 0 while the batch waits for a thread. */
  get thread(): number {
    return Atomics.load(this.cells, threadCell);
  }
}

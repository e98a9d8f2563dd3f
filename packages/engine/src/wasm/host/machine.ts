import { type Cipher, createCipheriv } from "node:crypto";
import type { EnvVariables } from "@raft-stress/system/variables";
import type { RunLayout } from "../../files/layout.ts";
import type { SourcePaths } from "../../run/output.ts";
import type { RunEnd } from "../../run/runner.ts";
import { HostCalls, type RunObserver, StopRun } from "./calls.ts";
import { VirtualClock } from "./clock.ts";
import { fileTimeNs } from "./file-times.ts";
import { WasmFiles } from "./files.ts";
import type { InstancePool } from "./instances.ts";
import { FileTree } from "./paths.ts";
import {
  GoProcess,
  hasRoomFor,
  type ProcessHost,
  type ProcessRequest,
  TimedOut,
} from "./process.ts";
import {
  blocked,
  type CallName,
  flagFields,
  numberFields,
  sharedWords,
  timeFields,
  type Wake,
} from "./protocol.ts";
import { UnixSockets } from "./sockets.ts";
import { TraceHash } from "./trace-hash.ts";

export interface RunRequest {
  /** The test binary. */
  readonly program: InstancePool;
  /** The source of Go's file wasm_exec.js. */
  readonly wasmExec: string;
  readonly args: readonly string[];
  readonly environment: EnvVariables;
  /** The user's environment variables, which the processes can query. */
  readonly variables: EnvVariables;
  /** The real path of `virtualRunDirectory`. */
  readonly runDirectory: string;
  readonly layout: RunLayout;
  /** The real path of `virtualBinary`. */
  readonly binary: string;
  readonly directory: string;
  /** Both paths end with a slash. */
  readonly sources: SourcePaths;
  /** 16 hexadecimal digits. */
  readonly seed: string;
  /** Virtual nanoseconds that encoding a byte takes. */
  readonly perEncodedByteNs: number;
  /** The virtual time that computation takes, as a percentage of the default. */
  readonly costPercent: number;
  /** Whether the tests may start programs. */
  readonly hasPrograms: boolean;
  /** Virtual milliseconds after which the test stops itself, unless it never waits. */
  readonly limitMs: number;
  /** Shared with the main thread, which sets it to make the run print its stacks and end. */
  readonly isLate: Int32Array;
}

/** The memory that all processes of a run may use together. */
export const memoryLimitBytes = 1024 ** 3;

/** These virtual durations are those of the native engine. */
const costs = { processStartNs: 1e6, goroutineTurnNs: 5000, longestTurnNs: 1e6 };

/** The exit status of a process that was killed; see exec_js.go. */
const killedStatus = 256;

/** Labs have coarser timers, because many of them poll with sleeps of a few nanoseconds. */
const ticksNs = { lab: 1e6, other: 5000 };

const whyNoRoom = "has more than 8 KB of arguments and variables for a program";

/** Only these errors come from the Go program. An error of the host is no failure of the test. */
function isTrap(error: unknown): error is Error {
  return [WebAssembly.RuntimeError, RangeError, TimedOut].some((type) => error instanceof type);
}

/**
 * The simulated machine of one run. Its processes share a clock, random numbers and sockets, and
 * run one at a time on the calling thread.
 */
export class WasmMachine implements ProcessHost {
  readonly clock: VirtualClock;
  readonly startMs: number;
  readonly tickNs: number;
  readonly limitMs: number;
  readonly wasmExec: string;
  readonly variables: EnvVariables;
  readonly readVariables = new Set<string>();
  readonly sockets = new UnixSockets();
  readonly tree: FileTree;
  readonly sources: SourcePaths;
  readonly #request: RunRequest;
  readonly #calls: HostCalls;
  readonly #random: Cipher;
  /** Hashes the times of all wake-ups, and the reports. */
  readonly #hash = new TraceHash();
  /** The process that runs the test. */
  readonly #first: GoProcess;
  /** The processes that have not ended. */
  #processes: readonly GoProcess[] = [];
  /** By pid, all other processes: how each has ended, and who waits for that. */
  readonly #children = new Map<number, { status?: number; readonly waiters: Wake[] }>();
  /** The part of `raftStressState` that the processes share. */
  readonly #shared = new Int32Array(sharedWords);
  #mayChooseProcess = false;
  #wakeUps = 0;
  #hasExhaustedHostStack = false;

  constructor(request: RunRequest, observer: RunObserver) {
    this.#request = request;
    this.clock = new VirtualClock(request.costPercent);
    this.startMs = Number(request.environment.RAFT_STRESS_START_MS);
    this.tickNs = request.environment.RAFT_STRESS_TESTER ? ticksNs.lab : ticksNs.other;
    const addProject = () => observer.addProject();
    this.tree = new FileTree({ ...request, startMs: this.startMs, addProject });
    this.sources = request.sources;
    this.limitMs = request.limitMs;
    this.wasmExec = request.wasmExec;
    this.variables = request.variables;
    this.#calls = new HostCalls(this, request.perEncodedByteNs, observer);
    this.#random = createCipheriv("aes-128-ctr", request.seed, new Uint8Array(16));
    const start = { ...request, number: 0, parentPid: 1, startAtNs: this.clock.nowNs };
    this.#first = this.#add(start);
  }

  /** Runs the test to its end. Blocks the thread. */
  async run(): Promise<Omit<RunEnd, "output" | "cpuMs">> {
    let stop: StopRun | undefined;
    try {
      if (!hasRoomFor(this.#request)) throw new StopRun("unsimulated", whyNoRoom);
      while (this.#first.exitCode === undefined) {
        if (Atomics.load(this.#request.isLate, 0) === 1) {
          for (const process of this.#processes) process.printStacks();
          throw new StopRun("late");
        }
        const process = this.#beginTurn();
        try {
          if (process.hasStarted) process.resume();
          else await process.start();
        } catch (error) {
          this.#handleTrap(process, error);
        }
        this.#endTurn(process);
      }
      // After a crash of the test, as at its time limit, also show what the servers were doing.
      if (this.#first.hasCrashed && !this.#calls.isViolated) this.printServerStacks();
    } catch (error) {
      if (!(error instanceof StopRun)) throw error;
      stop = error;
    } finally {
      for (const process of this.#processes) process.close();
    }
    const { exitCode } = this.#first;
    const { nowNs, elapsedMs, lastWaitMs, idleMs } = this.clock;
    this.#hash.addText(`${nowNs} ${exitCode}`);
    this.#hash.addWords(this.#shared.subarray(0, 2));
    return {
      ...{ exitCode, stopped: stop?.reason, whyRealTime: stop?.whyRealTime },
      ...{ virtualMs: elapsedMs, lastWaitMs, idleMs, wakeUps: this.#wakeUps, memoryLimitBytes },
      ...this.#calls.result(),
      hasExhaustedHostStack: this.#hasExhaustedHostStack,
      sharedFile: this.tree.uses.sharedFile,
      lookups: this.tree.uses.lookups,
      writtenPaths: this.tree.uses.written,
      readVariables: [...this.readVariables],
      traceHash: this.#hash.finish(),
    };
  }

  /** Chooses the process that runs next, and advances the clock to the time at which it is due. */
  #beginTurn(): GoProcess {
    const { clock } = this;
    const process = this.#next();
    const { state, dueNs } = process;
    if (process.isWaiting) {
      clock.waitUntil(dueNs === Infinity ? clock.nowNs : dueNs);
      this.#wakeUps++;
      this.#hash.addText(`${clock.nowNs} `);
    }
    state.setShared(this.#shared);
    state.set(numberFields.turns, 0);
    state.setTime(timeFields.nowNs, clock.nowNs);
    const isAlone = this.#processes.length === 1;
    state.setTime(timeFields.shareAtNs, isAlone ? Infinity : clock.nowNs + costs.longestTurnNs);
    return process;
  }

  /**
   * Returns the process that has been due for longest. The schedule may choose among those that are
   * due now. In a deadlock it is the first process, which reports that.
   */
  #next(): GoProcess {
    const all = this.#processes;
    if (all.length === 1) return all[0]!;
    const due = this.#mayChooseProcess ? all.filter(({ dueNs }) => dueNs <= this.clock.nowNs) : [];
    if (due.length < 2) return all.reduce((a, b) => (b.dueNs < a.dueNs ? b : a));
    // These bits hash the order of goroutines, so the choice varies with the seed and the turn.
    return due[(this.#shared[0]! & 0xffff) % due.length]!;
  }

  #endTurn(process: GoProcess): void {
    const { state, exitCode } = process;
    state.getShared(this.#shared);
    // Begin a new event, because the clock may jump even if a goroutine has only yielded.
    this.#calls.events += state.get(numberFields.turns) + 1;
    this.#mayChooseProcess = state.is(flagFields.mayChooseProcess);
    // Turns take time, or processes could exchange messages forever while no time passes.
    if (this.#children.size > 0)
      this.clock.spend(state.get(numberFields.turns) * costs.goroutineTurnNs);
    if (process !== this.#first && exitCode !== undefined) {
      this.#remove(process, process.isKilled ? killedStatus : exitCode & 0xff);
      // The server has panicked to show where an invariant is violated, so the run ends too.
      if (this.#calls.isViolated) this.#first.exitCode = 2;
    } else if (this.#children.size > 0) this.#checkMemory(process);
  }

  /** Ends a process that has thrown out of WebAssembly, with the line that Go would print. */
  #handleTrap(process: GoProcess, error: unknown): void {
    if (error instanceof KilledItself) return;
    if (!isTrap(error)) throw error;
    const isTimeout = error instanceof TimedOut;
    this.#hasExhaustedHostStack ||= error instanceof RangeError;
    const line = isTimeout
      ? "panic: test timed out after its limit"
      : `fatal error: ${error instanceof RangeError ? "stack overflow" : error}`;
    if (!isTimeout) this.call(process, "heading", Buffer.from("CRASH"));
    this.call(process, undefined, Buffer.from(`${line}\n\n${error.stack}\n`));
    (isTimeout ? this.#first : process).exitCode = 2;
  }

  #checkMemory(latest: GoProcess): void {
    // The total is only too high if some process exceeds its share, so only that one adds it up.
    if (latest.memoryBytes * this.#processes.length <= memoryLimitBytes) return;
    const usedBytes = this.#processes.reduce((sum, each) => sum + each.memoryBytes, 0);
    if (usedBytes > memoryLimitBytes) throw new StopRun("memory");
  }

  call(process: GoProcess, name: CallName | undefined, bytes: Buffer): number | undefined {
    return this.#calls.handle(process, name, bytes);
  }

  reportNumbers(process: GoProcess, numbers: Int32Array): void {
    this.#hash.addWords(numbers);
    this.#calls.report(process, numbers);
  }

  fillRandomly(bytes: Uint8Array): Uint8Array {
    bytes.set(this.#random.update(new Uint8Array(bytes.length)));
    return bytes;
  }

  /** Starts a process. Returns its pid, or why that needs real time. */
  start(parent: GoProcess, program: Omit<NewProcess, "number" | "parentPid" | "startAtNs">) {
    const isSetting = ([name]: readonly string[]) => name!.startsWith("RAFT_STRESS");
    const settings = Object.entries(this.#request.environment).filter(isSetting);
    const environment = { ...program.environment, ...Object.fromEntries(settings) };
    if (!hasRoomFor({ ...program, environment })) return whyNoRoom;
    const { pid } = this.#add({
      ...program,
      environment,
      number: this.#children.size + 1,
      parentPid: parent.pid,
      startAtNs: this.clock.nowNs + costs.processStartNs,
    });
    this.#children.set(pid, { waiters: [] });
    return pid;
  }

  /** Returns the exit status of a process, `blocked` while it runs, or -1 if there is none. */
  wait(pid: number, wake: Wake): number {
    const child = this.#children.get(pid);
    if (child === undefined) return -1;
    if (child.status === undefined) child.waiters.push(wake);
    return child.status ?? blocked;
  }

  /** Returns -1 unless the run has started a process with this pid. */
  kill(caller: GoProcess, pid: number): number {
    if (!this.#children.has(pid)) return -1;
    if (caller.pid === pid) {
      caller.exitCode = killedStatus;
      caller.isKilled = true;
      throw new KilledItself();
    }
    const process = this.#processes.find((each) => each.pid === pid);
    if (process !== undefined) this.#remove(process, killedStatus);
    return 0;
  }

  printServerStacks(): void {
    for (const process of this.#processes.slice(1)) process.printStacks();
  }

  #add({ directory, ...request }: NewProcess): GoProcess {
    const startNs = BigInt(this.startMs) * 1_000_000n;
    const nowNs = () => startNs + BigInt(fileTimeNs(this.#request.seed, this.clock.nowNs - 1e9));
    const files = new WasmFiles(this.tree, directory, nowNs);
    const process = new GoProcess(this, { ...request, files });
    process.state.setFlag(flagFields.hasPrograms, this.#request.hasPrograms);
    this.#processes = [...this.#processes, process];
    return process;
  }

  #remove(process: GoProcess, status: number): void {
    this.#processes = this.#processes.filter((each) => each !== process);
    process.close();
    this.sockets.closeAll(process.pid);
    const child = this.#children.get(process.pid)!;
    child.status = status;
    for (const wake of child.waiters.splice(0)) wake();
  }
}

type NewProcess = Omit<ProcessRequest, "files"> & { readonly directory: string };

/** Unwinds the stack of a process that has sent SIGKILL to itself. */
class KilledItself extends Error {}

import { compileFunction } from "node:vm";
import type { EnvVariables } from "@raft-stress/system/variables";
import { Timers } from "./clock.ts";
import type { WasmFiles } from "./files.ts";
import { makeGlobals, type SharedWorld } from "./globals.ts";
import type { InstancePool, Lease } from "./instances.ts";
import { MemoryViews } from "./memory.ts";
import {
  type CallName,
  callOf,
  flagFields,
  numberFields,
  ProcessState,
  timeFields,
  type Wake,
} from "./protocol.ts";
import type {} from "./web-assembly.ts";

/** What a process needs of its machine. */
export interface ProcessHost extends SharedWorld {
  /** The source of Go's file wasm_exec.js. */
  readonly wasmExec: string;
  /** Virtual milliseconds after which the test stops itself, unless it never waits. */
  readonly limitMs: number;
  /** Handles output (`name` is undefined) and calls. The bytes are valid only during the call. */
  call(process: GoProcess, name: CallName | undefined, bytes: Buffer): number | undefined;
  reportNumbers(process: GoProcess, numbers: Int32Array): void;
}

export interface ProcessRequest {
  readonly program: InstancePool;
  /** Processes are numbered in the order of their starts. The test's process has 0. */
  readonly number: number;
  readonly parentPid: number;
  readonly args: readonly string[];
  readonly environment: EnvVariables;
  readonly files: WasmFiles;
  readonly startAtNs: number;
}

/** The class that Go's file wasm_exec.js defines. */
interface Go {
  argv: readonly string[];
  env: EnvVariables;
  exit: (code: number) => void;
  readonly importObject: WebAssembly.Imports;
  /** Runs `main` until all goroutines wait. */
  run(instance: WebAssembly.Instance): Promise<void>;
  _pendingEvent: { readonly id: number };
  _resume(): void;
}

/** wasm_exec.js as a function of its globals. A thread runs the tests of only one version of Go. */
let defineGo: ReturnType<typeof compileFunction> | undefined;

const firstPid = 1000;
const noBytes = Buffer.alloc(0);

/** Virtual nanoseconds that a read of the clock takes, unless it is free. */
const perClockReadNs = 5000;
/**
 * The number of monotonic clock reads per event that cost no virtual time. Go's scheduler and
 * garbage collector read the clock, and must not advance it. A loop that polls the clock exceeds
 * this number.
 */
const freeClockReads = 2000;
/** The reads that a switch of goroutines may need. */
const readsOfScheduler = 3;
/**
 * Each time a process makes this many reads in one event, the cost of a read grows by
 * `perClockReadNs`, so that an endless loop soon reaches the time limit. Go's scheduler reads the
 * clock too, so goroutines that hand work to each other get more reads, or their test would time
 * out although it makes progress.
 */
const readsPerCostIncrease = (turns: number) => Math.min(50_000 + 10 * turns, 1_000_000);

/** The process exceeded the time limit without ever blocking, so Go's timer could not stop it. */
export class TimedOut extends Error {}

/** Reports whether a process can start: wasm_exec.js has 8 KB for its arguments and variables. */
export function hasRoomFor({ args, environment }: Pick<ProcessRequest, "args" | "environment">) {
  const texts = [...args, ...Object.entries(environment).map((pair) => pair.join("="))];
  return texts.reduce((sum, text) => sum + 16 + (Buffer.byteLength(text) & ~7), 16) < 8192;
}

/** A running Go program: one WebAssembly instance. */
export class GoProcess {
  readonly number: number;
  readonly pid: number;
  readonly files: WasmFiles;
  readonly state = new ProcessState();
  /** The name of the server that it runs, such as S1. */
  name: string | undefined;
  /** Whether it has begun to print a panic or a fatal error. */
  hasCrashed = false;
  /** Whether it has sent SIGKILL to itself. */
  isKilled = false;
  exitCode: number | undefined;
  readonly #host: ProcessHost;
  readonly #args: readonly string[];
  readonly #go: Go;
  readonly #lease: Lease;
  readonly #memory: MemoryViews;
  readonly #timers = new Timers();
  /** The addresses of the goroutines whose blocked calls can continue. */
  readonly #woken: number[] = [];
  /** Since when it has had work other than a timer; Infinity if it has none. */
  #readyAtNs: number;
  #hasStarted = false;
  /** Reads of the clock since it last waited. */
  #clockReads = 0;
  readonly #lastRead = { hash: 0, turns: 0, sinceSwitch: 0 };

  constructor(host: ProcessHost, request: ProcessRequest) {
    this.#host = host;
    this.#args = request.args;
    this.#readyAtNs = request.startAtNs;
    this.number = request.number;
    this.pid = firstPid + request.number;
    this.files = request.files;
    this.state.set(numberFields.number, request.number);
    const globals = makeGlobals(host, {
      pid: this.pid,
      parentPid: request.parentPid,
      files: request.files,
      timers: this.#timers,
      chargeClockRead: (isCalendar) => this.#chargeClockRead(isCalendar),
    });
    defineGo ??= compileFunction(host.wasmExec, ["globalThis", ...Object.keys(globals)]);
    defineGo(globals, ...Object.values(globals));
    this.#go = Object.assign(new (globals.Go as new () => Go)(), {
      argv: request.args,
      env: request.environment,
      exit: (code: number) => {
        this.exitCode = code;
      },
    });
    this.#lease = request.program.acquire(this.#imports());
    this.#memory = new MemoryViews(this.#lease.instance.exports.mem);
  }

  /**
   * Replaces the two most frequent imports of wasm_exec.js. V8 cannot optimise those, because each
   * process has its own class `Go` and its own globals.
   */
  #imports(): WebAssembly.Imports {
    const { importObject } = this.#go;
    // Go 1.21 has renamed the module.
    const module = "gojs" in importObject ? "gojs" : "go";
    const functions = {
      ...importObject[module],
      "runtime.nanotime1": (sp: number) => this.#readClock(sp),
      "runtime.wasmWrite": (sp: number) => this.#write(sp),
    };
    return { ...importObject, [module]: functions };
  }

  /** When it next needs to run; Infinity if nothing will wake it. */
  get dueNs(): number {
    return this.#readyAtNs < Infinity ? this.#readyAtNs : (this.#timers.next?.atNs ?? Infinity);
  }

  /** Whether it is due for a timer or its start, and not for work that it was given. */
  get isWaiting(): boolean {
    return !this.#hasStarted || this.#readyAtNs === Infinity;
  }

  get memoryBytes(): number {
    return this.#lease.usedBytes();
  }

  /** Frees its files and its instance. */
  close(): void {
    this.files.closeAll();
    this.#lease.release();
  }

  /** Returns the line that precedes its stacks; see verdict/processes.ts. */
  heading(kind: string): string {
    const name = this.name === undefined ? "" : ` (${this.name})`;
    return `\n--- ${kind}: process ${this.number}${name}: ${this.#args.join(" ")}\n`;
  }

  /** Runs `main` until the process returns to the host. Rejects if it traps. */
  async start(): Promise<void> {
    this.#hasStarted = true;
    // Race the promise only to catch a trap, because it is pending until the program ends.
    await Promise.race([this.#go.run(this.#lease.instance), undefined]);
    this.#updateReadiness();
  }

  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  /** Gives a started process its next event, and runs it until it returns to the host. */
  resume(): void {
    const { next: timer } = this.#timers;
    this.#clockReads = 0;
    if (this.state.is(flagFields.isPaused) || this.#woken.length > 0) this.#go._resume();
    else if (timer !== undefined) {
      this.#timers.stop(timer.id);
      timer.run();
    } else {
      // A deadlock: on this event, Go reports it and prints all stacks.
      this.#go._pendingEvent = { id: 0 };
      this.#go._resume();
    }
    this.#updateReadiness();
  }

  /** Makes it print its stacks, without running any goroutine. */
  printStacks(): void {
    if (!this.#hasStarted) return;
    this.state.setTime(timeFields.nowNs, this.#host.clock.nowNs);
    this.state.set(numberFields.turns, 0);
    this.state.setFlag(flagFields.printsStacks, true);
    this.#go._resume();
    this.state.setFlag(flagFields.printsStacks, false);
  }

  /** Returns a function that wakes the goroutine which is making a call. */
  waker(): Wake {
    const goroutine = this.state.get(numberFields.goroutine);
    return () => {
      this.#woken.push(goroutine);
      this.#readyAtNs = Math.min(this.#readyAtNs, this.#host.clock.nowNs);
    };
  }

  /** Adds the time that some work of this process takes. */
  spend(ns: number): void {
    this.#host.clock.spend(ns);
    this.state.setTime(timeFields.nowNs, this.#host.clock.nowNs);
  }

  #updateReadiness(): void {
    const hasWork = this.state.is(flagFields.isPaused) || this.#woken.length > 0;
    this.#readyAtNs = hasWork ? this.#host.clock.nowNs : Infinity;
  }

  /**
   * Go's scheduler reads the clock at each preemption, which takes no time on the native engine.
   * The first read of each turn still counts, so that time passes while goroutines take turns.
   */
  #isOfScheduler(): boolean {
    const [hash, turns] = [
      this.state.get(numberFields.switchHash),
      this.state.get(numberFields.turns),
    ];
    const last = this.#lastRead;
    const isNewTurn = turns !== last.turns;
    last.sinceSwitch = hash === last.hash ? last.sinceSwitch + 1 : 1;
    [last.hash, last.turns] = [hash, turns];
    return !isNewTurn && last.sinceSwitch <= readsOfScheduler;
  }

  #chargeClockRead(isCalendar: boolean): void {
    if (this.state.is(flagFields.isFree)) return;
    if (!isCalendar && this.#isOfScheduler()) return;
    const { clock, limitMs } = this.#host;
    this.#clockReads++;
    const isBusy = this.#clockReads > freeClockReads;
    if (isBusy && clock.elapsedMs > limitMs + 1000) throw new TimedOut();
    if (!isCalendar && !isBusy) return;
    const reads = readsPerCostIncrease(this.state.get(numberFields.turns));
    this.spend(perClockReadNs * Math.ceil(this.#clockReads / reads));
  }

  /** `func nanotime1() int64`. Arguments and results are on Go's stack, after a return address. */
  #readClock(sp: number): void {
    this.#chargeClockRead(false);
    const { nowNs } = this.#host.clock;
    const { data } = this.#memory;
    data.setUint32(sp + 8, nowNs, true);
    data.setUint32(sp + 12, Math.floor(nowNs / 2 ** 32), true);
  }

  /** `func wasmWrite(file uintptr, bytes unsafe.Pointer, length int32)` */
  #write(sp: number): void {
    const memory = this.#memory;
    const name = callOf(memory.data.getInt32(sp + 8, true));
    const address = memory.data.getInt32(sp + 16, true);
    const length = memory.data.getInt32(sp + 24, true);
    if (name === "numbers")
      this.#host.reportNumbers(this, memory.words.slice(address >> 2, (address + length) >> 2));
    else if (name === "nextReady") this.state.set(numberFields.result, this.#woken.shift() ?? 0);
    else if (name === "join") this.state.moveTo(memory, address);
    else {
      const bytes = length === 0 ? noBytes : memory.bufferAt(address, length);
      const result = this.#host.call(this, name, bytes);
      if (result !== undefined) this.state.set(numberFields.result, result);
    }
  }
}

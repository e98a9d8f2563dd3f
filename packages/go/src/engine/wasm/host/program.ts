import { type Cipher, createCipheriv, createHash } from "node:crypto";
import { compileFunction } from "node:vm";
import { SwitchCollector } from "../../run/switches.ts";
import type { EnvVariables } from "../../run/variables.ts";
import { VirtualClock } from "./clock.ts";
import { WasmFiles } from "./files.ts";
import { makeGlobals, type WasmMachine } from "./globals.ts";
import type {} from "./web-assembly.ts";

export interface ProgramRequest {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The user's environment variables, which the program can query. */
  readonly variables: EnvVariables;
  /** The real path of `virtualRunDirectory`. */
  readonly runDirectory: string;
  readonly directory: string;
  /** 16 hexadecimal digits. */
  readonly seed: string;
  /** Virtual nanoseconds that encoding a byte takes. */
  readonly perEncodedByteNs: number;
  /** Virtual milliseconds after which the program stops itself, unless it never waits. */
  readonly limitMs: number;
  /** Called with the output of the program. The bytes are valid only during the call. */
  write(bytes: Uint8Array): void;
  /**
   * Called with each report of the instrumented code: a text, or numbers. If it returns true, the
   * program panics at that place.
   */
  report(report: string | Int32Array, virtualMs: number): boolean;
  /** Called with all or part of each execution record. If absent, the program writes no records. */
  note?(bytes: Buffer, virtualMs: number): void;
  readonly hasTimeline?: boolean;
}

export interface ProgramEnd {
  readonly exitCode: number;
  readonly virtualMs: number;
  /** Virtual time for which all goroutines waited before the last wake-up. */
  readonly lastWaitMs: number;
  readonly wakeUps: number;
  readonly traceHash: string;
  readonly readVariables: readonly string[];
}

/** The file descriptors of the messages for the host, as host_js.go numbers them. */
const [textFile, numbersFile, encodedFile, stateFile, noteFile, switchFile] = Array.from(
  { length: 6 },
  (_, i) => 2 ** 20 + i,
);
/** The offsets of the fields of `raftStressState` in host_js.go. */
const stateFields = { isViolated: 0, isFree: 1, hash: 8 };
/** Virtual nanoseconds that a read of the clock takes, unless it is free. */
const perClockReadNs = 5000;

/**
 * The number of monotonic clock reads per event that cost no virtual time. Go's scheduler and
 * garbage collector read the clock, and must not advance it. A loop that polls the clock exceeds
 * this number.
 */
const freeClockReads = 2000;
/**
 * Each time a program makes this many reads in one event, the cost of a read grows by
 * `perClockReadNs`.
 */
const readsPerCostIncrease = 50_000;

/** The class that Go's file wasm_exec.js defines. */
interface Go {
  argv: readonly string[];
  env: Readonly<Record<string, string>>;
  exit: (code: number) => void;
  readonly importObject: WebAssembly.Imports;
  /** Runs `main` until all goroutines wait. */
  run(instance: WebAssembly.Instance): Promise<void>;
  _pendingEvent: { readonly id: number };
  _resume(): void;
}

/** One run of a Go program with its own clock, files and random numbers. */
export class GoProgram implements WasmMachine {
  readonly clock = new VirtualClock();
  readonly startMs: number;
  readonly variables: EnvVariables;
  readonly switches = new SwitchCollector();
  readonly readVariables = new Set<string>();
  readonly #request: ProgramRequest;
  readonly #go: Go;
  readonly #instance: WebAssembly.Instance;
  /** Hashes the times of all wake-ups, and the reports. */
  readonly #hash = createHash("sha256");
  readonly #random: Cipher;
  readonly #files: WasmFiles;
  readonly #callbacks: (() => void)[] = [];
  #exitCode: number | undefined;
  /** The address of `raftStressState`. */
  #stateAt = 0;
  #memory = new Uint8Array();
  /** Reads of the clock since the last wake-up. */
  #clockReads = 0;
  #wakeUps = 0;
  #lastWaitMs = 0;

  /** `wasmExec`: the source of Go's file wasm_exec.js. */
  constructor(module: WebAssembly.Module, wasmExec: string, request: ProgramRequest) {
    this.#request = request;
    this.startMs = Number(request.environment.RAFT_STRESS_START_MS);
    this.variables = request.variables;
    this.#files = new WasmFiles(request.runDirectory, request.directory);
    this.#random = createCipheriv("aes-128-ctr", request.seed, new Uint8Array(16));
    const globals = makeGlobals(this, this.#files, (callback) => this.#callbacks.push(callback));
    compileFunction(wasmExec, ["globalThis", ...Object.keys(globals)])(
      globals,
      ...Object.values(globals),
    );
    this.#go = new (globals.Go as new () => Go)();
    Object.assign(this.#go, {
      argv: request.args,
      env: {
        ...request.environment,
        RAFT_STRESS_NOTES: request.hasTimeline ? "2" : request.note ? "1" : "0",
      },
      exit: (code: number) => {
        this.#exitCode = code;
      },
    });
    this.#instance = new WebAssembly.Instance(module, this.#go.importObject);
  }

  /** Runs the program to its end. Blocks the thread. */
  async run(): Promise<ProgramEnd> {
    try {
      // The promise is pending until the program ends, unless `main` has trapped.
      await Promise.race([this.#go.run(this.#instance), undefined]);
      while (this.#exitCode === undefined) this.#advance();
    } catch (error) {
      this.#exitCode = 2;
      this.#request.write(Buffer.from(`${trapText(error)}\n\n${(error as Error).stack}\n`));
    } finally {
      this.#files.close();
    }
    this.#hash.update(`${this.clock.nowNs} ${this.#exitCode}`);
    this.#hash.update(this.#state().subarray(stateFields.hash));
    return {
      exitCode: this.#exitCode!,
      virtualMs: this.clock.elapsedMs,
      lastWaitMs: this.#lastWaitMs,
      wakeUps: this.#wakeUps,
      ...this.switches.result(),
      readVariables: [...this.readVariables],
      traceHash: this.#hash.digest("hex").slice(0, 16),
    };
  }

  /** Called when all goroutines wait. Runs one callback, or else advances the clock. */
  #advance(): void {
    const callback = this.#callbacks.shift();
    if (callback) {
      callback();
      return;
    }
    const beforeNs = this.clock.nowNs;
    const timer = this.clock.advance();
    this.#lastWaitMs = (this.clock.nowNs - beforeNs) / 1e6;
    this.#wakeUps++;
    this.#clockReads = 0;
    this.#hash.update(`${this.clock.nowNs} `);
    if (timer) {
      timer();
      return;
    }
    // A deadlock: on this event, Go reports it and prints all stacks.
    this.#go._pendingEvent = { id: 0 };
    this.#go._resume();
  }

  fillRandomly(bytes: Uint8Array): Uint8Array {
    bytes.set(this.#random.update(new Uint8Array(bytes.length)));
    return bytes;
  }

  chargeClockRead(isCalendar: boolean): void {
    if (this.#state()[stateFields.isFree]) return;
    this.#clockReads++;
    const isBusy = this.#clockReads > freeClockReads;
    if (isBusy && this.clock.elapsedMs > this.#request.limitMs + 1000) throw new TimedOut();
    if (isCalendar || isBusy)
      this.clock.nowNs += perClockReadNs * Math.ceil(this.#clockReads / readsPerCostIncrease);
  }

  /** Handles output and messages. `bytes` is a view into the program's memory. */
  print(file: number, bytes: Uint8Array): void {
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    if (file === textFile) this.#report(buffer.toString());
    else if (file === numbersFile) {
      this.#hash.update(bytes);
      this.#report(new Int32Array(bytes.slice().buffer));
    } else if (file === encodedFile)
      this.clock.nowNs += buffer.readInt32LE() * this.#request.perEncodedByteNs;
    else if (file === stateFile) this.#stateAt = bytes.byteOffset;
    else if (file === noteFile) this.#request.note?.(Buffer.from(bytes), this.clock.elapsedMs);
    else if (file === switchFile) this.switches.add(buffer.toString());
    else this.#request.write(bytes);
  }

  #report(report: string | Int32Array): void {
    if (this.#request.report(report, this.clock.elapsedMs))
      this.#state()[stateFields.isViolated] = 1;
  }

  #state(): Uint8Array {
    // A view becomes empty when the memory grows.
    if (this.#memory.length === 0 && this.#stateAt > 0)
      this.#memory = new Uint8Array(this.#instance.exports.mem.buffer, this.#stateAt, 16);
    return this.#memory;
  }
}

/** The program exceeded its time limit without ever blocking, so Go's timer could not stop it. */
class TimedOut extends Error {}

/** Converts an error that ended the WebAssembly program into the line that Go would print. */
function trapText(error: unknown): string {
  if (error instanceof TimedOut) return "panic: test timed out after its limit";
  return `fatal error: ${error instanceof RangeError ? "stack overflow" : error}`;
}

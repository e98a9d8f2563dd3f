import { type EnvVariables, encodeVariables } from "../../run/variables.ts";
import type { Timers, VirtualClock } from "./clock.ts";
import { makeFs, type WasmFiles } from "./files.ts";

/** What the global objects of all processes of a run share. */
export interface SharedWorld {
  readonly clock: VirtualClock;
  /** The date at which the clock starts. */
  readonly startMs: number;
  /** The user's environment variables, and the names of those that the run has read. */
  readonly variables: EnvVariables;
  readonly readVariables: Set<string>;
  fillRandomly(bytes: Uint8Array): Uint8Array;
}

/** The process behind a global object. */
interface OwnWorld {
  readonly pid: number;
  readonly parentPid: number;
  readonly files: WasmFiles;
  readonly timers: Timers;
  /** Called before each read of the calendar or the monotonic clock. Adds its cost to the clock. */
  chargeClockRead(isCalendar: boolean): void;
  /** Receives what Go's runtime writes. The bytes are a view into the process's memory. */
  write(file: number, bytes: Uint8Array): void;
}

/**
 * Returns the global object for Go's standard library and for wasm_exec.js. It exposes nothing of
 * the real machine.
 */
export function makeGlobals(shared: SharedWorld, own: OwnWorld): Record<string, unknown> {
  const { clock } = shared;
  const { files, timers } = own;
  return {
    Object,
    Array,
    Uint8Array,
    TextEncoder,
    TextDecoder,
    // The time zone is UTC.
    Date: class {
      static now = () => clock.nowNs / 1e6;
      getTimezoneOffset = () => 0;
      getTime(): number {
        own.chargeClockRead(true);
        return shared.startMs + Math.floor(clock.elapsedMs);
      }
    },
    performance: {
      now(): number {
        own.chargeClockRead(false);
        return clock.nowNs / 1e6;
      },
    },
    setTimeout: (run: () => void, delayMs: number) =>
      timers.start(run, clock.nowNs + delayMs * 1e6),
    clearTimeout: (id: number) => timers.stop(id),
    // For variables_js.go.
    loadVariables: () => encodeVariables(shared.variables),
    hasRead: (name: string) => void shared.readVariables.add(name),
    console: { log() {}, warn() {} },
    path: { resolve: (path: string) => files.resolve(path) },
    fs: makeFs(files, own.write, () => own.chargeClockRead(true)),
    process: {
      pid: own.pid,
      ppid: own.parentPid,
      cwd: () => files.directory,
      chdir(path: string) {
        files.call("readdir", [path]);
        files.directory = files.resolve(path);
      },
      getuid: () => 1000,
      geteuid: () => 1000,
      getgid: () => 1000,
      getegid: () => 1000,
      getgroups: () => [1000],
      umask: () => 0o022,
    },
    crypto: { getRandomValues: (bytes: Uint8Array) => shared.fillRandomly(bytes) },
  };
}

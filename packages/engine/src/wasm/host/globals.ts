import type { EnvVariables } from "@raft-stress/system/variables";
import { encodeVariables } from "../../run/variables.ts";
import type { Timers, VirtualClock } from "./clock.ts";
import { makeFs, userId, type WasmFiles } from "./files.ts";

/**
 * A timer of over a millisecond is this late. Reading the clock is slow here, so a test that reads
 * it just after setting a timer would otherwise find that the timer has fired early.
 */
const wakeUpNs = 20_000;

/** What the global objects of all processes of a run share. */
export interface SharedWorld {
  readonly clock: VirtualClock;
  /** The date at which the clock starts. */
  readonly startMs: number;
  /** A process waits for a multiple of this time. */
  readonly tickNs: number;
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
}

const longestWaitNs = 1e15;

/**
 * Returns the global object for Go's standard library and for wasm_exec.js. It exposes nothing of
 * the real machine.
 */
export function makeGlobals(shared: SharedWorld, own: OwnWorld): Record<string, unknown> {
  const { clock, tickNs } = shared;
  const { files, timers } = own;
  // Add half a nanosecond, because Go converts this back to nanoseconds and rounds down.
  const nowMs = () => (clock.nowNs + 0.5) / 1e6;
  return {
    Object,
    Array,
    Uint8Array,
    TextEncoder,
    TextDecoder,
    // The time zone is UTC.
    Date: class {
      static now = nowMs;
      getTimezoneOffset(): number {
        return 0;
      }
      getTime(): number {
        own.chargeClockRead(true);
        return shared.startMs + Math.floor(clock.elapsedMs);
      }
    },
    performance: {
      now(): number {
        own.chargeClockRead(false);
        return nowMs();
      },
    },
    // The patched runtime passes a time instead of a delay.
    setTimeout(run: () => void, atNs: number) {
      const waitNs = atNs - clock.nowNs;
      const latencyNs = waitNs > 1e6 && tickNs < wakeUpNs ? wakeUpNs : 0;
      const ticks = Math.max(1, Math.ceil((waitNs + latencyNs) / tickNs));
      return timers.start(run, clock.nowNs + Math.min(ticks * tickNs, longestWaitNs));
    },
    clearTimeout: (id: number) => timers.stop(id),
    // For variables_js.go.
    loadVariables: () => encodeVariables(shared.variables),
    hasRead: (name: string) => void shared.readVariables.add(name),
    console: { log() {}, warn() {} },
    path: { resolve: (path: string) => files.resolve(path) },
    fs: makeFs(files, () => own.chargeClockRead(true)),
    process: {
      pid: own.pid,
      ppid: own.parentPid,
      cwd: () => files.directory,
      getuid: () => userId,
      geteuid: () => userId,
      getgid: () => userId,
      getegid: () => userId,
      getgroups: () => [userId],
      umask: (mask: number) => files.umask(mask),
    },
    crypto: { getRandomValues: (bytes: Uint8Array) => shared.fillRandomly(bytes) },
  };
}

import type { Instrument } from "../build/instrumentation.ts";
import type { TestBinary } from "../build/target.ts";
import type { Schedule, ScheduleProfile } from "./schedule.ts";
import type { Switches } from "./switches.ts";
import type { Fingerprints, Variables } from "./variables.ts";
import type { Variation } from "./variation.ts";

export interface EngineOptions {
  readonly tests: TestBinary;
  /** For the programs that the tests start. */
  readonly instrument: Instrument;
  /** The folder of the package, in which its tests run. */
  readonly directory: string;
  /** Number of parallel runs. */
  readonly workers: number;
  /** Virtual milliseconds after which a test binary stops itself. */
  readonly timeoutMs: number;
  /** The middle of a longer output is removed while the run goes on. Default: 64 MB. */
  readonly outputLimitBytes?: number;
  /** The build tags of the tests. */
  readonly tags?: string | undefined;
  /** Arguments for the test binary, such as `-test.short`. */
  readonly args?: readonly string[];
  /** Called before a program that the tests start is compiled. `ended` never rejects. */
  readonly onCompile?: (program: string, ended: Promise<unknown>) => void;
  /** Called when a test gets a program from today's sources instead of the binary at a path. */
  readonly onReplace?: (path: string) => void;
  /** Called with `Instrumented.placed` of each program that the tests start. */
  readonly onProgram?: (placed: object) => void;
}

export interface EngineJob {
  /** 16 hexadecimal digits. */
  readonly seed: string;
  readonly test: string;
  /** Whether to use the schedules with long delays; see schedule.ts. */
  readonly isHarsh: boolean;
  /** Path of a new file for output. Files of the run are kept beside it until the run ends. */
  readonly outputFile: string;
  /** Whether to return the trace of the servers. */
  readonly isRecorded?: boolean;
  /** Replaces that of the runner's options. */
  readonly timeoutMs?: number;
  readonly variation?: Variation;
  /** Whether only its verdict is needed: a violation then has no place, and no files are kept. */
  readonly isTrial?: boolean;
  /** That of the same run before. It saves one of the two executions of a native run. */
  readonly violationAt?: number | undefined;
  /** Stops the run, as `close` does. */
  readonly signal?: AbortSignal | undefined;
  /**
   * On the `fast` machine, work takes a tenth of its usual virtual time, about as on a real one. On
   * the `slow` one it takes four times as long.
   */
  readonly machine?: "fast" | "slow" | undefined;
  /**
   * Where a native run waits for a debugger: at an event, at the first violation or failure of a
   * test, or at a panic or fatal error (`end`). The run then has no limits of real time.
   */
  readonly breakAt?: number | "failure" | "end";
  /** Called there. The process executes a breakpoint when the promise has resolved. */
  onBreak?(point: BreakPoint): Promise<void>;
}

/** What the caller of the engine adds to a job. */
export interface RunSetup {
  readonly profile: ScheduleProfile;
  /** For the code that the instrumentation has added. */
  readonly environment: Variables;
  /** Sent to the worker thread, which creates the reader of the run from it. */
  readonly reading: unknown;
}

/** Where a run waits for a debugger. */
export interface BreakPoint {
  /** The process that waits, and whether it is one that the test has started. */
  readonly pid: number;
  readonly isServer: boolean;
  /** The number of the latest event. */
  readonly event: number;
  readonly virtualMs: number;
  /** Whether its goroutine is about to call the handler of an RPC. */
  readonly isBeforeHandler: boolean;
}

/**
 * Why a run was stopped. It used too much processor time as a whole (`overdue`), with the race
 * detector (`busy`) or without a switch of goroutines (`spinning`). It prints without end
 * (`output`). The time for all runs is over (`late`). It does what is not simulated, so that the
 * test needs real time (`unsimulated`). Its stream of reports is damaged (`unreadable`).
 */
export type StopReason =
  | "overdue"
  | "busy"
  | "spinning"
  | "memory"
  | "output"
  | "late"
  | "closed"
  | "unsimulated"
  | "unreadable";

export interface HotLoop {
  /** `raft.go:200` */
  readonly line: string;
  /** An estimate, from samples. */
  readonly rounds: number;
}

export interface EngineRun {
  /** Undefined if the program did not end by itself. */
  readonly exitCode?: number | undefined;
  /** The signal that ended the program. */
  readonly signal?: string | undefined;
  /** Undefined if the program ended itself. */
  readonly stopped: StopReason | undefined;
  /** If `stopped` is `unsimulated`, a line such as "opens a plugin". A stack may follow it. */
  readonly whyRealTime?: string | undefined;
  /** If `stopped` is `unreadable`, what is wrong with its reports. */
  readonly damage?: string;
  readonly schedule: Schedule;
  /** Of a watched run, or one with slow lines. */
  readonly switches?: Switches;
  /** The output. If `outputFile` exists, that contains the beginning, and this the rest. */
  readonly output: Buffer;
  /** The memory that it may use. */
  readonly memoryLimitBytes?: number;
  /** Processor time. */
  readonly cpuMs: number;
  /** The part of it in the kernel, if that is known. */
  readonly systemMs?: number;
  readonly virtualMs?: number;
  /** The date at which its clock has started. */
  readonly startMs?: number;
  /** Virtual time for which all goroutines waited before the last wake-up. */
  readonly lastWaitMs?: number;
  /** Virtual time for which all goroutines waited in all. Only native programs report it. */
  readonly idleMs?: number;
  /** How often all goroutines waited. */
  readonly wakeUps?: number;
  /** The loop with the most rounds. Only native programs report it. */
  readonly hottestLoop?: HotLoop | undefined;
  readonly traceHash?: string;
  /** The names of the user's variables that it has read; `*` for the whole environment. */
  readonly readVariables?: readonly string[];
  readonly fingerprints?: Fingerprints;
  /** With coverage, the numbers of the blocks that it has reached. */
  readonly reached?: readonly number[];
  /** The files that a failed run has left, by path. */
  readonly written?: ReadonlyMap<string, Uint8Array>;
  /** The number of the report that has shown a violation. Only native runs have it. */
  readonly violationAt?: number;
  /** The result of its reader. Absent if the run was stopped before a worker could judge it. */
  readonly findings?: Findings;
  /** The stacks of all processes at the moment when the test failed. */
  readonly stacks?: string;
}

/** Processor milliseconds that a run may take. After them, Go prints its stacks and ends. */
export const runLimitMs = 300_000;

/** A finished run, as its worker thread knows it. */
export type RunEnd = Omit<EngineRun, "schedule">;

/** What a reader has concluded. The engine only needs to know whether to keep the run's files. */
export interface Findings {
  readonly verdict: { readonly outcome: string };
}

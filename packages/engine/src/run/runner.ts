import type { LeftFile } from "@raft-stress/system/files";
import type { EnvVariables, VariableHashes } from "@raft-stress/system/variables";
import type { Instrument } from "../build/instrumentation.ts";
import type { TestBinary } from "../build/target.ts";
import type { Lookups } from "../files/file-uses.ts";
import type { DialledAddress } from "./refused-dials.ts";
import type { GoSchedule, ScheduleProfile } from "./schedule.ts";
import type { Switches } from "./switches.ts";
import type { Variation } from "./variation.ts";

export interface EngineOptions {
  readonly tests: TestBinary;
  /** The instrumentation for the programs that the tests start. */
  readonly instrument: Instrument;
  /** The module of the worker threads. It calls the engine's `runProgram` with a reader. */
  readonly workerFile: string;
  /** The directory of the package, in which its tests run. */
  readonly directory: string;
  /** Number of parallel runs. */
  readonly workers: number;
  /** Virtual milliseconds after which a test binary stops itself. */
  readonly timeoutMs: number;
  /** If the output exceeds this size, its middle is removed during the run. Default: 64 MB. */
  readonly outputLimitBytes?: number;
  /** The build tags of the tests. */
  readonly tags?: string | undefined;
  /** Arguments for the test binary, such as `-test.short`. */
  readonly args?: readonly string[];
  /** Called before a program that the tests start is compiled. `ended` never rejects. */
  readonly onCompile?: (program: string, ended: Promise<unknown>) => void;
  /** Called when the binary at `path` is replaced by one built from the current sources. */
  readonly onReplace?: (path: string) => void;
  /** Called with the `Instrumented.placed` value of each program that the tests spawn. */
  readonly onProgram?: (placed: object) => void;
  /** Called with a sentence about a problem that does not affect the results. */
  readonly onWarning?: (text: string) => void;
  /** The CPU time of runs after which WebAssembly is restructured; see wasm/modules.ts. */
  readonly restructuresAfterMs?: number;
}

export interface EngineJob {
  /** 16 hexadecimal digits. */
  readonly seed: string;
  readonly test: string;
  /** Whether to use the schedules with long delays; see schedule.ts. */
  readonly isHarsh: boolean;
  /** Path of a new file for output. */
  readonly outputFile: string;
  /** Whether to return the trace of the servers. */
  readonly isRecorded?: boolean;
  /** With `isRecorded`, whether the records include the fields and the output of servers. */
  readonly hasTimeline?: boolean;
  /** With code hooks, whether to record the first time that each branch is taken, and no more. */
  readonly tracesBranches?: boolean;
  /** Overrides the runner's `timeoutMs`. */
  readonly timeoutMs?: number;
  readonly variation?: Variation;
  /**
   * Whether only the verdict is needed. A violation then has no source line, and no files are kept.
   */
  readonly isTrial?: boolean;
  /**
   * The `violationAt` from an earlier execution of the same run. A native run with a violation
   * normally executes twice, and this skips the first execution.
   */
  readonly violationAt?: number | undefined;
  /** Stops the run, as `close` does. */
  readonly signal?: AbortSignal | undefined;
  /**
   * On the `fast` machine, computation takes a tenth of its usual virtual time, about as on a real
   * machine. On the `slow` one it takes four times as long.
   */
  readonly machine?: "fast" | "slow" | undefined;
  /** With code hooks, those of the run without them. Otherwise the run counts its own work. */
  readonly chargedTurns?: EngineRun["chargedTurns"];
  /**
   * Where a native run waits for a debugger: at the last report up to an event, after a record of
   * its timeline, at the first report from a time on, at the first violation or test failure, or at
   * a panic or fatal error (`end`). The run then has no real-time limits.
   */
  readonly breakAt?: number | { record: number } | { atMs: number } | "failure" | "end";
  /**
   * Called when the run waits at `breakAt`. The process hits a breakpoint once the promise
   * resolves.
   */
  onBreak?(point: BreakPoint): Promise<void>;
}

/** What the caller of the engine adds to a job. */
export interface RunSetup {
  readonly profile: ScheduleProfile;
  /** Environment variables for the code that the instrumentation added. */
  readonly environment: EnvVariables;
  /** Sent to the worker thread, which creates the reader of the run from it. */
  readonly reading: unknown;
}

/** Where a run waits for a debugger. */
export interface BreakPoint {
  /** The waiting process, and whether it is a subprocess of the test. */
  readonly pid: number;
  readonly isServer: boolean;
  /** The number of the latest event. */
  readonly event: number;
  readonly virtualMs: number;
  /** Whether its goroutine is about to call the handler of an RPC. */
  readonly isBeforeHandler: boolean;
}

/**
 * Why a run was stopped. It used too much CPU time in total (`overdue`), with the race detector
 * (`busy`) or without a goroutine switch (`spinning`). It printed endlessly (`output`). The time
 * for all runs ran out (`late`). It did something that is not simulated, so the test needs real
 * time (`unsimulated`). Its stream of reports is corrupt (`unreadable`).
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
  /** The number of iterations, estimated from samples. */
  readonly rounds: number;
}

export interface EngineRun {
  /** Undefined if the program did not end by itself. */
  readonly exitCode?: number | undefined;
  /** The signal that ended the program. */
  readonly signal?: string | undefined;
  /** Undefined if the program ended by itself. */
  readonly stopped: StopReason | undefined;
  /** If `stopped` is `unsimulated`, a line such as "opens a plugin". A stack may follow it. */
  readonly whyRealTime?: string | undefined;
  /** If `stopped` is `unreadable`, what is wrong with its reports. */
  readonly corruption?: string;
  readonly schedule: GoSchedule;
  /** The switches of a run with a probe or with slow lines. */
  readonly switches?: Switches;
  /** The output. If `outputFile` exists, that contains the beginning, and this the rest. */
  readonly output: Buffer;
  /** The run's memory limit. */
  readonly memoryLimitBytes?: number;
  /** Whether a process of WebAssembly has overflowed V8's stack, which is smaller than Go's. */
  readonly hasExhaustedHostStack?: boolean;
  /** The addresses at which the run has found no listener, and has never had one. */
  readonly refusedDials?: readonly DialledAddress[];
  readonly cpuMs: number;
  /** The part of `cpuMs` that was spent in the kernel, if known. */
  readonly systemMs?: number;
  readonly virtualMs?: number;
  /** The date at which the run's clock started. */
  readonly startMs?: number;
  /** The virtual time for which all goroutines were blocked before the last wake-up. */
  readonly lastWaitMs?: number;
  /** The total virtual time for which all goroutines were blocked. */
  readonly idleMs?: number;
  /** How often all goroutines were blocked, so that the clock advanced. */
  readonly wakeUps?: number;
  /** The number of the run's last event. Each report and each turn of a goroutine is an event. */
  readonly lastEvent?: number;
  /** The loop with the most iterations. Only native programs report it. */
  readonly hottestLoop?: HotLoop | undefined;
  /** The loops that have polled for long, such as `raft.go:200`; see polling.go. */
  readonly pollingLoops?: readonly string[];
  /** The turns of goroutines in which time passed for their earlier work; see work_linux.go. */
  readonly chargedTurns?: readonly number[] | undefined;
  readonly traceHash?: string;
  /** The output has its own hash, because a run with more logging is still the same run. */
  readonly outputHash?: string | undefined;
  /** The names of the user's environment variables that the run read; `*` means all of them. */
  readonly readVariables?: readonly string[];
  readonly variableHashes?: VariableHashes;
  /** With coverage, the indices of the blocks that the run executed. */
  readonly reached?: readonly number[];
  /** The first file that the run changed although other runs see it. */
  readonly sharedFile?: string | undefined;
  /** The entries of its directory that the run may have changed; undefined if any may have. */
  readonly writtenPaths?: readonly string[] | undefined;
  readonly lookups?: Lookups;
  /** The real path of something that the run has looked for, and that its copy lacks. */
  readonly missedPart?: string | undefined;
  /** A tracked file that a passing run has changed in its copy. */
  readonly discardedChange?: string | undefined;
  /** Sentences about the files beyond the module that the run may have missed. */
  readonly fileWarnings?: readonly string[];
  /** The files that a failed run has left, by path. */
  readonly written?: ReadonlyMap<string, LeftFile>;
  /** The number of the report that revealed a violation. Only native runs have it. */
  readonly violationAt?: number;
  /** The reader's result. Absent if the run was stopped before a worker could judge it. */
  readonly findings?: ReaderFindings;
  /** The stacks of all processes at the moment when the test failed. */
  readonly stacks?: string;
}

/** The CPU time that a run may take. After it, Go prints its stacks and exits. */
export const runLimitMs = 300_000;

/** A finished run, as seen by its worker thread. */
export type RunEnd = Omit<EngineRun, "schedule">;

/** What a reader has concluded. The engine only needs to know whether to keep the run's files. */
export interface ReaderFindings {
  readonly verdict: { readonly outcome: string };
}

import type { TraceEntry } from "@raft-stress/harness/explain";
import type { FoundViolation } from "../../lab/found-violation.ts";
import type { PlanRun } from "../../plans/taken.ts";
import type { Gap } from "../../raft/calls.ts";
import type { ClusterRecord } from "../../servers/record.ts";
import type { CodeBlock, CompiledTests } from "../build/target.ts";
import type { Schedule } from "./schedule.ts";
import type { Switches } from "./switches.ts";
import type { Fingerprints } from "./variables.ts";
import type { Variation } from "./variation.ts";

export interface GoRunnerOptions {
  readonly tests: CompiledTests;
  /** The folder of the package, in which its tests run. */
  readonly directory: string;
  /** Number of parallel runs. */
  readonly workers: number;
  /** Virtual milliseconds after which a test binary stops itself. */
  readonly timeoutMs: number;
  /** The middle of a longer output is removed while the run goes on. Default: 64 MB. */
  readonly outputLimitBytes?: number;
  /** The names of invariants whose violations are ignored. */
  readonly skippedInvariants?: readonly string[] | undefined;
  /** What the lab calls the RPCs and fields of the paper: `LeaderCommit=Committed`. */
  readonly names?: string | undefined;
  /** The build tags of the tests. */
  readonly tags?: string | undefined;
  /** Arguments for the test binary, such as `-test.short`. */
  readonly args?: readonly string[];
  /** Called before a program that the tests start is compiled. */
  readonly onCompile?: (program: string) => void;
  /** Called when a test gets a program from today's sources instead of the binary at a path. */
  readonly onReplace?: (path: string) => void;
}

export interface GoJob {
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
  readonly skippedInvariants?: readonly string[] | undefined;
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
 * test needs real time (`unsimulated`).
 */
export type StopReason =
  | "overdue"
  | "busy"
  | "spinning"
  | "memory"
  | "output"
  | "late"
  | "closed"
  | "unsimulated";

export interface GoRun {
  /** Undefined if the program did not end by itself. */
  readonly exitCode?: number | undefined;
  /** The signal that ended the program. */
  readonly signal?: string | undefined;
  /** Undefined if the program ended itself. */
  readonly stopped: StopReason | undefined;
  /** If `stopped` is `unsimulated`: what the test does, such as "opens a plugin". */
  readonly whyRealTime?: string | undefined;
  /** Whether `stopped` is `overdue`; for programs of b704044. */
  readonly wasOverdue?: boolean;
  readonly schedule: Schedule;
  /** Of a watched run, or one with slow lines. */
  readonly switches?: Switches;
  /** Whether it lacked the race detector, with which its test takes too long. */
  readonly isUndetected?: boolean;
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
  readonly traceHash?: string;
  /** The names of the user's variables that it has read; `*` for the whole environment. */
  readonly readVariables?: readonly string[];
  readonly fingerprints?: Fingerprints;
  /** With coverage: the blocks that it has reached, and their numbers. */
  readonly reachedBlocks?: readonly CodeBlock[];
  readonly reached?: readonly number[];
  /** The files that a failed run has left, by path. */
  readonly written?: ReadonlyMap<string, Uint8Array>;
  /** The first violation of an invariant of Raft, which ended the program. */
  readonly violation?: FoundViolation | undefined;
  /** The number of the report that has shown it. Only native runs have it. */
  readonly violationAt?: number;
  /** How often each invariant was checked, in the order of `invariantKeys`; may be empty. */
  readonly checkCounts?: readonly number[];
  /** Methods that are not checked, because their names or fields are not those of the paper. */
  readonly unreadable?: readonly string[];
  /** Why invariants were left out, beside what `gapsInHooks` finds for all runs. */
  readonly gaps?: readonly Gap[];
  /** An error of the checks, after which nothing was checked. */
  readonly fault?: string | undefined;
  /** What has become of its plan; no steps if it has none. */
  readonly planRun?: PlanRun;
  /** What real servers and their clients have done under a plan. */
  readonly cluster?: ClusterRecord | undefined;
  /** The trace of the servers; empty if it was not recorded. */
  readonly entries?: readonly TraceEntry[];
  /** What a recorded lab did until it failed, for `parseNotes`. Absent if that was too much. */
  readonly notes?: string;
  /** The stacks of all processes at the moment at which the test of a lab failed. */
  readonly stacks?: string;
}

/** Processor milliseconds that a run may take. After them, Go prints its stacks and ends. */
export const runLimitMs = 300_000;

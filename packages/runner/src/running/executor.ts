import type { BasicRunSettings, Job, OptionalMethod } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { errorReasonWithPath, isResourceExhausted } from "@raft-stress/system/exit-codes";
import type { Scope } from "@raft-stress/timeline";
import type { TestInfo } from "../jobs/select.ts";
import type { RunResult } from "../results/run-result.ts";

/** Runs that are sent to a thread together. */
export interface Batch {
  readonly jobs: readonly Job[];
  /** Hints that the command has few runs; see `tuneForFewRuns`. */
  readonly areRunsFew?: boolean;
  /** For each test, how many more failures are allowed before its remaining runs are skipped. */
  readonly failuresLeft?: Readonly<Record<string, number>>;
  readonly settings?: Partial<BasicRunSettings>;
  /** Records this part of the timelines. Only the executors of TypeScript support this. */
  readonly scope?: Scope;
  /** Gives each result its `branches`. Only the executors of TypeScript support this. */
  readonly tracesBranches?: boolean;
  /**
   * Whether the batch runs on a dedicated thread, so that a crash of that thread can be attributed
   * to it.
   */
  readonly alone?: boolean;
  /** Whether a failure must not wait for the later runs, which may hang or be interrupted. */
  readonly reportsFailuresAtOnce?: boolean;
  /** Cancels the batch's single run, which then has no result. Not all executors support this. */
  readonly signal?: AbortSignal;
  /** If set, the batch only loads the implementation and checks that it supports these tests. */
  readonly loadFor?: readonly string[];
  /**
   * If set, the batch has no results. Its run is profiled for at most this many real milliseconds,
   * and may go on until the executor is closed. Only the executors of TypeScript support this.
   */
  readonly profileMs?: number;
}

/** A batch ended because its thread or process crashed or was stopped. */
export interface Loss {
  readonly type: "lost";
  readonly what: "thread" | "process";
  readonly why: "timeout" | "memory" | "crash";
  /** The position of the current run in the batch. */
  readonly position: number;
  /**
   * Whether this batch caused the loss (`culprit`), another batch on the same thread did
   * (`bystander`), or its runs must be repeated alone to tell (`suspect`).
   */
  readonly blame: "culprit" | "bystander" | "suspect";
  /** The error of the thread, or why the process ended. */
  readonly message: string;
  /** The current event; 0 if it is unknown. */
  readonly event: number;
  readonly virtualMs: number;
  /** Real milliseconds since the event began. */
  readonly inEventMs: number;
  /** The stack of the thread; undefined after a crash or in a native call. */
  readonly stack: string | undefined;
}

export type BatchEnd =
  | {
      readonly type: "done";
      /** With `loadFor`, the optional methods of the user's Raft, if they are known. */
      readonly methods?: readonly OptionalMethod[] | undefined;
      /** With `loadFor`, the tests of --tests. */
      readonly userTests?: readonly TestInfo[];
      /** With `profileMs`, a sentence about the user's functions that took the time. */
      readonly hotFunctions?: string | undefined;
    }
  | Loss
  /** The implementation or the external command cannot be started. */
  | {
      readonly type: "notLoaded";
      readonly why: string;
      readonly what?: string | undefined;
      /** Whether the operating system denied a run the processes or file descriptors it needs. */
      readonly isRefused?: boolean;
    }
  /** An internal raft-stress error in another thread, with that thread's stack trace. */
  | { readonly type: "fault"; readonly stack: string };

/** Results with the positions of their jobs in the batch. */
export type BatchResults = readonly (readonly [position: number, result: RunResult])[];

/** Called once for each result. */
export type OnResults = (results: BatchResults) => void;

export interface CurrentRun {
  readonly job: Job;
  /** Real milliseconds since the start of the run. */
  readonly runMs: number;
  /**
   * The process id and unfinished log of an external run, or the source location of a stopped run.
   */
  readonly where?: string;
  /** Whether it has failed already, and is being repeated or explained. */
  readonly hasFailed?: boolean;
}

/** The limits on the size of a batch. A batch is full when either one is reached. */
export interface BatchSize {
  /** Real milliseconds. */
  readonly targetMs: number;
  readonly maxRuns: number;
}

/** For runs that mostly wait, or that have their own process. */
export const oneRun: BatchSize = { targetMs: 1, maxRuns: 1 };

/**
 * Executes batches of runs. The `Runner` chooses the jobs, and has at most `capacity` batches in
 * progress, or `maxCapacity` if it may grow. A failure of the tested code is a result, and never an
 * exception.
 *
 * For example, `Pool` runs a TypeScript Raft in worker threads. If that Raft loops forever, the
 * pool stops its thread, and the batch ends with a `Loss`.
 */
export interface Executor {
  /** The number of batches that run in parallel. */
  readonly capacity: number;
  /** Without -p, the capacity to which the runner may grow. Workers start when they get a batch. */
  readonly maxCapacity?: number | undefined;
  /** Undefined for the default, which suits worker threads. */
  readonly batchSize?: BatchSize | undefined;
  /**
   * Executes the runs of a batch in order. Never rejects. A job has no result if its thread was
   * lost, or if its test had reached its limit of failures.
   */
  run(batch: Batch, onResults: OnResults): Promise<BatchEnd>;
  /** Registers a listener that is called when `capacity` increases. */
  onMoreCapacity?(listener: () => void): void;
  currentRuns(): readonly CurrentRun[];
  /**
   * Stops the runs in progress without results, and returns them with the source locations where
   * they stopped.
   */
  stopAndLocate?(): Promise<readonly CurrentRun[]>;
  /**
   * Reports each failure that has been seen but not yet reported: those of trial runs, and those of
   * runs that are still being examined. The latter then have no other result.
   */
  takeFailures?(onResult: (result: RunResult) => void): void;
  /**
   * Ends the runs in progress, whose results nobody waits for, so that their threads are free to
   * explain failures. Afterwards, only runs on the virtual clock can be started.
   */
  abandonRuns?(): Promise<void>;
  /**
   * Returns the facts since the last call that were not part of any result: those from runs without
   * a result, and those found after a run's result was reported.
   */
  takeFacts?(): readonly CommandFact[];
  /** Resolves when all runs, threads and processes have been stopped. */
  close(): Promise<void>;
}

/**
 * Ends the runs after an error such as a full disk or too many open files, because the next run
 * would fail too. Rethrows any other error.
 */
export function endForSystemError(error: unknown): BatchEnd {
  if (!isResourceExhausted(error) && !(error instanceof Error && "syscall" in error)) throw error;
  const isRefused = isResourceExhausted(error) && (error as Error).message.endsWith(", spawn");
  return {
    type: "notLoaded",
    what: "a run",
    why: `could not be made: ${errorReasonWithPath(error)}`,
    isRefused,
  };
}

import { dirname, resolve } from "node:path";
import type { RunSettings } from "@raft-stress/harness";
import type { Batch, BatchEnd, BatchResults, CurrentRun, Loss } from "@raft-stress/runner";
import type { BundledRaft } from "../loading/load.ts";

/** Messages between the command, its worker threads, and the process that runs a user's Raft. */

/** The data that each worker thread receives at its start. */
export interface WorkerSetup {
  /** The Raft under test; undefined for the built-in one. */
  readonly raft: BundledRaft | undefined;
  /** The key/value service under test; undefined for the built-in one. */
  readonly kv?: BundledRaft | undefined;
  /** The files of --tests. */
  readonly tests?: readonly BundledRaft[] | undefined;
  readonly settings: RunSettings;
  /** Whether to record which parts of the user's code run. */
  readonly coverage?: boolean;
}

/** Returns all the code of the user. */
export function bundlesOf({ raft, kv, tests = [] }: WorkerSetup): readonly BundledRaft[] {
  return [raft, kv, ...tests].filter((bundle) => bundle !== undefined);
}

/** Returns the directories of the user's code. None for the built-in code. */
export function directoriesOf(setup: WorkerSetup): readonly string[] {
  const files = bundlesOf(setup).flatMap(({ files = [], given = "." }) => [
    resolve(given),
    ...files,
  ]);
  return [...new Set(files.map((file) => dirname(file)))];
}

export interface Task {
  /** Shared memory, see `RunWatch`. */
  readonly cells: Int32Array;
  readonly batch: Batch;
  /** If set, the task executes only this part of the batch. */
  readonly rest: RestOfBatch | undefined;
}

/** The runs of a batch from a position on. */
export interface RestOfBatch {
  readonly position: number;
  readonly failuresLeft: Batch["failuresLeft"];
}

export interface TaskEnd {
  readonly end: Exclude<BatchEnd, Loss>;
  readonly results: BatchResults;
  /** Set if the task has ended early, to report a failure. */
  readonly rest?: RestOfBatch | undefined;
}

/** What a pool of threads needs, in this process or in the one that runs a user's Raft. */
export interface PoolSetup {
  readonly setup: WorkerSetup;
  /** The number of parallel runs. */
  readonly workers: number;
  /** See `OpenRequest`. */
  readonly maxWorkers?: number | undefined;
  /** The time limit of a run, in real milliseconds. */
  readonly timeoutMs: number;
}

/** `id` identifies a batch in all messages about it. */
export type ToChild =
  | ({ readonly type: "setup" } & PoolSetup)
  | { readonly type: "run"; readonly id: number; readonly batch: Batch };

export type FromChild =
  | { readonly type: "results"; readonly id: number; readonly results: BatchResults }
  | { readonly type: "end"; readonly id: number; readonly end: BatchEnd }
  | { readonly type: "currentRuns"; readonly runs: readonly CurrentRun[] }
  /** The process is about to kill itself, because it cannot stop a thread. */
  | { readonly type: "ending" }
  /** An internal raft-stress error, with its stack trace. */
  | { readonly type: "fault"; readonly stack: string };

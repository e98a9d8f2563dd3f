import type { IterationResult, RunSettings } from "@raft-stress/harness";
import type { Job } from "@raft-stress/results";
import type { BatchEnd } from "../../runner/src/running/executor.ts";
import type { BundledRaft } from "../../typescript/src/loading/bundle.ts";

/** The command's own settings. */
export const plainSettings: RunSettings;

export interface ThreadOptions {
  /** Undefined: the built-in Raft. */
  readonly raft: BundledRaft | undefined;
  /** The files of --tests. */
  readonly tests?: readonly BundledRaft[];
  /** What differs from the command's own. */
  readonly settings?: Partial<RunSettings>;
}

/** Makes runs of a Raft as the command does: bundled, and evaluated in a worker thread. */
export class RaftThread {
  constructor(options: ThreadOptions);
  /**
   * The results of the jobs, which this thread runs in order. Rejects when it cannot load the Raft,
   * or is lost.
   */
  run(jobs: readonly Job[]): Promise<IterationResult[]>;
  /** How loading the Raft ended, as the command learns it before the first run. */
  load(): Promise<BatchEnd>;
  close(): Promise<void>;
}

/** A file as one script, which threads can be given. */
export function bundle(file: string, option?: "--raft" | "--tests"): Promise<BundledRaft>;

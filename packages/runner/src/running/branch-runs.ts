// What a subject provides so that its failing runs can be compared with its passing ones.
import type { BranchTrace } from "@raft-stress/results";
import type { RunResult } from "../results/run-result.ts";

export interface TracedJob extends Pick<RunResult, "job" | "variation"> {
  /** If the cause is a hang, the virtual time after which a run may be counted as one. */
  readonly hangsAfterMs?: number | undefined;
  /** Whether it must be the same run as one that has been made without hooks. */
  readonly isRepetition?: boolean;
}

export interface TracedRun {
  readonly result: RunResult;
  readonly trace: BranchTrace;
}

export interface BranchRuns {
  /** Whether the command repeats a failure that has been explained, and so needs no more runs. */
  readonly isExplained?: boolean;
  /** Whether `logs --code` can show the steps of the test itself. */
  readonly recordsTests: boolean;
  /** Returns undefined if the run has no verdict. The first call may build the code again. */
  run(job: TracedJob, signal: AbortSignal): Promise<TracedRun | undefined>;
  /** Changes a fresh seed so that it selects the same kind of schedule as `model`. */
  seedLike?(fresh: string, model: string): string;
}

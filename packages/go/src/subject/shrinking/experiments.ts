import type { Variation } from "@raft-stress/engine/run/variation";
import type { Job } from "@raft-stress/results";
import type { ControlRun, FailedRun, RunResult } from "@raft-stress/runner/results";
import type { TestKind } from "../../kind/test-kind.ts";
import type { TestedPackage } from "./lines/find-lines.ts";
import type { RunTrial, Trial } from "./trials.ts";

/** Options for repeating a run to record it for the failure report. */
export interface RecordOptions {
  readonly variation: Variation;
  /** The number of the report that revealed a violation in an earlier execution of the same run. */
  readonly violationAt?: number | undefined;
  readonly isRace: boolean;
  /** Whether the original failure has a `hang`, so that only the beginning is recorded. */
  readonly hangs?: boolean;
  /** An earlier execution of the same run. If it has an explanation, that is kept. */
  readonly earlier?: FailedRun | undefined;
  readonly signal: AbortSignal;
  /** Ends the further repetitions that add details to the failure. */
  readonly detailsSignal?: AbortSignal | undefined;
}

/** The operations that experiments need from a Go package on the virtual clock. */
export interface Experiments extends TestedPackage {
  readonly capacity: number;
  /** Equal for two commands only if their runs use the same code and options. */
  readonly identity: string;
  readonly runTrial: RunTrial;
  kindOf(test: string): TestKind;
  /** Returns undefined for a test without plans. */
  planOf(job: Job): string | undefined;
  /** See `TestOrders`. */
  neededBy(test: string): Promise<readonly string[] | undefined>;
  /** See `RealTimeTests.control`. */
  runInRealTime(job: Job, signal: AbortSignal, limitMs?: number): Promise<ControlRun>;
  /** The trials of earlier searches, which tell of every cause. See `TrialsOptions.known`. */
  readonly knownTrials: Map<string, Map<string, Trial>>;
  /** Runs a job and explains its failure. Its files exist only during the call of `onResult`. */
  record(job: Job, options: RecordOptions, onResult: (result: RunResult) => void): Promise<void>;
  /**
   * Returns the command line that repeats this run and then tries more seeds with the same
   * variation.
   */
  command(job: Job, variation: Variation, runs: number): string;
}

import type { Variation } from "@raft-stress/go";
import type { Job } from "@raft-stress/harness";
import type { RunResult } from "../../results/run-result.ts";
import type { Tested } from "./lines/find-lines.ts";
import type { Try } from "./trials.ts";

/** How to make a run again, for its block and the report. */
export interface Recording {
  readonly variation: Variation;
  /** Those of the same run, if it was made before. */
  readonly violationAt?: number | undefined;
  readonly isRace: boolean;
  readonly signal: AbortSignal;
}

/** What a Go package on the virtual clock offers for experiments. */
export interface Experiments extends Tested {
  readonly capacity: number;
  /** Is the same for two commands only if they have the same code and options for their runs. */
  readonly identity: string;
  readonly try: Try;
  /** Returns undefined for a test without plans. */
  planOf(job: Job): string | undefined;
  /** The default of --explain-budget for a test. */
  budgetMs(test: string): number;
  /** Makes a run with its explanation. Its files exist only during the call of `onResult`. */
  record(job: Job, how: Recording, onResult: (result: RunResult) => void): Promise<void>;
  /** Returns the command line that makes this run, and then others with the same variation. */
  command(job: Job, variation: Variation, runs: number): string;
}

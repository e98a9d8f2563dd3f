import type { Variation } from "@raft-stress/go";
import type { Job } from "@raft-stress/harness";
import type { RunResult } from "../results/run-result.ts";
import type { Reduction, Trials, Try } from "./trials.ts";

/** What the backend of a Go package on the virtual clock offers for experiments. */
export interface Experiments {
  readonly capacity: number;
  readonly try: Try;
  /** Searches for a smaller or more certain way to the failure. */
  reduce(trials: Trials): Promise<Reduction | undefined>;
  /** Makes a run with its explanation. Its files exist only during the call of `onResult`. */
  show(job: Job, variation: Variation, onResult: (result: RunResult) => void): Promise<void>;
  /** Returns the command line that makes this run, and then others with the same variation. */
  command(job: Job, variation: Variation, runs: number): string;
}

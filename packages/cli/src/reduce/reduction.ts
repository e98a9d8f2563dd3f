// What every backend does with a failure after the runs: `Backend.reduce`.
import type { Proof } from "@raft-stress/harness/failure";
import type { RunResult } from "../results/run-result.ts";
import type { FailedRun } from "../results/tally.ts";

/** However short --for is, shrinking a Go failure may take this long. */
export const leastShareMs = 20_000;

export interface ReduceRequest {
  /** The text of the cause, and its shortest failed run. */
  readonly cause: string;
  readonly run: FailedRun;
  /** With --for, the real time that this cause should take unless --explain-budget is given. */
  readonly shareMs: number;
  /** Ends the reduction, which returns what it has found so far. */
  readonly cancelSignal: AbortSignal;
  /** Shows the progress of a search that may take so many real milliseconds. */
  startProgress(
    budgetMs: number,
  ): Promise<{ update(stage: string, runs: number): void; stop(): void }>;
  /** Saves the log of the run that is shown instead of `run`, and returns its path. */
  saveLog(result: RunResult): string | undefined;
}

/** The runs that the block and the report show for a cause. */
export interface Investigation {
  /** Recordings of the shortest failing run, and of the original one if that is another. */
  readonly failing: readonly RunResult[];
  /** Recording of the passing run that differs from the original one at the latest event. */
  readonly passing?: RunResult | undefined;
  /** For some events of the original run, the failure rate of runs that differ only after them. */
  readonly failureRates?: readonly { readonly event: number; readonly rate: number }[];
  /**
   * For a safety failure, the remaining steps of the shortest run. `isMinimal`: whether the failure
   * needs each of them.
   */
  readonly steps?: { readonly count: number; readonly text: string; readonly isMinimal: boolean };
  /** The log of the shortest run, if it was saved. */
  readonly log?: string | undefined;
}

/** Investigations by the keys of their causes. */
export type Investigations = ReadonlyMap<string, Investigation>;

/** A slower search, for when all causes are reduced. Returns undefined if it finds nothing. */
export type Refine = (shareMs: number) => Promise<Reduction | undefined>;

export type Reduction =
  /** The first of `failing` has the cause, and the proof if there is one. */
  | ({ readonly type: "recorded"; readonly refine?: Refine | undefined } & Investigation)
  /** The run cannot be recorded, or the time is over. */
  | { readonly type: "unrecorded"; readonly proof?: Proof | undefined }
  /** Its seed no longer fails in this way. With --resume, it may be from other code. */
  | { readonly type: "notRepeated" };

/** Returns the failure of a run that has this cause. A run has one for each of its data races. */
export function failureFor({ failure }: RunResult, cause: string) {
  return [failure, ...(failure?.further ?? [])].find((each) => each?.cause === cause);
}

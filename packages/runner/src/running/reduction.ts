// The types of `Backend.reduce`, which shrinks a failure after the runs.

import { type Proof, type RunContext, storedCauses } from "@raft-stress/results";
import type { SlowLine, SwitchedLine } from "@raft-stress/results/variation";
import type { EventWindow, SourceRow, Timeline } from "@raft-stress/timeline";
import type { ControlRun } from "../results/cause-count.ts";
import type { RunResult } from "../results/run-result.ts";
import type { FailedRun } from "../results/tally.ts";
import type { Budget, Deadlines } from "./budget.ts";

export interface ReduceRequest {
  /** The text of the cause, and its shortest failed run. */
  readonly cause: string;
  readonly run: FailedRun;
  /** Whether every run of that test has failed. */
  readonly failsAlways?: boolean;
  /** See `isFrequent`. */
  readonly isFrequent?: boolean;
  /** This cause's part of `deadlines.searches`. When it ends, the best result so far counts. */
  readonly search: Budget;
  readonly deadlines: Deadlines;
  /** If given, the failure is left as it is, unless these lines of another cause provoke it. */
  readonly provenLines?: ProvenLines | undefined;
  /** Shows the progress of a search that may take up to `budgetMs` real milliseconds. */
  startProgress(
    budgetMs: number,
  ): Promise<{ update(stage: string, runs: number): void; stop(): void }>;
  /** Saves the log of the run that is shown instead of `run`, and returns its path. */
  saveLog(result: RunResult): string | undefined;
}

/** The slow lines of a proof, and its seeds. With those, the causes of a test share trials. */
export interface ProvenLines {
  readonly lines: readonly (SlowLine & { readonly found: SwitchedLine })[];
  /** The seed of the failed run that was explained. */
  readonly seed: string;
  readonly seeds: readonly string[];
}

/** The run that the terminal output and report.html show for a cause. */
export interface Investigation {
  /** A recording of the shortest failing run. */
  readonly run: RunResult;
  /** Whether the search in a TypeScript run has found a shorter one. */
  readonly isShrunk?: boolean;
  /** The run with the user's fields and source lines, or the reason why they were not recorded. */
  readonly timeline?: Timeline;
  /** By key event, the lines that ran in it. */
  readonly code?: Readonly<Record<number, readonly SourceRow[]>>;
  /** The events whose steps are yet to be recorded, so that `code` has the waits of its calls. */
  readonly widerWindows?: readonly EventWindow[] | undefined;
  /** Why they could not be recorded. */
  readonly whyNarrowCode?: string;
  /** These are key events too. */
  readonly leads?: FailedRun["leads"];
  readonly whyNoTimeline?: string;
  /** For Go outside a lab, the run that report.html and `next:` show. */
  readonly page?:
    | {
        readonly run: RunResult;
        /** Its log, if it is another run with the same failure. */
        readonly otherLog?: string;
        /** Says why it is another run, or why its code is not recorded. */
        readonly note?: string;
      }
    | undefined;
  /**
   * For a safety failure, the remaining steps of the shortest run. `isMinimal`: whether the failure
   * needs each of them.
   */
  readonly steps?: { readonly count: number; readonly text: string; readonly isMinimal: boolean };
  /** The log of the shortest run, if it was saved. */
  readonly log?: string | undefined;
}

/** Investigations, keyed by `Cause.key`. */
export type Investigations = ReadonlyMap<string, Investigation>;

/**
 * A slower search that runs after all causes are reduced. Returns undefined if it finds nothing.
 */
export type Refine = (search: Budget) => Promise<Reduction | undefined>;

export type Reduction = ReducedRun & {
  readonly control?: ControlRun;
  /** The lines that are worth trying for other causes. */
  readonly provenLines?: ProvenLines | undefined;
};

type ReducedRun =
  /** The failure of `run` carries the cause, and the proof if there is one. */
  | ({ readonly type: "recorded"; readonly refine?: Refine | undefined } & Investigation)
  /** The run cannot be recorded, or the time ran out. */
  | {
      readonly type: "unrecorded";
      readonly proof?: Proof | undefined;
      readonly stalls?: RunContext["stalls"];
    }
  /** The seed no longer reproduces this failure. With --resume, it may come from older code. */
  | {
      readonly type: "notRepeated";
      /** Whether the run depends on real time, so that the code need not have changed. */
      readonly isInexact?: boolean;
    };

/**
 * Returns the run's failure with this cause. A run with several data races has a failure for each.
 */
export function failureFor({ failure }: Pick<RunResult, "failure">, cause: string) {
  return [failure, ...(failure?.further ?? [])].find(
    (each) => each && storedCauses(each).includes(cause),
  );
}

import type { Variation } from "@raft-stress/engine/run/variation";
import type { TimedVerdict } from "@raft-stress/results";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import type { GoRun } from "../go-run.ts";
import type { JudgedRun, RunOptions } from "./virtual-runs.ts";

/** A failed run. `run` has execution records if it could be repeated. */
export interface RunToExplain {
  readonly verdict: TimedVerdict;
  readonly run: GoRun;
  readonly output: string;
  readonly signal: AbortSignal;
}

export type Explain = (failed: RunToExplain) => Promise<TimedVerdict>;

/** Repeats a run with other options. Returns undefined if no time is left. */
export type RepeatWith = (options: RunOptions) => Promise<JudgedRun | undefined>;

/**
 * A test kind's part in the runs of one compiled package. Each member is called for all tests, in
 * the order of the plugins, and leaves those of other kinds alone. Any may throw UserError.
 *
 * For example, real servers make their trial run in `select`, and drop the tests for which the
 * user's type lacks a method.
 */
export interface OpenedKind {
  /** The added tests that count like the package's own. */
  readonly builtTests?: readonly string[];
  /** The added tests that may be selected, although the binary may lack them. */
  readonly offeredTests?: readonly string[];
  /** Returns those of the selected tests that can run, and says why the others cannot. */
  select(selected: readonly TestInfo[]): Promise<readonly TestInfo[]>;
  /** Makes the trial runs on which the plans of a test depend. */
  prepare?(test: string): Promise<void>;
  /** Adds facts to the result of a run. The verdict stays the same. */
  withFindings(result: RunResult, run: GoRun, variation: Variation): RunResult;
  /** Replaces or extends the `inner` explainer. */
  explain?(failed: RunToExplain, inner: Explain): Promise<TimedVerdict>;
  /** Returns all notes on a violation that has ended a run; undefined for the test's verdict. */
  violationNotes?(violated: JudgedRun, repeat: RepeatWith): Promise<readonly string[]> | undefined;
}

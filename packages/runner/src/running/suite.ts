import type { Job, RunFailure } from "@raft-stress/results";
import type { Scope, Timeline } from "@raft-stress/timeline";
import type { RunOrder } from "../jobs/order.ts";
import type { TestInfo } from "../jobs/select.ts";
import type { LogOrigin } from "../results/log-file.ts";
import type { RunHashes, RunResult } from "../results/run-result.ts";
import type { CauseCount, FailedRun } from "../results/tally.ts";
import type { Hashes } from "../results/tested-files.ts";
import type { UnreachedCode } from "../results/unreached-code.ts";
import type { BranchRuns } from "./branch-runs.ts";
import type { Budget } from "./budget.ts";
import type { Executor } from "./executor.ts";
import type { Investigation, ReduceRequest, Reduction } from "./reduction.ts";
import type { OpenRequest, Session } from "./request.ts";

/**
 * The tested code with its tests: the built-in ones, a command, or those of a Go package. Its tests
 * can be selected and listed without running one. Whoever opens a suite must close it.
 *
 * For example, the suite of `--go src/raft` has compiled that package, and `select` returns those
 * of its tests that the command line names.
 */
export interface Suite {
  /** The request, with the clock that the runs use. */
  readonly opened: OpenRequest;
  /** The name of the tested code, for the header. */
  readonly subject: string;
  /** The directory that the locations of failures are relative to, unless it is the current. */
  readonly sourceDirectory?: string;
  /** With --coverage, all blocks of code that a result can list as reached. */
  readonly codeBlocks?: RunResult["reachedBlocks"];
  /**
   * Returns the tests that the request names. The built-in suite also accepts other patterns.
   * Throws UserError.
   */
  select(patterns?: readonly string[]): Promise<readonly TestInfo[]>;
  /** Prepares the runs. Throws UserError if the tested code cannot be used. */
  start(session: Session, order: Pick<RunOrder, "throughRound">, logs: string): Promise<Backend>;
  /** Returns the source code at a failure's location; undefined if it is unknown. */
  codeOf?(test: TestInfo, location: string): CauseCount["code"];
  /** Returns the fault plan of a job's seed; undefined for a test without plans. */
  planOf?(job: Job): Promise<string | undefined>;
  /** Returns the files of the tested code, for --watch. */
  sources?(): readonly string[];
  /** Stops everything that the suite has started, and removes its temporary files. */
  close(): Promise<void>;
}

/**
 * A suite that is ready to run its selected tests. Its executor makes the runs, and its other
 * members examine them afterwards. An absent member is a stage that the command leaves out.
 *
 * For example, the backend of `--exec` has no `reduce`, so its failures are reported without being
 * shrunk.
 */
export interface Backend {
  readonly executor: Executor;
  /** Shrinks a failure, and records the run to show. Absent if runs are not reproducible. */
  reduce?(request: ReduceRequest): Promise<Reduction>;
  /** Returns how much injected delay the failure of a run needs; undefined if that is unknown. */
  neededDelayMs?(run: FailedRun, cause: string, budget: Budget): Promise<number | undefined>;
  /** Repeats a run without the invariants. Returns undefined if it has no verdict. */
  verdictOfTest?(
    job: Job,
    signal: AbortSignal,
  ): Promise<{ readonly failure: RunFailure | undefined } | undefined>;
  /** Makes a simulated run without a log or an explanation. Undefined if it has no verdict. */
  runUncounted?(job: Job, options: UncountedOptions): Promise<RunResult | undefined>;
  /** Returns hashes of the variables that a run may read, if its result does not have them. */
  variables?(): Hashes;
  /** The default of --explain-budget for a failure of a test, if the runs were short. */
  explainBudgetMs?(test: string): number;
  /** Returns undefined if the branches that a test takes cannot be observed. */
  branchRuns?(test: string): BranchRuns | undefined;
  /** Builds what a recording needs. If that changes the run, it finds the failure again. */
  prepareRecording?(shown: Investigation, signal: AbortSignal): Promise<Investigation["page"]>;
  /** Repeats a run with the user's fields and source lines. Absent if those cannot be observed. */
  recordTimeline?(
    run: RunResult,
    scope: Scope,
    signal: AbortSignal,
  ): Promise<RunHashes & { timeline?: Timeline | undefined }>;
  /** The lines in the header of a log that identify the tested code. */
  readonly origin: LogOrigin;
  /**
   * With several Go packages or logs, returns a test's backend and its name in that backend, and
   * the session if it has its own.
   */
  partOf?(test: string): {
    readonly backend: Backend;
    readonly test: string;
    readonly session?: Session;
  };
  /** Returns a job's seed, if the backend does not derive it from the command's seed. */
  seedOf?(job: Job): string;
  /** Returns the command line that repeats a run. */
  replayCommand(test: string, seed: string, log?: string): string;
  /**
   * If present, it alone asks for runs: at the start, and whenever all have finished. Returns how
   * many more each test gets, by name.
   */
  furtherRuns?(signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
  /** Called for each result. */
  onRun?(result: RunResult): void;
  /** Called after `onRun`. Returns the names of the tests that need no more runs. */
  takeDecided?(): readonly string[];
  /**
   * Profiles a repetition of the test's slowest run, and returns a sentence about where its time
   * goes. Afterwards the executor can only be closed.
   */
  profileSlowest?(test: string, signal: AbortSignal): Promise<string | undefined>;
  /** Called after the log of a run was saved in a directory. */
  saved?(result: RunResult, directory: string): void;
  /** Returns a line for each worker machine; undefined if only this machine is used. */
  workerLines?(): readonly string[];
  /** With --coverage, returns the user's code that no run has executed. */
  unreachedCode?(): Promise<readonly UnreachedCode[]>;
}

export interface UncountedOptions {
  readonly signal: AbortSignal;
  /** Replaces --skip-invariants. */
  readonly skippedInvariants?: readonly string[];
}

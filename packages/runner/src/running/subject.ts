import type { Proof } from "@raft-stress/results";
import type { Facts } from "@raft-stress/results/facts";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import type { Scope, Timeline } from "@raft-stress/timeline";
import type { LogHeader, LogOrigin } from "../results/log-file.ts";
import type { RunResult } from "../results/run-result.ts";
import type { Sources } from "../results/sources.ts";
import type { Tally } from "../results/tally.ts";
import type { Hashes } from "../results/tested-files.ts";
import type { ChosenOptions, Notice } from "../settings/chosen.ts";
import type { SettingName, Settings } from "../settings/settings.ts";
import type { DebugOptions } from "./break-at.ts";
import type { Frontend } from "./frontend.ts";
import type { OpenRequest, PackageNames, Session, SessionRequest } from "./request.ts";
import type { Suite } from "./suite.ts";

export interface WatchedFiles {
  readonly sources: readonly string[];
  /** Where new files and fixtures are noticed. */
  readonly directories: readonly string[];
  /** The number of levels of their subdirectories that are watched. By default, all are. */
  readonly depth?: number;
}

/**
 * A kind of tested code: TypeScript, Go, or a command. Shared code asks it what it can do; an
 * absent member is something that it cannot. All members may throw UserError.
 *
 * For example, the subject of `--exec` has no `recorder`, because its runs cannot be repeated
 * exactly. A command proceeds from `Subject.open` to a `Suite`, from `Suite.start` to a `Backend`,
 * and from there to its `Executor`.
 */
export interface Subject {
  /** Loads or compiles the tested code. */
  open(opened: OpenRequest): Promise<Suite>;
  /** Lists the tests that the request names, or all of them. */
  list?(request: SessionRequest, frontend: Frontend): Promise<Listing>;
  /** Returns the pattern that selects only this test, if its name does not. */
  patternOf?(test: string): Promise<string>;
  /** Returns the command that is most likely to find a failure after these clean runs. */
  suggest?(session: FinishedCommand, tally: Tally): Suggestion | undefined;
  /** Returns the command that tests something which these runs have not reached. */
  suggestForGap?(session: FinishedCommand, facts: Facts): Suggestion | undefined;
  /** Prepares to repeat the run of a log, in order to record its timeline. */
  recorder?(header: LogHeader, opened: OpenRequest, signal: AbortSignal): Promise<Recorder>;
  /** Repeats a run in a debugger, or event by event. Returns the exit status. */
  debug?(debugging: Debugging): Promise<number>;
  /** Present if the runs are processes that use the files of a checkout. */
  readonly checkout?: Checkout;
  /** Returns the files for --watch, also if the code does not compile. */
  watchedFiles?(request: SessionRequest): Promise<WatchedFiles>;
  /** Called between two sessions of --watch, so that caches may evict what the first has used. */
  releaseCache?(): Promise<void>;
  /** Returns the accepted failures whose tests no longer exist, if the command can tell. */
  entriesOfDeletedTests?(session: Session): ReadonlySet<AcceptedFailure> | undefined;
  /** Finds the code of a log on this machine. `given` are the settings that override the log. */
  locate(header: LogHeader, paths: LogPaths, given: readonly SettingName[]): LocatedCode;
  /** Returns the tests that start only when that of a log has ended, if they share a process. */
  testsAfter?(header: LogHeader): ReadonlySet<string>;
  /** Returns --slow-lines with today's line numbers; undefined if one of the lines has changed. */
  followSlowLines?(options: Settings): string | undefined;
  /** Returns a variant of a proof's --slow-lines for each line, which gets all of --max-stall. */
  longestDelays?(options: Partial<Settings>, proof: Proof): readonly LongestDelay[];
}

export interface Listing {
  readonly lines: readonly string[];
  /** Lines for people only, because scripts read `lines` as the list of default tests. */
  readonly remarks?: readonly string[];
}

/** Translates the paths of a log, which may be from another checkout or machine. */
export interface LogPaths {
  /**
   * Returns a path relative to the current directory. By default, any that exists may be the copy
   * of the original.
   */
  find(path: string, mayBeCopy?: (original: string, candidate: string) => boolean): string;
  /** The directory that corresponds to the one in which the log's command ran. */
  readonly workingDirectory: string;
}

export interface LocatedCode {
  /** The log's settings that have another value here. */
  readonly settings?: Partial<Settings>;
  /** Where the runs work, if not in the current directory. */
  readonly directory?: string;
  readonly notices?: readonly Notice[];
}

export interface LongestDelay {
  readonly slowLines: string;
  /** The delayed line, as `raft.go:534`. */
  readonly place: string;
  readonly delayMs: number;
  /** The delay in the proof. Undefined if it varies with the seed. */
  readonly provenMs: number | undefined;
  /** The number of the line's executions, among which each run chooses the delayed one. */
  readonly visits: number;
}

export type FinishedCommand = Pick<Session, "options" | "request" | "tests">;

export interface Suggestion {
  /** What the command adds, such as `adversarial scheduling`. */
  readonly why: string;
  readonly patterns: readonly string[];
  /** The settings that differ from those of the finished command. */
  readonly changes?: Partial<Settings>;
  readonly also?: Suggestion | undefined;
}

export interface Recorder {
  /** Repeats the run. The timeline is undefined if the run was lost. */
  record(scope: Scope): Promise<{
    readonly result: RunResult;
    readonly origin: Omit<LogOrigin, "options">;
    readonly timeline?: Timeline | undefined;
  }>;
  /** Returns all that a recording depends on besides its log. Absent if none may be cached. */
  inputs?(): unknown;
  /** Whether a whole recording is small enough to be cached. */
  fitsCache?(): Promise<boolean>;
  /** Returns the landmarks of a plain Go test, if its run can be repeated. */
  outline?(): Promise<Timeline | undefined>;
  /** After a recording, returns the run that would answer the question better, if there is one. */
  substitute?(
    log: string,
    question: { readonly asksAboutCode: boolean; readonly asksAboutState: boolean },
  ): Promise<Substitute | undefined>;
  close?(): Promise<void>;
}

/** A run with the same failure as one whose code cannot be recorded. */
interface Substitute {
  readonly why: string;
  /** Undefined if none was found. */
  readonly log: string | undefined;
  /** Whether the original has the states of its servers anyway. */
  readonly hasOwnStates: boolean;
}

export interface Debugging extends DebugOptions {
  readonly request: SessionRequest & ChosenOptions;
  /** Whether a debugger's client can use the terminal. */
  readonly isInteractive: boolean;
  /** Opens a request without running it. `forSteps` drops the settings that only many runs use. */
  open(request: SessionRequest & ChosenOptions, forSteps?: boolean): Promise<OpenRequest>;
  /** Runs a request as `replay` does. Returns the exit status. */
  replay(request: SessionRequest): Promise<number>;
  /** Prints a run event by event, starting at `first`. Returns the exit status. */
  printSteps(run: SteppedRun, first: number): Promise<number>;
}

export type SteppedRun = Pick<RunResult, "failure" | "events"> & { readonly timeline: Timeline };

export interface Checkout {
  /** Describes the tested code, to compare it with another machine or an earlier command. */
  describe(request: SessionRequest): Promise<TestSubject>;
  /** Returns the words of the command line that select tests, if others may name code. */
  patternsOf?(request: SessionRequest): Promise<readonly string[]>;
  /** Returns the files below `root` that the tests may read, if the sources tell. */
  filesIn?(root: string): readonly string[];
  /** Returns the programs that a run may start from `root`. */
  programsIn?(root: string, options: Settings): Hashes;
  /** Returns the variables that the runs may read, by what these files below `root` mention. */
  variablesOf(options: Partial<Settings>, root: string, files: Hashes): Hashes;
  /** Whether failures have source locations, which are relative to the current directory. */
  readonly hasLocations?: boolean;
}

/** Values that must be equal on both machines, keyed by what they describe, such as `--tags`. */
export type Traits = Readonly<Record<string, string | undefined>>;

export interface TestSubject extends Sources {
  readonly traits: Traits;
  /** The directories whose paths may differ on another machine, with the checkout first. */
  readonly directories: readonly string[];
  /** The words of the command line that select tests. */
  readonly patterns: readonly string[];
  readonly packageNames?: readonly PackageNames[];
}

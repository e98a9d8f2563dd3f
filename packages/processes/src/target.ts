import type { Job, Verdict } from "@raft-stress/results";
import type { RunCheck } from "@raft-stress/results/facts";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import type { LeftFile } from "@raft-stress/system/files";
import type { ProcessExit, TimeLimits } from "./outcome.ts";
import type { RunLog } from "./run-log.ts";

export interface ExternalJob extends Job {
  /**
   * The 0-based worker slot, which is below the number of parallel runs and unique among the active
   * runs.
   */
  readonly worker: number;
  /** The directory whose files are saved with the log. */
  readonly artifacts: string;
}

export type Judgement = Verdict &
  Pick<RunResult, "failure" | "reported" | "lostChecks" | "facts" | "evidence">;

/** A process to start. */
export interface ProcessSpec {
  readonly file: string;
  readonly args: readonly string[];
  readonly directory: string;
  /** Extra environment variables for the process. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Like `variables`, but a user who repeats the run does not need them. */
  readonly unlistedVariables?: Readonly<Record<string, string>>;
  /** Counts the tests that have ended. If one has, the process gets its time limit again. */
  progressIn?(log: RunLog): number;
}

/** A working directory that one run has to itself. Only a copy has the optional members. */
export interface RunPlace {
  readonly directory: string;
  readonly variables?: Readonly<Record<string, string | undefined>>;
  /** Replaces the paths of the copy in the run's output with those of the originals. */
  writeRealPaths?(outputFile: string): void;
  /** Returns the files that the run has created or changed, by relative path. */
  filesLeft?(): ReadonlyMap<string, LeftFile>;
  /** Returns the real path of a tracked file that the run has changed in its copy. */
  discardedChange?(): string | undefined;
  release(): void;
}

export interface RunPlaces {
  /** Returns undefined after `close`. */
  acquire(): Promise<RunPlace | undefined>;
  close(): void;
}

/** What --exec or --go runs. */
export interface ProcessTarget {
  /** The name in the header and in `runs.json`. */
  readonly subject: string;
  /** The settings that select only this target, such as one of several Go packages. */
  readonly settings?: Partial<Settings>;
  /** Whether a process runs one Go test, and prints its time. A command may run any number. */
  readonly printsTime?: boolean;
  /** Where runs work instead of the directory that `launch` returns. */
  readonly places?: RunPlaces;
  /** Real milliseconds until a run is sent the timeout signal. */
  readonly timeoutMs: number;
  /**
   * Returns the process to spawn for a run. If `keepDirectory`, the log directory, is given,
   * returns a variant that the user can run manually after the command has exited.
   */
  launch(job: ExternalJob, keepDirectory?: string): ProcessSpec;
  judge(job: ExternalJob, ending: ProcessExit, log: RunLog, limits: TimeLimits): Judgement;
  /** Names what a job's process runs. Default: its test. */
  nameOf?(job: Job): string;
  /** A file that the user needs to start the process later. It is copied to `keepDirectory`. */
  readonly keep?: string;
  /** The checks that all runs lack, because this target is a fallback. */
  readonly lostChecks?: readonly string[];
  /** The requested checks that all its runs have. */
  readonly checks?: readonly RunCheck[];
  /** Returns warnings about anything unusual in how the runs so far were executed. */
  warnings?(): readonly string[];
}

/** Returns a test without a part, an alias or a title. */
export function namedTest(suite: string, name: string): TestInfo {
  return { suite, name, alias: name, part: "", aliasPart: "", title: "", servers: 0 };
}

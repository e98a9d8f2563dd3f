import type { Settings } from "./settings.ts";

/**
 * What is known of a subject before its code is loaded. Shared code reads these members, and never
 * asks which subject it has. They are cheap, and get only settings that select this subject.
 *
 * For example, `merge` runs nothing, but needs `race` to find the right series in a history.
 */
export interface SubjectType {
  isSelected(settings: Partial<Settings>): boolean;
  /** Whether each run is a process that uses the files of a checkout. */
  readonly usesProcesses: boolean;
  /** Whether no sources tell which files and variables a run depends on. */
  readonly readsAnyFile?: boolean;
  /** Whether runs and experiments may take minutes, so that their progress must be shown. */
  readonly hasLongRuns?: boolean;
  /** What `race` turns on. Absent if the tested command decides that. */
  readonly race?: "adversarial" | "detector";
  /** Absent if the runs cannot be simulated. */
  readonly virtualClock?: {
    /** The default limit for one run, if it is not that in real time. */
    readonly timeoutMs?: number;
    workerNeeds(settings: Pick<Settings, "race">): WorkerNeeds;
  };
  codeOf(settings: Partial<Settings>): CodePaths;
  /** Returns the root of the project around an absolute path, if its language marks that. */
  rootOf?(path: string): string | undefined;
  /** Names the code in a list of several, if the name of its suite does not fit there. */
  describeCode?(settings: Partial<Settings>, directory: string): string;
  /** Reports whether a run in real time is given its seed, or its number. */
  commandUses?(settings: Partial<Settings>, input: "seed" | "iteration"): boolean;
  /** Returns the settings that select only the tests with a `TestInfo.prefix`. */
  settingsOfPrefix?(settings: Partial<Settings>, prefix: string): Partial<Settings>;
}

export interface WorkerNeeds {
  readonly memoryGigabytes: number;
  readonly diskGigabytes?: number;
}

/** Where the user's code is, relative to the directory of the command. */
export interface CodePaths {
  /** A file or directory in the repository of the tested code. Undefined if all is built in. */
  readonly path: string | undefined;
  /** Like `path`, but undefined if only the tests are the user's. */
  readonly implementation: string | undefined;
  /** Patterns of the files that a commit must have to repeat a run. */
  readonly files: readonly string[];
  /** A further directory from which the file of accepted failures is sought. */
  readonly acceptedNear?: string;
}

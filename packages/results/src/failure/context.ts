/**
 * What the run adds to a failure: when it happened, and under which faults. A field is undefined
 * if the run has no such thing. For example, an external command has only an exit status.
 */
export interface RunContext {
  /** Virtual time since the run began. */
  readonly atMs: number | undefined;
  /** Number of the event that failed. */
  readonly event: number | undefined;
  /** The server whose code was running. */
  readonly server: number | undefined;
  /** The step of the test that was running. */
  readonly step: string | undefined;
  readonly plan: ExecutedPlan | undefined;
  /** The stalls of a Go run up to its failure, oldest first. */
  readonly stalls: readonly InjectedStall[] | undefined;
  /** The exit status of a command that failed on its own, if the reason ends with it. */
  readonly exitStatus: number | undefined;
  /** Whether --for has ended the run. A repetition might not end. */
  readonly isStoppedByFor: boolean | undefined;
}

export interface Moment {
  readonly atMs: number;
  readonly event: number;
}

/** The part of its fault plan that a run has executed. */
export interface ExecutedPlan {
  /** One for each step. */
  readonly lines: readonly string[];
  /** The indices of the lines that inject a fault or otherwise change the cluster. */
  readonly faults?: readonly number[] | undefined;
  /** How many lines come before the first sign of the failure; defaults to all of them. */
  readonly linesBefore?: number | undefined;
}

/** A pause that the schedule has imposed on a goroutine. */
export interface InjectedStall {
  readonly atMs: number;
  readonly delayMs: number;
  /** `before` or `after` the line, or the `start` of the goroutine that the line creates. */
  readonly phase: string;
  readonly place: string;
  /** Whether `place` is outside the user's code, such as in a dependency. */
  readonly isInLibrary?: boolean;
  /** The calls in the user's code, the innermost first. */
  readonly callers: readonly string[];
  /**
   * True if the run fails when its preemptions end with this stall, and not when they end just
   * before it. False if it also fails when they end earlier. Absent if no experiment has told.
   */
  readonly isNeeded?: boolean;
}

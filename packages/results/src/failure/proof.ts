/** A line of the user's code, with what happens there or in a library that it calls. */
interface ProvenLine {
  /** `raft/raft.go:534`, relative to the directory in which the command was started. */
  readonly place: string;
  readonly text: string;
  /** The code at `place`, if the run has no stored leads that have it. */
  readonly source?: string | undefined;
  /** For a choice, the last event before the failure in which the displayed run makes it. */
  readonly event?: number | undefined;
  readonly atMs?: number | undefined;
}

/** What experiments have shown about a failure of a Go test. */
export interface Proof {
  /** The outcome of the experiments: a `Finding` type of the CLI. */
  readonly type?: string;
  /** `fails in 20 of 20 runs if the goroutine at raft.go:534 is 5 ms late, and in 0 of 20 ...` */
  readonly sentence: string;
  /**
   * The lines at which goroutines are delayed, or at which Go chooses the order of a map or the
   * case of a select. There are none unless the control runs pass.
   */
  readonly lines?: readonly ProvenLine[];
  /** How often those lines have delayed a goroutine in the displayed run. */
  readonly delays?: number | undefined;
  /** For how long they have delayed something in that run before it failed. */
  readonly delayedMs?: number | undefined;
  /** The place from which the function of the slow line is called. */
  readonly caller?: string | undefined;
  /**
   * Results of `command` with seeds that the search did not use. `control` has the results without
   * the delays, or with the choice that avoids the failure.
   */
  readonly rate?: { readonly failed: number; readonly runs: number };
  readonly control?: { readonly failed: number; readonly runs: number };
  /**
   * A command that replays the displayed run, followed by enough additional runs to confirm a fix.
   */
  readonly command: string;
  /** How to reproduce the failure with `go test`: `put time.Sleep(...) before raft.go:534`. */
  readonly withGoTest?: string;
  /** Whether the search was cut short by --explain-budget. */
  readonly isUnfinished?: boolean;
  /** The command that resumes an unfinished search. */
  readonly goOn?: string;
  /** Whether an inconclusive search at least showed that the failure depends on preemption. */
  readonly needsPreemption?: boolean;
  /** The user's line with the last preemption that the run needs, if no slow line is proven. */
  readonly lastPreemption?: string;
  /** Whether its goroutines need only be overtaken, which can happen on a machine of any speed. */
  readonly needsNoDelay?: boolean;
}

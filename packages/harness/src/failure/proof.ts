/** A line of the user's code with what happens there. */
interface ProvenLine {
  /** `raft/raft.go:534`, relative to the directory in which the command was started. */
  readonly place: string;
  readonly text: string;
}

/** What experiments have shown about a failure of a Go test. */
export interface Proof {
  /** How they have ended: a case of `Finding` in the command. Absent in results before 1.2. */
  readonly type?: string;
  /** `fails in 20 of 20 runs if the goroutine at raft.go:534 is 5 ms late, and in 0 of 20 ...` */
  readonly sentence: string;
  /** The lines at which goroutines are late. */
  readonly lines?: readonly ProvenLine[];
  /** Where the late goroutine came from, and what others did meanwhile, oldest first. */
  readonly meanwhile?: readonly ProvenLine[];
  /** Runs of `command` with seeds that the search has not used, and runs without its changes. */
  readonly rate?: { readonly failed: number; readonly runs: number };
  readonly control?: { readonly failed: number; readonly runs: number };
  /** Makes the run that is shown, and then as many others as it takes to show a fix. */
  readonly command: string;
  /** How to see the failure with `go test`: `put time.Sleep(...) before raft.go:534`. */
  readonly withGoTest?: string;
  /** Whether --explain-budget has ended the search. */
  readonly isUnfinished?: boolean;
  /** The command that continues such a search. */
  readonly goOn?: string;
  /** Whether a search without a result has at least seen that preemption matters. */
  readonly needsPreemption?: boolean;
}

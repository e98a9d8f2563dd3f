/** A line of the user's code that bears on a failure. */
export interface Site {
  /** What happens there, in a word: `at`, `from`, `waits`, `read`, `write`. */
  readonly role: string;
  /** `raft/raft.go:534`, relative to the working directory if the file is below it. */
  readonly place: string;
  /** The text of that line when the run was made; absent if the file cannot be read. */
  readonly source?: string;
}

/** What the output of a run shows of a failure beside its cause. */
export interface Details {
  /** The innermost first. */
  readonly sites?: readonly Site[];
  /** The next few lines of a message of many. */
  readonly excerpt?: readonly string[];
  /** The subtests that failed in this way, such as `TestSave/memory`. */
  readonly subtests?: readonly string[];
  /** For a run that reached its time limit, the virtual time since which its test had waited. */
  readonly waitedSinceMs?: number;
  /** The other data races of the run. Each counts as a cause of its own. */
  readonly further?: readonly FoundCause[];
}

/** The cause of a failed run, from its output. Failures with the same `cause` are grouped. */
export interface FoundCause extends Details {
  /** The message without the parts that vary between runs, and its position in the code. */
  readonly cause: string;
  /** The message as it was printed. */
  readonly reason: string;
}

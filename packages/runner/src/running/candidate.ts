/** Code of the user's that a command without a subject could test. */
export interface Candidate {
  readonly option: "go" | "raft" | "kv";
  /** The value of the option, and for Go any further packages. */
  readonly paths: readonly string[];
}

/** What one subject has found among some sources. */
export interface FoundCode {
  readonly all: readonly Candidate[];
  /** Those that have the selected tests. */
  readonly fitting: readonly Candidate[];
}

export interface CodeSearch {
  /** The absolute paths of the sources in and below `root`. */
  readonly files: readonly string[];
  readonly root: string;
  readonly cwd: string;
  /** The words that select tests. */
  readonly patterns: readonly string[];
}

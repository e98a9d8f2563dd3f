/** The command's exit statuses. */
export const exitCodes = {
  /** Every run passed. */
  passed: 0,
  /** At least one run failed. */
  failed: 1,
  /** Wrong usage: nothing was run. */
  usage: 2,
  /** The implementation could not be loaded: nothing was run. */
  notLoaded: 3,
  /** No test matched: nothing was run. */
  noTest: 4,
  /** No run failed, but the evidence for a pass is lacking; see running/conclusion.ts. */
  noEvidence: 5,
  /** --history: a new cause, or a higher failure rate than in recent nightly runs. */
  changed: 6,
  /** A bug in raft-stress. */
  fault: 70,
  /** A result could not be written, or not all runs could be executed. */
  incomplete: 74,
  hangup: 129,
  interrupted: 130,
  /** The reader closed stdout. The status is the same as for a program ended by SIGPIPE. */
  brokenPipe: 141,
  terminated: 143,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** An error that the user can correct: printed as one sentence, without a stack. */
export class UserError extends Error {
  readonly exitCode: ExitCode;

  constructor(message: string, exitCode: ExitCode = exitCodes.usage) {
    super(message);
    this.exitCode = exitCode;
  }
}

/**
 * Reports whether an error, possibly from another thread, means that a system resource is
 * exhausted.
 */
export function isResourceExhausted(error: unknown): boolean {
  return error instanceof Error && /\bE(?:MFILE|NFILE|NOSPC|DQUOT|AGAIN)\b/.test(error.message);
}

/** Returns the system's reason in an error of node:fs: `no such file or directory`. */
export function errorReason(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  if (/\bEMFILE\b/.test(message)) return "too many open files: raise `ulimit -n` or lower -p";
  return /^E[A-Z]+: (.+?), \w+/.exec(message)?.[1] ?? message;
}

/** Like `errorReason`, but adds the error's path, for messages that do not name the file. */
export function errorReasonWithPath(error: unknown): string {
  const { path, code } = error as NodeJS.ErrnoException;
  // With too many open files, the path is irrelevant.
  return errorReason(error) + (path === undefined || code === "EMFILE" ? "" : `: ${path}`);
}
